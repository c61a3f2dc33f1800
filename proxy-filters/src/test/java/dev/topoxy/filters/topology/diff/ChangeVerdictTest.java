package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Verdicts.APPLICATION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.testkit.ClientTopology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.Test;

/** Judges pairs of real topologies. */
class ChangeVerdictTest {

    private static final ClientTopology COUNTS =
            version(builder -> count(orders(builder).groupByKey()));

    private static ClientTopology version(Consumer<StreamsBuilder> program) {
        StreamsBuilder builder = new StreamsBuilder();
        program.accept(builder);
        return ClientTopology.of(APPLICATION, builder.build());
    }

    private static KStream<String, String> orders(StreamsBuilder builder) {
        return builder.stream("orders");
    }

    private static void count(KGroupedStream<String, String> grouped) {
        grouped.count(Materialized.as("counts")).toStream().to("totals");
    }

    private static ClientTopology countsAfter(UnaryOperator<KStream<String, String>> steps) {
        return version(builder -> count(steps.apply(orders(builder)).groupByKey()));
    }

    private static ClientTopology countsOf(String... topics) {
        return version(
                builder -> count(builder.<String, String>stream(List.of(topics)).groupByKey()));
    }

    private static List<ChangeRule> broken(ChangeVerdict verdict) {
        return verdict.consequences().stream()
                .filter(each -> !each.severity().isSafe())
                .map(each -> each.rule().orElseThrow())
                .toList();
    }

    private static List<ChangeRule> deploying(ClientTopology running, ClientTopology next) {
        return broken(Verdicts.of(running, next, false));
    }

    private static List<ChangeRule> rollingBack(ClientTopology running, ClientTopology next) {
        return broken(Verdicts.of(running, next, true));
    }

    private static Rejection rejection(ClientTopology running, ClientTopology next) {
        return Rejection.of(APPLICATION, Verdicts.of(running, next, false).consequences())
                .orElseThrow();
    }

    @Test
    void a_store_that_is_keyed_differently_is_not_safe() {
        ClientTopology byValue = version(builder -> count(orders(builder).groupBy((key, value) -> value)));

        assertThat(deploying(COUNTS, byValue)).containsExactly(ChangeRule.STORE_REKEYED);
        assertThat(rollingBack(COUNTS, byValue)).containsExactly(ChangeRule.STORE_REKEYED);
        assertThat(Verdicts.of(COUNTS, byValue, false).consequences())
                .noneMatch(each -> each.severity() == Consequence.Severity.GOOD)
                .flatExtracting(Consequence::storesLosingState)
                .containsExactly("counts");
    }

    @Test
    void a_named_group_by_is_noticed_although_the_repartition_topic_stays() {
        ClientTopology byKey = version(builder -> count(rekeyed(builder).groupByKey(Grouped.as("grouped"))));
        ClientTopology byValue =
                version(builder -> count(rekeyed(builder).groupBy((key, value) -> value, Grouped.as("grouped"))));

        assertThat(deploying(byKey, byValue)).containsExactly(ChangeRule.STORE_REKEYED);
    }

    private static KStream<String, String> rekeyed(StreamsBuilder builder) {
        return orders(builder).selectKey((key, value) -> key + value, Named.as("rekey"));
    }

    @Test
    void new_keys_are_followed_through_a_topic_of_the_application() {
        assertThat(deploying(
                        throughTopic(stream -> stream),
                        throughTopic(stream -> stream.selectKey((key, value) -> value))))
                .containsExactly(ChangeRule.STORE_REKEYED);
    }

    private static ClientTopology throughTopic(UnaryOperator<KStream<String, String>> steps) {
        return version(builder -> {
            steps.apply(orders(builder)).to("checked");
            count(builder.<String, String>stream("checked").groupByKey());
        });
    }

    @Test
    void a_loop_of_topics_is_compared_like_any_other_way() {
        assertThat(deploying(retrying(stream -> stream), retrying(stream -> stream.peek((key, value) -> {}))))
                .isEmpty();
        assertThat(deploying(retrying(stream -> stream), retrying(stream -> stream.selectKey((key, value) -> value))))
                .contains(ChangeRule.STORE_REKEYED);
    }

    private static ClientTopology retrying(UnaryOperator<KStream<String, String>> steps) {
        return version(builder -> {
            KStream<String, String> all = orders(builder).merge(builder.stream("retries"));
            steps.apply(all).to("retries");
            count(all.groupByKey());
        });
    }

    @Test
    void a_store_that_is_fed_from_another_topic_is_not_safe_although_both_topics_are_still_read() {
        assertThat(deploying(countsAndCopies("orders", "returns"), countsAndCopies("returns", "orders")))
                .containsExactly(ChangeRule.STORE_FED_DIFFERENTLY);
        assertThat(rollingBack(countsAndCopies("orders", "returns"), countsAndCopies("returns", "orders")))
                .containsExactly(ChangeRule.STORE_FED_DIFFERENTLY);
    }

    private static ClientTopology countsAndCopies(String counted, String copied) {
        return version(builder -> {
            count(builder.<String, String>stream(counted).groupByKey());
            builder.stream(copied).to("copies");
        });
    }

    @Test
    void a_store_may_get_a_further_input_unless_its_earlier_records_are_consumed() {
        assertThat(deploying(COUNTS, countsOf("orders", "returns"))).isEmpty();
        assertThat(deploying(countsAndCopies("orders", "returns"), countsOf("orders", "returns")))
                .containsExactly(ChangeRule.STORE_FED_DIFFERENTLY);
    }

    @Test
    void a_table_is_not_affected_by_the_streams_that_look_up_its_records() {
        assertThat(deploying(lookingUp("orders"), lookingUp("orders", "returns")))
                .isEmpty();
    }

    private static ClientTopology lookingUp(String... topics) {
        return version(builder -> {
            var customers = builder.<String, String>table("customers", Materialized.as("names"));
            builder.stream("returns").to("copies");
            for (String topic : topics) {
                builder.<String, String>stream(topic)
                        .selectKey((key, value) -> value)
                        .repartition(Repartitioned.as(topic))
                        .join(customers, String::concat)
                        .to(topic + "-named");
            }
        });
    }

    @Test
    void named_stores_cannot_swap_their_branches() {
        assertThat(deploying(filteredAndAll("a", "b"), filteredAndAll("b", "a")))
                .containsExactly(ChangeRule.STORE_MOVED, ChangeRule.STORE_MOVED);
    }

    private static ClientTopology filteredAndAll(String filtered, String all) {
        return version(builder -> {
            KStream<String, String> orders = orders(builder);
            orders.filter((key, value) -> value.isEmpty(), Named.as("empty"))
                    .groupByKey()
                    .count(Materialized.as(filtered));
            orders.groupByKey().count(Materialized.as(all));
        });
    }

    @Test
    void another_aggregation_cannot_take_over_a_store() {
        ClientTopology reduced =
                version(builder -> orders(builder).groupByKey().reduce(String::concat, Materialized.as("counts")));

        assertThat(deploying(COUNTS, reduced)).containsExactly(ChangeRule.STORE_OPERATOR_CHANGED);
    }

    @Test
    void other_windows_are_not_safe_although_the_description_has_run() {
        assertThat(rollingBack(timeWindows(60), timeWindows(5))).containsExactly(ChangeRule.WINDOWS_CHANGED);
        assertThat(rollingBack(timeWindows(5), timeWindows(60))).containsExactly(ChangeRule.WINDOWS_CHANGED);
        assertThat(rollingBack(timeWindows(60), sessions(5))).containsExactly(ChangeRule.WINDOWS_CHANGED);
        assertThat(rollingBack(joinWindows(60), joinWindows(5))).containsOnly(ChangeRule.WINDOWS_CHANGED);
        assertThat(deploying(COUNTS, timeWindows(5))).containsExactly(ChangeRule.STORE_TYPE_CHANGED);
        assertThat(Verdicts.of(timeWindows(60), timeWindows(5), true).isRollback())
                .isFalse();
    }

    /** If this fails, a newer client sends more, and the rules and the docs can be improved. */
    @Test
    void a_client_sends_the_same_for_time_and_session_windows_of_equal_length() {
        assertThat(sessions(5)).isEqualTo(timeWindows(5));
    }

    private static ClientTopology timeWindows(int minutes) {
        return version(builder -> orders(builder)
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(minutes)))
                .count(Materialized.as("counts")));
    }

    private static ClientTopology sessions(int minutes) {
        return version(builder -> orders(builder)
                .groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofMinutes(minutes)))
                .count(Materialized.as("counts")));
    }

    private static ClientTopology joinWindows(int minutes) {
        return version(builder -> orders(builder)
                .join(
                        builder.<String, String>stream("payments"),
                        String::concat,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(minutes))));
    }

    @Test
    void a_client_cannot_use_a_pattern_and_would_not_describe_it() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Pattern.compile("orders-.*")).to("copies");
        StreamsConfig config = new StreamsConfig(Map.of(
                "application.id", APPLICATION, "bootstrap.servers", "127.0.0.1:9092", "group.protocol", "streams"));
        ClientTopology pattern =
                version(other -> other.stream(Pattern.compile("orders-.*")).to("copies"));

        assertThatThrownBy(() -> new KafkaStreams(builder.build(), config))
                .hasMessageContaining("Pattern subscriptions are not supported");
        assertThat(deploying(pattern, pattern)).containsExactly(ChangeRule.PATTERN_UNKNOWN);
    }

    @Test
    void unnamed_counts_of_one_input_that_swap_places_are_not_safe() {
        ClientTopology running = unnamedCounts(false, "large", "small");
        ClientTopology swapped = unnamedCounts(false, "small", "large");

        assertThat(swapped.joined()).isEqualTo(running.joined());
        assertThat(rollingBack(running, swapped))
                .containsExactly(ChangeRule.STORE_NAME_REUSED, ChangeRule.STORE_NAME_REUSED);
        assertThat(rejection(running, swapped).cause()).isEqualTo("Reordering or naming operators renumbers 2 stores");
    }

    private static ClientTopology unnamedCounts(boolean filtered, String... outputs) {
        return version(builder -> {
            KStream<String, String> orders = filtered ? orders(builder).filter((key, value) -> true) : orders(builder);
            for (String output : outputs) {
                orders.groupByKey().count().toStream().to(output);
            }
        });
    }

    @Test
    void a_rejection_names_the_edit_that_renumbers_stores_and_uses_short_names() {
        Rejection rejection = rejection(unnamedCounts(false, "a", "b"), unnamedCounts(true, "a", "b"));

        assertThat(rejection.cause()).isEqualTo("A new filter renumbers 2 stores");
        assertThat(rejection.items())
                .containsExactly("aggregate store 2 will start empty", "aggregate store 6 will start empty");
        assertThat(rejection.message())
                .startsWith(rejection.cause())
                .contains("KSTREAM-AGGREGATE-STATE-STORE-0000000001")
                .endsWith(rejection.fix());
        assertThat(rejection(unnamedCounts(true, "a"), unnamedCounts(false, "a"))
                        .cause())
                .isEqualTo("Removing the filter renumbers 1 store");
    }

    @Test
    void short_names_cover_tables_cogroups_and_repartition_topics() {
        ClientTopology running = version(builder -> {
            var customers = builder.<String, String>table("customers");
            orders(builder)
                    .join(customers, String::concat)
                    .groupBy((key, value) -> value)
                    .<String>cogroup((key, value, all) -> all + value)
                    .aggregate(() -> "");
        });
        Rejection rejection = rejection(
                running,
                version(builder ->
                        orders(builder).merge(builder.stream("customers")).to("all")));

        assertThat(rejection.cause()).isEqualTo("2 stores will be removed");
        assertThat(rejection.items())
                .containsExactly(
                        "aggregate store 6 will be removed",
                        "customers store 0 will be removed",
                        "Records in aggregate repartition topic 6 will be skipped");
    }

    @Test
    void a_store_that_is_given_its_generated_name_survives_a_new_filter() {
        ClientTopology pinned = version(builder -> orders(builder)
                .filter((key, value) -> true)
                .groupByKey()
                .count(Materialized.as("KSTREAM-AGGREGATE-STATE-STORE-0000000001"))
                .toStream()
                .to("a"));

        assertThat(deploying(unnamedCounts(false, "a"), pinned)).isEmpty();
    }

    @Test
    void a_new_filter_before_a_named_store_is_safe_and_mentioned() {
        ChangeVerdict verdict = Verdicts.of(COUNTS, countsAfter(stream -> stream.filter((key, value) -> true)), false);

        assertThat(verdict.consequences())
                .extracting(Consequence::title)
                .containsExactly("The operators before counts change", "1 store keeps its contents");
        assertThat(Rejection.of(APPLICATION, verdict.consequences())).isEmpty();
    }

    @Test
    void a_rollback_may_drop_what_the_running_version_added_even_if_it_brings_back_something_else() {
        ChangeVerdict verdict = Verdicts.of(alsoCounting("refunds"), alsoCounting("returns"), true);

        assertThat(deploying(alsoCounting("refunds"), alsoCounting("returns")))
                .contains(ChangeRule.INPUT_REMOVED, ChangeRule.REPARTITION_ABANDONED);
        assertThat(verdict.isRollback()).isTrue();
        assertThat(verdict.isSafe()).isTrue();
        assertThat(verdict.diff().toString())
                .contains("refunds will be removed", "returns comes back", "This is accepted in a rollback.")
                .doesNotContain("LOSS", "empty");
        assertThat(rollingBack(countsOf("orders", "returns"), COUNTS)).isEmpty();
    }

    private static ClientTopology alsoCounting(String topic) {
        return version(builder -> {
            count(orders(builder).groupByKey());
            builder.<String, String>stream(topic).groupBy((key, value) -> value).count(Materialized.as(topic));
        });
    }

    @Test
    void a_rollback_may_not_skip_records_on_their_way_to_a_result_of_both_versions() {
        ClientTopology direct = version(builder -> orders(builder).to("copies"));
        ClientTopology repartitioned =
                version(builder -> orders(builder).repartition().to("copies"));

        assertThat(rollingBack(repartitioned, direct)).containsExactly(ChangeRule.REPARTITION_ABANDONED);
        assertThat(rollingBack(lookingUp("orders", "returns"), lookingUp("orders")))
                .isEmpty();
    }
}
