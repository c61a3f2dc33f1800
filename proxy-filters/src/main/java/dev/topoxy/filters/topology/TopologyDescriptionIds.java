package dev.topoxy.filters.topology;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * Derives the TopologyDescriptionId (KIP-1331) of a group's topology. The id only depends on what the broker knows
 * about the group, so all proxies derive the same id without communicating.
 *
 * <p>An id is the first 16 bytes of a SHA-256 digest, converted by {@link Digest#finishAsUuid}. The digest covers the
 * cluster id, group id, topology epoch and the topology's fingerprint. Strings are encoded in UTF-8. Strings and byte
 * arrays are each preceded by their length as a big-endian int32.
 */
public final class TopologyDescriptionIds {

    private TopologyDescriptionIds() {}

    /** Returns the id and epoch of the topology that a member sends when it joins. */
    public static TopologyVersion of(
            String clusterId, String groupId, StreamsGroupHeartbeatRequestData.Topology joined) {
        return version(clusterId, groupId, joined.epoch(), PartialTopology.of(joined));
    }

    /**
     * Returns the id and epoch of the topology in a StreamsGroupDescribe response, or empty if the response has none.
     */
    public static Optional<TopologyVersion> of(
            String clusterId, StreamsGroupDescribeResponseData.DescribedGroup described) {
        StreamsGroupDescribeResponseData.Topology topology = described.topology();
        if (topology == null || topology.subtopologies() == null) {
            return Optional.empty();
        }
        return Optional.of(version(clusterId, described.groupId(), topology.epoch(), PartialTopology.of(topology)));
    }

    private static TopologyVersion version(String clusterId, String groupId, int epoch, PartialTopology topology) {
        Uuid id = new Digest()
                .add(clusterId)
                .add(groupId)
                .add(epoch)
                .add(fingerprint(topology))
                .finishAsUuid();
        return new TopologyVersion(groupId, epoch, id);
    }

    /**
     * Returns a digest that is the same for the join of a member and for the broker's later description of the group.
     * It therefore covers only names that both contain. Partition counts and topic settings are excluded, because the
     * broker resolves them. Regular expressions are excluded, because the broker never returns them.
     */
    static byte[] fingerprint(PartialTopology topology) {
        List<PartialTopology.Subtopology> subtopologies = topology.subtopologies().stream()
                .sorted(Comparator.comparing(PartialTopology.Subtopology::id))
                .toList();
        Digest digest = new Digest().add(subtopologies.size());
        for (PartialTopology.Subtopology subtopology : subtopologies) {
            digest.add(subtopology.id())
                    .addDistinct(subtopology.sourceTopics())
                    .addDistinct(subtopology.repartitionSinks())
                    .addDistinct(subtopology.repartitionSources())
                    .addDistinct(subtopology.changelogs());
        }
        return digest.finish();
    }
}
