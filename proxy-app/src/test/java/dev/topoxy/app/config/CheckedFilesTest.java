package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.app.testkit.SelfSigned;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which errors {@code topoxy check} finds in key files and plugins. */
@SuppressWarnings("StringConcatToTextBlock")
@Tag("long")
class CheckedFilesTest {

    private static final String JAAS = "org.apache.kafka.common.security.%s required username=\"me\" password=\"%s\";";
    private static final String SECRET = "not-to-be-printed";

    @TempDir
    static Path directory;

    private static SelfSigned good;
    private static SelfSigned other;

    @BeforeAll
    static void makeKeys() {
        good = SelfSigned.make(directory, "good", "CN=good", "dns:*.example.com,ip:127.0.0.1");
        other = SelfSigned.make(directory, "other", "CN=other", "dns:other.example.com");
    }

    private static ProxyConfig load(String yaml) throws IOException, InvalidConfigException {
        return new ConfigLoader(directory, Map.of(), true)
                .fromFile(Files.writeString(directory.resolve("topoxy.yaml"), yaml));
    }

    /** Returns the errors without the file name. */
    private static List<String> errors(String yaml) {
        InvalidConfigException invalid = catchThrowableOfType(InvalidConfigException.class, () -> load(yaml));
        assertThat(invalid).as("accepted:\n%s", yaml).isNotNull();
        return invalid.errors().stream()
                .map(fault -> fault.substring(fault.indexOf(".yaml:") + ".yaml:".length()))
                .toList();
    }

    private static String cluster(String more) {
        return "clusters:\n  - bootstrap.servers: b:9092\n" + more;
    }

    private static String listenerTls(String settings) {
        return cluster("    tls: {" + settings + "}\n");
    }

    private static String store(Path keystore, String password) {
        return "ssl.keystore.location: " + keystore + ", ssl.keystore.password: " + password;
    }

    @Test
    void valid_files_cause_no_messages() throws Exception {
        String tls = store(good.keystore(), SelfSigned.PASSWORD) + ", ssl.truststore.location: " + other.truststore()
                + ", ssl.truststore.password: " + SelfSigned.PASSWORD;
        ProxyConfig config = load("admin: {tls: {" + tls + "}}\n"
                + cluster("    tls: {ssl.client.auth: required, " + tls + "}\n    upstream: {tls: {" + tls + "}}\n"));

        assertThat(config.warnings()).isEmpty();
        assertThat(config.admin().tls()).isPresent();
    }

    @Test
    void a_wrong_password_is_reported() {
        String wrong = store(good.keystore(), SECRET);
        String expected = good.keystore() + ": cannot be opened: it is not a PKCS12, JKS or PEM file, or"
                + " ssl.keystore.password is missing or wrong";

        assertThat(errors("admin: {tls: {" + wrong + "}}\n"
                        + cluster("    tls: {" + wrong + "}\n    upstream: {tls: {" + wrong + "}}\n")))
                .containsExactly(
                        "1:38: admin.tls.ssl.keystore.location: " + expected,
                        "4:34: clusters[0].tls.ssl.keystore.location: " + expected,
                        "5:45: clusters[0].upstream.tls.ssl.keystore.location: " + expected);
    }

    @Test
    void a_key_that_does_not_match_its_certificate_is_reported() {
        assertThat(errors(
                        listenerTls("ssl.certificate.location: " + good.pem() + ", ssl.key.location: " + other.pem())))
                .singleElement()
                .asString()
                .contains("clusters[0].tls.ssl.key.location: " + good.pem() + " and " + other.pem()
                        + ": the private key does not belong to the first certificate");
    }

    @Test
    void invalid_keys_and_certificates_are_reported_together() throws Exception {
        Path text = Files.writeString(directory.resolve("text.pem"), "hello");

        assertThat(errors(listenerTls("ssl.certificate.location: " + text + ", ssl.key.location: " + text)))
                .satisfiesExactly(
                        fault -> assertThat(fault).contains("clusters[0].tls.ssl.certificate.location: " + text),
                        fault -> assertThat(fault).contains("clusters[0].tls.ssl.key.location: " + text));
        assertThat(errors(listenerTls("ssl.certificate.location: " + good.pem() + ", ssl.key.location: " + text)))
                .singleElement()
                .asString()
                .contains("clusters[0].tls.ssl.key.location: " + text);
    }

    @Test
    void a_missing_plugin_class_is_reported() {
        assertThat(errors(cluster(
                        "    topology.description: {group.streams.topology.description.class: acme.Nowhere}\n")))
                .singleElement()
                .asString()
                .startsWith("3:70: clusters[0].topology.description.group.streams.topology.description.class:"
                        + " plugin: class acme.Nowhere is not on the class path");
    }

    @Test
    void an_invalid_truststore_is_reported() throws Exception {
        Path text = Files.writeString(directory.resolve("ca.pem"), "hello");

        assertThat(errors(listenerTls(
                        store(good.keystore(), SelfSigned.PASSWORD) + ", ssl.truststore.location: " + text)))
                .singleElement()
                .asString()
                .contains("clusters[0].tls.ssl.truststore.location: " + text + ": cannot be opened");
    }

    @Test
    void an_empty_password_file_is_reported() throws Exception {
        Path empty = Files.writeString(directory.resolve("empty"), "\n");

        assertThat(errors(cluster("    upstream: {sasl: {sasl.mechanism: PLAIN, sasl.username: me, sasl.password.file: "
                        + empty + "}}\n")))
                .containsExactly(
                        "3:85: clusters[0].upstream.sasl.sasl.password.file: the file is empty: it must contain the"
                                + " password");
    }

    @Test
    void unknown_cipher_suites_are_reported() {
        assertThat(errors(
                        listenerTls(store(good.keystore(), SelfSigned.PASSWORD) + ", ssl.cipher.suites: TLS_MADE_UP")))
                .singleElement()
                .asString()
                .contains("clusters[0].tls.ssl.cipher.suites: ", "TLS_MADE_UP");
    }

    @Test
    void a_certificate_without_the_host_name_of_clients_causes_a_warning() throws Exception {
        String tls = "    tls: {" + store(other.keystore(), SelfSigned.PASSWORD) + "}\n";
        ProxyConfig config = load(cluster("    listen: 127.0.0.1:19092\n    advertised: other.example.com:19092\n"
                + "    brokers: {hosts: broker-$(nodeId).example.com}\n" + tls));

        assertThat(config.warnings())
                .singleElement()
                .asString()
                .contains("6:10: clusters[0].tls: no certificate contains the host name 'broker-0.example.com', which"
                        + " clients connect to");
    }

    private static String kafkaStore(String config) {
        return cluster("    topology.description:\n      group.streams.topology.description.class: kafka\n"
                + "      plugin.config:\n" + config);
    }

    @Test
    void an_invalid_keystore_of_the_kafka_store_is_reported() {
        assertThat(errors(kafkaStore("        client.security.protocol: SSL\n        client.ssl.keystore.location: "
                        + good.keystore() + "\n        client.ssl.keystore.password: " + SECRET + "\n")))
                .containsExactly("7:39: clusters[0].topology.description.plugin.config.client.ssl.keystore.location: "
                        + good.keystore() + ": cannot be opened: it is not a PKCS12, JKS or PEM file, or"
                        + " ssl.keystore.password is missing or wrong");
    }

    @Test
    void the_kafka_store_accepts_a_keystore_without_a_private_key_as_kafkas_client_does() throws Exception {
        ProxyConfig config = load(kafkaStore("        client.security.protocol: SSL\n"
                + "        client.ssl.keystore.location: " + good.truststore() + "\n"
                + "        client.ssl.keystore.password: " + SelfSigned.PASSWORD + "\n"));

        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void a_truststore_of_the_kafka_store_that_lacks_its_password_is_reported() {
        assertThat(errors(kafkaStore("        client.security.protocol: SSL\n"
                        + "        client.ssl.truststore.location: " + good.truststore() + "\n")))
                .singleElement()
                .asString()
                .endsWith("set ssl.truststore.password");
    }

    @Test
    void a_missing_truststore_of_the_kafka_store_is_reported() {
        assertThat(errors(kafkaStore("        client.security.protocol: SSL\n"
                        + "        producer.ssl.truststore.location: /no/where.p12\n")))
                .containsExactly(
                        "7:43: clusters[0].topology.description.plugin.config.producer.ssl.truststore.location:"
                                + " '/no/where.p12' is not a readable file");
    }

    private static String login(String mechanism, String jaas) {
        return kafkaStore("        client.security.protocol: SASL_PLAINTEXT\n        client.sasl.mechanism: "
                + mechanism + "\n        client.sasl.jaas.config: '" + jaas + "'\n");
    }

    private static String jaasFault(String yaml) {
        List<String> errors = errors(yaml);
        assertThat(errors).singleElement().asString().doesNotContain(SECRET);
        assertThat(errors.get(0))
                .contains(": clusters[0].topology.description.plugin.config.client.sasl.jaas.config: ");
        return errors.get(0);
    }

    @Test
    void an_invalid_login_of_the_kafka_store_is_reported_without_its_secret() throws Exception {
        assertThat(load(login("PLAIN", JAAS.formatted("plain.PlainLoginModule", SECRET)))
                        .warnings())
                .isEmpty();
        assertThat(jaasFault(login("PLAIN", "PlainLoginModule " + SECRET)))
                .contains("8:34: ", "is not a valid login entry");
        assertThat(jaasFault(login("PLAIN", JAAS.formatted("plain.PlainLogin", SECRET))))
                .contains("a login module that does not exist");
        assertThat(jaasFault(login("SCRAM-SHA-512", JAAS.formatted("plain.PlainLoginModule", SECRET))))
                .contains("PlainLoginModule, but sasl.mechanism SCRAM-SHA-512 requires", "ScramLoginModule");
        assertThat(jaasFault(login("PLAIN", JAAS.formatted("plain.PlainLoginModule", ""))))
                .contains("lacks username or password");
        assertThat(jaasFault(kafkaStore("        client.security.protocol: SASL_SSL\n")))
                .contains("is missing: specify ");
    }

    @Test
    void a_directory_that_the_file_store_cannot_write_is_found() throws Exception {
        Path file = Files.writeString(directory.resolve("not-a-directory"), "");
        assertThat(errors(fileStore(file))).singleElement().asString().contains("plugin.config.directory", "is a file");
        assertThat(errors(fileStore(file.resolve("store"))))
                .singleElement()
                .asString()
                .contains("Not a directory");
        // Not even root can write there.
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "There is no /proc");
        assertThat(errors(fileStore(Path.of("/proc/topoxy"))))
                .singleElement()
                .asString()
                .contains("set another directory");
    }

    @Test
    void the_check_of_the_file_store_creates_nothing() throws Exception {
        Path parent = Files.createDirectory(directory.resolve("parent"));
        load(fileStore(parent.resolve("a/b")));
        assertThat(parent).isEmptyDirectory();
    }

    private static String fileStore(Path path) {
        return cluster(
                "    topology.description: {group.streams.topology.description.class: file, plugin.config: {directory:"
                        + " '"
                        + path + "'}}\n");
    }
}
