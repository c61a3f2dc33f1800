package dev.topoxy.monitor.observe.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TrackedInstanceTest {

    @Test
    void it_shows_the_same_as_a_record_that_is_replaced_at_each_heartbeat_even_if_the_clock_goes_back() {
        Random random = new Random(1);
        Instant now = Instant.parse("2026-01-05T14:00:00Z");
        var source = new Failure.Source(ClientRole.CONSUMER, "alice", "shop", "10.0.0.5");
        var expected = new InstanceHeartbeats(source, "shop", "shop", now, now, Optional.empty(), true);
        TrackedInstance tracked = new TrackedInstance(expected);

        for (int step = 0; step < 5_000; step++) {
            now = now.plusMillis(random.nextInt(20) == 0 ? -random.nextInt(120_000) : random.nextInt(20_000));
            if (random.nextInt(15) == 0) {
                tracked.joined("shop-" + step, now);
                expected = expected.seenAt(now, true).named("shop-" + step);
            } else {
                tracked.heartbeat(now);
                expected = expected.seenAt(now, false);
            }
            assertThat(tracked.view()).isEqualTo(expected);
        }
    }
}
