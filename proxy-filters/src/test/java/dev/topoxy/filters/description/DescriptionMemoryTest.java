package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DescriptionMemoryTest {

    private static final int TIMEOUT_MS = 10_000;

    /** The part of the share that large reservations can use. */
    private static final int ALL = 2_800;

    private final HeapShare share = new HeapShare(HeapOwner.RESPONSES, 3_200);
    private final DescriptionMemory memory = new DescriptionMemory(share);

    private CompletableFuture<Boolean> acquire(long bytes) {
        return memory.acquire(bytes, TIMEOUT_MS);
    }

    @Test
    void large_reservations_are_granted_in_order_of_arrival() {
        assertThat(acquire(2_000)).isCompletedWithValue(true);
        CompletableFuture<Boolean> second = acquire(2_000);
        CompletableFuture<Boolean> third = acquire(1_000);
        assertThat(second).isNotDone();
        assertThat(third).as("there is enough, but it is not its turn").isNotDone();

        memory.release(2_000);
        assertThat(second.join()).isTrue();
        assertThat(third).isNotDone();
        memory.release(2_000);
        assertThat(third.join()).isTrue();
    }

    @Test
    void small_reservations_do_not_wait_for_large_ones() {
        assertThat(acquire(ALL)).isCompletedWithValue(true);
        assertThat(acquire(200)).isNotDone();
        assertThat(acquire(100)).isCompletedWithValue(true);
    }

    @Test
    void a_reservation_fails_if_there_is_never_enough() {
        assertThat(acquire(ALL)).isCompletedWithValue(true);
        CompletableFuture<Boolean> withShortTimeout = memory.acquire(200, 40);
        assertThat(withShortTimeout.join()).isFalse();

        memory.release(ALL);
        assertThat(acquire(200)).as("no other reservation waits").isCompletedWithValue(true);
    }
}
