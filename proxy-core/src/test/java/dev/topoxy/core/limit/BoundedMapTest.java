package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class BoundedMapTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private final HeapShare share = new HeapShare(HeapOwner.GROUPS, 10_000);
    private final AtomicLong now = new AtomicLong();

    private BoundedMap<String, Integer> map(LongSupplier nanoTime) {
        return new BoundedMap<>(share, (key, bytes) -> bytes, HOUR, nanoTime);
    }

    @Test
    void a_full_share_evicts_the_least_recently_used_entry_of_all_maps() {
        BoundedMap<String, Integer> one = map(now::get);
        BoundedMap<String, Integer> other = map(System::nanoTime);
        one.compute("old", known -> 3_000);
        other.compute("older than it looks", known -> 3_000);
        other.compute("used", known -> 3_000);
        one.use("old");

        one.compute("new", known -> 3_000);

        assertThat(other.get("older than it looks")).isNull();
        assertThat(other.get("used")).isEqualTo(3_000);
        assertThat(one.get("old")).isEqualTo(3_000);
        assertThat(one.get("new")).isEqualTo(3_000);
        assertThat(share.rejections()).isEqualTo(1);
    }

    @Test
    void memory_is_reserved_until_an_entry_is_removed() {
        BoundedMap<String, Integer> map = map(now::get);
        map.compute("a", known -> 1_000);
        long one = share.used();
        assertThat(one).isGreaterThan(1_000);

        map.compute("a", known -> known + 500);
        assertThat(share.used()).isEqualTo(one + 500);
        map.compute("a", known -> known - 700);
        assertThat(share.used()).isEqualTo(one - 200);

        map.compute("a", known -> null);
        map.remove("never there");
        assertThat(share.used()).isZero();
        assertThat(map.size()).isZero();
    }

    @Test
    void an_entry_larger_than_the_share_is_not_stored() {
        BoundedMap<String, Integer> map = map(now::get);
        map.compute("monster", known -> 10_000);
        assertThat(map.size()).isZero();
        assertThat(share.used()).isZero();

        map.compute("grows", known -> 100);
        map.compute("grows", known -> 10_000);
        assertThat(map.size()).isZero();
        assertThat(share.used()).isZero();
    }

    /** A cluster can be removed while the proxy runs. */
    @Test
    void an_unreachable_map_releases_its_memory() {
        BoundedMap<String, Integer> map = map(now::get);
        map(now::get).compute("unreachable", known -> 5_000);
        assertThat(share.used()).isGreaterThan(5_000);
        await().until(() -> {
            System.gc();
            map.compute("a", known -> null);
            return share.used() == 0;
        });
    }

    @Test
    void clearing_a_map_releases_only_its_memory() {
        BoundedMap<String, Integer> kept = map(now::get);
        BoundedMap<String, Integer> cleared = map(now::get);
        kept.compute("a", known -> 1_000);
        long used = share.used();
        cleared.compute("b", known -> 1_000);
        cleared.compute("c", known -> 1_000);
        cleared.clear();
        assertThat(share.used()).isEqualTo(used);
        assertThat(cleared.size()).isZero();
    }

    @Test
    void entries_expire_unless_they_are_used() {
        BoundedMap<String, Integer> map = map(now::get);
        map.compute("dead", known -> 100);
        map.compute("alive", known -> 100);
        now.addAndGet(HOUR.toNanos());
        map.use("alive");
        map.get("dead");
        now.incrementAndGet();

        assertThat(map.entries()).extracting(entry -> entry.getKey()).containsExactly("alive");
    }
}
