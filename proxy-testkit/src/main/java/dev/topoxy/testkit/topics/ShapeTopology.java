package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.topics.Shape.Logic;
import dev.topoxy.testkit.topics.Shape.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.AutoOffsetReset;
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
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.FailOnInvalidTimestamp;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;

/** The code of a {@link Shape}. Its logic emits values of the form {@code name=result}, which end in a map. */
final class ShapeTopology {

    static final Duration WINDOW = Duration.ofSeconds(10);

    /** The store of {@code suppress}, which is always in memory. */
    static final String BUFFER = "buffer";

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Shape shape;
    private final String id;
    private final Edits edits;
    private final boolean startsAtLatest;

    ShapeTopology(Shape shape, String id, Edits edits, boolean startsAtLatest) {
        this.shape = shape;
        this.id = id;
        this.edits = edits;
        this.startsAtLatest = startsAtLatest;
    }

    /** Returns the name of an input, or of another topic of the user. */
    static String topic(String id, String name) {
        return id + "." + name;
    }

    /** Returns the id of the application that {@link Trait#WINDOWS_DOWNSTREAM} adds. */
    static String downstreamOf(String id) {
        return id + ".next";
    }

    /** Returns whether enough records follow the one with this value to close its session, in whichever partition. */
    static boolean closesInTime(String value) {
        return Integer.parseInt(value.substring(1)) < Feed.ALL_TICKS - 200;
    }

    Topology build(Map<String, String> results) {
        KStream<String, String> records = source();
        if (shape.has(Trait.MISSING_KEYS)) {
            records.filter((key, value) -> key == null).foreach((key, value) -> results.put(value, ""));
            records = records.filter((key, value) -> key != null);
        }
        KStream<String, String> output = route(logic(route(records, shape.route(), "first")), shape.exit(), "second");
        if (shape.exit() == Route.NEW_KEY) {
            output = grouped(output, "second")
                    .reduce((old, next) -> next, store("last"))
                    .toStream();
        }
        output.foreach((key, value) -> results.put(value.split("=", 2)[0], value.split("=", 2)[1]));
        if (shape.has(Trait.WINDOWS_DOWNSTREAM)) {
            output.to(topic(downstreamOf(id), "a"));
        }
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
            case TWO_TOPICS -> builder.stream(List.of(input("a"), input("b")), consumed());
        };
    }

    private String input(String name) {
        return edits.copies.getOrDefault(topic(id, name), topic(id, name));
    }

    private Consumed<String, String> consumed() {
        return startsAtLatest ? Consumed.with(AutoOffsetReset.latest()) : Consumed.with(null, null);
    }

    private KStream<String, String> stream(String name) {
        return builder.stream(input(name), consumed());
    }

    private KTable<String, String> table(String name) {
        return builder.table(input(name), consumed(), store("rows-of-" + name));
    }

    private KStream<String, String> route(KStream<String, String> records, Route route, String name) {
        return switch (route) {
            case DIRECT -> records;
            case NEW_KEY -> records.selectKey((key, value) -> key);
            case REPARTITION -> {
                Repartitioned<String, String> open = Repartitioned.as(nameOrNull(name));
                Integer size = edits.sizes.get(shape.has(Trait.NAMED) ? name : "");
                yield records.repartition(size == null ? open : open.withNumberOfPartitions(size));
            }
            case FIXED_REPARTITION -> records.repartition(fixed(name + "-fixed", shape.fixedSize()));
            case OWN_TOPIC -> {
                records.to(topic(id, name));
                yield builder.stream(topic(id, name));
            }
        };
    }

    /** Replaces the repartition topic that the next operator would add, if a step has given it a size. */
    private KStream<String, String> sized(KStream<String, String> records, String name) {
        Integer size = edits.sizes.get(name);
        return size == null ? records : records.repartition(fixed(name, size));
    }

    private static Repartitioned<String, String> fixed(String name, int size) {
        return Repartitioned.<String, String>as(name).withNumberOfPartitions(size);
    }

    private KStream<String, String> logic(KStream<String, String> records) {
        Duration grace = shape.has(Trait.SHORT_GRACE) ? Duration.ofSeconds(30) : Duration.ofHours(1);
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
            case INTERVAL, REMEMBERED_OFFSET -> records.processValues(StatefulProcessor.of(shape));
            case WINDOW_COUNT ->
                grouped(records, "first")
                        .windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, grace))
                        .aggregate(() -> "", (key, value, marks) -> marks + "x", store("windows"))
                        .toStream()
                        .map((window, marks) -> KeyValue.pair(
                                window.key(),
                                window.key() + "@" + window.window().start() + "=" + marks));
            case SUPPRESSED_SESSIONS ->
                grouped(records, "first")
                        .windowedBy(SessionWindows.ofInactivityGapAndGrace(WINDOW, grace))
                        .reduce(
                                (first, next) -> first,
                                this.<SessionStore<Bytes, byte[]>>store("sessions")
                                        .withKeySerde(Serdes.String()))
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())
                                .withName(BUFFER))
                        .toStream()
                        .filter((session, first) -> first != null && closesInTime(first))
                        .map((session, first) -> KeyValue.pair(session.key(), first + "="));
            case TABLE_JOIN, CHANGING_TABLE_JOIN ->
                sized(records, "join").join(table("b"), ShapeTopology::pair, Joined.as(nameOrNull("join")));
            case GLOBAL_JOIN ->
                records.join(builder.<String, String>globalTable(input("b")), (key, value) -> key, ShapeTopology::pair);
            case FOREIGN_KEY_JOIN ->
                records.mapValues((key, value) -> key + "=" + value)
                        .toTable(store("left"))
                        .join(table("b"), (String left) -> left.split("=", 2)[0], (left, row) -> left + row)
                        .toStream();
            case STREAM_JOIN, REKEYED_STREAM_JOIN -> {
                StreamJoined<String, String, String> plain = StreamJoined.with(null, null, null);
                yield sized(records, "join-left")
                        .join(
                                shape.logic() == Logic.STREAM_JOIN
                                        ? stream("b")
                                        : sized(stream("b").selectKey((key, value) -> key), "join-right"),
                                ShapeTopology::pair,
                                JoinWindows.ofTimeDifferenceAndGrace(Feed.TICK.dividedBy(2), grace),
                                shape.has(Trait.NAMED) ? plain.withName("join").withStoreName("join") : plain);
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
        String group = isRoute(name, Route.NEW_KEY) ? name : name + "-group";
        return sized(records, group).groupByKey(Grouped.as(nameOrNull(group)));
    }

    private @Nullable String nameOrNull(String name) {
        return shape.has(Trait.NAMED) ? name : null;
    }

    private boolean isRoute(String name, Route route) {
        return (name.equals("first") ? shape.route() : shape.exit()) == route;
    }

    /** Without a cache, every record has a result at once. */
    private <S extends StateStore> Materialized<String, String, S> store(String name) {
        Materialized<String, String, S> store =
                shape.has(Trait.NAMED) ? Materialized.as(name) : Materialized.with(null, null);
        return store.withCachingDisabled();
    }
}
