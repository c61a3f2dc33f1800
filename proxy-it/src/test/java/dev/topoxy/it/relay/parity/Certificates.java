package dev.topoxy.it.relay.parity;

import dev.topoxy.app.testkit.SelfSigned;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Several kinds of certificates of {@link Fault#NAME}, and keystores of clients. */
final class Certificates {

    private static final char[] PASSWORD = SelfSigned.PASSWORD.toCharArray();

    private static final String HOST = "dns:" + Fault.NAME;

    /** The usual certificate, which the rows trust unless they name another one. */
    final SelfSigned server;

    final SelfSigned p521;

    /** Serves as a CA, and as a client that the servers trust. */
    final SelfSigned ed25519;

    /** A keystore with a usual key. */
    final Path signedByEd25519;

    private final SelfSigned trusted;
    private final Path twoKeys;

    Certificates(Path directory) throws IOException, GeneralSecurityException {
        server = SelfSigned.make(directory, "a", "CN=broker", HOST);
        p521 = SelfSigned.make(directory, "p521", "CN=p521", HOST, List.of("-keyalg", "EC", "-groupname", "secp521r1"));
        ed25519 =
                SelfSigned.make(directory, "ed", "CN=ed", "dns:ca.test", List.of("-keyalg", "Ed25519", "-ext", "bc:c"));
        signedByEd25519 = ed25519.issue("signed", "CN=broker", HOST);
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

    static Map<String, String> trusting(SelfSigned ca) {
        return Map.of(
                "ssl.truststore.location", ca.truststore().toString(), "ssl.truststore.password", SelfSigned.PASSWORD);
    }

    static Map<String, String> presenting(Path keystore) {
        return Map.of("ssl.keystore.location", keystore.toString(), "ssl.keystore.password", SelfSigned.PASSWORD);
    }

    /** Returns the settings of a keystore in which only the second key is trusted. */
    Map<String, String> keystoreWithTwoKeys() {
        return presenting(twoKeys);
    }

    SSLContext serverContext(Path keystore) throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(load(keystore), PASSWORD);
        KeyStore clients = load(trusted.truststore());
        clients.setCertificateEntry("ed", load(ed25519.truststore()).getCertificate("ed"));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(clients);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
