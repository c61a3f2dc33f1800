package dev.topoxy.filters.description.store.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReadingLagTest {

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);
    private final ReadingLag lag = new ReadingLag(now::get);

    @Test
    void the_lag_is_measured_since_the_topic_was_last_read_completely() {
        advance(Duration.ofSeconds(2));
        assertThat(lag.current().records()).isEmpty();
        assertThat(lag.current().complete()).isEqualTo(Duration.ofSeconds(2));

        lag.update(() -> OptionalLong.of(0));
        advance(Duration.ofSeconds(5));
        lag.update(() -> OptionalLong.of(7));
        assertThat(lag.current().records()).hasValue(7);
        assertThat(lag.current().complete()).isEqualTo(Duration.ofSeconds(5));

        advance(Duration.ofSeconds(5));
        lag.update(() -> OptionalLong.of(0));
        assertThat(lag.current().records()).hasValue(0);
        assertThat(lag.current().complete()).isZero();
    }

    @Test
    void the_lag_increases_while_the_end_of_the_topic_is_unknown() {
        lag.update(() -> OptionalLong.of(0));
        advance(Duration.ofMinutes(1));
        lag.update(OptionalLong::empty);
        assertThat(lag.current().records()).hasValue(0);
        assertThat(lag.current().complete()).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void the_end_of_the_topic_is_checked_every_five_seconds() {
        AtomicInteger checks = new AtomicInteger();
        for (int second = 0; second <= 10; second++) {
            lag.update(() -> OptionalLong.of(checks.incrementAndGet()));
            advance(Duration.ofSeconds(1));
        }
        assertThat(checks).hasValue(3);
    }

    private void advance(Duration time) {
        now.addAndGet(time.toNanos());
    }
}
