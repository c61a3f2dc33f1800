package dev.topoxy.monitor.model.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.model.restore.ChangelogReader;
import dev.topoxy.monitor.model.restore.ChangelogReader.Owner;
import dev.topoxy.monitor.model.restore.ChangelogReader.Read;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Three runs have not fetched the end of their changelog, and the proxy has seen no fetch of the input. */
class RestoreAttemptsTest {

    private static final Instant NOW = Instant.parse("2026-12-17T03:00:00Z");

    private static ChangelogReader restoredUntil(Instant end) {
        Instant start = end.minusSeconds(90);
        Read read = new Read("shop-totals-changelog", 0, 0, 0, 927, 1_000, 1_000, start, start);
        Owner owner = new Owner("shop-1", 1, false, "10.0.0.1", "alice");
        return new ChangelogReader(owner, "shop-1", List.of(read), List.of(), Optional.of(end));
    }

    private static int attemptsAfter(Duration uptime) {
        List<ChangelogReader> readers = Stream.of(1_500, 900, 300)
                .map(secondsAgo -> restoredUntil(NOW.minusSeconds(secondsAgo)))
                .toList();
        var inputs = Map.of(0, List.of(ObservedPartition.unknown(new TopicPartition("orders", 0))));
        return RestoreAttempts.of(Application.blank("shop", NOW), inputs, readers, NOW.minus(uptime))
                .size();
    }

    @Test
    void a_proxy_that_has_just_started_does_not_take_them_for_failed_restores() {
        assertThat(attemptsAfter(Duration.ofSeconds(13))).isZero();
    }

    @Test
    void they_have_failed_if_the_consumers_have_had_time_to_fetch() {
        assertThat(attemptsAfter(Duration.ofMinutes(2))).isEqualTo(3);
        assertThat(attemptsAfter(Duration.ofHours(1))).isEqualTo(3);
    }
}
