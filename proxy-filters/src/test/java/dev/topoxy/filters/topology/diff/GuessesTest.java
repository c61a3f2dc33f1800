package dev.topoxy.filters.topology.diff;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a review says where a description does not show what a processor does. */
class GuessesTest {

    /** The ways to fill the store {@code totals}. */
    enum Table {
        NAMED_AGGREGATION,
        UNNAMED_AGGREGATION,
        NAMED_SOURCE,
        NAMED_TO_TABLE;

        KTable<String, String> build(StreamsBuilder builder) {
            return switch (this) {
                case NAMED_AGGREGATION -> tally(orders(builder), "tally");
                case UNNAMED_AGGREGATION ->
                    orders(builder).groupByKey().reduce(String::concat, Materialized.as("totals"));
                case NAMED_SOURCE -> builder.table("orders", Consumed.as("tally"), Materialized.as("totals"));
                case NAMED_TO_TABLE -> orders(builder).toTable(Named.as("tally"), Materialized.as("totals"));
            };
        }
    }

    private static KStream<String, String> orders(StreamsBuilder builder) {
        return builder.stream("orders");
    }

    private static KTable<String, String> tally(KStream<String, String> stream, String name) {
        return stream.groupByKey().reduce(String::concat, Named.as(name), Materialized.as("totals"));
    }

    private static KStream<String, String> enrich(KStream<String, String> clicks, KTable<String, String> totals) {
        return clicks.leftJoin(totals, String::concat, Joined.as("enrich"));
    }

    private static KStream<String, String> ignore(KStream<String, String> clicks, KTable<String, String> totals) {
        return clicks;
    }

    private static ClientTopology version(
            Function<StreamsBuilder, KTable<String, String>> table,
            BiFunction<KStream<String, String>, KTable<String, String>, KStream<String, String>> use) {
        return version(table, "read-clicks", use);
    }

    private static ClientTopology version(
            Function<StreamsBuilder, KTable<String, String>> table,
            String source,
            BiFunction<KStream<String, String>, KTable<String, String>, KStream<String, String>> use) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> totals = table.apply(builder);
        use.apply(builder.stream("clicks", Consumed.as(source)), totals).to("out");
        return ClientTopology.of(Verdicts.APPLICATION, builder.build());
    }

    /** Returns the losses and warnings about stores. */
    private static List<String> findings(ClientTopology running, ClientTopology next) {
        return Verdicts.of(running, next, false).consequences().stream()
                .filter(each -> each.severity().compareTo(Severity.WARNING) <= 0)
                .filter(each -> !each.stores().isEmpty())
                .map(Consequence::sentence)
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void a_new_named_reader_is_a_warning_and_can_be_removed_again(Table table) {
        // The second name makes the join look like a table with its source.
        for (String source : List.of("read-clicks", "enrich-source")) {
            ClientTopology without = version(table::build, source, GuessesTest::ignore);
            ClientTopology with = version(table::build, source, GuessesTest::enrich);

            assertThat(findings(without, with))
                    .singleElement()
                    .asString()
                    .startsWith("TO DO")
                    .contains("totals", "enrich", "cannot see");
            assertThat(Verdicts.of(without, with, false).consequences())
                    .flatExtracting(Consequence::storesLosingState)
                    .isEmpty();
            assertThat(Verdicts.of(with, without, false).isSafe()).isTrue();
            assertThat(Verdicts.of(with, without, true).isSafe()).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_new_custom_processor_gets_the_warning_and_an_unnamed_join_needs_none(Table table) {
        ClientTopology running = version(table::build, GuessesTest::ignore);
        ClientTopology custom = version(table::build, (clicks, totals) -> clicks.process(Idle::new, "totals"));
        ClientTopology joining = version(table::build, (clicks, totals) -> clicks.join(totals, String::concat));

        assertThat(findings(running, custom)).singleElement().asString().startsWith("TO DO");
        assertThat(findings(running, joining)).isEmpty();
    }

    private static final class Idle implements Processor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {}
    }

    @Test
    void a_named_lookup_before_another_store_is_a_warning_also_if_its_table_is_new() {
        ClientTopology next = version(Table.NAMED_AGGREGATION::build, (clicks, totals) -> sum(enrich(clicks, totals)));
        ClientTopology withTable = version(Table.NAMED_AGGREGATION::build, (clicks, totals) -> sum(clicks));
        ClientTopology withoutStore = version(builder -> builder.table("orders"), (clicks, totals) -> sum(clicks));

        for (ClientTopology running : List.of(withTable, withoutStore)) {
            assertThat(findings(running, next))
                    .allMatch(each -> each.startsWith("TO DO"))
                    .anyMatch(each -> each.contains("sums") && each.contains("enrich"));
        }
    }

    private static KStream<String, String> sum(KStream<String, String> stream) {
        return stream.groupByKey()
                .reduce(String::concat, Materialized.as("sums"))
                .toStream();
    }

    @Test
    void naming_the_writer_does_not_turn_a_reader_into_a_writer() {
        assertThat(findings(
                        version(Table.UNNAMED_AGGREGATION::build, GuessesTest::enrich),
                        version(Table.NAMED_AGGREGATION::build, GuessesTest::enrich)))
                .isEmpty();
    }

    @Test
    void a_reader_does_not_hide_that_the_writer_gets_other_records_or_is_replaced() {
        for (String writer : List.of("tally", "replacement")) {
            ClientTopology next = version(
                    builder -> tally(orders(builder).selectKey((key, value) -> value), writer), GuessesTest::enrich);

            assertThat(findings(version(Table.NAMED_AGGREGATION::build, GuessesTest::ignore), next))
                    .anyMatch(each -> each.contains("LOSS: totals"));
            assertThat(findings(version(Table.NAMED_AGGREGATION::build, GuessesTest::enrich), next))
                    .anyMatch(each -> each.contains("LOSS: totals"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_store_that_another_topic_fills_is_rejected_whatever_its_processors_are_called(Table table) {
        ClientTopology running = version(table::build, GuessesTest::enrich);
        List<ClientTopology> filledByClicks = List.of(
                filledByClicks("count-clicks", Optional.empty()),
                filledByClicks("count-clicks", Optional.of("add-count")),
                filledByClicks("tally", Optional.of("add-count")),
                filledByClicks("tally", Optional.of("enrich")));

        for (ClientTopology next : filledByClicks) {
            assertThat(findings(running, next)).anyMatch(each -> each.contains("LOSS: totals"));
            assertThat(findings(next, running)).anyMatch(each -> each.contains("LOSS: totals"));
        }
    }

    private static ClientTopology filledByClicks(String aggregation, Optional<String> joinOfOrders) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = orders(builder);
        KTable<String, String> totals = tally(builder.stream("clicks", Consumed.as("read-clicks")), aggregation);
        joinOfOrders
                .map(join -> orders.leftJoin(totals, String::concat, Joined.as(join)))
                .orElse(orders)
                .to("out");
        return ClientTopology.of(Verdicts.APPLICATION, builder.build());
    }

    @Test
    void one_processor_of_a_shared_store_may_be_renamed() {
        assertThat(findings(
                        version(Table.NAMED_AGGREGATION::build, GuessesTest::enrich),
                        version(builder -> tally(orders(builder), "sum-orders"), GuessesTest::enrich)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NAMED_AGGREGATION", "UNNAMED_AGGREGATION"})
    void all_processors_of_a_shared_store_may_be_named_or_renamed_at_once(Table table) {
        ClientTopology renamed = version(
                builder -> tally(orders(builder), "sum-orders"),
                (clicks, totals) -> clicks.leftJoin(totals, String::concat, Joined.as("add-sum")));
        ClientTopology unnamedJoin = version(table::build, (clicks, totals) -> clicks.leftJoin(totals, String::concat));

        assertThat(findings(version(table::build, GuessesTest::enrich), renamed))
                .isEmpty();
        assertThat(findings(unnamedJoin, renamed)).noneMatch(each -> each.contains("LOSS"));
        assertThat(findings(renamed, unnamedJoin)).noneMatch(each -> each.contains("LOSS"));
    }

    @Test
    void all_nodes_of_a_topology_may_be_named_or_renamed_at_once() {
        StreamsBuilder builder = new StreamsBuilder();
        enrich(builder.stream("clicks"), Table.UNNAMED_AGGREGATION.build(builder))
                .to("out");
        ClientTopology mostlyUnnamed = ClientTopology.of(Verdicts.APPLICATION, builder.build());

        assertThat(findings(mostlyUnnamed, withPrefix("first-"))).isEmpty();
        assertThat(findings(withPrefix("first-"), withPrefix("second-"))).isEmpty();
    }

    private static ClientTopology withPrefix(String prefix) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> totals = tally(builder.stream("orders", Consumed.as(prefix + "orders")), prefix + "sum");
        builder.<String, String>stream("clicks", Consumed.as(prefix + "clicks"))
                .leftJoin(totals, String::concat, Joined.as(prefix + "join"))
                .to("out", Produced.as(prefix + "out"));
        return ClientTopology.of(Verdicts.APPLICATION, builder.build());
    }

    @Test
    void a_filter_may_be_added_before_an_aggregation_while_all_nodes_get_names() {
        StreamsBuilder unnamed = new StreamsBuilder();
        orders(unnamed)
                .groupByKey()
                .reduce(String::concat, Materialized.as("totals"))
                .toStream()
                .to("out");
        StreamsBuilder named = new StreamsBuilder();
        KStream<String, String> orders = named.stream("orders", Consumed.as("from-orders"));
        tally(orders.filter((key, value) -> true, Named.as("valid")), "tally")
                .toStream(Named.as("changes"))
                .to("out", Produced.as("to-out"));

        assertThat(findings(
                        ClientTopology.of(Verdicts.APPLICATION, unnamed.build()),
                        ClientTopology.of(Verdicts.APPLICATION, named.build())))
                .noneMatch(each -> each.contains("LOSS"));
    }

    @Test
    void a_join_of_two_streams_may_get_a_name() {
        assertThat(findings(
                        joining(StreamJoined.as("pairs")),
                        joining(StreamJoined.<String, String, String>as("pairs").withName("match"))))
                .noneMatch(each -> each.contains("LOSS"));
    }

    private static ClientTopology joining(StreamJoined<String, String, String> names) {
        StreamsBuilder builder = new StreamsBuilder();
        JoinWindows windows = JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1));
        orders(builder)
                .leftJoin(builder.<String, String>stream("clicks"), String::concat, windows, names)
                .to("out");
        return ClientTopology.of(Verdicts.APPLICATION, builder.build());
    }

    @Test
    void a_writer_that_replaces_a_reader_is_no_rename_also_if_nothing_follows_either() {
        StreamsBuilder builder = new StreamsBuilder();
        tally(orders(builder), "tally");
        builder.<String, String>stream("clicks").process(Idle::new, Named.as("look-up"), "totals");
        ClientTopology running = ClientTopology.of(Verdicts.APPLICATION, builder.build());

        assertThat(findings(running, filledByClicks("count-clicks", Optional.empty())))
                .anyMatch(each -> each.contains("LOSS: totals"));
    }

    @Test
    void a_named_cogroup_is_known_to_write() {
        assertThat(findings(cogrouping(false), cogrouping(true)))
                .singleElement()
                .asString()
                .startsWith("LOSS: totals");
    }

    private static ClientTopology cogrouping(boolean withClicks) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> clicks = builder.stream("clicks");
        clicks.to("out");
        var cogroup = orders(builder).groupByKey().<String>cogroup((key, value, all) -> all + value);
        (withClicks ? cogroup.cogroup(clicks.groupByKey(), (key, value, all) -> all) : cogroup)
                .aggregate(() -> "", Named.as("tally"), Materialized.as("totals"));
        return ClientTopology.of(Verdicts.APPLICATION, builder.build());
    }

    @Test
    void a_change_before_one_of_several_named_processors_is_only_a_possible_loss() {
        ClientTopology next = version(
                Table.NAMED_AGGREGATION::build,
                (clicks, totals) -> enrich(
                        clicks.selectKey((key, value) -> value).repartition(Repartitioned.as("spread")), totals));

        assertThat(findings(version(Table.NAMED_AGGREGATION::build, GuessesTest::enrich), next))
                .singleElement()
                .asString()
                .startsWith("POSSIBLE LOSS: totals may")
                .contains("enrich, tally", "cannot see");
    }

    @Test
    void only_a_topic_with_known_records_may_be_deleted() {
        assertThat(LeftoverTopics.reuse(Set.of("unknown"), Map.of())
                        .orElseThrow()
                        .sentence())
                .contains("unknown", "cannot see")
                .doesNotContain("not empty", "delete");
        assertThat(LeftoverTopics.reuse(Set.of("unknown", "filled"), Map.of("filled", false))
                        .orElseThrow()
                        .topics())
                .containsExactly("filled");
    }

    @Test
    void only_facts_from_the_broker_lead_to_advice_that_drops_state() {
        assertThat(Arrays.stream(ChangeRule.values())
                        .filter(rule ->
                                rule.fix().matches("(?i).*(new name|rename|delete|reset|another application).*")))
                .containsExactly(
                        ChangeRule.INTERNAL_PARTITIONS_DIFFER, ChangeRule.OTHER_CONSUMERS, ChangeRule.LEFTOVER_RECORDS);
    }
}
