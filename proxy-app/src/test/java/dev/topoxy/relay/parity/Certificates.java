package dev.topoxy.relay.parity;

import dev.topoxy.testkit.SelfSigned;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;

/** The certificate of {@link Fault#NAME}, and a client's keystore in which only the second key is trusted. */
final class Certificates {

    private static final char[] PASSWORD = SelfSigned.PASSWORD.toCharArray();

    private final SelfSigned server;
    private final SelfSigned trusted;
    private final Path twoKeys;

    Certificates(Path directory) throws IOException, GeneralSecurityException {
        server = SelfSigned.make(directory, "a", "CN=broker", "dns:" + Fault.NAME);
        trusted = SelfSigned.make(directory, "b", "CN=client", "dns:client.test");
        KeyStore both = load(server.keystore());
        KeyStore.PasswordProtection protection = new KeyStore.PasswordProtection(PASSWORD);
        both.setEntry("b", load(trusted.keystore()).getEntry("b", protection), protection);
        twoKeys = directory.resolve("two-keys.p12");
        try (OutputStream out = Files.newOutputStream(twoKeys)) {
            both.store(out, PASSWORD);
        }
    }

    private static KeyStore load(Path file) throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(file.toFile(), PASSWORD);
    }

    Map<String, String> truststore() {
        return Map.of(
                "ssl.truststore.location",
                server.truststore().toString(),
                "ssl.truststore.password",
                SelfSigned.PASSWORD);
    }

    Map<String, String> keystoreWithTwoKeys() {
        return Map.of("ssl.keystore.location", twoKeys.toString(), "ssl.keystore.password", SelfSigned.PASSWORD);
    }

    SSLServerSocket newServerSocket() throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(load(server.keystore()), PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(load(trusted.truststore()));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return (SSLServerSocket) context.getServerSocketFactory().createServerSocket();
    }
}
