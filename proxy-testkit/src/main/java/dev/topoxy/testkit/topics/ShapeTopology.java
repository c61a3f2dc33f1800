package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.FailOnInvalidTimestamp;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** The code of a {@link Shape}. Its logic emits values of the form {@code name=result}, which end in a map. */
final class ShapeTopology {

    static final Duration WINDOW = Duration.ofSeconds(10);

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Shape shape;
    private final String id;
    private final Edits edits;

    private ShapeTopology(Shape shape, String id, Edits edits) {
        this.shape = shape;
        this.id = id;
        this.edits = edits;
    }

    static Topology of(Shape shape, String id, Edits edits, Map<String, String> results) {
        return new ShapeTopology(shape, id, edits).build(results);
    }

    /** Returns the name of an input, or of another topic of the user. */
    static String topic(String id, String name) {
        return id + "." + name;
    }

    private Topology build(Map<String, String> results) {
        KStream<String, String> output = route(logic(route(source(), shape.route(), "first")), shape.exit(), "second");
        if (shape.exit() == Route.NEW_KEY) {
            output = grouped(output, "second")
                    .reduce((old, next) -> next, store("last"))
                    .toStream();
        }
        output.foreach((key, value) -> results.put(value.split("=", 2)[0], value.split("=", 2)[1]));
        edits.copies.forEach((input, copy) -> builder.stream(
                        input,
                        Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())
                                .withTimestampExtractor(new FailOnInvalidTimestamp()))
                .to(copy, Produced.with(Serdes.ByteArray(), Serdes.ByteArray())));
        return builder.build();
    }

    private KStream<String, String> source() {
        return switch (shape.source()) {
            case STREAM -> stream("a");
            case TABLE -> table("a").toStream();
            case MERGE -> stream("a").merge(stream("b"));
            case TWO_TOPICS -> builder.stream(List.of(input("a"), input("b")));
        };
    }

    private String input(String name) {
        return edits.copies.getOrDefault(topic(id, name), topic(id, name));
    }

    private KStream<String, String> stream(String name) {
        KStream<String, String> records = builder.stream(input(name));
        Edits.Repartition added = edits.afterSource.get(topic(id, name));
        return added == null ? records : records.repartition(fixed(added.name(), added.size()));
    }

    private KTable<String, String> table(String name) {
        String kept = edits.tableStores.get(input(name));
        if (kept == null) {
            return builder.table(input(name), store("rows-of-" + name));
        }
        KTable<String, String> table = builder.table(
                input(name),
                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(kept)
                        .withCachingDisabled());
        table.toStream();
        return table;
    }

    private KStream<String, String> route(KStream<String, String> records, Route route, String name) {
        Integer size = edits.sizes.get(shape.isNamed() ? name : "");
        return switch (route) {
            case DIRECT -> records;
            case NEW_KEY -> {
                KStream<String, String> rekeyed = records.selectKey((key, value) -> key);
                yield size == null ? rekeyed : rekeyed.repartition(fixed(name, size));
            }
            case REPARTITION -> {
                Repartitioned<String, String> open = Repartitioned.as(shape.isNamed() ? name : null);
                yield records.repartition(size == null ? open : open.withNumberOfPartitions(size));
            }
            case FIXED_REPARTITION -> records.repartition(fixed(name + "-fixed", shape.fixedSize()));
            case OWN_TOPIC -> {
                records.to(topic(id, name));
                yield builder.stream(topic(id, name));
            }
        };
    }

    private static Repartitioned<String, String> fixed(String name, int size) {
        return Repartitioned.<String, String>as(name).withNumberOfPartitions(size);
    }

    private KStream<String, String> logic(KStream<String, String> records) {
        Duration grace = shape.hasShortGrace() ? Duration.ofSeconds(90) : Duration.ofHours(1);
        return switch (shape.logic()) {
            case COPY -> records.mapValues(value -> value + "=");
            case COUNT -> count(records, store("counts"));
            case COUNT_WITHOUT_CHANGELOG ->
                count(
                        records,
                        Materialized.<String, String>as(Stores.persistentKeyValueStore("counts"))
                                .withCachingDisabled()
                                .withLoggingDisabled());
            case PREDECESSOR ->
                grouped(records, "first")
                        .aggregate(() -> "=", (key, next, last) -> next + "=" + last.split("=", 2)[0], store("latest"))
                        .toStream();
            case WINDOW_COUNT ->
                grouped(records, "first")
                        .windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, grace))
                        .aggregate(() -> "", (key, value, marks) -> marks + "x", store("windows"))
                        .toStream()
                        .map((window, marks) -> KeyValue.pair(
                                window.key(),
                                window.key() + "@" + window.window().start() + "=" + marks));
            case TABLE_JOIN ->
                records.join(table("b"), ShapeTopology::pair, Joined.as(shape.isNamed() ? "join" : null));
            case GLOBAL_JOIN ->
                records.join(builder.<String, String>globalTable(input("b")), (key, value) -> key, ShapeTopology::pair);
            case FOREIGN_KEY_JOIN ->
                records.mapValues((key, value) -> key + "=" + value)
                        .toTable(store("left"))
                        .join(table("b"), (String left) -> left.split("=", 2)[0], (left, row) -> left + row)
                        .toStream();
            case STREAM_JOIN, REKEYED_STREAM_JOIN -> {
                StreamJoined<String, String, String> plain = StreamJoined.with(null, null, null);
                yield records.join(
                        shape.logic() == Logic.STREAM_JOIN
                                ? stream("b")
                                : stream("b").selectKey((key, value) -> key),
                        ShapeTopology::pair,
                        JoinWindows.ofTimeDifferenceAndGrace(Feed.TICK.dividedBy(2), grace),
                        shape.isNamed() ? plain.withName("join").withStoreName("join") : plain);
            }
        };
    }

    private static String pair(String left, String right) {
        return left + "=" + right;
    }

    private KStream<String, String> count(
            KStream<String, String> records, Materialized<String, String, KeyValueStore<Bytes, byte[]>> store) {
        return grouped(records, "first")
                .aggregate(() -> "", (key, value, marks) -> marks + "x", store)
                .toStream()
                .mapValues(ShapeTopology::pair);
    }

    private KGroupedStream<String, String> grouped(KStream<String, String> records, String name) {
        return records.groupByKey(
                Grouped.as(shape.isNamed() ? name + (isRoute(name, Route.NEW_KEY) ? "" : "-group") : null));
    }

    private boolean isRoute(String name, Route route) {
        return (name.equals("first") ? shape.route() : shape.exit()) == route;
    }

    /** Without a cache, every record has a result at once. */
    private <S extends StateStore> Materialized<String, String, S> store(String name) {
        Materialized<String, String, S> store = shape.isNamed() ? Materialized.as(name) : Materialized.with(null, null);
        return store.withCachingDisabled();
    }
}
