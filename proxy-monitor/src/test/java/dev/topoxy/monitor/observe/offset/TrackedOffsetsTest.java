package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrackedOffsetsTest {

    @Test
    void a_large_group_is_not_measured_for_each_new_partition() {
        TrackedOffsets group = new TrackedOffsets(10_000);
        int measurements = 0;
        for (int partition = 0; partition < 10_000; partition++) {
            group.add("orders", partition);
            measurements += group.takeGrowth() ? 1 : 0;
        }
        assertThat(measurements).isBetween(100, 200);
    }
}
