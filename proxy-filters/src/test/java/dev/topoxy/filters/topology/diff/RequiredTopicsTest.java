package dev.topoxy.filters.topology.diff;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.testkit.UnevenTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.junit.jupiter.api.Test;

/** Compares the topics that exist with those that Kafka Streams needs. */
class RequiredTopicsTest {

    private static final String BY_USER = "shop-by-user-repartition";
    private static final String TOTALS = "shop-totals-changelog";

    private static StreamsGroupHeartbeatRequestData.Topology clicks(
            UnaryOperator<Repartitioned<String, String>> settings, String... inputs) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(List.of(inputs))
                .selectKey((page, user) -> user)
                .repartition(settings.apply(Repartitioned.as("by-user")))
                .groupByKey()
                .count(Materialized.as("totals"));
        return ClientTopology.of("shop", builder.build()).joined();
    }

    private static List<String> blockers(
            StreamsGroupHeartbeatRequestData.Topology joining, Map<String, Integer> partitions) {
        return new RequiredTopics(joining, partitions)
                .blockers().stream().map(Consequence::sentence).toList();
    }

    @Test
    void a_repartition_topic_has_as_many_partitions_as_the_largest_input_unless_the_application_sets_the_number() {
        var derived = clicks(repartitioned -> repartitioned, "clicks", "taps");
        var explicit = clicks(repartitioned -> repartitioned.withNumberOfPartitions(3), "clicks", "taps");

        assertThat(RequiredTopics.names(derived)).containsExactlyInAnyOrder("clicks", "taps", BY_USER, TOTALS);
        assertThat(blockers(derived, Map.of("clicks", 2, "taps", 4, BY_USER, 4)))
                .isEmpty();
        assertThat(blockers(derived, Map.of("clicks", 2, "taps", 4, BY_USER, 2)))
                .singleElement()
                .asString()
                .startsWith("CANNOT RUN: " + BY_USER + " has the wrong number of partitions. The new version needs 4");
        assertThat(blockers(explicit, Map.of("clicks", 2, "taps", 4, BY_USER, 3)))
                .isEmpty();
        assertThat(blockers(explicit, Map.of("clicks", 2, "taps", 4, BY_USER, 4)))
                .hasSize(1);
    }

    @Test
    void merged_inputs_of_different_sizes_are_not_safe_unless_the_same_tasks_already_wait() {
        var merging = clicks(repartitioned -> repartitioned, "clicks", "taps");
        var larger = clicks(repartitioned -> repartitioned, "clicks", "taps", "views");
        Map<String, Integer> partitions = Map.of("clicks", 2, "taps", 4, "views", 8, BY_USER, 0);
        Optional<PartialTopology> running = Optional.of(PartialTopology.of(merging));

        assertThat(new RequiredTopics(merging, partitions).stalls(Optional.empty()))
                .singleElement()
                .satisfies(stall -> {
                    assertThat(stall.severity().isSafe()).isFalse();
                    assertThat(stall.sentence()).contains("of clicks", "4 tasks", "only 2", "max.task.idle.ms");
                });
        assertThat(new RequiredTopics(merging, partitions).stalls(running)).isEmpty();
        assertThat(new RequiredTopics(larger, partitions).stalls(running))
                .flatMap(Consequence::topics)
                .containsExactlyInAnyOrder("clicks", "taps");
    }

    @Test
    void no_stall_is_reported_for_equal_or_unknown_sizes_or_a_version_that_cannot_run() {
        var merging = clicks(repartitioned -> repartitioned, "clicks", "taps");

        assertThat(List.of(
                        Map.of("clicks", 4, "taps", 4),
                        Map.of("clicks", 2),
                        Map.of("clicks", 2, "taps", 4, BY_USER, 2)))
                .flatMap(partitions -> new RequiredTopics(merging, partitions).stalls(Optional.empty()))
                .isEmpty();
    }

    @Test
    void a_join_beside_an_unrelated_fixed_size_may_fail_with_the_topics_of_another_release() {
        var joining = ClientTopology.of("shop", UnevenTopologies.joinBesideFixedSize("shop"))
                .joined();
        String joined = joining.subtopologies().stream()
                .flatMap(each -> each.repartitionSourceTopics().stream())
                .filter(topic -> topic.partitions() == 0)
                .findFirst()
                .orElseThrow()
                .name();
        IntFunction<RequiredTopics> withSize = size -> {
            Map<String, Integer> partitions = new HashMap<>(Map.of("shop-large", 4, "shop-small", 4, joined, size));
            RequiredTopics.names(joining).forEach(topic -> partitions.putIfAbsent(topic, 0));
            return new RequiredTopics(joining, partitions);
        };

        assertThat(withSize.apply(0).blockerOfSomeReleases()).isEmpty();
        Map.of(4, "With such a broker", 3, "With a later broker").forEach((size, brokers) -> {
            assertThat(withSize.apply(size).blockers()).isEmpty();
            assertThat(withSize.apply(size)
                            .blockerOfSomeReleases()
                            .map(Consequence::sentence)
                            .orElseThrow())
                    .startsWith("POSSIBLE LOSS: It may fail")
                    .contains(brokers, joined, "the topic has " + size);
        });
    }

    @Test
    void missing_and_unknown_topics_differ() {
        var clicks = clicks(repartitioned -> repartitioned, "clicks", "taps");

        assertThat(blockers(clicks, Map.of("clicks", 2, "taps", 0, BY_USER, 0)))
                .singleElement()
                .asString()
                .startsWith("CANNOT RUN: taps does not exist");
        assertThat(blockers(clicks, Map.of("clicks", 2, BY_USER, 4))).isEmpty();
    }

    @Test
    void a_changelog_topic_has_as_many_partitions_as_the_largest_input_of_its_store() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(List.of("clicks", "taps")).groupByKey().count(Materialized.as("totals"));
        var plain = ClientTopology.of("shop", builder.build()).joined();
        var repartitioned = clicks(topic -> topic.withNumberOfPartitions(8), "clicks");

        assertThat(blockers(plain, Map.of("clicks", 4, "taps", 8, TOTALS, 4)))
                .singleElement()
                .asString()
                .startsWith("CANNOT RUN: " + TOTALS + " has the wrong number of partitions. The new version needs 8");
        assertThat(blockers(plain, Map.of("clicks", 4, "taps", 8, TOTALS, 8))).isEmpty();
        assertThat(blockers(plain, Map.of("clicks", 4, TOTALS, 4))).isEmpty();
        assertThat(blockers(repartitioned, Map.of("clicks", 4, BY_USER, 0, TOTALS, 4)))
                .hasSize(1);
    }

    @Test
    void topics_that_are_joined_without_a_repartition_topic_have_the_same_number_of_partitions() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .join(builder.<String, String>table("customers"), (order, customer) -> customer)
                .to("orders-by-customer");
        var joining = ClientTopology.of("shop", builder.build()).joined();

        assertThat(blockers(joining, Map.of("orders", 8, "customers", 4)))
                .singleElement()
                .asString()
                .startsWith("CANNOT RUN: ")
                .contains("customers has 4, orders has 8");
        assertThat(blockers(joining, Map.of("orders", 4, "customers", 4))).isEmpty();
        assertThat(blockers(joining, Map.of("orders", 8))).isEmpty();
    }

    /** The broker derives 8 partitions for the counts before it reduces those of the joined orders to 4. */
    @Test
    void a_topic_that_is_written_after_a_join_may_have_more_partitions_than_the_joined_ones() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .selectKey((id, customer) -> customer)
                .repartition(Repartitioned.as("by-customer"))
                .join(builder.<String, String>table("customers"), (order, customer) -> customer)
                .selectKey((id, customer) -> customer)
                .repartition(Repartitioned.as("by-region"))
                .groupByKey()
                .count();
        var joining = ClientTopology.of("shop", builder.build()).joined();

        assertThat(blockers(
                        joining,
                        Map.of(
                                "orders", 8,
                                "customers", 4,
                                "shop-by-customer-repartition", 4,
                                "shop-by-region-repartition", 8)))
                .isEmpty();
    }

    /** The broker derives 4 partitions for the regions before it derives 8 for the returns. */
    @Test
    void a_repartition_topic_may_have_fewer_partitions_than_another_one_that_is_merged_into_it() {
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream("orders");
        KStream<String, String> returns = builder.<String, String>stream("returns")
                .selectKey((id, customer) -> customer)
                .repartition(Repartitioned.as("returns-by-customer"));
        orders.merge(returns)
                .selectKey((customer, region) -> region)
                .repartition(Repartitioned.as("by-region"))
                .groupByKey()
                .count();
        var joining = ClientTopology.of("shop", builder.build()).joined();

        assertThat(blockers(
                        joining,
                        Map.of(
                                "orders", 4,
                                "returns", 8,
                                "shop-returns-by-customer-repartition", 8,
                                "shop-by-region-repartition", 4)))
                .isEmpty();
    }

    @Test
    void topics_that_are_joined_have_the_same_number_of_partitions_whatever_their_inputs_have() {
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.<String, String>stream("orders")
                .selectKey((key, value) -> value)
                .repartition(Repartitioned.as("orders-by-id"));
        KStream<String, String> payments = builder.<String, String>stream("payments")
                .selectKey((key, value) -> value)
                .repartition(Repartitioned.as("payments-by-id"));
        orders.join(
                payments,
                (order, payment) -> order + payment,
                JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofHours(1)));
        var joining = ClientTopology.of("shop", builder.build()).joined();

        assertThat(blockers(
                        joining,
                        Map.of(
                                "orders", 2,
                                "payments", 8,
                                "shop-orders-by-id-repartition", 8,
                                "shop-payments-by-id-repartition", 8)))
                .isEmpty();
    }
}
