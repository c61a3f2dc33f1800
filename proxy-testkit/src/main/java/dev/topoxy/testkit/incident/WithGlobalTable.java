package dev.topoxy.testkit.incident;

import java.util.function.Function;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Copies the input of a scene, and keeps a global table in memory, with any version of Kafka Streams from 2.8. */
public final class WithGlobalTable implements Function<String, Topology> {

    static String topic(String id) {
        return "rates." + id;
    }

    @Override
    public Topology apply(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.globalTable(topic(id), Materialized.as(Stores.inMemoryKeyValueStore("rates")));
        builder.stream("in." + id).to("out." + id);
        return builder.build();
    }
}
