package dev.topoxy.filters.testkit;

import java.time.Duration;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Repartitioned;

/**
 * Topologies that run with the classic protocol but not with the streams protocol, if the input {@code ID-large} has 4
 * partitions, and {@code ID-small} has 2.
 */
public final class UnevenTopologies {

    private UnevenTopologies() {}

    public static Topology merge(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + "-large").merge(builder.stream(id + "-small")).to(id + "-out");
        return builder.build();
    }

    /** Joins two streams by new keys, and writes the result through a repartition topic with 3 partitions. */
    public static Topology joinBesideFixedSize(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + "-large")
                .selectKey((key, value) -> value)
                .join(
                        builder.stream(id + "-small").selectKey((key, value) -> value),
                        (large, small) -> large,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1)))
                .repartition(Repartitioned.numberOfPartitions(3))
                .to(id + "-out");
        return builder.build();
    }

    /** Looks up the region of each view's user, and counts the views by region. It only fails for some ids. */
    public static Topology pageViews(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + "-large")
                .selectKey((page, user) -> user)
                .leftJoin(builder.table(id + "-small"), (user, region) -> region)
                .groupBy((user, region) -> region)
                .count();
        return builder.build();
    }
}
