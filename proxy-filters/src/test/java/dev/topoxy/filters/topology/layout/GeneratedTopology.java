package dev.topoxy.filters.topology.layout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TableJoined;

/** A seeded topology of the DSL operators that affect tasks and internal topics, with random names and input sizes. */
final class GeneratedTopology {

    private static final JoinWindows WINDOW = JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1));
    private static final List<Integer> SIZES = List.of(2, 3, 4, 4, 4, 4, 4, 6);

    final Random random;
    final String applicationId;

    /** The number of partitions of each input. */
    final Map<String, Integer> inputs = new TreeMap<>();

    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<KStream<String, String>> streams = new ArrayList<>();
    private int names;

    GeneratedTopology(long seed) {
        random = new Random(new Random(seed).nextLong());
        applicationId = name();
    }

    /** Builds the topology. Call it once. */
    Topology build() {
        streams.add(builder.stream(input()));
        for (int steps = 1 + random.nextInt(5); steps > 0; steps--) {
            streams.add(
                    step(streams.get(random.nextInt(4) == 0 ? random.nextInt(streams.size()) : streams.size() - 1)));
        }
        streams.get(streams.size() - 1).to(name());
        Properties settings = new Properties();
        if (random.nextInt(4) == 0) {
            settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
        }
        return builder.build(settings);
    }

    int size() {
        return SIZES.get(random.nextInt(SIZES.size()));
    }

    private KStream<String, String> step(KStream<String, String> stream) {
        boolean isNamed = random.nextInt(3) == 0;
        String name = name();
        KStream<String, String> left = sometimesRekeyed(stream);
        return switch (random.nextInt(12)) {
            case 0 -> left.repartition(isNamed ? Repartitioned.as(name) : Repartitioned.with(null, null));
            case 1 -> left.repartition(Repartitioned.<String, String>as(name).withNumberOfPartitions(size()));
            case 2 -> left.merge(other());
            case 3 ->
                left.groupByKey(isNamed ? Grouped.as(name) : Grouped.with(null, null))
                        .reduce((all, next) -> next)
                        .toStream();
            case 4 ->
                left.groupByKey()
                        .reduce(
                                (all, next) -> next,
                                Named.as(name),
                                isNamed ? Materialized.as(name()) : Materialized.with(null, null))
                        .toStream();
            case 5, 6 ->
                left.join(
                        other(),
                        (one, two) -> one,
                        WINDOW,
                        isNamed
                                ? StreamJoined.<String, String, String>as(name).withName(name())
                                : StreamJoined.with(null, null, null));
            case 7, 8 ->
                left.leftJoin(table(), (one, two) -> one, isNamed ? Joined.as(name) : Joined.with(null, null, null));
            case 9 -> left.toTable().join(table(), (one, two) -> one).toStream();
            case 10 ->
                left.toTable()
                        .join(
                                table(),
                                (String value) -> value,
                                (one, two) -> one,
                                isNamed ? TableJoined.as(name) : TableJoined.with(null, null))
                        .toStream();
            default ->
                left.groupByKey(Grouped.as(name))
                        .<String>cogroup((key, value, all) -> value)
                        .cogroup(other().groupByKey(Grouped.as(name())), (key, value, all) -> value)
                        .aggregate(() -> "")
                        .toStream();
        };
    }

    private KStream<String, String> other() {
        return sometimesRekeyed(
                switch (random.nextInt(6)) {
                    case 0 -> streams.get(random.nextInt(streams.size()));
                    case 1 -> builder.stream(List.of(input(), input()));
                    default -> builder.stream(input());
                });
    }

    private KTable<String, String> table() {
        return random.nextInt(3) == 0
                ? other().groupByKey().reduce((all, next) -> next)
                : builder.table(input(), Materialized.as(name()));
    }

    private KStream<String, String> sometimesRekeyed(KStream<String, String> stream) {
        return random.nextBoolean() ? stream.selectKey((key, value) -> value) : stream;
    }

    private String input() {
        String topic = name();
        inputs.put(topic, size());
        return topic;
    }

    private String name() {
        return Integer.toString(random.nextInt(1 << 20), Character.MAX_RADIX) + "." + names++;
    }
}
