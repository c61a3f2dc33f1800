package dev.topoxy.monitor.observe.activity;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.observe.activity.ConnectionMeter.Reading;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectionMeterTest {

    private final ConnectionMeter meter = new ConnectionMeter(0);

    private static long at(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    private Reading afterOneSecond() {
        return meter.read(at(1_000), at(1_000));
    }

    @Test
    void only_the_time_beyond_a_long_poll_is_the_fault_of_the_broker() {
        meter.requested(RequestKind.FETCH, at(500), 0);
        meter.responded(at(800));

        Reading reading = afterOneSecond();
        assertThat(reading.percents())
                .containsOnly(
                        entry(WaitCause.POLL, 50), entry(WaitCause.FETCH, 30), entry(WaitCause.BETWEEN_FETCHES, 20));
        assertThat(reading.responseNanos()).isEqualTo(at(300));
    }

    @Test
    void a_request_behind_a_long_poll_is_not_late() {
        meter.requested(RequestKind.FETCH, at(900), 0);
        meter.requested(RequestKind.OTHER, 0, at(100));
        meter.responded(at(800));
        meter.responded(at(810));

        Reading reading = afterOneSecond();
        assertThat(reading.responses()).isEqualTo(1);
        assertThat(reading.responseNanos()).isEqualTo(at(10));
    }

    @Test
    void the_pause_of_a_quota_is_not_a_slow_response() {
        meter.throttled(at(900), 0);
        meter.requested(RequestKind.OTHER, 0, at(100));
        meter.responded(at(950));

        Reading reading = afterOneSecond();
        assertThat(reading.percents()).containsOnly(entry(WaitCause.QUOTA, 90), entry(WaitCause.REQUEST, 5));
        assertThat(reading.responseNanos()).isEqualTo(at(50));
    }

    @Test
    void a_request_without_a_response_counts_while_it_is_open() {
        meter.requested(RequestKind.FETCH, at(250), 0);

        Reading reading = afterOneSecond();
        assertThat(reading.percents()).containsEntry(WaitCause.FETCH, 75);
        assertThat(reading.overdue()).hasMillis(750);
    }

    @Test
    void a_response_without_a_request_is_ignored() {
        meter.responded(at(100));

        assertThat(afterOneSecond().responses()).isZero();
    }
}
