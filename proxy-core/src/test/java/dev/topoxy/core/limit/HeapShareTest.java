package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapShareTest {

    /** The usable part of {@code -Xmx64m}. One survivor space is always empty. */
    private static final long DEFAULT_HEAP = 62L << 20;

    /** The memory that a proxy without clients uses after it has served metrics and a drawing. */
    private static final long PROGRAM = 12L << 20;

    @Test
    void all_shares_together_fit_the_default_heap() {
        long sum = HeapShare.divide(DEFAULT_HEAP).stream()
                .mapToLong(HeapShare::capacity)
                .sum();

        assertThat(sum + PROGRAM).isLessThan(DEFAULT_HEAP);
    }

    @Test
    void a_full_share_rejects_until_memory_is_returned() {
        HeapShare share = new HeapShare(HeapOwner.ADMIN, 100);

        assertThat(share.tryAcquire(60)).isTrue();
        assertThat(share.tryAcquire(41)).isFalse();
        assertThat(share.used()).isEqualTo(60);
        assertThat(share.rejections()).isEqualTo(1);

        share.release(60);
        assertThat(share.tryAcquire(100)).isTrue();
    }

    @Test
    void a_size_that_exceeds_every_share_is_rejected() {
        HeapShare share = new HeapShare(HeapOwner.ADMIN, 100);
        share.tryAcquire(50);

        assertThat(share.tryAcquire(Long.MAX_VALUE)).isFalse();
        assertThat(share.used()).isEqualTo(50);
    }
}
