package dev.topoxy.filters.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PushRequestsTest {

    private final PushRequests requests = new PushRequests();

    private static long seconds(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void a_push_is_requested_again_after_a_delay() {
        assertThat(requests.request(false, 0)).isFalse();
        requests.repeat(0);
        assertThat(requests.request(false, 0)).isTrue();
        assertThat(requests.request(false, seconds(29))).isFalse();
        assertThat(requests.request(false, seconds(30))).isTrue();
        assertThat(requests.request(false, seconds(89))).isFalse();
        assertThat(requests.request(false, seconds(90))).isTrue();
    }

    @Test
    void after_a_push_none_is_requested_until_the_group_starts_again() {
        requests.repeat(0);
        assertThat(requests.request(false, 1)).isTrue();
        requests.repeated(10);
        assertThat(requests.isRepetitionDue()).isFalse();
        requests.repeat(5);
        assertThat(requests.request(false, seconds(100)))
                .as("the group started before the push")
                .isFalse();
        requests.repeat(11);
        assertThat(requests.request(false, seconds(100))).isTrue();
    }

    @Test
    void a_push_is_requested_at_most_five_times() {
        requests.repeat(0);
        int requestCount = 0;
        for (int hour = 0; hour < 100; hour++) {
            requestCount += requests.request(false, seconds(3600L * hour)) ? 1 : 0;
        }
        assertThat(requestCount).isEqualTo(5);
        assertThat(requests.isRepetitionDue()).isFalse();
    }

    @Test
    void a_push_is_requested_at_once_after_another_restart_even_if_the_last_one_failed() {
        requests.repeat(0);
        assertThat(requests.request(false, seconds(1))).isTrue();
        assertThat(requests.request(false, seconds(31))).isTrue();
        requests.repeat(seconds(40));
        assertThat(requests.request(false, seconds(41))).isTrue();
        requests.repeat(seconds(40));
        assertThat(requests.request(false, seconds(42)))
                .as("a second member of the same start")
                .isFalse();
    }

    @Test
    void the_plugin_cannot_request_a_push_from_a_second_member_after_a_restart() {
        requests.repeat(0);
        assertThat(requests.request(true, 0)).isTrue();
        assertThat(requests.request(true, seconds(1))).isFalse();
        requests.repeated(seconds(2));
        assertThat(requests.request(true, seconds(3))).isTrue();
    }
}
