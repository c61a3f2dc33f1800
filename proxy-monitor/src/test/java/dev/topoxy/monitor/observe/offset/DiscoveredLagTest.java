package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static dev.topoxy.monitor.observe.offset.Simulation.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Adds up the lag that a viewer with discovery and a proxy export. */
class DiscoveredLagTest {

    private static final Map<TopicPartition, String> PARTITIONS =
            Map.of(new TopicPartition(TOPIC, 0), "", new TopicPartition(TOPIC, 1), "");

    private final Simulation world = new Simulation();
    private final PolledOffsets polled = new PolledOffsets(
            world,
            HeapShare.unlimited(),
            () -> Duration.between(Simulation.START, world.now()).toNanos(),
            world::now);

    private Simulation.Proxy viewer;

    /** Finds the group even while a proxy follows it, as after an application has left its proxy. */
    private final class Found implements DiscoveredGroups {
        @Override
        public List<String> ids() {
            return List.of(GROUP);
        }

        @Override
        public Optional<DiscoveredGroup> find(String groupId) {
            return Optional.of(new DiscoveredGroup(
                    world.now(),
                    Membership.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(TOPIC),
                    List.of()));
        }

        @Override
        public ObservedOffsets offsets(String groupId) {
            polled.poll(ids(), id -> new PolledOffsets.Reading(id, PARTITIONS, false));
            return polled.find(groupId);
        }

        @Override
        public List<String> gaps() {
            return List.of();
        }
    }

    @BeforeEach
    void startViewer() {
        world.mode = Mode.VIEWER;
        world.discovered = new Found();
        viewer = world.new Proxy();
        world.peers.add(viewer);
        world.input(10);
    }

    private static long exportedBy(Simulation.Proxy proxy) {
        return proxy.applications.diagnosed().stream()
                .map(Verdict::name)
                .flatMapToLong(group -> proxy.applications.verdictOn(group).offsetsHere().lag().stream())
                .sum();
    }

    @Test
    void the_viewer_exports_an_application_that_no_proxy_knows() {
        PARTITIONS.keySet().forEach(partition -> world.committed.put(partition, 100L));
        world.run(60);

        assertThat(exportedBy(viewer)).isEqualTo(1_000);
        assertThat(exportedBy(world.proxy)).isZero();
    }

    @Test
    void an_application_that_a_proxy_follows_is_counted_once() {
        SimulatedConsumer consumer = world.start(0, 1);
        world.run(60);
        consumer.stop();
        world.run(300);
        world.diagnoseNow();

        assertThat(viewer.applications.find(GROUP).orElseThrow().application().lag())
                .hasValue(world.toolLag());
        assertThat(exportedBy(world.proxy)).isPositive().isEqualTo(world.toolLag());
        assertThat(exportedBy(viewer)).isZero();
    }
}
