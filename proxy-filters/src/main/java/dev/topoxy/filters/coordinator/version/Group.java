package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.Optional;

/**
 * The status of a Streams group and of its topology description, as shown to users. Ids and reasons may contain text
 * from clients.
 *
 * @param reason reason for the state
 * @param failed whether its latest description was rejected, or a failure of the store or plugin keeps it from being
 *     requested
 * @param topologyDescriptionId id of the stored description, or of the expected one
 * @param topologyEpoch epoch of the group's topology, if known
 * @param firstSeen time when this proxy first saw the group; empty if it has not seen the group since it started
 * @param lastSeen time when this proxy, or another one that shares its store, last saw the group
 * @param members number of members that recently sent heartbeats through this proxy
 * @param partialTopology what was seen of the topology of clients that cannot push descriptions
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
