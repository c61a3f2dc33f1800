package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the number of applications that the manual promises for a gateway with 1536Mi. */
@Tag("long")
class CapacityTest {
    private static final int APPLICATIONS = 300;
    private static final double GROUPS_SHARE = 1536L * 1024 * 1024 * 0.35 * 0.10;

    /** The simulation has no metrics of clients and no risks, which get the other half. */
    private static final double HALF_OF_VERDICTS_SHARE = 1536L * 1024 * 1024 * 0.35 * 0.02;

    static List<HeapPart> partsPerApplication() {
        return List.of(
                MonitorHeapParts.OFFSETS,
                MonitorHeapParts.PROGRESS,
                MonitorHeapParts.POSITION_HISTORIES,
                MonitorHeapParts.SUMMARIES);
    }

    @ParameterizedTest
    @MethodSource("partsPerApplication")
    void applications_with_five_threads_of_four_tasks_fit(HeapPart part) {
        Simulation world = new Simulation();
        Simulation.Proxy other = world.new Proxy();
        world.peers.add(other);
        world.input = second ->
                IntStream.range(0, 20).forEach(partition -> world.log(partition).append(1 + (second + partition) % 7));
        IntStream.range(0, 5)
                .forEach(thread ->
                        world.start(IntStream.range(4 * thread, 4 * thread + 4).toArray()));

        world.run(300);

        long used = Math.max(
                world.proxy.share.part(part).used(), other.share.part(part).used());
        assertThat(used).isPositive().isLessThan((long) (GROUPS_SHARE * part.percent() / 100 / APPLICATIONS));
        assertThat(world.proxy.verdictsShare.used()).isPositive().isLessThan((long)
                (HALF_OF_VERDICTS_SHARE / APPLICATIONS));
    }
}
