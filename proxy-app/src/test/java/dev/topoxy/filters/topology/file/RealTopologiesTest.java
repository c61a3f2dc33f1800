package dev.topoxy.filters.topology.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.drawing.Described;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.testkit.ClientTopology;
import dev.topoxy.testkit.RandomTopology;
import dev.topoxy.testkit.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TableJoined;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Parses what Kafka Streams prints for real topologies, whole and damaged. */
class RealTopologiesTest {

    static Stream<Topology> topologies() {
        return Stream.concat(
                IntStream.range(0, 30).mapToObj(seed -> RandomTopology.of(seed, seed)),
                Stream.of(
                        Topologies.orders(Topologies.Topics.withPrefix("")),
                        Topologies.fulfilment(Topologies.Topics.withPrefix("orders-")),
                        dynamicTopics(),
                        foreignKeyJoins(),
                        globalTables(),
                        oddNames()));
    }

    private static Topology dynamicTopics() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders").to((key, value, context) -> value);
        builder.<String, String>stream(List.of("a", "b")).to("c");
        return builder.build();
    }

    private static Topology foreignKeyJoins() {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> orders = builder.table("orders");
        KTable<String, String> customers = builder.table("customers");
        orders.join(customers, order -> order, (order, customer) -> customer)
                .join(customers, order -> order, (order, customer) -> customer, TableJoined.as("again"))
                .toStream()
                .to("joined");
        return builder.build();
    }

    private static Topology globalTables() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.globalTable("first");
        builder.stream("orders").filter((key, value) -> true).to("for-others-repartition");
        builder.globalTable("last");
        return builder.build();
    }

    private static Topology oddNames() {
        ProcessorSupplier<String, String, String, String> processor = () -> new ContextualProcessor<>() {
            @Override
            public void process(Record<String, String> read) {
                context().forward(read);
            }
        };
        return new Topology()
                .addSource("a, b", "in")
                .addSource("--> c (topics: [d])", "in-2")
                .addProcessor("none", processor, "a, b", "--> c (topics: [d])")
                .addProcessor("Sub-topology: 7", processor, "none")
                .addProcessor("\u00fcber  (stores: [])", processor, "none", "Sub-topology: 7")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore("one"), Serdes.String(), Serdes.String()),
                        "none",
                        "Sub-topology: 7")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore("two"), Serdes.String(), Serdes.String()),
                        "none")
                .addSink("sink: (topic: x)", "out", "\u00fcber  (stores: [])", "none");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("topologies")
    void the_text_of_a_topology_contains_what_its_client_pushes(Topology topology) throws Exception {
        ClientTopology client = ClientTopology.of("orders", topology);

        assertThat(TopologyFile.parse(client.text()).description("orders", topic -> false))
                .isEqualTo(client.description());
        assertThat(TopologyFile.parse(Described.text(client.description())).written())
                .isEqualTo(client.description());
    }

    @Test
    void a_pattern_is_read_as_it_was_written() throws Exception {
        String regex = "orders, (new|old) \\(.*\\)";
        Topology topology = new Topology().addSource("in", Pattern.compile(regex));

        assertThat(TopologyNames.allTopics(
                        TopologyFile.parse(topology.describe().toString()).written()))
                .containsExactly(TopicPatterns.asTopic(regex));
    }

    @Test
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
