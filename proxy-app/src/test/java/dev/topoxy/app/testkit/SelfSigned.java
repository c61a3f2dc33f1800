package dev.topoxy.app.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A private key with a self-signed certificate, created by keytool. */
public final class SelfSigned {

    public static final String PASSWORD = "keystore-secret";

    /** The options of keytool for an RSA key. */
    public static final List<String> RSA = List.of("-keyalg", "RSA", "-keysize", "2048");

    private final String name;
    private final Path keystore;
    private final Path truststore;

    private SelfSigned(String name, Path keystore, Path truststore) {
        this.name = name;
        this.keystore = keystore;
        this.truststore = truststore;
    }

    /**
     * Creates a key and its certificate.
     *
     * @param subject distinguished name, for example {@code CN=app,O=Test}
     * @param alternatives subject alternative names in the format of keytool, for example
     *     {@code dns:localhost,ip:127.0.0.1}
     */
    public static SelfSigned make(Path directory, String name, String subject, String alternatives) {
        return make(directory, name, subject, alternatives, List.of("-keyalg", "EC"));
    }

    /** Like {@link #make(Path, String, String, String)}, with keytool's options for the key, such as {@code -keyalg}. */
    public static SelfSigned make(Path directory, String name, String subject, String alternatives, List<String> key) {
        Path keystore = directory.resolve(name + ".p12");
        Path truststore = directory.resolve(name + "-trust.p12");
        try {
            Files.deleteIfExists(keystore);
            addKey(keystore, name, subject, alternatives, key);
            writeTruststore(keystore, name, truststore);
            return new SelfSigned(name, keystore, truststore);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Acts as a CA: returns a PKCS12 file with a new EC key, whose certificate this key has signed. */
    public Path issue(String newName, String subject, String alternatives)
            throws IOException, GeneralSecurityException {
        Path issued = Files.copy(keystore, keystore.resolveSibling(newName + ".p12"));
        addKey(issued, newName, subject, alternatives, List.of("-keyalg", "EC", "-signer", name));
        KeyStore store = KeyStore.getInstance(issued.toFile(), PASSWORD.toCharArray());
        store.deleteEntry(name);
        try (OutputStream out = Files.newOutputStream(issued)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return issued;
    }

    private static void addKey(Path keystore, String name, String subject, String alternatives, List<String> key)
            throws IOException {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1",
                "-genkeypair",
                "-alias",
                name,
                "-dname",
                subject,
                "-validity",
                "365",
                "-ext",
                "san=" + alternatives,
                "-storetype",
                "PKCS12",
                "-keystore",
                keystore.toString(),
                "-storepass",
                PASSWORD));
        line.addAll(key);
        Path log = keystore.resolveSibling(name + ".keytool.log");
        Process keytool = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!keytool.waitFor(60, TimeUnit.SECONDS) || keytool.exitValue() != 0) {
                keytool.destroyForcibly();
                throw new IllegalStateException(Files.readString(log));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void writeTruststore(Path keystore, String name, Path truststore)
            throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(keystore)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        KeyStore trust = KeyStore.getInstance("PKCS12");
        trust.load(null, null);
        trust.setCertificateEntry(name, keys.getCertificate(name));
        try (OutputStream out = Files.newOutputStream(truststore)) {
            trust.store(out, PASSWORD.toCharArray());
        }
    }

    /** Returns a PKCS12 file with the key and its certificate. */
    public Path keystore() {
        return keystore;
    }

    /** Writes a new PEM file with the certificate followed by the unencrypted key. */
    public Path pem() {
        try {
            return Files.writeString(
                    keystore.resolveSibling(name + ".pem"),
                    certificatePem()
                            + pem("PRIVATE KEY", entry().getPrivateKey().getEncoded()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String certificatePem() {
        try {
            return pem("CERTIFICATE", entry().getCertificate().getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns an {@link #RSA} key in the format PKCS1, which cert-manager writes by default. */
    public String pkcs1KeyPem() {
        int pkcs8Header = 26;
        byte[] pkcs8 = entry().getPrivateKey().getEncoded();
        return pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, pkcs8Header, pkcs8.length));
    }

    private KeyStore.PrivateKeyEntry entry() {
        char[] password = PASSWORD.toCharArray();
        try {
            return (KeyStore.PrivateKeyEntry) KeyStore.getInstance(keystore.toFile(), password)
                    .getEntry(name, new KeyStore.PasswordProtection(password));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String pem(String kind, byte[] der) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + kind
                + "-----\n";
    }

    /** Returns the expiry date of the certificate. */
    public Instant validUntil() {
        try {
            KeyStore trust = KeyStore.getInstance(truststore.toFile(), PASSWORD.toCharArray());
            X509Certificate certificate =
                    (X509Certificate) trust.getCertificate(trust.aliases().nextElement());
            return certificate.getNotAfter().toInstant();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a PKCS12 file with the certificate as a trusted CA. */
    public Path truststore() {
        return truststore;
    }
}
