package dev.topoxy.monitor.model.progress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.model.expectation.Norm;
import dev.topoxy.monitor.model.expectation.Patience;
import dev.topoxy.monitor.observe.offset.Uptime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HabitsTest {

    private static final long MINUTE = 60_000;
    private static final long DAY = 1_440 * MINUTE;

    private final Habits habits = new Habits();

    private static Uptime at(long millis) {
        return new Uptime(millis, Instant.ofEpochMilli(millis));
    }

    @Test
    void what_is_not_seen_again_for_a_week_expires_although_the_proxy_restarts() {
        for (long time = 5 * MINUTE; time <= 15 * MINUTE; time += 5 * MINUTE) {
            habits.committed(5 * MINUTE, 5 * MINUTE, false, time);
            habits.processed("retry", 10 * MINUTE, time);
            habits.transactionCommitted("imports", time - 4 * MINUTE, time);
        }
        Habits restarted = new Habits();
        habits.list(at(6 * DAY)).forEach(habit -> restarted.restore(habit, at(6 * DAY)));

        restarted.expire(6 * DAY);
        assertThat(restarted.list(at(6 * DAY)))
                .extracting(Habit::sentence)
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
            habits.expire(time);
            habits.processed("orders", time < 5 * MINUTE ? 0 : 10 * MINUTE, time);
        }

        assertThat(habits.normalDelay("orders", Norm.NONE)).contains(Duration.ZERO);
    }

    @Test
    void one_long_transaction_in_several_partitions_is_no_habit() {
        habits.transactionCommitted("imports", 0, 5 * MINUTE);
        habits.transactionCommitted("imports", 1_000, 5 * MINUTE + 5_000);

        assertThat(habits.transactionPatience("imports")).isEqualTo(Patience.TRANSACTION.duration());
    }
}
