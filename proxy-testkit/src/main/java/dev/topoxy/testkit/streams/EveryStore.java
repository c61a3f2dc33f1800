package dev.topoxy.testkit.streams;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.GlobalKTable;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.Suppressed.BufferConfig;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.Stores;

/**
 * A topology for all versions of Kafka Streams with every kind of store, join and internal topic that the version has.
 * It sets nothing about its internal topics. The names of its other topics start with the application id and a dot.
 */
public final class EveryStore implements Function<String, Topology> {

    private static final Duration SIZE = Duration.ofMinutes(5);
    private static final Duration GRACE = Duration.ofMinutes(1);
    private static final Duration RETENTION = Duration.ofHours(1);

    /** Returns the inputs and the output that are streams. */
    public static List<String> streams(String id) {
        return List.of(id + ".orders", id + ".payments", id + ".out");
    }

    /** Returns the inputs of tables, which should be compacted. */
    public static List<String> tables(String id) {
        return List.of(id + ".customers", id + ".regions", id + ".rates");
    }

    @Override
    public Topology apply(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(id + ".orders");
        joins(builder, id, orders);
        KGroupedStream<String, String> grouped =
                orders.groupBy((key, order) -> order, Grouped.with(Serdes.String(), Serdes.String()));
        keyValueStores(grouped);
        windows(grouped);
        // The inputs of tables then serve as their changelogs.
        Properties optimized = new Properties();
        optimized.putAll(
                Map.of("topology.optimization", "all", "application.id", id, "bootstrap.servers", "unused:9092"));
        return builder.build(optimized);
    }

    private static void joins(StreamsBuilder builder, String id, KStream<String, String> orders) {
        KTable<String, String> customers = builder.table(id + ".customers");
        KTable<String, String> regions = builder.table(id + ".regions");
        GlobalKTable<String, String> rates = builder.globalTable(id + ".rates");
        JoinWindows window = create(JoinWindows.class, "ofTimeDifferenceAndGrace", SIZE, GRACE)
                .orElseGet(() -> create(JoinWindows.class, "of", SIZE).orElseThrow());
        orders.leftJoin(customers, (order, customer) -> order)
                .leftJoin(rates, (key, order) -> key, (order, rate) -> order)
                .outerJoin(builder.<String, String>stream(id + ".payments"), (order, payment) -> "paid", window)
                .to(id + ".out");
        customers
                .join(
                        regions,
                        (String customer) -> customer,
                        (customer, region) -> region,
                        Materialized.with(Serdes.String(), Serdes.String()))
                .outerJoin(regions, (one, other) -> "region")
                .toStream()
                .to(id + ".out");
    }

    private static void keyValueStores(KGroupedStream<String, String> grouped) {
        grouped.count().suppress(Suppressed.untilTimeLimit(SIZE, BufferConfig.maxRecords(100)));
        grouped.<String>cogroup((key, order, all) -> order).aggregate(() -> "");
        Stream.concat(
                        Stream.of(
                                Stores.inMemoryKeyValueStore("memory"),
                                Stores.lruMap("lru", 100),
                                Stores.persistentKeyValueStore("plain")),
                        call(Stores.class, "persistentVersionedKeyValueStore", "versioned", RETENTION).stream()
                                .map(KeyValueBytesStoreSupplier.class::cast))
                .forEach(store -> grouped.reduce((all, order) -> order, Materialized.as(store)));
    }

    private static void windows(KGroupedStream<String, String> grouped) {
        TimeWindows tumbling = create(TimeWindows.class, "ofSizeAndGrace", SIZE, GRACE)
                .orElseGet(() -> create(TimeWindows.class, "of", SIZE).orElseThrow());
        SessionWindows sessions = create(SessionWindows.class, "ofInactivityGapAndGrace", SIZE, GRACE)
                .orElseGet(() -> create(SessionWindows.class, "with", SIZE).orElseThrow());
        SlidingWindows sliding = create(SlidingWindows.class, "ofTimeDifferenceAndGrace", SIZE, GRACE)
                .orElseGet(() -> create(SlidingWindows.class, "withTimeDifferenceAndGrace", SIZE, GRACE)
                        .orElseThrow());
        grouped.windowedBy(tumbling).count().suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded()));
        grouped.windowedBy(tumbling.advanceBy(GRACE))
                .count(Materialized.as(Stores.inMemoryWindowStore("hopping", Duration.ofDays(2), SIZE, false)));
        grouped.windowedBy(sessions).count();
        grouped.windowedBy(sliding).count();
    }

    private static <T> Optional<T> create(Class<T> type, String factory, Object... arguments) {
        return call(type, factory, arguments).map(type::cast);
    }

    /** Calls a static method, if this version has it. */
    private static Optional<Object> call(Class<?> type, String name, Object... arguments) {
        try {
            Method method = type.getMethod(
                    name, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
            return Optional.of(method.invoke(null, arguments));
        } catch (NoSuchMethodException e) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(name + " failed", e);
        }
    }
}
