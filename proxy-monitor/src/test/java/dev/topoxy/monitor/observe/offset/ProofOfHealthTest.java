package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.Applications.Status;
import dev.topoxy.monitor.Verdict;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An application that keeps up is only healthy while the evidence is fresh and whole. */
class ProofOfHealthTest {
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

    static List<HeapPart> partsWithEvidence() {
        return List.of(MonitorHeapParts.TRAFFIC, MonitorHeapParts.RESTARTS, MonitorHeapParts.SUMMARIES);
    }

    @ParameterizedTest
    @MethodSource("partsWithEvidence")
    void nothing_is_healthy_while_evidence_is_dropped(HeapPart part) {
        new BoundedMap<String, byte[]>(world.proxy.share.part(part)).put("evidence", new byte[10_000_000]);
        world.diagnoseNow();

        assertThat(verdict().whyUnknown().orElseThrow()).contains("-Xmx");
    }

    static List<HeapPart> partsWithOffsets() {
        return List.of(MonitorHeapParts.OFFSETS, MonitorHeapParts.PROGRESS, MonitorHeapParts.PLAIN_CONSUMERS);
    }

    @ParameterizedTest
    @MethodSource("partsWithOffsets")
    void groups_that_do_not_fit_are_unknown_and_displace_nobody(HeapPart part) {
        HeapShare share = world.proxy.share.part(part);
        assertThat(share.tryAcquire(share.capacity() - 4 * share.used())).isTrue();
        List<String> others =
                IntStream.range(0, 10).mapToObj(each -> "other-" + each).toList();
        for (String name : others) {
            world.readers.put(name, name);
            world.start(List.of(new TopicPartition(name, 0), new TopicPartition(name, 1)));
        }

        world.run(90);

        assertThat(verdict().status()).isEqualTo(Status.HEALTHY);
        assertThat(others.stream().map(world.proxy.applications::verdictOn))
                .filteredOn(other -> other.status() != Status.HEALTHY)
                .hasSizeGreaterThan(2)
                .allSatisfy(
                        other -> assertThat(other.whyUnknown().orElseThrow()).contains("-Xmx"));

        world.consumers.get(0).blocked = true;
        world.run(90);

        assertThat(verdict().status()).isEqualTo(Status.CRITICAL);
    }

    @Test
    void nothing_is_healthy_while_the_share_for_groups_is_full() {
        world.proxy.share.reject(1);
        world.diagnoseNow();

        assertThat(verdict().whyUnknown().orElseThrow()).contains("-Xmx");
    }
}
