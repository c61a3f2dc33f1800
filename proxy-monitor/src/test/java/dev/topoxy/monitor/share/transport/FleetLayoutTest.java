package dev.topoxy.monitor.share.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FleetLayoutTest {

    private final AtomicLong nanos = new AtomicLong();
    private final FleetLayout layout = new FleetLayout(nanos::get);

    @Test
    void groups_are_spread_over_all_partitions_but_that_of_the_messages() {
        layout.update(50);

        assertThat(layout.hasIndex()).isTrue();
        assertThat(IntStream.range(0, 2_000)
                        .map(i -> layout.indexOf("group-" + i))
                        .distinct()
                        .sorted())
                .containsExactlyElementsOf(IntStream.range(1, 50).boxed().toList());
    }

    @Test
    void readers_only_rely_on_new_partitions_after_all_writers_use_them() {
        layout.update(1);
        assertThat(layout.hasIndex()).isFalse();

        layout.update(50);
        assertThat(layout.indexOf("shop")).isEqualTo(FleetLayout.MESSAGES);
        nanos.addAndGet(Duration.ofSeconds(46).toNanos());
        assertThat(layout.indexOf("shop")).isPositive();
        assertThat(layout.hasIndex()).isFalse();
        nanos.addAndGet(Duration.ofSeconds(45).toNanos());
        assertThat(layout.hasIndex()).isTrue();
    }
}
