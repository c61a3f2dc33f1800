package dev.topoxy.filters.description;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionGlobalStore;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/** Converts the descriptions in protocol messages to the records that plugins use, and back. */
public final class DescriptionCodec {

    static final byte SOURCE = 1;
    static final byte PROCESSOR = 2;
    static final byte SINK = 3;

    private DescriptionCodec() {}

    /**
     * Converts a pushed description. The record keeps the order of all elements, so that a describe response looks like
     * the pushed description. Validation has the same order and error messages as in a broker.
     *
     * @throws InvalidRequestException if a node type is unknown or a global store is not a source and a processor
     */
    public static StreamsGroupTopologyDescription decode(TopologyDescription pushed) {
        List<Subtopology> subtopologies = new ArrayList<>(pushed.subtopologies().size());
        for (TopologyDescriptionSubtopology subtopology : pushed.subtopologies()) {
            List<Node> nodes = new ArrayList<>(subtopology.nodes().size());
            for (TopologyDescriptionNode node : subtopology.nodes()) {
                nodes.add(decode(node));
            }
            subtopologies.add(new Subtopology(subtopology.subtopologyId(), nodes));
        }
        List<GlobalStore> globalStores = new ArrayList<>(pushed.globalStores().size());
        for (TopologyDescriptionGlobalStore store : pushed.globalStores()) {
            globalStores.add(decode(store));
        }
        return new StreamsGroupTopologyDescription(subtopologies, globalStores);
    }

    private static GlobalStore decode(TopologyDescriptionGlobalStore store) {
        Node source = decode(store.source());
        Node processor = decode(store.processor());
        if (source instanceof Source globalSource && processor instanceof Processor globalProcessor) {
            return new GlobalStore(globalSource, globalProcessor);
        }
        throw new InvalidRequestException("Global store must be composed of a source and a processor node.");
    }

    private static Node decode(TopologyDescriptionNode node) {
        Set<String> successors = new LinkedHashSet<>(node.successors());
        return switch (node.nodeType()) {
            case SOURCE -> new Source(node.name(), new LinkedHashSet<>(node.sourceTopics()), successors);
            case PROCESSOR -> new Processor(node.name(), new LinkedHashSet<>(node.stores()), successors);
            case SINK -> new Sink(node.name(), Optional.ofNullable(node.sinkTopic()), successors);
            default -> throw new InvalidRequestException("Unknown topology node type: " + node.nodeType());
        };
    }

    /** Returns the serialized size of a pushed description in the latest supported version. */
    public static int bytes(TopologyDescription pushed) {
        short version = ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.latestVersion();
        return pushed.size(new ObjectSerializationCache(), version);
    }

    /**
     * Converts a description from a plugin to the message in a describe response. The message is known to be
     * serializable, so that one invalid description does not break the response for other groups.
     *
     * @throws RuntimeException if the protocol does not support a value, such as a name of more than 32767 bytes
     */
    public static StreamsGroupDescribeResponseData.TopologyDescription encode(StreamsGroupTopologyDescription stored) {
        var message = new StreamsGroupDescribeResponseData.TopologyDescription();
        for (Subtopology subtopology : stored.subtopologies()) {
            var encoded = new StreamsGroupDescribeResponseData.TopologyDescriptionSubtopology()
                    .setSubtopologyId(subtopology.id());
            subtopology.nodes().forEach(node -> encoded.nodes().add(encode(node)));
            message.subtopologies().add(encoded);
        }
        for (GlobalStore store : stored.globalStores()) {
            message.globalStores()
                    .add(new StreamsGroupDescribeResponseData.TopologyDescriptionGlobalStore()
                            .setSource(encode(store.source()))
                            .setProcessor(encode(store.processor())));
        }
        // Calculating the size validates every string like serialization does.
        message.size(new ObjectSerializationCache(), ApiKeys.STREAMS_GROUP_DESCRIBE.latestVersion());
        return message;
    }

    private static StreamsGroupDescribeResponseData.TopologyDescriptionNode encode(Node node) {
        return new StreamsGroupDescribeResponseData.TopologyDescriptionNode()
                .setName(node.name())
                .setNodeType(nodeType(node))
                .setSourceTopics(new ArrayList<>(TopologyNames.sourceTopicsOf(node)))
                .setSinkTopic(TopologyNames.sinkTopicOf(node).orElse(null))
                .setStores(new ArrayList<>(TopologyNames.storesOf(node)))
                .setSuccessors(new ArrayList<>(node.successors()));
    }

    /** Returns the value of the {@code NodeType} field for a node. */
    static byte nodeType(Node node) {
        if (node instanceof Source) {
            return SOURCE;
        }
        return node instanceof Processor ? PROCESSOR : SINK;
    }
}
