package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.Optional;

/**
 * The status of a Streams group and of its topology description, as shown to users. Ids and reasons may contain text
 * from clients.
 *
 * @param reason reason for the state
 * @param failed whether the group's latest description was rejected, or cannot be requested because the description
 *     store or plugin is failing
 * @param topologyDescriptionId id of the stored description, or else the id that the description will have when it
 *     arrives
 * @param topologyEpoch epoch of the group's topology, if known
 * @param firstSeen time when this proxy first saw the group; empty if it has not seen the group since it started
 * @param lastSeen time when the group was last seen by this proxy, or by another proxy with the same description store
 * @param members number of members that recently sent heartbeats through this proxy
 * @param partialTopology the subtopologies and topics that were seen in the traffic, if the clients cannot send
 *     topology descriptions
 */
public record Group(
        String id,
        DescriptionState state,
        String reason,
        boolean failed,
        Optional<String> topologyDescriptionId,
        Optional<Integer> topologyEpoch,
        Optional<Instant> firstSeen,
        Optional<Instant> lastSeen,
        int members,
        Optional<PartialTopology> partialTopology) {

    Group withReason(String other) {
        return new Group(
                id,
                state,
                other,
                failed,
                topologyDescriptionId,
                topologyEpoch,
                firstSeen,
                lastSeen,
                members,
                partialTopology);
    }
}
