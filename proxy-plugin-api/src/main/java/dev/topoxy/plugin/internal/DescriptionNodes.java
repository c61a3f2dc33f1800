package dev.topoxy.plugin.internal;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.jspecify.annotations.Nullable;

/** Converts the nodes of a topology description to and from the fields that the protocol and the JSON format have. */
public final class DescriptionNodes {

    public static final byte SOURCE = 1;
    public static final byte PROCESSOR = 2;
    public static final byte SINK = 3;

    private DescriptionNodes() {}

    /**
     * Creates a node.
     *
     * @throws InvalidRequestException if the type is unknown
     */
    public static Node node(
            int type,
            String name,
            List<String> topics,
            @Nullable String sinkTopic,
            List<String> stores,
            List<String> successors) {
        return switch (type) {
            case SOURCE -> new Source(name, NameSet.of(topics), NameSet.of(successors));
            case PROCESSOR -> new Processor(name, NameSet.of(stores), NameSet.of(successors));
            case SINK -> new Sink(name, Optional.ofNullable(sinkTopic), NameSet.of(successors));
            default -> throw new InvalidRequestException("Unknown topology node type: " + type);
        };
    }

    /**
     * Creates a global store.
     *
     * @throws InvalidRequestException if a node is of the wrong type
     */
    public static GlobalStore globalStore(Node source, Node processor) {
        if (source instanceof Source globalSource && processor instanceof Processor globalProcessor) {
            return new GlobalStore(globalSource, globalProcessor);
        }
        throw new InvalidRequestException("Global store must be composed of a source and a processor node.");
    }

    /** Returns the value of the {@code NodeType} field for a node. */
    public static byte nodeType(Node node) {
        if (node instanceof Source) {
            return SOURCE;
        }
        return node instanceof Processor ? PROCESSOR : SINK;
    }
}
