package dev.topoxy.it.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.junit.jupiter.api.Test;

/** Follows one incident from a real application to the API and the metrics of a proxy with default settings. */
class CrashIT {

    private static final String APPLICATION = "inflating";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void a_crash_is_reported_with_its_cause_and_topic() {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        int admin = FreePorts.one();
        ShownApplication shown = new ShownApplication(admin, APPLICATION);
        try (CheckedProxy proxy =
                CheckedProxy.inFrontOf(cluster.bootstrap(), APPLICATION, "--admin-listen", shown.admin())) {
            StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), APPLICATION)
                    .withTopology(CrashIT::inflating)
                    .withSetting("max.request.size", "3000000");
            cluster.createTopics(1, setup.topics().orders(), setup.topics().totals());
            try (StreamsApp app = StreamsApp.start(setup)) {
                app.produce(1);

                await().atMost(TIMEOUT).until(() -> app.failure().isPresent());
                assertThat(app.failure().orElseThrow()).hasRootCauseInstanceOf(RecordTooLargeException.class);
                await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
                    JsonNode details = shown.details();
                    assertThat(details.at("/problems/0/kind").asText()).isEqualTo("record_too_large");
                    assertThat(details.at("/problems/0").toString())
                            .contains(setup.topics().totals());
                    assertThat(details.path("status").asText()).isEqualTo("critical");
                    assertThat(shown.exported()).contains("record_too_large");
                });
            }
        }
    }

    /** Writes results that its producer accepts, but the broker does not. */
    private static Topology inflating(Topologies.Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .mapValues(order -> "x".repeat(2_000_000))
                .to(topics.totals(), Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
