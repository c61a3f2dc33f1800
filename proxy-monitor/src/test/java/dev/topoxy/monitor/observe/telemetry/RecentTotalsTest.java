package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentTotalsTest {

    @Test
    void output_that_is_written_at_each_commit_has_a_steady_rate() {
        RecentTotals totals = RecentTotals.startingAt(0, 0);
        for (int second = 10; second <= 600; second += 10) {
            long nanos = TimeUnit.SECONDS.toNanos(second);
            int total = 150 * (second / 30);
            totals = totals.with(nanos, total);
            if (second >= 60) {
                assertThat(totals.rate(nanos, total)).isCloseTo(5, within(0.01));
            }
        }
    }
}
