package dev.topoxy.filters.topology.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.testkit.RandomTopology;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses what Kafka Streams prints for real topologies, whole and damaged. */
class RealTopologiesTest {

    @ParameterizedTest(name = "{index}")
    @MethodSource("dev.topoxy.filters.testkit.RealTopologies#all")
    void the_text_of_a_topology_contains_what_its_client_pushes(Topology topology) throws Exception {
        ClientTopology client = ClientTopology.of("orders", topology);

        assertThat(TopologyFile.parse(client.text()).description("orders", topic -> false))
                .isEqualTo(client.description());
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders, (new|old) \\(.*\\)", "orders", "orders.v1"})
    void a_pattern_is_read_as_it_was_written(String regex) throws Exception {
        Topology topology = new Topology().addSource("in", Pattern.compile(regex));

        assertThat(TopologyNames.allTopics(
                        TopologyFile.parse(topology.describe().toString()).written()))
                .containsExactly(TopicPatterns.asTopic(regex));
    }

    @Test
    @Tag("long")
    void a_missing_repeated_or_shortened_line_never_changes_the_nodes_unnoticed() throws Exception {
        Random random = new Random(1);
        for (int seed = 0; seed < 20; seed++) {
            String text = RandomTopology.of(seed, 6).describe().toString();
            List<Node> whole = nodes(text).orElseThrow();
            for (int i = 0; i < 100; i++) {
                List<String> lines = new ArrayList<>(text.lines().toList());
                int index = random.nextInt(lines.size());
                String line = lines.get(index);
                switch (random.nextInt(4)) {
                    case 0 -> lines.remove(index);
                    case 1 -> lines.add(random.nextInt(lines.size()), line);
                    case 2 -> lines.set(index, line.substring(0, random.nextInt(line.length() + 1)));
                    default -> lines.set(index, line.substring(random.nextInt(line.length() + 1)));
                }
                String damaged = String.join("\n", lines);

                nodes(damaged).ifPresent(read -> assertThat(read).as(damaged).hasSameElementsAs(whole));
            }
        }
    }

    @Test
    void a_topology_whose_subtopologies_are_connected_is_rejected_wherever_it_is_cut() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("clicks")
                .groupBy((user, page) -> page)
                .count(Materialized.as("by-page"))
                .toStream()
                .groupBy((page, count) -> count)
                .count()
                .toStream()
                .repartition(Repartitioned.as("named"))
                .to("totals");
        String text = builder.build().describe().toString().strip();

        assertThat(nodes(text)).isPresent();
        for (int length = 0; length < text.length(); length++) {
            String cut = text.substring(0, length);
            assertThat(nodes(cut)).as(cut).isEmpty();
        }
    }

    private static Optional<List<Node>> nodes(String text) {
        try {
            return Optional.of(
                    TopologyNames.allNodes(TopologyFile.parse(text).written()).toList());
        } catch (TopologyFormatException e) {
            return Optional.empty();
        }
    }
}
