package dev.topoxy.filters.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.StreamJoined;

/** Generates topologies that are hard to draw. */
public final class RandomTopology {

    private static final Consumed<String, String> TEXT = Consumed.with(Serdes.String(), Serdes.String());
    private static final Produced<String, String> WRITTEN = Produced.with(Serdes.String(), Serdes.String());

    private RandomTopology() {}

    /** Returns a topology in which random streams are split, merged, joined, counted and written. */
    public static Topology of(int seed, int operations) {
        Random random = new Random(seed);
        StreamsBuilder builder = new StreamsBuilder();
        List<KStream<String, String>> streams = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            streams.add(builder.stream("input-" + i, TEXT));
        }
        for (int i = 0; i < operations; i++) {
            KStream<String, String> stream = streams.get(random.nextInt(streams.size()));
            KStream<String, String> other = streams.get(random.nextInt(streams.size()));
            switch (random.nextInt(7)) {
                case 0 -> streams.add(stream.merge(other));
                case 1 ->
                    streams.add(stream.selectKey((key, value) -> value)
                            .groupByKey()
                            .count()
                            .toStream()
                            .mapValues(count -> count.toString()));
                case 2 -> stream.to("output-" + i, WRITTEN);
                case 3 -> stream.to("input-" + random.nextInt(4), WRITTEN);
                case 4 ->
                    streams.add(stream.join(
                            other,
                            (one, two) -> one + two,
                            JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1)),
                            StreamJoined.with(Serdes.String(), Serdes.String(), Serdes.String())));
                default ->
                    streams.add(stream.filter((key, value) -> value != null).mapValues(value -> value));
            }
        }
        return builder.build();
    }
}
