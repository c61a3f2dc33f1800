package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which TLS settings of the {@code kafka} store Topoxy loads itself, and which it leaves to Kafka's client. */
class StoreTlsTest {

    @TempDir
    static Path directory;

    private static SelfSigned ca;

    /** Like a provider for a secret manager, returns a value from a path that is no file. */
    public static final class Vault implements ConfigProvider {
        @Override
        public ConfigData get(String path) {
            return new ConfigData(Map.of("ca", ca.certificatePem()));
        }

        @Override
        public ConfigData get(String path, Set<String> keys) {
            return get(path);
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }

    @BeforeAll
    static void makeKeys() {
        ca = SelfSigned.make(directory, "ca", "CN=ca", "ip:127.0.0.1");
    }

    @Test
    void a_keystore_is_left_to_kafka_if_it_has_no_private_key() {
        assertThat(loadedByTopoxy(keystore(ca.truststore()))).isEmpty();
        assertThat(loadedByTopoxy(keystore(ca.keystore()))).isNotEmpty();
        assertThat(loadedByTopoxy(keystore(directory.resolve("arrives-later.p12"))))
                .isNotEmpty();
    }

    @Test
    void certificates_are_left_to_kafka_if_they_come_from_no_file_that_could_be_watched() throws IOException {
        Files.writeString(directory.resolve("ca"), ca.certificatePem());

        assertThat(loadedByTopoxy(provided(Vault.class, "secret/kafka"))).isEmpty();
        assertThat(loadedByTopoxy(provided(DirectoryConfigProvider.class, directory.toString())))
                .isNotEmpty();
    }

    @Test
    void ssl_protocol_can_turn_the_newer_version_off() throws IOException {
        assertThat(protocolsWith("TLSv1.2")).containsExactly("TLSv1.2");
        assertThat(protocolsWith("TLSv1.3")).containsExactly("TLSv1.2", "TLSv1.3");
    }

    private static List<String> protocolsWith(String protocol) throws IOException {
        BrokerTlsOwners.Key key =
                loadedByTopoxy(Map.of("ssl.protocol", protocol)).get(0);
        return key.source().read().tls().protocols();
    }

    private static Map<String, String> keystore(Path file) {
        return Map.of("ssl.keystore.location", file.toString(), "ssl.keystore.password", SelfSigned.PASSWORD);
    }

    private static Map<String, String> provided(Class<? extends ConfigProvider> provider, String path) {
        return Map.of(
                "config.providers",
                "secrets",
                "config.providers.secrets.class",
                provider.getName(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                "${secrets:" + path + ":ca}");
    }

    private static List<BrokerTlsOwners.Key> loadedByTopoxy(Map<String, String> client) {
        Map<String, String> store = new HashMap<>(Map.of("client.security.protocol", "SSL"));
        client.forEach((key, value) -> store.put("client." + key, value));
        return KafkaTopologyStore.tlsKeys(store, KafkaAccess.plain("127.0.0.1:9093"));
    }
}
