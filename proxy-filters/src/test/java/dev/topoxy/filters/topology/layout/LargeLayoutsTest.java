package dev.topoxy.filters.topology.layout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.layout.TopologyTopics.Subtopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests topologies that are too large or too odd for {@link GeneratedLayoutsTest}. */
class LargeLayoutsTest {

    private static final int LENGTH = 300;

    @Test
    void a_size_passes_through_a_long_row_with_one_look_at_each_input() {
        List<Subtopology> row = IntStream.range(0, LENGTH)
                .mapToObj(number -> subtopology(
                        List.of("input-" + number),
                        number == 0 ? List.of() : List.of("after-" + (number - 1)),
                        "after-" + number))
                .toList();
        List<String> lookups = new ArrayList<>();

        Map<String, PartitionRange> sizes = new RepartitionSizes(
                        new TopologyTopics(row, Map.of(), List.of()), topic -> {
                            lookups.add(topic);
                            return PartitionRange.of(topic.equals("input-0") ? 8 : 2);
                        })
                .ofLeader();

        assertThat(sizes).containsEntry("after-" + (LENGTH - 1), new PartitionRange(2, 8));
        assertThat(lookups.size()).isEqualTo(LENGTH);
    }

    @Test
    void sizes_pass_through_a_cycle_and_stop_at_a_fixed_topic() {
        List<Subtopology> subtopologies = List.of(
                subtopology(List.of("small"), List.of(), "left"),
                subtopology(List.of("large"), List.of(), "right"),
                subtopology(List.of(), List.of("left", "right", "back"), "merged"),
                subtopology(List.of(), List.of("merged"), "back", "fixed"),
                subtopology(List.of(), List.of("fixed"), "last"));

        Map<String, PartitionRange> sizes = new RepartitionSizes(
                        new TopologyTopics(subtopologies, Map.of("fixed", 3), List.of()),
                        topic -> PartitionRange.of(topic.equals("large") ? 8 : 2))
                .ofLeader();

        assertThat(sizes)
                .containsEntry("merged", new PartitionRange(2, 8))
                .containsEntry("back", new PartitionRange(2, 8))
                .containsEntry("last", PartitionRange.of(3));
    }

    @Test
    void a_topic_that_many_subtopologies_write_counts_for_each_of_them_against_the_limit_of_variants() {
        assertThat(withWritersOfTenTopics(1).variants(Map.of()).map(List::size)).contains(1024);
        assertThat(withWritersOfTenTopics(20).variants(Map.of()).map(List::size))
                .isEmpty();
    }

    private static DescribedTopology withWritersOfTenTopics(int writers) {
        List<String> topics =
                IntStream.range(0, 10).mapToObj(number -> "topic-" + number).toList();
        List<TopicFlow.Subtopology> all = new ArrayList<>(List.of(flow("reader", topics, List.of())));
        IntStream.range(0, writers)
                .forEach(number -> all.add(flow("writer-" + number, List.of("input-" + number), topics)));
        return new DescribedTopology("shop", new TopicFlow(all, List.of(), Set.of()), Set.copyOf(topics), true);
    }

    private static TopicFlow.Subtopology flow(String id, List<String> sources, List<String> sinks) {
        return new TopicFlow.Subtopology(id, sources, List.of(), sinks, List.of(), List.of(), List.of(), false);
    }

    private static Subtopology subtopology(List<String> inputs, List<String> repartitionSources, String... sinks) {
        return new Subtopology(sinks[0], inputs, repartitionSources, List.of(sinks), List.of());
    }
}
