package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RepeatedPushTest {

    private final RepeatedPush requests = new RepeatedPush();

    private static long seconds(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void a_push_is_requested_again_after_a_delay() {
        assertThat(requests.isDue()).isFalse();
        requests.require(0);
        assertThat(requests.tryRequest(0)).isTrue();
        assertThat(requests.tryRequest(seconds(29))).isFalse();
        assertThat(requests.tryRequest(seconds(30))).isTrue();
        assertThat(requests.tryRequest(seconds(89))).isFalse();
        assertThat(requests.tryRequest(seconds(90))).isTrue();
    }

    @Test
    void after_a_push_none_is_requested_until_the_group_starts_again() {
        requests.require(0);
        assertThat(requests.tryRequest(1)).isTrue();
        requests.end(10);
        assertThat(requests.isDue()).isFalse();
        requests.require(5);
        assertThat(requests.tryRequest(seconds(100)))
                .as("the group started before the push")
                .isFalse();
        requests.require(11);
        assertThat(requests.tryRequest(seconds(100))).isTrue();
    }

    @Test
    void a_push_is_requested_at_most_five_times() {
        requests.require(0);
        int requestCount = 0;
        for (int hour = 0; hour < 100; hour++) {
            requestCount += requests.tryRequest(seconds(3600L * hour)) ? 1 : 0;
        }
        assertThat(requestCount).isEqualTo(5);
        assertThat(requests.isDue()).isFalse();
    }

    @Test
    void a_push_is_requested_at_once_after_another_restart_even_if_the_last_one_failed() {
        requests.require(0);
        assertThat(requests.tryRequest(seconds(1))).isTrue();
        assertThat(requests.tryRequest(seconds(31))).isTrue();
        requests.require(seconds(40));
        assertThat(requests.tryRequest(seconds(41))).isTrue();
        requests.require(seconds(40));
        assertThat(requests.tryRequest(seconds(42)))
                .as("a second member of the same start")
                .isFalse();
    }
}
