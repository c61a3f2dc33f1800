package dev.topoxy.it.advice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.Test;

/** Compares new versions with an application that runs on a real broker. */
class RunningTopologyIT {

    private static final String APPLICATION = "running-clicks";
    private static final String CLICKS = APPLICATION + "-orders";

    private static Topology clicks(Duration window) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(CLICKS)
                .repartition(Repartitioned.as("by-user"))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(window))
                .count(Materialized.as("clicks-per-user"));
        return builder.build();
    }

    private static List<String> consequences(StreamsGroupDescribeResponseData.Topology running, Duration window) {
        ClientTopology before = ClientTopology.of(APPLICATION, clicks(Duration.ofHours(1)));
        ClientTopology after = ClientTopology.of(APPLICATION, clicks(window));
        return TopologyDiff.between(
                        APPLICATION,
                        before.description(),
                        after.description(),
                        InternalTopicSettings.of(running, after.joined()))
                .consequences()
                .stream()
                .map(consequence -> consequence.severity() + " " + consequence.title())
                .toList();
    }

    @Test
    void the_settings_that_a_broker_describes_are_comparable_with_those_of_a_joining_member() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        StreamsApp.Setup setup = StreamsApp.Setup.of(cluster.bootstrap(), APPLICATION)
                .withTopology(topics -> clicks(Duration.ofHours(1)))
                .withSetting(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class.getName())
                .withSetting(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class.getName());
        cluster.createTopics(3, CLICKS);
        try (StreamsApp app = StreamsApp.start(setup);
                RawClient client = RawClient.connect(cluster.bootstrap())) {
            assertThat(app.failure()).isEmpty();
            StreamsGroupDescribeResponseData.Topology running = client.call(
                            new StreamsGroupDescribeRequestData().setGroupIds(List.of(APPLICATION)), 0)
                    .as(StreamsGroupDescribeResponseData.class)
                    .groups()
                    .get(0)
                    .topology();

            assertThat(consequences(running, Duration.ofHours(1)))
                    .as(running.toString())
                    .containsExactly("GOOD 1 store keeps its contents");
            assertThat(consequences(running, Duration.ofDays(2)))
                    .containsExactly("LOSS clicks-per-user may have other windows");
        }
    }
}
