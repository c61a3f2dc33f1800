package dev.topoxy.monitor.model.progress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.ClockReading;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LearnedBaselinesTest {

    private static final long MINUTE = 60_000;
    private static final long DAY = 1_440 * MINUTE;

    private final LearnedBaselines baselines = new LearnedBaselines();

    private static ClockReading at(long millis) {
        return new ClockReading(millis, Instant.ofEpochMilli(millis));
    }

    @Test
    void what_is_not_seen_again_for_a_week_expires_although_the_proxy_restarts() {
        for (long time = 5 * MINUTE; time <= 15 * MINUTE; time += 5 * MINUTE) {
            baselines.committed(5 * MINUTE, 5 * MINUTE, false, time);
            baselines.processed("retry", 10 * MINUTE, time);
            baselines.transactionCommitted("imports", time - 4 * MINUTE, time);
        }
        LearnedBaselines restarted = new LearnedBaselines();
        baselines.list(at(6 * DAY)).forEach(baseline -> restarted.restore(baseline, at(6 * DAY)));

        restarted.expire(6 * DAY);
        assertThat(restarted.list(at(6 * DAY)))
                .extracting(LearnedBaseline::sentence)
                .containsExactly(
                        "It commits about every 5 min.",
                        "Records of retry may wait for 15 min.",
                        "Transactions in imports take about 4 min.");

        restarted.expire(8 * DAY);
        assertThat(restarted.list(at(8 * DAY))).isEmpty();
    }

    @Test
    void a_backlog_that_lasts_for_days_does_not_become_a_normal_delay() {
        for (long time = 0; time < 3 * DAY; time += MINUTE) {
            baselines.expire(time);
            baselines.processed("orders", time < 5 * MINUTE ? 0 : 10 * MINUTE, time);
        }

        assertThat(baselines.normalDelay("orders", DeclaredLimits.NONE)).contains(Duration.ZERO);
    }

    @Test
    void one_long_transaction_in_several_partitions_is_no_habit() {
        baselines.transactionCommitted("imports", 0, 5 * MINUTE);
        baselines.transactionCommitted("imports", 1_000, 5 * MINUTE + 5_000);

        assertThat(baselines.transactionAgeLimit("imports")).isEqualTo(DiagnosisTimeouts.TRANSACTION.duration());
    }
}
