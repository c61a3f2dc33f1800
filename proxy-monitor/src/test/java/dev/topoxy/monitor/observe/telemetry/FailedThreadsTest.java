package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.testkit.Clocks;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests how {@link GroupMetrics} counts the failed stream threads that a process reports. */
class FailedThreadsTest {

    /** Ages of a process that reports for the first time. */
    private static final long NEW = 0;

    private static final long OLD = Long.MAX_VALUE;

    private long now = Duration.ofSeconds(-5).toNanos();
    private final GroupMetrics group =
            new GroupMetrics("shop", Duration.ofSeconds(30), HeapShare.unlimited(), Clocks.steady(() -> now));

    @Test
    void threads_that_failed_before_the_proxy_started_are_not_counted() {
        reportMember();
        reportFailedThreads(1, OLD);
        assertThat(failedThreads()).hasValue(0);
        reportFailedThreads(3, OLD);
        assertThat(failedThreads()).hasValue(2);
    }

    @Test
    void failed_threads_add_up_if_a_process_restarts_with_the_same_id() {
        reportMember();
        reportFailedThreads(1, NEW);
        reportFailedThreads(0, NEW);
        assertThat(failedThreads()).hasValue(1);
        reportFailedThreads(1, NEW);
        assertThat(failedThreads()).hasValue(2);
    }

    @Test
    void a_process_that_restarts_after_an_error_has_no_failed_threads() {
        reportMember();
        reportProcess(5, 1, NEW);
        assertThat(failedThreads()).hasValue(1);
        reportFailedThreads(0, NEW);
        assertThat(failedThreads()).hasValue(0);
        reportFailedThreads(1, NEW);
        assertThat(failedThreads()).hasValue(1);
    }

    @Test
    void threads_that_failed_before_a_pause_of_the_reports_are_not_counted_again() {
        reportMember();
        reportFailedThreads(1, OLD);
        now += Duration.ofMinutes(6).toNanos();
        assertThat(current()).isEmpty();
        reportMember();
        reportFailedThreads(1, NEW);
        assertThat(failedThreads()).hasValue(0);
        reportFailedThreads(2, NEW);
        assertThat(failedThreads()).hasValue(1);
    }

    @Test
    void threads_that_failed_before_a_process_came_from_another_proxy_are_not_counted_again() {
        Uuid other = Uuid.randomUuid();
        ProcessMetrics process = new ProcessMetrics(
                other, now, State.RUNNING, OptionalLong.of(8), OptionalLong.of(0), 0, OptionalLong.empty());
        group.tryReplace(other, new MetricsReports(Map.of(), Map.of("process", process)));
        now += Duration.ofMinutes(6).toNanos();
        group.tryReplace(other, new MetricsReports(Map.of(), Map.of()));
        assertThat(current()).isEmpty();
        reportMember();
        reportFailedThreads(1, NEW);
        assertThat(failedThreads()).hasValue(0);
    }

    @Test
    void a_thread_has_failed_when_the_count_grew_here_or_at_another_proxy() {
        reportMember();
        reportFailedThreads(1, OLD);
        assertThat(lastFailure()).isEmpty();
        reportFailedThreads(2, OLD);

        now += Duration.ofSeconds(5).toNanos();
        reportFailedThreads(2, OLD);
        assertThat(Duration.between(
                                lastFailure().orElseThrow(),
                                current().orElseThrow().processes().get(0).reportedAt())
                        .toMillis())
                .isCloseTo(5_000, within(100L));

        now += Duration.ofSeconds(5).toNanos();
        Uuid other = Uuid.randomUuid();
        ProcessMetrics process = new ProcessMetrics(
                other, now, State.RUNNING, OptionalLong.of(8), OptionalLong.of(2), 0, OptionalLong.empty());
        group.tryReplace(other, new MetricsReports(Map.of(), Map.of("process", process)));
        assertThat(current().orElseThrow().processes().get(0))
                .matches(each -> each.lastFailure().equals(Optional.of(each.reportedAt())));
    }

    @Test
    void a_lower_count_that_arrives_late_is_no_restart() {
        reportMember();
        reportFailedThreads(1, OLD);
        now -= Duration.ofSeconds(10).toNanos();
        reportFailedThreads(0, OLD);
        now += Duration.ofSeconds(20).toNanos();
        reportFailedThreads(1, OLD);

        assertThat(failedThreads()).hasValue(0);
    }

    private Optional<Instant> lastFailure() {
        return current().orElseThrow().processes().get(0).lastFailure();
    }

    private void reportFailedThreads(double count, long age) {
        reportProcess(2, count, age);
    }

    private void reportProcess(double state, double failedThreads, long age) {
        Map<SeriesKey, Double> values = Map.of(
                SeriesKey.of(ClientMetric.PROCESS_STATE),
                state,
                SeriesKey.of(ClientMetric.FAILED_THREADS),
                failedThreads);
        group.tryReportProcess(new PushedMetrics("process", values, age, false), now);
    }

    private OptionalLong failedThreads() {
        return current().orElseThrow().processes().get(0).failedThreads();
    }

    /** A process only counts while one of its threads reports as a member. */
    private void reportMember() {
        Map<SeriesKey, Double> values = Map.of(SeriesKey.of(ClientMetric.THREAD_STATE), 4.0);
        group.tryReport("a", "shop-1-StreamThread-1-consumer", new PushedMetrics("", values, OLD, false), now);
    }

    private Optional<ApplicationMetrics> current() {
        return Optional.of(group.current())
                .filter(reports -> !reports.isEmpty())
                .map(reports -> ApplicationMetricsBuilder.build(reports, Instant.EPOCH::plusNanos));
    }
}
