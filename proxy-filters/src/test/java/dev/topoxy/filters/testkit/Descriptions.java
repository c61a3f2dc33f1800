package dev.topoxy.filters.testkit;

import dev.topoxy.filters.topology.DescriptionCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Small topology descriptions. */
public final class Descriptions {

    private Descriptions() {}

    /** Returns a topology with a source, a processor with the given name, and a sink. */
    public static StreamsGroupTopologyDescription withProcessor(String name) {
        return new StreamsGroupTopologyDescription(
                List.of(new Subtopology(
                        "0",
                        List.of(
                                new Source("in", Set.of("topic-in"), Set.of(name)),
                                new Processor(name, Set.of("store"), Set.of("out")),
                                new Sink("out", Optional.of("topic-out"), Set.of())))),
                List.of());
    }

    /** Returns the description as a client decodes it from a describe response. */
    public static TopologyDescription described(StreamsGroupTopologyDescription description) {
        ByteBuffer bytes = ByteBuffer.wrap(DescriptionCodec.encode(description));
        return new TopologyDescription(new ByteBufferAccessor(bytes), ApiKeys.STREAMS_GROUP_DESCRIBE.latestVersion());
    }
}
