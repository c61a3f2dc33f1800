package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineageTest {

    /** Applications {@code 0} to {@code 99}, each of which reads the output of the previous one. */
    private static final class Chain implements LiveMetrics {
        private final List<String> names =
                IntStream.range(0, 100).mapToObj(String::valueOf).toList();
        private final List<String> requested = new ArrayList<>();

        @Override
        public Collection<String> groupIds() {
            return names;
        }

        @Override
        public Optional<ApplicationMetrics> current(String groupId) {
            requested.add(groupId);
            List<Flow> flows = List.of(
                    flow(Direction.CONSUMED, "topic-" + groupId),
                    flow(Direction.PRODUCED, "topic-" + (Integer.parseInt(groupId) + 1)));
            return Optional.of(
                    new ApplicationMetrics(List.of(), flows, List.of(), List.of(), List.of(), List.of(), List.of()));
        }

        private static Flow flow(Direction direction, String topic) {
            return new Flow(direction, topic, "node", "0_0", OptionalDouble.empty(), OptionalDouble.empty());
        }

        @Override
        public Optional<MetricsHistory> history(String groupId) {
            return Optional.empty();
        }
    }

    private final Chain chain = new Chain();
    private final GroupCatalog groups = new StubbedModel(
                    new GroupRegistry(HeapShare.unlimited(), System::nanoTime, InstantSource.system()),
                    ModelClock.SYSTEM)
            .catalog();

    @Test
    void the_nearest_readers_are_affected_first() {
        Lineage lineage = new Lineage(groups, chain, chain.names);
        assertThat(lineage.affectedBy("7")).hasSize(20).startsWith("8", "9", "10");
        assertThat(lineage.affectedBy("97")).containsExactly("98", "99");
    }

    @Test
    void an_outage_of_all_applications_needs_the_topics_of_each_of_them_once() {
        Lineage lineage = new Lineage(groups, chain, chain.names);
        assertThat(chain.requested).isEmpty();
        for (String name : chain.names) {
            int readers = 99 - Integer.parseInt(name);
            assertThat(lineage.affectedBy(name)).hasSize(Math.min(20, readers));
        }
        assertThat(chain.requested).isEqualTo(chain.names);
    }
}
