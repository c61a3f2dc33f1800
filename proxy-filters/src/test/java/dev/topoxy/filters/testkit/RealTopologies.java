package dev.topoxy.filters.testkit;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.TableJoined;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;

/** Topologies that Kafka Streams builds: generated ones, those of the test applications, and unusual ones. */
public final class RealTopologies {

    private RealTopologies() {}

    public static Stream<Topology> all() {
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
}
