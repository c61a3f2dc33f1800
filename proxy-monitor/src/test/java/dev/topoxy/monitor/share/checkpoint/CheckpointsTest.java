package dev.topoxy.monitor.share.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.LastingRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CheckpointsTest {

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private LastingRecords store = LastingRecords.likeTopic(time);

    private record Count(long value) {}

    /** A proxy with one feature, which counts something for each application. */
    private final class Proxy {
        final Map<String, Long> counts = new HashMap<>();
        final Checkpoints checkpoints;

        Proxy(Mode mode) {
            Fleet fleet = Fleets.of(new GroupRegistry(HeapShare.unlimited(), time::nanoTime, time));
            checkpoints = new Checkpoints(fleet, mode, HeapShare.unlimited(), time.newRunner());
            checkpoints.register(
                    "count",
                    Count.class,
                    name -> Optional.ofNullable(counts.get(name)).map(Count::new),
                    (name, saved, savedAt) -> counts.put(name, saved.value));
            checkpoints.storeIn(Optional.of(store));
        }

        void tick() {
            checkpoints.restore(Set.copyOf(counts.keySet()));
            checkpoints.save(counts.keySet());
            time.runDue();
        }

        Proxy run(int seconds) {
            for (int passed = 0; passed < seconds; passed += 5) {
                time.advance(Duration.ofSeconds(5));
                tick();
            }
            return this;
        }
    }

    private Proxy gatewayWithShop() {
        Proxy proxy = new Proxy(Mode.GATEWAY).run(5);
        proxy.counts.put("shop", 1L);
        return proxy.run(5);
    }

    private Map<String, Long> afterRestart() {
        return new Proxy(Mode.GATEWAY).run(5).counts;
    }

    @Test
    void a_crash_loses_five_minutes_at_most_and_a_shutdown_nothing() {
        Proxy proxy = gatewayWithShop();
        proxy.counts.put("shop", 2L);
        proxy.run(300);
        assertThat(afterRestart()).containsEntry("shop", 2L);

        proxy.counts.put("shop", 3L);
        proxy.checkpoints.close(proxy.counts.keySet());
        assertThat(afterRestart()).containsEntry("shop", 3L);
    }

    @Test
    void a_downtime_has_a_start_only_if_the_proxy_has_recorded_its_end() {
        Proxy first = gatewayWithShop().run(3_600);
        Instant stoppedAt = time.instant();
        first.checkpoints.close(first.counts.keySet());
        time.advance(Duration.ofSeconds(65));

        Instant restartedAt = time.instant();
        Proxy second = new Proxy(Mode.GATEWAY).run(60);
        assertThat(second.checkpoints.downtime("shop")).contains(new Downtime(Optional.of(stoppedAt), restartedAt));
        assertThat(second.checkpoints.downtime("new")).isEmpty();

        Instant afterCrash = time.instant();
        assertThat(new Proxy(Mode.GATEWAY).run(5).checkpoints.downtime("shop"))
                .contains(new Downtime(Optional.empty(), afterCrash));
    }

    @Test
    void what_does_not_change_is_only_written_often_enough_not_to_expire() {
        Proxy proxy = gatewayWithShop().run(3_600);
        assertThat(store.writes).isEqualTo(1);

        for (int day = 0; day < 20; day++) {
            time.advance(Duration.ofDays(1));
            proxy.run(10);
        }
        assertThat(afterRestart()).containsKey("shop");

        proxy.counts.clear();
        time.advance(Duration.ofDays(15));
        proxy.run(10);
        assertThat(afterRestart()).isEmpty();
    }

    @Test
    void urgent_changes_are_written_at_once_but_not_without_limit() {
        Proxy proxy = gatewayWithShop();
        for (long count = 2; count < 50; count++) {
            proxy.counts.put("shop", count);
            proxy.checkpoints.saveSoon("shop");
            proxy.run(5);
        }

        assertThat(store.writes).isBetween(12, 14);
    }

    @Test
    void an_application_that_vanishes_with_an_urgent_change_is_written_once_more() {
        Proxy proxy = gatewayWithShop();
        proxy.counts.clear();
        proxy.checkpoints.saveSoon("shop");
        proxy.run(5);

        assertThat(afterRestart()).isEmpty();
    }

    @Test
    void several_proxies_do_not_multiply_the_regular_writes() {
        gatewayWithShop();
        List<Proxy> proxies = IntStream.range(0, 5)
                .mapToObj(any -> new Proxy(Mode.GATEWAY).run(5))
                .toList();
        store.writes = 1_000;
        for (long count = 0; count < 720; count++) {
            time.advance(Duration.ofSeconds(5));
            for (Proxy proxy : proxies) {
                proxy.counts.put("shop", count);
                proxy.tick();
            }
        }

        assertThat(store.writes - 1_000).isBetween(10, 14);
    }

    @Test
    void invented_groups_do_not_fill_the_store() {
        Proxy proxy = new Proxy(Mode.GATEWAY);
        IntStream.range(0, 1_500).forEach(number -> proxy.counts.put("group-" + number, 1L));
        proxy.run(120);

        assertThat(store.writes).isBetween(1_000, 1_003);
    }

    @Test
    void a_sidecar_reads_only_its_own_applications_unless_the_store_is_its_own() {
        gatewayWithShop();
        Proxy sidecar = new Proxy(Mode.SIDECAR).run(5);
        assertThat(sidecar.counts).isEmpty();
        sidecar.checkpoints.restore(Set.of("shop"));
        assertThat(sidecar.counts).containsKey("shop");

        store = LastingRecords.likeFiles(time);
        gatewayWithShop();
        assertThat(new Proxy(Mode.SIDECAR).run(5).counts).containsKey("shop");
    }

    @Test
    void a_slow_store_delays_the_diagnosis_only_briefly_and_is_not_overwritten() {
        gatewayWithShop();
        store.loaded = false;
        Proxy proxy = new Proxy(Mode.GATEWAY).run(5);
        proxy.counts.put("shop", 0L);
        assertThat(proxy.checkpoints.isAwaited("shop")).isTrue();
        assertThat(proxy.run(20).checkpoints.isAwaited("shop")).isFalse();

        store.loaded = true;
        assertThat(proxy.run(5).counts).containsEntry("shop", 1L);
    }

    @Test
    void a_failed_write_is_repeated() {
        Proxy proxy = gatewayWithShop();
        store.broken = true;
        proxy.counts.put("shop", 2L);
        proxy.checkpoints.saveSoon("shop");
        proxy.run(10);
        store.broken = false;
        proxy.run(30);

        assertThat(afterRestart()).containsEntry("shop", 2L);
    }

    @Test
    void damaged_checkpoints_and_sections_of_other_releases_are_skipped() throws IOException {
        Proxy proxy = new Proxy(Mode.GATEWAY).run(5);
        proxy.checkpoints.register("newer", Count.class, name -> Optional.of(new Count(7)), (name, saved, at) -> {});
        proxy.counts.put("shop", 1L);
        proxy.run(5);
        store.write("damaged", new byte[] {1, 2, 3});

        assertThat(afterRestart()).isEqualTo(Map.of("shop", 1L));
    }
}
