package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An application that keeps up is only healthy while the evidence is fresh and whole. */
class ProofOfHealthTest {
    private static final List<String> OTHERS =
            IntStream.range(0, 12).mapToObj(each -> "other-" + each).toList();

    private final Simulation world = new Simulation();

    private Verdict verdict() {
        return world.proxy.applications.verdictOn(Simulation.GROUP);
    }

    @BeforeEach
    void start() {
        world.input(5);
        world.start(0, 1);
        world.run(40);
        assertThat(verdict().status()).isEqualTo(Status.HEALTHY);
    }

    @Test
    void an_old_verdict_is_unknown() {
        Instant diagnosed = world.now();
        world.pause(60);

        assertThat(verdict().whyUnknown().orElseThrow()).contains("has not completed a diagnosis");
        assertThat(verdict().diagnosedAt()).contains(diagnosed);
    }

    /** Each list leads from the share for groups to one of its parts. */
    static List<List<HeapPart>> shares() {
        return List.of(
                List.of(),
                List.of(MonitorHeapParts.TRAFFIC),
                List.of(MonitorHeapParts.RESTARTS),
                List.of(MonitorHeapParts.OFFSETS),
                List.of(MonitorHeapParts.PROGRESS),
                List.of(MonitorHeapParts.POSITION_HISTORIES),
                List.of(MonitorHeapParts.PLAIN_CONSUMERS));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("shares")
    void groups_that_do_not_fit_are_unknown_and_displace_nobody(List<HeapPart> parts) {
        world.consumers.get(0).join(GroupKind.CONSUMER, Duration.ofSeconds(45), Simulation.TOPIC);
        world.run(30);
        HeapShare share = world.proxy.share;
        for (HeapPart part : parts) {
            share = share.part(part);
        }
        crowd(share);

        Runnable staysHealthy = () -> assertThat(verdict().status()).isEqualTo(Status.HEALTHY);
        world.run(50, staysHealthy);
        assertUnknownWithoutProblems(world.proxy);

        world.run(80, staysHealthy);
        assertThat(world.proxy.applications.problemCounts()).isEmpty();
        world.consumers.get(0).blocked = true;
        world.run(90);
        assertThat(verdict().status()).isEqualTo(Status.CRITICAL);
    }

    @Test
    @Tag("long")
    void summaries_that_do_not_fit_displace_nobody() {
        Simulation.Proxy viewer = world.new Proxy();
        world.peers.add(viewer);
        world.run(90);
        // Each new group also has a member at the viewer, which therefore knows its name.
        crowd(viewer.share.part(MonitorHeapParts.SUMMARIES));
        for (String name : OTHERS) {
            world.start(List.of(new TopicPartition(name, 2))).connect(viewer);
        }

        world.run(
                150,
                () -> assertThat(viewer.applications.verdictOn(Simulation.GROUP).status())
                        .isEqualTo(Status.HEALTHY));

        assertUnknownWithoutProblems(viewer);
        world.consumers.get(0).stop();
        world.run(180);
        assertThat(viewer.applications.verdictOn(Simulation.GROUP).problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.STOPPED);
    }

    @Test
    void a_watched_group_that_loses_data_is_unknown() {
        HeapShare restarts = world.proxy.share.part(MonitorHeapParts.RESTARTS);
        assertThat(restarts.tryAcquire(restarts.capacity() - restarts.used())).isTrue();

        world.consumers.get(0).join(GroupKind.CONSUMER, Duration.ofSeconds(45), Simulation.TOPIC);
        world.run(50);
        assertThat(verdict().whyUnknown().orElseThrow()).contains("Restarts may be missing", "-Xmx");

        world.run(20);
        assertThat(verdict().status()).isEqualTo(Status.HEALTHY);
    }

    /** Leaves room for few groups in a share, and starts many. */
    private void crowd(HeapShare share) {
        assertThat(share.tryAcquire(share.capacity() - share.capacity() / 16 - 4 * share.used()))
                .isTrue();
        for (String name : OTHERS) {
            world.readers.put(name, name);
            world.start(List.of(new TopicPartition(name, 0), new TopicPartition(name, 1)))
                    .join(GroupKind.CONSUMER, Duration.ofSeconds(45), name);
        }
    }

    private static void assertUnknownWithoutProblems(Simulation.Proxy proxy) {
        assertThat(OTHERS.stream().flatMap(name -> proxy.applications.find(name).stream()))
                .filteredOn(other -> other.status() != Status.HEALTHY)
                .hasSizeGreaterThan(2)
                .allSatisfy(other -> {
                    assertThat(other.problems()).isEmpty();
                    assertThat(other.whyUnknown().orElseThrow()).contains("-Xmx");
                });
    }
}
