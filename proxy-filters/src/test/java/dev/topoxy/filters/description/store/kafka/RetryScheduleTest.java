package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RetryScheduleTest {

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);
    private final RetrySchedule retries = new RetrySchedule(Backoff.of(30_000, 120_000, 0), now::get);

    private long failAndWait() {
        long delayMs = retries.failed();
        assertThat(retries.isDue()).isFalse();
        now.addAndGet(Duration.ofMillis(delayMs).toNanos());
        assertThat(retries.isDue()).isTrue();
        return delayMs;
    }

    @Test
    void the_delay_grows_while_attempts_fail_and_starts_over_after_a_time_without_failures() {
        assertThat(retries.isDue()).isTrue();
        assertThat(LongStream.generate(this::failAndWait).limit(4))
                .containsExactly(30_000L, 60_000L, 120_000L, 120_000L);

        now.addAndGet(Duration.ofMinutes(2).toNanos());

        assertThat(failAndWait()).isEqualTo(30_000);
    }
}
