package dev.topoxy.testkit.attack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowdownTest {

    private static final Latencies QUIET = latencies(10, 50);

    private static Latencies latencies(long most, long slowest) {
        return new Latencies(LongStream.range(0, 100).map(i -> i < 2 ? slowest : most));
    }

    @ParameterizedTest
    @CsvSource({"20, 100, true", "21, 50, false", "10, 101, false"})
    void the_bound_applies_to_the_median_and_to_the_tail(long most, long slowest, boolean within) {
        assertThat(new Slowdown("produce", QUIET, latencies(most, slowest)).isWithin(2))
                .isEqualTo(within);
    }

    @Test
    void a_client_without_a_successful_step_exceeds_the_bound() {
        assertThat(new Slowdown("produce", QUIET, new Latencies(LongStream.empty())).isWithin(2))
                .isFalse();
    }
}
