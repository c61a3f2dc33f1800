package dev.topoxy.it.topics;

import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.WallclockTimestampExtractor;
import org.jspecify.annotations.Nullable;

/**
 * The application of docs/move.md in each case of the guide: its input, its code, and the results that it must write.
 *
 * <p>Event time counts in ticks of a second, so no result depends on the speed of the machine. Each result is a value
 * {@code NAME=RESULT}. The name of a window or join ends with {@code @TICK}.
 */
enum Billing {
    /** Forwards each change of a table, and counts its rows. */
    TABLES {
        @Override
        List<Input> history() {
            int monthAgo = (int) -Duration.ofDays(30).toSeconds();
            List<Input> inputs = new ArrayList<>();
            IntStream.range(0, 60).forEach(i -> inputs.add(order(monthAgo + i, LATEST + i % 20, "v" + i)));
            inputs.add(order(monthAgo + 60, LATEST + 0, null));
            inputs.add(order(monthAgo + 61, LATEST + "large", "x".repeat(2_000_000)));
            inputs.add(order(NO_TIME, LATEST + "timeless", "v"));
            return inputs;
        }

        @Override
        Stream<Input> inputsAt(int tick) {
            return keysAt(tick).map(key -> order(tick, key, tick % 5 == 0 ? null : "v" + tick));
        }

        @Override
        void build(StreamsBuilder builder, UnaryOperator<String> topics, Sinks sinks) {
            KTable<String, String> table = builder.table(
                            topics.apply("orders"), Consumed.<String, String>with(new WallclockTimestampExtractor()))
                    .mapValues(Billing::shortened, Materialized.as("totals"));
            sinks.plain.accept(results(table));
            sinks.plain.accept(results(table.groupBy((key, value) -> KeyValue.pair(ROWS, value), Grouped.as("rows"))
                    .count(Materialized.as("rows"))));
        }

        @Override
        void expect(List<Input> inputs, BiConsumer<String, Object> results) {
            Map<String, String> rows = new HashMap<>();
            for (Input input : inputs) {
                String value = input.value;
                rows.compute(input.key, (key, old) -> value);
                results.accept(input.key, value == null ? "null" : shortened(value));
            }
            results.accept(ROWS, rows.size());
        }
    },

    /** Counts by key, by a new key, and in windows without a grace period. */
    COUNTS_AND_SUMS {
        @Override
        List<Input> history() {
            return IntStream.range(-300, 0).boxed().flatMap(this::inputsAt).toList();
        }

        @Override
        Stream<Input> inputsAt(int tick) {
            return keysAt(tick).map(key -> order(tick, key, "1"));
        }

        @Override
        void build(StreamsBuilder builder, UnaryOperator<String> topics, Sinks sinks) {
            KStream<String, String> orders = builder.stream(topics.apply("orders"));
            sinks.plain.accept(results(orders.groupByKey().count(Materialized.as("totals"))));
            sinks.plain.accept(results(orders.groupBy((key, value) -> groupOf(key), Grouped.as("groups"))
                    .count(Materialized.as("groups"))));
            sinks.plain.accept(orders.groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(ofSeconds(WINDOW)))
                    .count(Materialized.as("windows"))
                    .toStream((window, count) -> nameOf(window))
                    .mapValues((name, count) -> name + "=" + count));
        }

        @Override
        void expect(List<Input> inputs, BiConsumer<String, Object> results) {
            Map<String, Integer> counts = new HashMap<>();
            for (Input input : inputs) {
                String window = input.key + "@" + Math.floorDiv(input.tick, WINDOW) * WINDOW;
                Stream.of(input.key, groupOf(input.key), window)
                        .forEach(name -> results.accept(name, counts.merge(name, 1, Integer::sum)));
            }
        }
    },

    /**
     * Joins orders with payments and with a table of prices, and writes the final counts of hopping windows. It counts the topic {@code valid}, to which
     * a stateless application copies the orders.
     */
    WINDOWS_AND_JOINS {
        @Override
        List<Input> history() {
            return allKeys()
                    .map(key -> new Input("prices", -1, key, "price of " + key))
                    .toList();
        }

        @Override
        Stream<Input> inputsAt(int tick) {
            Stream<Input> payments = keysAt(tick - 1)
                    .filter(key -> isPaid(tick - 1))
                    .map(key -> new Input("payments", tick, key, "paid"));
            return Stream.concat(keysAt(tick).map(key -> order(tick, key, "@" + tick)), payments);
        }

        @Override
        void build(StreamsBuilder builder, UnaryOperator<String> topics, Sinks sinks) {
            KStream<Windowed<String>, String> windowed = builder.<String, String>stream(topics.apply("valid"))
                    .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                    .windowedBy(TimeWindows.ofSizeAndGrace(ofSeconds(WINDOW), ofSeconds(2))
                            .advanceBy(ofSeconds(HOP)))
                    .count(Materialized.as("totals"))
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                    .toStream()
                    .mapValues((window, count) -> nameOf(window) + "=" + count);
            KStream<String, String> orders = builder.stream(topics.apply("orders"));
            KStream<String, String> priced = orders.join(
                    builder.<String, String>table(topics.apply("prices"), Materialized.as("prices")),
                    (key, order, price) -> "priced " + key + order + "=" + price);
            KStream<String, String> paid = orders.leftJoin(
                    builder.<String, String>stream(topics.apply("payments")),
                    (key, order, payment) -> "join " + key + order + "=" + payment,
                    JoinWindows.ofTimeDifferenceAndGrace(ofSeconds(2), ofSeconds(WINDOW)));
            sinks.windowedAndJoined.accept(windowed, paid.merge(priced));
        }

        /** The last tick only closes the windows before it. */
        @Override
        void expect(List<Input> inputs, BiConsumer<String, Object> results) {
            int last = inputs.get(inputs.size() - 1).tick;
            Set<Input> all = Set.copyOf(inputs);
            Map<String, Integer> counts = new HashMap<>();
            for (Input input : inputs) {
                if (input.topic.equals("orders")) {
                    results.accept("priced " + input.key + "@" + input.tick, "price of " + input.key);
                }
                if (input.topic.equals("orders") && input.tick < last) {
                    for (int start = input.tick / HOP * HOP; start > input.tick - WINDOW; start -= HOP) {
                        counts.merge(input.key + "@" + start, 1, Integer::sum);
                    }
                    boolean hasPayment = all.contains(new Input("payments", input.tick + 1, input.key, "paid"));
                    results.accept("join " + input.key + "@" + input.tick, hasPayment ? "paid" : "null");
                }
            }
            counts.forEach(results);
        }
    };

    /** The number of ticks in which each key has one order. */
    static final int ROUND = 8;

    /** The number of ticks after which every window and join has closed. */
    static final int LONGEST_WINDOW_AND_GRACE = 22;

    private static final int WINDOW = 20;
    private static final int HOP = 10;
    private static final int KEYS_PER_TICK = 3;
    private static final int NO_TIME = Integer.MIN_VALUE;

    /** Begins the names whose earlier results depend on compaction, or on the order between partitions. */
    private static final String LATEST = "latest ";

    private static final String ROWS = LATEST + "rows";

    /** The time of tick 0. It must be recent, or the brokers delete the changelogs of the windows. */
    @SuppressWarnings("TimeInStaticInitializer")
    private static final Instant START =
            Instant.now().truncatedTo(ChronoUnit.HOURS).minus(Duration.ofHours(2));

    /** A record for the topic with this name in the guide. */
    record Input(
            String topic, int tick, String key, @Nullable String value) {
        long timestamp() {
            return tick == NO_TIME ? -1 : timestampOf(tick);
        }
    }

    /** Returns the records from before the start of the application. */
    abstract List<Input> history();

    abstract Stream<Input> inputsAt(int tick);

    /** Adds the code. {@code topics} gives the real name of each input. */
    abstract void build(StreamsBuilder builder, UnaryOperator<String> topics, Sinks sinks);

    abstract void expect(List<Input> inputs, BiConsumer<String, Object> results);

    /** Where the results go. */
    record Sinks(
            Consumer<KStream<String, String>> plain,
            BiConsumer<KStream<Windowed<String>, String>, KStream<String, String>> windowedAndJoined) {

        static Sinks to(String topic) {
            return new Sinks(results -> results.to(topic), (windowed, joined) -> {
                windowed.to(topic);
                joined.to(topic);
            });
        }
    }

    /** Returns the results that a reader must get for each name, in their order. */
    Map<String, List<String>> expected(List<Input> inputs) {
        List<String> values = new ArrayList<>();
        expect(inputs, (name, result) -> values.add(name + "=" + result));
        return byName(values);
    }

    /** Groups the values of an output by their names. */
    static Map<String, List<String>> byName(List<String> values) {
        Map<String, List<String>> results = new TreeMap<>();
        for (String value : values) {
            String[] parts = value.split("=", 2);
            if (parts[0].startsWith(LATEST)) {
                results.remove(parts[0]);
            }
            results.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(parts[1]);
        }
        return results;
    }

    /** Returns an order for each key, which is late enough to close all windows up to a tick. */
    static List<Input> closing(int tick) {
        int later = (tick / HOP + 10) * HOP + HOP / 2;
        return allKeys().map(key -> order(later, key, "@" + later)).toList();
    }

    static long timestampOf(int tick) {
        return START.plusSeconds(tick).toEpochMilli();
    }

    private static Input order(int tick, String key, @Nullable String value) {
        return new Input("orders", tick, key, value);
    }

    private static Stream<String> keysAt(int tick) {
        return IntStream.range(0, KEYS_PER_TICK).mapToObj(i -> "k" + (Math.floorMod(tick, ROUND) * KEYS_PER_TICK + i));
    }

    private static Stream<String> allKeys() {
        return IntStream.range(0, ROUND).boxed().flatMap(Billing::keysAt);
    }

    private static boolean isPaid(int tick) {
        return tick % 5 != 0;
    }

    private static String groupOf(String key) {
        return "group " + key.charAt(key.length() - 1);
    }

    private static String shortened(String value) {
        return value.length() > 100 ? value.length() + " bytes" : value;
    }

    private static String nameOf(Windowed<String> window) {
        return window.key() + "@"
                + Duration.between(START, window.window().startTime()).toSeconds();
    }

    private static KStream<String, String> results(KTable<String, ?> table) {
        return table.toStream().mapValues((name, result) -> name + "=" + result);
    }
}
