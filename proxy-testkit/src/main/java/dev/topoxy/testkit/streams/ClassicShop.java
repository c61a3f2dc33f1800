package dev.topoxy.testkit.streams;

import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.GlobalKTable;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * A topology for all versions of Kafka Streams, with a join, a foreign-key join, a global table, a pattern and an
 * aggregation. The names of its topics start with the application id and a dot. Its stores are in memory, except for
 * that of the foreign-key join.
 */
public final class ClassicShop implements Function<String, Topology> {

    /** Returns the topics that must exist. They need the same number of partitions. */
    public static String[] topics(String id) {
        return new String[] {
            id + ".orders",
            id + ".customers",
            id + ".regions",
            id + ".rates",
            id + ".returns.eu",
            id + ".totals",
            id + ".audit"
        };
    }

    @Override
    public Topology apply(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> customers =
                builder.table(id + ".customers", Materialized.as(Stores.inMemoryKeyValueStore("customers")));
        KTable<String, String> regions =
                builder.table(id + ".regions", Materialized.as(Stores.inMemoryKeyValueStore("regions")));
        GlobalKTable<String, String> rates =
                builder.globalTable(id + ".rates", Materialized.as(Stores.inMemoryKeyValueStore("rates")));
        builder.<String, String>stream(id + ".orders")
                .leftJoin(customers, (order, customer) -> order)
                .leftJoin(rates, (customer, order) -> order, (order, rate) -> order)
                .groupBy((customer, order) -> order)
                .reduce((total, order) -> order, Materialized.as(Stores.inMemoryKeyValueStore("totals")))
                .toStream()
                .to(id + ".totals");
        customers
                .join(
                        regions,
                        (String customer) -> customer,
                        (customer, region) -> region,
                        Materialized.with(Serdes.String(), Serdes.String()))
                .toStream()
                .to(id + ".audit");
        builder.stream(Pattern.compile(Pattern.quote(id + ".returns.") + ".*")).to(id + ".audit");
        return builder.build();
    }
}
