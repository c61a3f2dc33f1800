package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Task;
import dev.topoxy.monitor.testkit.Clocks;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class GroupMetricsTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final String CLIENT = "shop-1-StreamThread-1-consumer";

    /** The age of a process that reports for the first time. */
    private static final long NEW = 0;

    private long now = -5 * SECOND;
    private final GroupMetrics group =
            new GroupMetrics("shop", Duration.ofSeconds(30), HeapShare.unlimited(), Clocks.steady(() -> now));

    @Test
    void a_rate_is_unknown_until_two_totals_are_reported() {
        report("a", consumed("orders", "0_0", 1000));
        assertThat(flow().records()).isEmpty();

        now += 10 * SECOND;
        report("a", consumed("orders", "0_0", 1500));

        assertThat(flow().records().orElseThrow()).isCloseTo(50, within(0.001));
    }

    @Test
    void a_total_that_starts_again_counts_from_zero() {
        report("a", consumed("orders", "0_0", 1000));
        now += 10 * SECOND;
        report("a", consumed("orders", "0_0", 200));

        assertThat(flow().records().orElseThrow()).isCloseTo(20, within(0.001));
    }

    @Test
    void the_first_report_of_a_new_task_has_a_rate() {
        report("a", Map.of(SeriesKey.of(ClientMetric.THREAD_STATE), 4.0));
        now += 10 * SECOND;
        report("a", consumed("orders", "0_0", 300));

        assertThat(flow().records().orElseThrow()).isCloseTo(30, within(0.001));
    }

    @Test
    void totals_keep_the_records_of_members_that_left() {
        report("a", consumed("orders", "0_0", 1_000_000));
        report("b", consumed("orders", "0_1", 500));
        now += 10 * SECOND;
        report("a", consumed("orders", "0_0", 1_000_100));
        report("b", consumed("orders", "0_1", 700));
        group.remove("a");
        now += 10 * SECOND;
        report("b", consumed("orders", "0_1", 701));

        assertThat(group.totals())
                .containsExactly(new ApplicationMetrics.Total(Direction.CONSUMED, "orders", "source", 301, 0));
    }

    @Test
    void a_total_ends_a_week_after_its_last_report_but_not_while_its_topic_is_idle() {
        report("a", consumed("former", "0_0", 100));
        for (int day = 1; day <= 8; day++) {
            now += Duration.ofDays(1).toNanos();
            report("a", consumed("idle", "0_0", 100));
        }

        assertThat(group.totals()).extracting(ApplicationMetrics.Total::topic).containsExactly("idle");
    }

    @Test
    void totals_include_the_first_records_of_a_new_member() {
        report("a", consumed("orders", "0_0", 1_000_000));
        PushedMetrics first = new PushedMetrics("", consumed("orders", "0_1", 700), 14 * SECOND, false);
        group.tryReport("b", CLIENT, first, now);

        assertThat(group.totals())
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(700));
    }

    @Test
    void totals_include_the_records_of_a_time_without_reports() {
        report("a", consumed("orders", "0_0", 1_000));
        now += Duration.ofMinutes(6).toNanos();
        assertThat(current()).isEmpty();
        report("a", consumed("orders", "0_0", 4_600));

        assertThat(group.totals())
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(3_600));
    }

    @Test
    void no_rate_includes_a_time_without_reports_or_starts_with_a_report_that_has_waited() {
        report("a", consumed("orders", "0_0", 1_000));
        now += Duration.ofMinutes(6).toNanos();
        report("a", consumed("orders", "0_0", 1_100));
        assertThat(flow().records()).isEmpty();
        report("a", consumed("orders", "0_0", 4_600));
        assertThat(flow().records()).isEmpty();

        now += 10 * SECOND;
        report("a", consumed("orders", "0_0", 5_100));
        assertThat(flow().records().orElseThrow()).isCloseTo(50, within(0.001));
    }

    @Test
    void totals_of_very_many_topics_are_complete() {
        Map<SeriesKey, Double> values = new LinkedHashMap<>();
        for (ClientMetric metric : List.of(ClientMetric.RECORDS_CONSUMED, ClientMetric.BYTES_CONSUMED)) {
            for (int topic = 0; topic < 600; topic++) {
                values.put(new SeriesKey(metric, "topic-" + topic, "source", "0_0", -1), 10.0);
            }
        }
        group.tryReport("a", CLIENT, new PushedMetrics("", values, NEW, false), now);

        assertThat(group.totals())
                .hasSize(501)
                .contains(new ApplicationMetrics.Total(Direction.CONSUMED, "topic-499", "source", 10, 10))
                .contains(new ApplicationMetrics.Total(Direction.CONSUMED, "", "", 1_000, 1_000));
    }

    @Test
    void a_report_that_arrives_after_a_later_one_is_ignored() {
        report("a", consumed("orders", "0_0", 1_000));
        now += 20 * SECOND;
        report("a", consumed("orders", "0_0", 1_200));
        now -= 10 * SECOND;
        report("a", consumed("orders", "0_0", 1_100));
        now += 20 * SECOND;
        report("a", consumed("orders", "0_0", 1_300));

        assertThat(group.totals())
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(300));
    }

    @Test
    void the_flows_of_all_plain_consumers_count() {
        SeriesKey fetched = new SeriesKey(ClientMetric.RECORDS_FETCHED, "orders", "", "", -1);
        report("a", Map.of(fetched, 0.0));
        report("b", Map.of(fetched, 0.0));
        now += 10 * SECOND;
        report("a", Map.of(fetched, 100.0));
        report("b", Map.of(fetched, 0.0));

        assertThat(current().orElseThrow().flows())
                .extracting(flow -> flow.records().orElseThrow())
                .containsExactlyInAnyOrder(10.0, 0.0);
    }

    @Test
    void a_partition_that_moves_to_another_member_counts_once() {
        report("a", lag("orders", 0, 500));
        now += 10 * SECOND;
        report("b", lag("orders", 0, 700));
        now += 10 * SECOND;

        assertThat(current().orElseThrow().lags()).containsExactly(new ApplicationMetrics.Lag("orders", 0, 700, "b"));
        assertThat(group.history().lag()[359]).isEqualTo(700);
    }

    @Test
    void a_member_without_reports_for_three_intervals_disappears() {
        report("a", consumed("orders", "0_0", 1));
        now += 20 * SECOND;
        report("b", consumed("orders", "0_1", 1));

        now += 11 * SECOND;
        assertThat(current().orElseThrow().threads())
                .extracting(ApplicationMetrics.StreamThread::memberId)
                .containsExactly("b");
        now += 20 * SECOND;
        assertThat(current()).isEmpty();
    }

    @Test
    void the_history_has_one_hour_and_no_values_for_times_without_reports() {
        for (int i = 0; i < 500; i++) {
            report("a", lag("orders", 0, i));
            now += 10 * SECOND;
        }
        MetricsHistory full = group.history();
        assertThat(full.lag()).hasSize(360).startsWith(140f, 141f).endsWith(498f, 499f);
        assertThat(full.consumed()).containsOnly(Float.NaN);

        now += Duration.ofMinutes(10).toNanos();
        report("a", lag("orders", 0, 7));
        now += 10 * SECOND;
        float[] interrupted = group.history().lag();
        assertThat(interrupted[359]).isEqualTo(7);
        assertThat(interrupted[358]).isNaN();
        assertThat(interrupted[359 - 58]).isNaN();
        assertThat(interrupted[359 - 61]).isEqualTo(499);
    }

    @Test
    void the_history_follows_the_topics_with_the_highest_lags_at_the_same_memory() {
        for (int i = 0; i < 400; i++) {
            Map<SeriesKey, Double> values = new LinkedHashMap<>();
            for (int topic = 0; topic < 50; topic++) {
                values.putAll(lag("topic-" + topic, 0, topic == i / 8 ? 100_000 : topic));
            }
            report("a", values);
            now += 10 * SECOND;
        }
        assertThat(group.history().lagByTopic()).hasSize(4).containsKey("topic-49");
    }

    @Test
    void internal_topics_do_not_count_as_input() {
        report("a", consumed("orders", "0_0", 0));
        report("b", consumed("shop-by-key-repartition", "1_0", 0));
        now += 10 * SECOND;
        report("a", consumed("orders", "0_0", 100));
        report("b", consumed("shop-by-key-repartition", "1_0", 100));
        now += 10 * SECOND;

        assertThat(group.history().consumed()[359]).isEqualTo(10);
    }

    @Test
    void a_restore_has_progress_until_nothing_remains() {
        report("a", restoring(900, 0));
        now += 10 * SECOND;
        report("a", restoring(300, 0));
        now += 10 * SECOND;
        report("a", restoring(300, 0));

        Task task = current().orElseThrow().tasks().get(0);
        assertThat(task.restoreRemaining()).hasValue(300);

        now += 10 * SECOND;
        report("a", restoring(0, 0));
        assertThat(current().orElseThrow().tasks().get(0).restoreRemaining()).isEmpty();
    }

    /** As reported by Kafka Streams 4.4.0 for a window store. */
    @Test
    void a_standby_copy_is_neither_a_task_nor_a_store() {
        SeriesKey dropped = SeriesKey.ofTask(ClientMetric.RECORDS_DROPPED, "0_0");
        SeriesKey keys = new SeriesKey(ClientMetric.STORE_KEYS, "", "orders-per-minute", "0_0", -1);
        report(
                "active",
                Map.of(SeriesKey.ofTask(ClientMetric.RESTORE_REMAINING, "0_0"), 0.0, dropped, 2.0, keys, 100.0));
        now += SECOND;
        SeriesKey copied = new SeriesKey(ClientMetric.STORE_KEYS, "", "orders-per-minute", "0_1", -1);
        report("standby", Map.of(dropped, 5.0, keys, 90.0, copied, 80.0));

        ApplicationMetrics metrics = current().orElseThrow();
        assertThat(metrics.tasks()).singleElement().satisfies(task -> {
            assertThat(task.memberId()).isEqualTo("active");
            assertThat(task.dropped()).hasValue(2);
        });
        assertThat(metrics.stores()).containsExactly(new ApplicationMetrics.Store("orders-per-minute", "0_0"));
    }

    @Test
    void a_task_that_moves_to_another_member_counts_once() {
        report("a", restoring(0, 7));
        now += SECOND;
        report("b", restoring(500, 0));

        assertThat(current().orElseThrow().tasks())
                .singleElement()
                .satisfies(task -> assertThat(task.memberId()).isEqualTo("b"));
    }

    @Test
    void what_a_new_member_drops_before_its_first_report_is_recent() {
        group.tryReport("a", CLIENT, new PushedMetrics("", restoring(0, 2_000), NEW, false), now);

        assertThat(droppedPerMinute()).hasValue(2_000);
    }

    @Test
    void dropped_records_are_reported_for_one_minute() {
        report("a", restoring(0, 1000));
        assertThat(droppedPerMinute()).isEmpty();
        now += 10 * SECOND;
        report("a", restoring(0, 1600));
        for (int i = 0; i < 6; i++) {
            assertThat(droppedPerMinute()).as("after %d s", 10 * i).hasValue(600);
            now += 10 * SECOND;
            report("a", restoring(0, 1600));
        }
        assertThat(droppedPerMinute()).hasValue(0);
    }

    @Test
    void frequent_reports_of_dropped_records_are_summed_up() {
        for (int i = 0; i <= 500; i++) {
            report("a", restoring(0, i));
            now += SECOND / 10;
        }

        assertThat(droppedPerMinute()).hasValue(500);
    }

    @Test
    void records_that_are_dropped_steadily_are_counted_per_minute() {
        for (int i = 0; i < 60; i++) {
            report("a", restoring(0, 100 * i));
            now += 10 * SECOND;
        }

        assertThat(droppedPerMinute()).hasValue(600);
    }

    /** As reported by Kafka Streams 4.3.1 after the restore of a compacted changelog. */
    @Test
    void a_task_of_a_running_thread_is_restored_whatever_it_reports() {
        Map<SeriesKey, Double> values = new HashMap<>(restoring(990_000, 0));
        report("a", values);
        assertThat(current().orElseThrow().tasks().get(0).restoreRemaining()).hasValue(990_000);
        values.put(SeriesKey.of(ClientMetric.THREAD_STATE), 4.0);
        report("a", values);
        assertThat(current().orElseThrow().tasks().get(0).restoreRemaining()).isEmpty();

        values.put(SeriesKey.of(ClientMetric.THREAD_STATE), 3.0);
        for (int i = 0; i < 2; i++) {
            report("a", values);
            assertThat(current().orElseThrow().tasks().get(0).restoreRemaining())
                    .as("while the thread restores another task")
                    .isEmpty();
        }
        values.putAll(restoring(980_000, 0));
        report("a", values);
        assertThat(current().orElseThrow().tasks().get(0).restoreRemaining()).hasValue(980_000);
    }

    @Test
    void a_process_counts_although_none_of_its_threads_reports() {
        PushedMetrics failed =
                new PushedMetrics("process", Map.of(SeriesKey.of(ClientMetric.PROCESS_STATE), 6.0), 0, false);

        group.tryReportProcess(failed, now);
        assertThat(current().orElseThrow().processes()).singleElement().satisfies(process -> {
            assertThat(process.state()).isEqualTo(State.FAILED);
            assertThat(process.aliveThreads()).isEmpty();
        });
    }

    private void report(String memberId, Map<SeriesKey, Double> values) {
        group.tryReport(memberId, CLIENT, new PushedMetrics("", values, Long.MAX_VALUE, false), now);
    }

    private Optional<ApplicationMetrics> current() {
        return Optional.of(group.current())
                .filter(reports -> !reports.isEmpty())
                .map(reports -> ApplicationMetricsBuilder.build(reports, Instant.EPOCH::plusNanos));
    }

    private Flow flow() {
        return current().orElseThrow().flows().get(0);
    }

    private OptionalDouble droppedPerMinute() {
        return current().orElseThrow().tasks().get(0).droppedPerMinute();
    }

    private static Map<SeriesKey, Double> consumed(String topic, String task, double total) {
        return Map.of(new SeriesKey(ClientMetric.RECORDS_CONSUMED, topic, "source", task, -1), total);
    }

    private static Map<SeriesKey, Double> lag(String topic, int partition, double records) {
        return Map.of(new SeriesKey(ClientMetric.LAG, topic, "", "", partition), records);
    }

    private static Map<SeriesKey, Double> restoring(double remaining, double dropped) {
        return Map.of(
                SeriesKey.ofTask(ClientMetric.RESTORE_REMAINING, "0_0"),
                remaining,
                SeriesKey.ofTask(ClientMetric.RECORDS_DROPPED, "0_0"),
                dropped);
    }

    private void reportIncrease(double records, long seconds) {
        group.tryReport(
                "a", CLIENT, new PushedMetrics("", consumed("orders", "0_0", records), seconds * SECOND, true), now);
    }

    @Test
    void increases_give_rates_and_totals_even_if_a_push_went_to_another_proxy() {
        reportIncrease(600, 60);
        assertThat(flow().records().orElseThrow()).isCloseTo(10, within(0.001));

        now += 120 * SECOND;
        reportIncrease(300, 60);

        assertThat(flow().records().orElseThrow()).isCloseTo(5, within(0.001));
        assertThat(group.totals())
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(900));
    }

    @Test
    void reports_at_the_longer_interval_of_a_broker_last_until_the_next_one_is_overdue() {
        reportIncrease(600, 300);

        now += 310 * SECOND;
        assertThat(current()).isPresent();
        assertThat(group.isComplete()).isTrue();
        now += 400 * SECOND;
        assertThat(current()).isEmpty();
    }
}
