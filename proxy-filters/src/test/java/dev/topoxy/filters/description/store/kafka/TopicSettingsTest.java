package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicSettingsTest {

    private static final KafkaAccess CLUSTER = KafkaAccess.plain("broker:9092")
            .withLogin(new LoginSettings.Password("PLAIN", "topoxy", Secret.of("secret")));

    @ParameterizedTest
    @CsvSource({
        "topic, other, true",
        "client.client.id, store, true",
        "bootstrap.servers, broker:9092, true",
        "bootstrap.servers, elsewhere:9092, false",
        "producer.bootstrap.servers, elsewhere:9092, false",
        "client.security.protocol, PLAINTEXT, false",
        "admin.sasl.mechanism, PLAIN, false"
    })
    void the_store_uses_the_credentials_of_the_cluster_unless_it_says_how_to_connect(
            String key, String value, boolean usesCredentials) {
        TopicSettings settings = TopicSettings.of(Map.of(key, value), CLUSTER);

        Map<String, Object> client = settings.access().create(settings.consumer(), all -> all);

        assertThat(client.containsKey("sasl.jaas.config")).isEqualTo(usesCredentials);
    }

    @Test
    void the_producer_keeps_the_order_without_idempotence_unless_the_user_enables_it() {
        assertThat(TopicSettings.of(Map.of(), CLUSTER).producer())
                .containsEntry("enable.idempotence", false)
                .containsEntry("max.in.flight.requests.per.connection", 1);
        assertThat(TopicSettings.of(Map.of("producer.enable.idempotence", "true"), CLUSTER)
                        .producer())
                .containsEntry("enable.idempotence", "true");
    }

    @Test
    void by_default_a_write_gives_up_before_the_plugin_timeout() {
        ProducerConfig producer =
                new ProducerConfig(TopicSettings.of(Map.of(), CLUSTER).producer());
        Duration pluginTimeout = TopologyDescriptionSettings.DEFAULT_PLUGIN_TIMEOUT;

        assertThat(Duration.ofMillis(producer.getLong("max.block.ms"))).isLessThan(pluginTimeout);
        assertThat(Duration.ofMillis(producer.getInt("delivery.timeout.ms"))).isLessThan(pluginTimeout);
    }

    @Test
    void a_short_timeout_for_a_call_lowers_the_request_timeout_that_must_fit_into_it() {
        var tight = Map.of(
                "admin.default.api.timeout.ms", "4000",
                "producer.delivery.timeout.ms", "3000",
                "producer.linger.ms", "100");
        TopicSettings settings = TopicSettings.of(tight, CLUSTER);

        assertThat(settings.admin()).containsEntry("request.timeout.ms", 4_000);
        assertThat(settings.producer()).containsEntry("request.timeout.ms", 2_900);
    }

    @Test
    void a_longer_request_timeout_raises_the_timeouts_that_must_not_be_below_it() {
        TopicSettings settings = TopicSettings.of(Map.of("client.request.timeout.ms", "30000"), CLUSTER);

        assertThat(settings.producer()).containsEntry("delivery.timeout.ms", 60_000);
        assertThat(settings.admin()).containsEntry("default.api.timeout.ms", 60_000);
    }

    @ParameterizedTest
    @CsvSource({"false, 25", "true, 0"})
    void only_a_gateway_waits_for_more_summaries_and_its_producer_accepts_that(boolean isSidecar, long lingerMs) {
        var tight = Map.of("client.request.timeout.ms", "1000", "producer.delivery.timeout.ms", "1000");
        ProducerConfig producer = new ProducerConfig(
                TopicSettings.fleet(tight, CLUSTER, isSidecar).orElseThrow().producer());

        assertThat(producer.getLong("linger.ms")).isEqualTo(lingerMs);
        assertThat(producer.getInt("delivery.timeout.ms") - lingerMs).isEqualTo(1_000);
    }

    @Test
    void the_wait_of_a_fetch_does_not_count_towards_the_request_timeout() {
        TopicSettings settings = TopicSettings.of(Map.of("client.request.timeout.ms", "1000"), CLUSTER);

        assertThat(settings.waitingConsumer(Duration.ofSeconds(5)))
                .containsEntry("fetch.max.wait.ms", 5_000)
                .containsEntry("request.timeout.ms", 6_000);
    }

    @ParameterizedTest
    @CsvSource({"producer, lz4", "producer, snappy", "client, zstd"})
    void a_codec_that_the_producer_cannot_load_is_refused(String prefix, String codec) {
        String key = prefix + ".compression.type";

        assertThat(TopicSettings.keys(CLUSTER).unusable(Map.of(key, codec)).get(key))
                .contains(codec, "gzip");
        assertThat(TopicSettings.keys(CLUSTER).unusable(Map.of(key, "gzip"))).isEmpty();
    }

    /** Otherwise the store would lose its lease on them with a reload after a rotation. */
    @Test
    void the_credentials_of_the_store_keep_their_key_when_a_config_provider_has_a_new_password(@TempDir Path directory)
            throws IOException {
        Map<String, String> store = Map.of(
                "client.security.protocol", "SASL_PLAINTEXT",
                "client.sasl.mechanism", "PLAIN",
                "client.config.providers", "secret",
                "client.config.providers.secret.class", DirectoryConfigProvider.class.getName(),
                "client.sasl.jaas.config", "${secret:" + directory + ":entry}");
        Files.writeString(directory.resolve("entry"), "old");
        Credentials.Key before =
                KafkaTopologyStore.credentialsKey(store, CLUSTER).orElseThrow();

        Files.writeString(directory.resolve("entry"), "new");

        assertThat(KafkaTopologyStore.credentialsKey(store, CLUSTER)).contains(before);
        assertThat(before.readOnce().clientSettings()).containsEntry("sasl.jaas.config", "new");
    }
}
