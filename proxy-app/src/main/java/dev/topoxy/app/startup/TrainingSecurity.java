package dev.topoxy.app.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;

/**
 * The certificate and the SCRAM user with which the {@link CdsTrainingRun} makes the proxy load its classes for TLS and
 * logins. Both protect nothing, and only exist during that run.
 */
final class TrainingSecurity {

    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;

    /** The name of the user and of the key, and the password of both. */
    private static final String NAME = "training";

    private final KeyStore keys;
    private final ScramCredential credential =
            new ScramFormatter(MECHANISM).generateCredential(NAME, MECHANISM.minIterations());

    /** Creates a certificate for 127.0.0.1 in this directory. Java has no API for that, so it runs {@code keytool}. */
    TrainingSecurity(Path directory) throws IOException, GeneralSecurityException, InterruptedException {
        Path keystore = directory.resolve("broker.jks");
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "RSA",
                "-keysize",
                "2048",
                "-alias",
                NAME,
                "-dname",
                "CN=" + NAME,
                "-ext",
                "san=ip:127.0.0.1",
                "-storetype",
                "JKS",
                "-keystore",
                keystore.toString(),
                "-storepass",
                NAME,
                "-keypass",
                NAME);
        Path output = directory.resolve("keytool.log");
        if (keytool.redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("keytool failed: " + Files.readString(output));
        }
        keys = KeyStore.getInstance(keystore.toFile(), NAME.toCharArray());
    }

    static String mechanism() {
        return MECHANISM.mechanismName();
    }

    /** Returns a {@code client.properties} for the broker at this port, and writes its truststore to the given file. */
    String clientProperties(int port, Path truststore) throws IOException, GeneralSecurityException {
        String certificate =
                Base64.getMimeEncoder().encodeToString(keys.getCertificate(NAME).getEncoded());
        Files.writeString(truststore, "-----BEGIN CERTIFICATE-----\n" + certificate + "\n-----END CERTIFICATE-----\n");
        return """
            bootstrap.servers=127.0.0.1:%d
            security.protocol=SASL_SSL
            ssl.truststore.type=PEM
            ssl.truststore.location=%s
            sasl.mechanism=%s
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="%s";
            """.formatted(port, truststore, mechanism(), NAME, NAME);
    }

    SSLContext serverTls() throws GeneralSecurityException {
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, NAME.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }

    SaslServer newLoginOfBroker() throws GeneralSecurityException {
        return new ScramSaslServer(MECHANISM, Map.of(), user());
    }

    SaslClient newLoginOfClient() throws GeneralSecurityException {
        return new ScramSaslClient(MECHANISM, user());
    }

    private CallbackHandler user() {
        return callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(NAME);
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(NAME.toCharArray());
                } else if (callback instanceof ScramCredentialCallback stored) {
                    stored.scramCredential(credential);
                }
            }
        };
    }
}
