package dev.topoxy.filters.topology;

import dev.topoxy.plugin.internal.DescriptionNodes;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Computes a digest of a topology description, to tell whether two descriptions are equal. The order of subtopologies,
 * nodes and names does not affect it.
 */
public final class DescriptionDigest {

    private static final Comparator<GlobalStore> BY_SOURCE =
            Comparator.comparing(store -> store.source().name());

    private DescriptionDigest() {}

    /** Returns the SHA-256 digest as 64 hexadecimal digits. */
    public static String of(StreamsGroupTopologyDescription description) {
        Digest digest = new Digest();
        List<Subtopology> subtopologies = description.subtopologies().stream()
                .sorted(Comparator.comparing(Subtopology::id))
                .toList();
        digest.add(subtopologies.size());
        for (Subtopology subtopology : subtopologies) {
            digest.add(subtopology.id()).add(subtopology.nodes().size());
            subtopology.nodes().stream()
                    .sorted(Comparator.comparing(Node::name))
                    .forEach(node -> add(digest, node));
        }
        description.globalStores().stream().sorted(BY_SOURCE).forEach(store -> {
            add(digest, store.source());
            add(digest, store.processor());
        });
        return HexFormat.of().formatHex(digest.finish());
    }

    /**
     * Derives the id of a description that replaces another description with the same topics. All proxies derive the
     * same id.
     *
     * @param baseId the id of the topology
     * @param digest the digest of the description
     */
    public static Uuid deriveId(Uuid baseId, String digest) {
        return new Digest().add(baseId.toString()).add(digest).finishAsUuid();
    }

    private static void add(Digest digest, Node node) {
        digest.add(node.name()).addDistinct(node.successors()).add(DescriptionNodes.nodeType(node));
        digest.addDistinct(node instanceof Processor ? TopologyNames.storesOf(node) : TopologyNames.topicsOf(node));
    }
}
