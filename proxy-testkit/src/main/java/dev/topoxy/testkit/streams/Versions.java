package dev.topoxy.testkit.streams;

import dev.topoxy.filters.testkit.Topologies;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.state.Stores;

/** Versions of the orders application, as they follow {@link Topologies#orders}. */
public final class Versions {

    private static final Consumed<String, String> TEXT = Consumed.with(Serdes.String(), Serdes.String());

    private Versions() {}

    static List<String> topics(Topologies.Topics topics) {
        return List.of(topics.orders(), topics.totals(), topics.products(), Topologies.returns(topics));
    }

    /** Renames the store of the totals, so that the new one starts empty. */
    public static Topology withRenamedStore(Topologies.Topics topics) {
        return totals(topics, "order-totals", 0);
    }

    /** Requests another number of partitions for the existing repartition topic. */
    public static Topology withPartitions(Topologies.Topics topics, int partitions) {
        return totals(topics, Topologies.TOTALS_STORE, partitions);
    }

    /** Passes the orders to an observer, and has no state. */
    public static Topology observing(Topologies.Topics topics, Runnable observer) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), TEXT).foreach((customer, product) -> observer.run());
        return builder.build();
    }

    /** Does the same, and also counts returns in a new store. The broker rejects this version. */
    public static Topology observingAndCounting(Topologies.Topics topics, Runnable observer) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), TEXT).foreach((customer, product) -> observer.run());
        builder.stream(Topologies.returns(topics), TEXT)
                .groupByKey()
                .count(Materialized.as(Stores.inMemoryKeyValueStore("returns")));
        return builder.build();
    }

    /** Has the topics of {@link #observingAndCounting}, but keeps the last return in the store, instead of their number. */
    public static Topology observingAndReducing(Topologies.Topics topics, Runnable observer) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), TEXT).foreach((customer, product) -> observer.run());
        builder.stream(Topologies.returns(topics), TEXT)
                .groupByKey()
                .reduce((earlier, later) -> later, Materialized.as(Stores.inMemoryKeyValueStore("returns")));
        return builder.build();
    }

    /** Counts all orders and the large ones in two unnamed stores. Both orders of the counts have the same topics. */
    public static Topology twoCounts(Topologies.Topics topics, boolean swapped) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(topics.orders(), TEXT);
        KStream<String, String> large = orders.filter((customer, product) -> product.length() > 20);
        count(swapped ? large : orders, swapped ? topics.products() : topics.totals());
        count(swapped ? orders : large, swapped ? topics.totals() : topics.products());
        return builder.build();
    }

    private static void count(KStream<String, String> input, String output) {
        input.groupByKey()
                .count(Materialized.as(Materialized.StoreType.IN_MEMORY))
                .toStream()
                .to(output, Produced.with(Serdes.String(), Serdes.Long()));
    }

    /** Adds a sink to the orders application. The broker does not notice that. */
    public static Topology withAudit(Topologies.Topics topics) {
        Topology topology = Topologies.orders(topics);
        topology.addSink("audit", topics.products(), new StringSerializer(), new StringSerializer(), "as-text");
        return topology;
    }

    private static Topology totals(Topologies.Topics topics, String store, int partitions) {
        StreamsBuilder builder = new StreamsBuilder();
        Repartitioned<String, String> repartitioned = Repartitioned.<String, String>as("orders-by-product")
                .withKeySerde(Serdes.String())
                .withValueSerde(Serdes.String());
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .selectKey((customer, product) -> product, Named.as("by-product"))
                .repartition(partitions > 0 ? repartitioned.withNumberOfPartitions(partitions) : repartitioned)
                .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .count(
                        Named.as("count-orders"),
                        Materialized.<String, Long>as(Stores.inMemoryKeyValueStore(store))
                                .withKeySerde(Serdes.String())
                                .withValueSerde(Serdes.Long()))
                .toStream(Named.as("changes"))
                .mapValues(Object::toString, Named.as("as-text"))
                .to(
                        topics.totals(),
                        Produced.<String, String>with(Serdes.String(), Serdes.String())
                                .withName("totals-sink"));
        return builder.build();
    }
}
