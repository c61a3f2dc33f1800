package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientSettingsTest {

    private static final ClientSettings CREATED = ClientSettings.created(Map.of(
            "shop-counts-changelog", CleanupPolicy.of(Map.of("cleanup.policy", "compact")),
            "shop-hours-changelog",
                    CleanupPolicy.of(Map.of("cleanup.policy", "compact, delete", "retention.ms", "90000000"))));

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private final LastingRecords store = LastingRecords.likeTopic(time);

    private final class Proxy {
        final Checkpoints checkpoints;
        final ClientSettingsTracker tracker;

        Proxy() {
            HeapShare share = HeapShare.unlimited();
            Fleet fleet = Fleets.of(new GroupRegistry(share, time::nanoTime, time));
            checkpoints = new Checkpoints(fleet, Mode.GATEWAY, share, time.newRunner());
            tracker = new ClientSettingsTracker(
                    new TrafficTracker(share, time::nanoTime, time),
                    fleet,
                    checkpoints,
                    share,
                    time.newRunner().clock());
            checkpoints.storeIn(Optional.of(store));
            checkpoints.restore(Set.of("shop"));
        }
    }

    @Test
    void what_a_store_has_asked_for_survives_a_restart() {
        Proxy before = new Proxy();
        before.tracker.record("shop", CREATED);
        before.checkpoints.close(Set.of("shop"));

        assertThat(new Proxy().tracker.of("shop")).isEqualTo(CREATED);
    }

    @Test
    void the_speed_of_a_restore_leaves_out_the_time_since_the_one_before() {
        ClientSettingsTracker tracker = new Proxy().tracker;
        tracker.restored("shop", 1_000_000);
        time.advance(Duration.ofHours(1));

        for (int second = 0; second < 10; second++) {
            tracker.restored("shop", 2_000_000);
            time.advance(Duration.ofSeconds(1));
        }

        assertThat(tracker.of("shop").lastRestore())
                .map(ClientSettings.Restore::bytesPerSecond)
                .contains(2e6);
    }

    @Test
    void other_proxies_get_all_that_was_seen() throws IOException {
        Instant now = time.instant();
        ClientSettings all = CREATED.and(ClientSettings.wroteWith(new ClientSettings.Acks(-1, now)))
                .and(ClientSettings.readUncommitted("in", now))
                .and(ClientSettings.readCommitted(now))
                .and(ClientSettings.restored(new ClientSettings.Restore(1e6, now)));

        assertThat(RecordBytes.read(RecordBytes.of(all), ClientSettings.class)).contains(all);
    }
}
