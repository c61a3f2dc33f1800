package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Long> reclaimRequests = new ArrayList<>();
    private long used;
    private final DirectMemory memory = new DirectMemory(() -> used, 1000);

    DirectMemoryTest() {
        memory.onLow(reclaimRequests::add);
        channel.freezeTime();
    }

    private void fill(int connections) {
        for (int i = 0; i < connections; i++) {
            memory.scheduleCheck(channel.eventLoop());
        }
        channel.advanceTimeBy(10, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void no_memory_is_reclaimed_while_enough_is_free() {
        used = 750;
        fill(3);
        assertThat(reclaimRequests).isEmpty();
    }

    @Test
    void many_full_connections_cause_a_single_request_to_reclaim_memory() {
        used = 800;
        fill(100);
        assertThat(reclaimRequests).containsExactly(175L);
        fill(1);
        assertThat(reclaimRequests).hasSize(2);
    }

    @Test
    void a_failed_allocation_always_reclaims_memory() {
        memory.freeMemory();
        assertThat(reclaimRequests).containsExactly(125L);
    }
}
