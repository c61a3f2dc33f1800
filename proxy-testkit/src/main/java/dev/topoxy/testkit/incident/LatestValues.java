package dev.topoxy.testkit.incident;

import java.util.function.Function;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Keeps the input of a scene in a store in memory, with any version of Kafka Streams from 2.8. */
public final class LatestValues implements Function<String, Topology> {

    @Override
    public Topology apply(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in." + id)
                .groupByKey()
                .reduce((total, value) -> value, Materialized.as(Stores.inMemoryKeyValueStore("totals")))
                .toStream()
                .to("out." + id);
        return builder.build();
    }
}
