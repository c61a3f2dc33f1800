package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.testkit.LogCapture;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ThrottleTest {

    private static final int BUCKET = (int) Throttle.BUCKET_BYTES;
    private static final int LARGE = BUCKET / 10;
    private static final int SMALL = 100_000;
    private static final int ATTEMPTS = 1_000;

    private final AtomicLong pausesMs = new AtomicLong();
    private final AtomicLong nanoTime = new AtomicLong(-123);
    private final Throttle throttle = new Throttle(pausesMs::get, nanoTime::get);

    @BeforeEach
    void setBudget() {
        throttle.setMaxPausePerMinute(Duration.ofMillis(300));
    }

    private long admitted(String client, int bytes) {
        return IntStream.range(0, ATTEMPTS)
                .filter(attempt -> throttle.tryAcquire(client, bytes))
                .count();
    }

    private void elapse(int seconds) {
        nanoTime.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void nothing_is_throttled_while_pauses_are_within_their_budget() {
        for (int minute = 0; minute < 10; minute++) {
            elapse(60);
            pausesMs.addAndGet(290);
            assertThat(admitted("busy", LARGE)).isEqualTo(ATTEMPTS);
        }
        assertThat(throttle.isActive()).isFalse();
    }

    @Test
    void after_long_pauses_a_client_can_send_large_requests_only_at_a_fixed_rate() {
        pausesMs.set(500);

        assertThat(admitted("busy", LARGE)).isEqualTo(10);
        elapse(60);
        pausesMs.addAndGet(500);
        assertThat(admitted("busy", LARGE)).isEqualTo(3);
        assertThat(throttle.isActive()).isTrue();
    }

    @Test
    void the_pushes_of_a_fleet_behind_one_address_pass_on_a_busy_machine() {
        pausesMs.set(500);

        assertThat(admitted("load balancer", 16 * 40_000))
                .as("descriptions of 40 KB")
                .isGreaterThan(300);
    }

    @Test
    void small_requests_of_a_throttled_client_continue() {
        pausesMs.set(500);

        assertThat(admitted("busy", LARGE)).isLessThan(ATTEMPTS);
        assertThat(admitted("busy", SMALL)).isEqualTo(ATTEMPTS);
    }

    @Test
    void a_throttled_client_is_logged_and_does_not_affect_other_users_or_addresses() throws Exception {
        KafkaPrincipal mallory = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "mallory\n");
        InetAddress address = InetAddress.getByName("192.0.2.1");
        pausesMs.set(500);
        try (LogCapture log = LogCapture.of(Throttle.class)) {
            assertThat(throttle.tryAcquire(mallory, address, BUCKET)).isTrue();
            assertThat(throttle.tryAcquire(mallory, address, LARGE)).isFalse();

            assertThat(throttle.tryAcquire(KafkaPrincipal.ANONYMOUS, address, BUCKET))
                    .isTrue();
            assertThat(throttle.tryAcquire(mallory, InetAddress.getByName("192.0.2.2"), BUCKET))
                    .isTrue();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("limits.gc.pause.ms.per.minute", "'User:mallory\\n' at 192.0.2.1");
        }
    }

    @Test
    void a_request_that_is_larger_than_the_bucket_is_admitted_when_the_bucket_is_full() {
        pausesMs.set(500);

        assertThat(admitted("busy", 5 * BUCKET)).isOne();
        elapse(200);
        pausesMs.addAndGet(1500);
        assertThat(admitted("busy", 5 * BUCKET)).isOne();
    }

    @Test
    void throttling_ends_a_minute_after_the_last_pause_however_long_it_was() {
        pausesMs.set(1_000_000);
        assertThat(admitted("busy", LARGE)).isLessThan(ATTEMPTS);

        elapse(60);
        assertThat(throttle.isActive()).isFalse();
        assertThat(admitted("busy", LARGE)).isEqualTo(ATTEMPTS);
    }

    @Test
    void many_short_pauses_do_not_make_up_for_a_later_long_one() {
        pausesMs.set(-1_000_000);
        assertThat(admitted("busy", LARGE)).isEqualTo(ATTEMPTS);

        pausesMs.addAndGet(500);
        assertThat(admitted("busy", LARGE)).isLessThan(ATTEMPTS);
    }

    @Test
    void long_pauses_alone_throttle_nobody() {
        pausesMs.set(500);
        assertThat(throttle.tryAcquire("modest", LARGE)).isTrue();
        assertThat(throttle.isActive()).isFalse();

        assertThat(admitted("busy", LARGE)).isLessThan(ATTEMPTS);
        assertThat(throttle.isActive()).isTrue();

        elapse(200);
        pausesMs.addAndGet(5_000);
        assertThat(throttle.isActive()).as("after the client has stopped").isFalse();
    }

    @Test
    void a_budget_of_zero_disables_throttling() {
        pausesMs.set(1_000_000);
        throttle.setMaxPausePerMinute(Duration.ZERO);

        assertThat(admitted("busy", LARGE)).isEqualTo(ATTEMPTS);
    }
}
