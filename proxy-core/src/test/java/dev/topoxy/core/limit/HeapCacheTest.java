package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapCacheTest {

    private final HeapShare share = HeapShare.ofBytes(1000);

    /** Each value is its size in bytes. */
    private final HeapCache<String, Long> cache = new HeapCache<>(share, 100, 50, Long::longValue);

    @Test
    void a_full_cache_evicts_the_least_recently_used_values() {
        cache.put("a", 40L);
        cache.put("b", 30L);
        cache.put("c", 30L);
        assertThat(share.used()).isEqualTo(100);
        assertThat(cache.get("a")).contains(40L);

        cache.put("d", 31L);

        assertThat(cache.get("b")).isEmpty();
        assertThat(cache.get("c")).isEmpty();
        assertThat(cache.get("a")).contains(40L);
        assertThat(cache.get("d")).contains(31L);
        assertThat(share.used()).isEqualTo(71);
    }

    @Test
    void a_large_value_is_not_cached_and_evicts_nothing() {
        cache.put("a", 50L);
        cache.put("large", 51L);

        assertThat(cache.get("large")).isEmpty();
        assertThat(cache.get("a")).contains(50L);
        assertThat(share.used()).isEqualTo(50);
    }

    @Test
    void a_replaced_value_releases_its_memory() {
        cache.put("a", 50L);
        cache.put("a", 20L);

        assertThat(share.used()).isEqualTo(20);
    }

    @Test
    void nothing_is_cached_while_the_share_is_full() {
        assertThat(share.tryAcquire(990)).isTrue();
        cache.put("a", 11L);

        assertThat(cache.get("a")).isEmpty();
        assertThat(share.used()).isEqualTo(990);
    }
}
