package dev.topoxy.monitor.judge.impact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KeyValueMapper;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Predicts for optimized topologies that Kafka Streams has built what it does if {@code in} grows from 4 to 8 partitions.
 * {@code TopicChangesIT} confirms predictions with real applications.
 */
class BuiltTopologiesTest extends AbstractGrowthTest {

    private static final String SHUFFLED = "shop-shuffled-repartition";

    private static Named<Consumer<StreamsBuilder>> topology(String name, Consumer<StreamsBuilder> logic) {
        return Named.of(name, logic);
    }

    static Stream<Named<Consumer<StreamsBuilder>>> withState() {
        KeyValueMapper<String, String, String> byValue = (key, value) -> value;
        return Stream.of(
                topology(
                        "cogroup",
                        builder -> in(builder)
                                .groupByKey()
                                .<String>cogroup((key, value, all) -> value)
                                .cogroup(
                                        builder.<String, String>stream("other").groupByKey(),
                                        (key, value, all) -> value)
                                .aggregate(() -> "")),
                topology(
                        "sessions",
                        builder -> in(builder)
                                .groupBy(byValue)
                                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(MINUTE))
                                .count()),
                topology(
                        "suppress",
                        builder -> builder.table("in")
                                .suppress(Suppressed.untilTimeLimit(MINUTE, Suppressed.BufferConfig.unbounded()))),
                topology(
                        "versioned",
                        builder -> builder.table(
                                "in", Materialized.as(Stores.persistentVersionedKeyValueStore("prices", MINUTE)))),
                topology("restored from its input", builder -> builder.table("in", Materialized.as("prices"))),
                topology(
                        "filtered table",
                        builder -> in(builder)
                                .join(
                                        builder.<String, String>table("other").filter((key, value) -> true),
                                        (value, other) -> value)),
                topology(
                        "left side of a foreign key",
                        builder -> builder.<String, String>table("in")
                                .join(
                                        builder.<String, String>table("other"),
                                        (String value) -> value,
                                        (value, other) -> value)),
                topology("self-join", builder -> {
                    KStream<String, String> in = in(builder);
                    in.join(in, (one, other) -> one, JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE));
                }),
                topology(
                        "after a global table",
                        builder -> in(builder)
                                .join(builder.<String, String>globalTable("other"), byValue, (value, other) -> other)
                                .groupBy(byValue)
                                .count()));
    }

    @ParameterizedTest
    @MethodSource("withState")
    void state_that_depends_on_the_topic_breaks(Consumer<StreamsBuilder> logic) {
        assertThat(outcome(logic)).matches(Outcome::breaks);
    }

    @Test
    void a_dynamic_sink_is_fine() {
        assertThat(outcome(builder -> in(builder).to((key, value, context) -> key)))
                .isEqualTo(Outcome.FINE);
    }

    @Test
    void a_lookup_in_a_global_table_is_fine() {
        Outcome outcome = outcome(builder -> in(builder)
                .join(builder.<String, String>globalTable("other"), (key, value) -> key, (value, other) -> other)
                .to("out"));

        assertThat(outcome).isEqualTo(Outcome.FINE);
    }

    @Test
    void an_input_from_which_an_earlier_version_has_restored_a_table_is_fine() {
        earlier.add(new TopicUse.Use("in", TopicUse.Kind.RESTORED, NOW.minus(MINUTE)));

        assertThat(outcome(builder -> in(builder).to("out"))).isEqualTo(Outcome.FINE);
    }

    @Test
    void new_tasks_may_be_unable_to_restore_a_table_from_another_input() {
        Outcome outcome = outcome(builder -> builder.<String, String>table("other", Materialized.as("prices"))
                .toStream()
                .merge(in(builder))
                .to("out"));

        assertThat(outcome).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_large_topic_of_another_pattern_does_not_hide_that_the_tasks_grow() {
        matched.putAll(Map.of("in", 4, "wide", 12));

        Outcome outcome = outcome(builder -> builder.stream(Pattern.compile("i."))
                .groupBy((key, value) -> value)
                .count());

        assertThat(outcome).isEqualTo(Outcome.STOPS);
    }

    private static void copy(StreamsBuilder builder) {
        in(builder).to("out");
    }

    private static void merge(StreamsBuilder builder) {
        in(builder).merge(builder.stream("other")).to("out");
    }

    private static void latestBehindRepartition(StreamsBuilder builder) {
        in(builder)
                .repartition(Repartitioned.<String, String>as("shuffled").withNumberOfPartitions(5))
                .groupByKey()
                .reduce((old, latest) -> latest, Materialized.as("latest"));
    }

    private void runWithFivePartitionsBehindRepartition() {
        sizes.putAll(Map.of(SHUFFLED, 5, "shop-latest-changelog", 5));
        confirmed.addAll(List.of(Name.LATE_RECORDS, Name.OUT_OF_ORDER));
    }

    @Test
    void a_reader_may_skip_the_first_records_of_new_partitions_until_the_user_confirms_that_it_does_not() {
        assertThat(conditions(BuiltTopologiesTest::copy)).containsExactly(Name.EARLIEST);
        assertThat(outcome(BuiltTopologiesTest::copy)).isEqualTo(Outcome.FINE);

        confirmed.clear();

        assertThat(outcome(BuiltTopologiesTest::copy)).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void merged_inputs_of_different_sizes_stall_with_the_streams_protocol_unless_tasks_never_idle() {
        assertThat(outcome(BuiltTopologiesTest::merge)).isEqualTo(Outcome.FINE);

        protocols = List.of(GroupType.CLASSIC, GroupType.STREAMS);
        assertThat(outcome(BuiltTopologiesTest::merge)).isEqualTo(Outcome.UNKNOWN);

        protocols = List.of(GroupType.STREAMS);
        assertThat(outcome(BuiltTopologiesTest::merge)).isEqualTo(Outcome.STOPS);
        assertThat(impact(BuiltTopologiesTest::merge).reason()).contains("stall", "other has 4 partitions for 8 tasks");

        confirmed.add(Name.NO_IDLING);
        assertThat(outcome(BuiltTopologiesTest::merge)).isEqualTo(Outcome.FINE);
    }

    @Test
    void a_merged_input_may_grow_to_the_size_of_the_other() {
        protocols = List.of(GroupType.STREAMS);
        sizes.put("other", 8);

        assertThat(outcome(BuiltTopologiesTest::merge)).isEqualTo(Outcome.FINE);
    }

    @Test
    void a_windowed_join_may_drop_the_records_that_it_finds_late() {
        Consumer<StreamsBuilder> join = builder -> in(builder)
                .selectKey((key, value) -> value)
                .join(builder.stream("other"), (one, other) -> one, JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE));

        assertThat(outcome(join)).isEqualTo(Outcome.UNKNOWN);
        assertThat(verdict(join).conditions()).last().asString().contains("LATE_RECORDS", "metadata.max.age.ms");

        confirmed.add(Name.LATE_RECORDS);
        assertThat(outcome(join)).isEqualTo(Outcome.UNKNOWN);

        confirmed.add(Name.OUT_OF_ORDER);
        assertThat(outcome(join)).isEqualTo(Outcome.FINE);
    }

    @Test
    void new_partitions_overtake_a_backlog() {
        runWithFivePartitionsBehindRepartition();
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.FINE);

        backlog = OptionalLong.empty();
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.UNKNOWN);

        backlog = OptionalLong.of(340);
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.UNKNOWN);
        assertThat(impact(BuiltTopologiesTest::latestBehindRepartition).reason())
                .contains("340 waiting records");

        confirmed.add(Name.ANY_ORDER);
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.FINE);
    }

    @Test
    void a_repartition_topic_with_the_size_of_its_input_may_or_may_not_be_fixed() {
        confirmed.addAll(List.of(Name.LATE_RECORDS, Name.OUT_OF_ORDER));
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.UNKNOWN);

        confirmed.add(Name.FIXED_PARTITIONS);
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.FINE);
    }

    @Test
    void a_different_size_proves_nothing_if_the_application_has_not_noticed_an_earlier_increase() {
        runWithFivePartitionsBehindRepartition();
        runningTasks = 2;

        assertThat(conditions(BuiltTopologiesTest::latestBehindRepartition)).contains(Name.FIXED_PARTITIONS);
    }

    @Test
    void a_join_does_not_protect_the_repartition_topics_after_it() {
        confirmed.addAll(List.of(Name.values()));
        protocols = List.of(GroupType.STREAMS);

        Outcome outcome = outcome(builder -> in(builder)
                .selectKey((key, value) -> value)
                .join(builder.<String, String>table("other"), (value, other) -> other)
                .groupBy((key, value) -> value)
                .count());

        assertThat(outcome).isEqualTo(Outcome.STOPS);
    }

    @Test
    void no_confirmation_makes_up_for_a_hidden_topic_a_missing_description_or_a_waiting_version() {
        runWithFivePartitionsBehindRepartition();
        confirmed.addAll(List.of(Name.values()));
        sizes.put(SHUFFLED, -1);
        assertThat(outcome(BuiltTopologiesTest::latestBehindRepartition)).isEqualTo(Outcome.UNKNOWN);

        isDescribed = false;
        assertThat(outcome(BuiltTopologiesTest::copy)).isEqualTo(Outcome.UNKNOWN);

        isDescribed = true;
        isChanging = true;
        assertThat(outcome(BuiltTopologiesTest::copy)).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void no_confirmation_replaces_the_deployment_of_the_copy() {
        confirmed.addAll(List.of(Name.values()));
        confirmedForTopic.addAll(List.of(Name.values()));

        assertThat(outcome(builder -> in(builder).groupByKey().count())).isEqualTo(Outcome.STOPS);
    }

    @Test
    void a_compacted_output_keeps_old_values() {
        Consumer<StreamsBuilder> writer = builder -> builder.stream("other").to("in");
        assertThat(outcome(writer)).isEqualTo(Outcome.FINE);
        assertThat(conditions(writer)).isEmpty();

        isCompacted = true;

        assertThat(outcome(writer)).isEqualTo(Outcome.WRONG_RESULTS);
    }

    private List<Name> conditions(Consumer<StreamsBuilder> logic) {
        return verdict(logic).conditions().stream().map(Condition::name).toList();
    }

    private Outcome outcome(Consumer<StreamsBuilder> logic) {
        return impact(logic).outcome();
    }

    @Test
    void an_application_that_an_earlier_growth_has_stopped_is_not_told_that_it_would_stop() {
        Consumer<StreamsBuilder> counts = builder -> in(builder).groupByKey().count();
        assertThat(impact(counts).reason()).startsWith("It would stop");

        sizes.put("in", 6);
        runningTasks = 0;

        assertThat(impact(counts).reason())
                .startsWith("It cannot run")
                .contains("has 4 partitions and needs 6", "needs 8")
                .doesNotContain("would stop");
    }
}
