package dev.topoxy.monitor.share.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

class FleetOutageTest {

    private final AtomicLong nanos = new AtomicLong();
    private List<Integer> outOfSync = List.of();
    private final FleetOutage outage = new FleetOutage(
            "fleet", Duration.ofSeconds(10), () -> CompletableFuture.completedFuture(outOfSync), nanos::get);

    private Optional<String> after(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        return outage.reason();
    }

    @Test
    void writes_that_fail_are_an_outage_until_one_succeeds() {
        outOfSync = List.of(2, 3);
        outage.writing(0);
        outage.written(0, new NotEnoughReplicasException());

        assertThat(after(5)).isEmpty();
        assertThat(after(5)).get().asString().contains("cut off", "Brokers 2, 3 are down");

        outage.written(0, null);
        assertThat(after(60)).as("although the brokers are still down").isEmpty();
    }

    @Test
    void without_the_right_to_write_silence_is_only_an_outage_if_replicas_are_missing() {
        outage.writing(0);
        outage.written(0, new TopicAuthorizationException("fleet"));
        assertThat(outage.mayWrite()).isFalse();
        assertThat(after(60)).isEmpty();

        outOfSync = List.of(2);
        assertThat(after(10)).get().asString().contains("Broker 2 is down");

        outage.read(0);
        assertThat(after(10)).isEmpty();
    }
}
