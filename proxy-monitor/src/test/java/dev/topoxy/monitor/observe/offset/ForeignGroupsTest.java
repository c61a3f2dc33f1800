package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.round.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a gateway without a store beside many groups that stopped a day ago, and never used it. */
@Tag("long")
class ForeignGroupsTest {
    private static final int GROUPS = 1_000;

    private final Simulation world = new Simulation();

    @BeforeEach
    void abandonGroups() {
        Map<TopicPartition, Optional<OffsetAndMetadata>> offsets = new HashMap<>();
        for (int i = 0; i < 50; i++) {
            TopicPartition partition = new TopicPartition("clicks", i);
            world.log(partition).append(100);
            offsets.put(partition, Optional.of(new OffsetAndMetadata(0)));
        }
        IntStream.range(0, GROUPS).forEach(i -> world.foreign.put("foreign-" + i, offsets));
        world.pause(86_400);
        world.restartProxy();
        world.input(5);
    }

    private long followedForeignGroups() {
        return world.proxy.applications.list().stream()
                .filter(each -> world.foreign.containsKey(each.name()))
                .count();
    }

    @Test
    void they_cost_few_queries_and_the_own_application_stays_healthy() {
        world.start(0, 1);
        world.run(60);
        world.run(
                240,
                () -> assertThat(world.proxy
                                .applications
                                .verdictOn(Simulation.GROUP)
                                .status())
                        .isEqualTo(Verdict.Status.HEALTHY));

        assertThat(followedForeignGroups()).isBetween(1L, 10L);
        assertThat(world.proxy.share.rejections()).isZero();
        assertThat(world.queries).isLessThan(300);
        assertThat(world.searches).isLessThan(50);
    }

    @Test
    void a_group_that_has_just_stopped_is_found_among_them() {
        SimulatedConsumer consumer = world.start(0, 1);
        world.run(60);
        consumer.stop();
        world.run(120);
        world.restartProxy();
        world.run(180);

        assertThat(world.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.STOPPED);
    }

    @Test
    void they_leave_the_heap_when_it_is_needed() {
        world.run(180);
        assertThat(followedForeignGroups()).isPositive();

        HeapShare offsets = world.proxy.share.part(MonitorHeapParts.OFFSETS);
        assertThat(offsets.tryAcquire(offsets.capacity() / 2)).isTrue();
        world.run(30, () -> assertThat(world.proxy.applications.problemCounts()).isEmpty());

        assertThat(followedForeignGroups()).isZero();
    }
}
