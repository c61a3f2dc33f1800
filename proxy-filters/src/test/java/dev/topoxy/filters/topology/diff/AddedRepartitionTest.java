package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Verdicts.APPLICATION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ClientTopology;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The review rejects a version that adds {@code repartition()} before a store, and admits the copy of an input. */
class AddedRepartitionTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** Builds a topology, and applies the operator to its inputs. */
    interface Shape extends BiConsumer<StreamsBuilder, UnaryOperator<KStream<String, String>>> {}

    static Stream<Named<Shape>> shapes() {
        return Stream.of(
                Named.of("count", (builder, step) -> count(step.apply(builder.stream("orders")))),
                Named.of(
                        "windows",
                        (builder, step) -> step.apply(builder.stream("orders"))
                                .groupByKey()
                                .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                                .count(Materialized.as("counts"))),
                Named.of(
                        "merge",
                        (builder, step) ->
                                count(step.apply(builder.stream("orders")).merge(builder.stream("returns")))),
                Named.of(
                        "two aggregations",
                        (builder, step) -> count(step.apply(builder.stream("orders")))
                                .toStream()
                                .groupBy((key, count) -> count, Grouped.as("by-count"))
                                .count(Materialized.as("histogram"))),
                Named.of(
                        "join of streams",
                        (builder, step) -> step.apply(builder.stream("orders"))
                                .join(
                                        builder.<String, String>stream("returns"),
                                        String::concat,
                                        JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE),
                                        StreamJoined.as("matches"))),
                Named.of("named lookup in a named count", (builder, step) -> {
                    KTable<String, Long> counts = step.apply(builder.stream("orders"))
                            .groupByKey()
                            .count(org.apache.kafka.streams.kstream.Named.as("tally"), Materialized.as("counts"));
                    builder.<String, String>stream("returns")
                            .join(counts, (value, count) -> value, Joined.as("enrich"));
                }));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void a_repartition_after_the_source_is_rejected(Shape shape) {
        assertIsRejected(
                builder -> shape.accept(builder, UnaryOperator.identity()),
                builder -> shape.accept(builder, AddedRepartitionTest::repartition));
    }

    /** Adds what the steps of {@code topoxy topic} print to keep state in place. */
    private static void copyOrders(StreamsBuilder builder) {
        builder.stream("orders").to("orders-by-key");
    }

    @Test
    void a_copy_at_the_end_of_the_topology_shifts_no_generated_name() {
        assertIsAllowed(builder -> builder.stream("orders").groupByKey().count(), builder -> {
            builder.stream("orders-by-key").groupByKey().count();
            copyOrders(builder);
        });
    }

    @Test
    void a_table_with_a_named_store_can_read_such_a_copy() {
        assertIsAllowed(builder -> builder.table("orders", Materialized.as("rows")), builder -> {
            builder.table("orders-by-key", Materialized.as("rows"));
            copyOrders(builder);
        });
    }

    @Test
    void a_table_that_is_read_as_a_stream_is_rejected() {
        assertIsRejected(
                builder -> builder.table("orders", Materialized.as("rows")),
                builder -> repartition(builder.stream("orders")).toTable(Materialized.as("rows")));
    }

    @Test
    void a_size_for_the_existing_repartition_topic_is_safe() {
        ChangeVerdict verdict = verdict(
                builder -> builder.<String, String>stream("orders")
                        .groupBy((key, value) -> value, Grouped.as("keyed"))
                        .count(Materialized.as("counts")),
                builder -> count(builder.<String, String>stream("orders")
                        .selectKey((key, value) -> value)
                        .repartition(Repartitioned.<String, String>as("keyed").withNumberOfPartitions(4))));

        assertThat(broken(verdict)).isEmpty();
    }

    @Test
    void it_hides_no_other_change_of_the_store() {
        Consumer<StreamsBuilder> running = builder -> count(builder.stream("orders"));

        assertThat(broken(verdict(
                        running,
                        builder -> count(repartition(
                                builder.<String, String>stream("orders").selectKey((key, value) -> value))))))
                .containsExactly(ChangeRule.STORE_REKEYED);
        assertThat(broken(verdict(
                        running,
                        builder -> repartition(builder.stream("orders"))
                                .groupByKey()
                                .reduce(String::concat, Materialized.as("counts")))))
                .containsExactly(ChangeRule.STORE_OPERATOR_CHANGED);
    }

    private static void assertIsAllowed(Consumer<StreamsBuilder> running, Consumer<StreamsBuilder> next) {
        assertThat(broken(verdict(running, next))).isEmpty();
    }

    private static void assertIsRejected(Consumer<StreamsBuilder> running, Consumer<StreamsBuilder> next) {
        ChangeVerdict verdict = verdict(running, next);

        assertThat(broken(verdict)).containsOnly(ChangeRule.STORE_REPARTITIONED);
        assertThat(rejection(verdict).fix()).contains("docs/partitions.md", "docs/problems.md#an-input-has-grown");
        assertThat(verdict.consequences()).noneMatch(each -> each.text().contains("`allow`"));
    }

    private static KStream<String, String> repartition(KStream<String, String> stream) {
        return stream.repartition(Repartitioned.numberOfPartitions(4));
    }

    private static KTable<String, Long> count(KStream<String, String> stream) {
        return stream.groupByKey().count(Materialized.as("counts"));
    }

    private static ChangeVerdict verdict(Consumer<StreamsBuilder> running, Consumer<StreamsBuilder> next) {
        return Verdicts.of(version(running), version(next), false);
    }

    private static ClientTopology version(Consumer<StreamsBuilder> program) {
        StreamsBuilder builder = new StreamsBuilder();
        program.accept(builder);
        return ClientTopology.of(APPLICATION, builder.build());
    }

    private static List<ChangeRule> broken(ChangeVerdict verdict) {
        return verdict.consequences().stream()
                .filter(each -> !each.severity().isSafe())
                .map(each -> each.rule().orElseThrow())
                .toList();
    }

    private static Rejection rejection(ChangeVerdict verdict) {
        return Rejection.of(APPLICATION, verdict.consequences()).orElseThrow();
    }
}
