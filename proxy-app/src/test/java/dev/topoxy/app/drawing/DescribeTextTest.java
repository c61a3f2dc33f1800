package dev.topoxy.app.drawing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.testkit.Topologies;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DescribeTextTest {

    /** A topology with a name for the test report. */
    private record Example(String name, Topology topology) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Stream<Example> examples() {
        Topologies.Topics topics = Topologies.Topics.withPrefix("p-");
        return Stream.of(
                new Example("repartition, store and global store", Topologies.orders(topics)),
                new Example("many subtopologies", Topologies.wide(topics, 12, 3)),
                new Example("joins", joins()),
                new Example("branches that meet again", diamond()),
                new Example("stores shared by processors", shared()),
                new Example("several global tables", globals()));
    }

    private static StreamsBuilder builder() {
        return new StreamsBuilder();
    }

    private static Consumed<String, String> strings() {
        return Consumed.with(Serdes.String(), Serdes.String());
    }

    private static Topology joins() {
        StreamsBuilder builder = builder();
        KStream<String, String> left = builder.stream("left", strings());
        KStream<String, String> right = builder.stream("right", strings());
        KTable<String, String> table = builder.table("table", strings());
        left.join(
                        right,
                        (a, b) -> a + b,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1)),
                        StreamJoined.with(Serdes.String(), Serdes.String(), Serdes.String()))
                .leftJoin(table, (a, b) -> a + b)
                .groupBy((key, value) -> value, Grouped.with(Serdes.String(), Serdes.String()))
                .count()
                .toStream()
                .to("out");
        return builder.build();
    }

    private static Topology diamond() {
        StreamsBuilder builder = builder();
        KStream<String, String> in = builder.stream(Set.of("in"), strings());
        KStream<String, String> even = in.filter((key, value) -> value.length() % 2 == 0);
        KStream<String, String> odd = in.filterNot((key, value) -> value.length() % 2 == 0);
        even.merge(odd).mapValues(value -> value + "!").merge(in).to("out");
        even.to("even");
        return builder.build();
    }

    private static Topology shared() {
        Topology topology = new Topology();
        topology.addSource("s1", "a").addSource("s2", "b");
        topology.addProcessor("p1", DescribeTextTest::noop, "s1")
                .addProcessor("p2", DescribeTextTest::noop, "s2", "s1");
        topology.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("kept"), Serdes.String(), Serdes.String()),
                "p1",
                "p2");
        topology.addSink("k", "c", "p2", "p1");
        return topology;
    }

    private static Processor<Object, Object, Object, Object> noop() {
        return new Processor<>() {
            @Override
            public void process(Record<Object, Object> record) {}
        };
    }

    private static Topology globals() {
        StreamsBuilder builder = builder();
        KStream<String, String> in = builder.stream("in", strings());
        in.join(builder.globalTable("g1", strings()), (key, value) -> value, (a, b) -> a)
                .join(builder.globalTable("g2", strings()), (key, value) -> value, (a, b) -> b)
                .to("out");
        builder.stream("other", strings()).to("more");
        return builder.build();
    }

    /**
     * Returns the text blocks without their numbers, because pushes do not contain the numbers of global stores. All
     * lists are sorted.
     */
    private static List<String> blocks(String text) {
        return Arrays.stream(text.split("Sub-topology: ", -1))
                .skip(1)
                .map(block -> block.replaceFirst("^\\d+", "")
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .map(DescribeTextTest::sorted)
                        .collect(Collectors.joining("\n")))
                .sorted()
                .toList();
    }

    private static String sorted(String line) {
        Matcher list =
                Pattern.compile("(-->|<--|stores:|topics:) \\[?([^\\])]*)").matcher(line);
        return list.find()
                ? list.replaceFirst(found -> found.group(1)
                        + Arrays.stream(found.group(2).split(", ", -1)).sorted().toList())
                : line;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void the_text_equals_that_of_kafka_streams_with_sorted_names(Example example) {
        assertThat(blocks(Described.text(Described.pushed(example.topology.describe()))))
                .hasSizeGreaterThan(0)
                .isEqualTo(blocks(example.topology.describe().toString()));
    }

    @Test
    void the_text_equals_that_of_the_kafka_command_line_tool() {
        assertThat(Described.text(Described.small("in", "count", "kept", "out")))
                .isEqualTo("""
                        Topologies:
                           Sub-topology: 0
                            Source: source (topics: [in])
                              --> count
                            Processor: count (stores: [kept])
                              --> sink
                              <-- source
                            Sink: sink (topic: out)
                              <-- count

                        """);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void in_the_order_of_the_flow_the_text_is_that_of_streams_however_a_client_orders_it(Example example) {
        var pushed = Described.pushed(example.topology.describe());
        var reversed = new StreamsGroupTopologyDescription(
                reversed(pushed.subtopologies()).stream()
                        .map(each -> new Subtopology(each.id(), reversed(each.nodes())))
                        .toList(),
                reversed(pushed.globalStores()));

        assertThat(inFlowOrder(reversed)).isEqualTo(inFlowOrder(pushed));
        assertThat(withoutArrows(inFlowOrder(reversed)))
                .isEqualTo(withoutArrows(example.topology.describe().toString()));
    }

    @Test
    void a_node_precedes_its_successors_however_many_paths_there_are_and_a_cycle_loses_no_node() {
        List<Node> nodes = new ArrayList<>();
        for (int i = 200; i > 0; i--) {
            nodes.add(processor("n" + i, "n" + (i - 1), "n" + (i - 2)));
        }
        assertThat(FlowOrder.of(reversed(nodes))).isEqualTo(nodes);

        List<Node> cycle = List.of(processor("a", "b"), processor("b", "a", "c"), processor("c"));
        assertThat(FlowOrder.of(reversed(cycle))).isEqualTo(cycle);
    }

    private static Node processor(String name, String... successors) {
        return new StreamsGroupTopologyDescription.Processor(name, Set.of(), Set.of(successors));
    }

    private static <T> List<T> reversed(Collection<T> items) {
        List<T> list = new ArrayList<>(items);
        Collections.reverse(list);
        return list;
    }

    private static String inFlowOrder(StreamsGroupTopologyDescription description) {
        StringWriter out = new StringWriter();
        DescribeText.writeInFlowOrder(description, new PrintWriter(out));
        return out.toString();
    }

    /** Kafka Streams does not sort the names after an arrow, or those of stores. */
    private static String withoutArrows(String text) {
        return text.replaceAll("(-->|<--|stores:) .*", "$1");
    }
}
