package dev.topoxy.filters.topology;

import org.apache.kafka.common.Uuid;

/**
 * Identifies one version of a streams group's topology, by its topology epoch and its TopologyDescriptionId.
 *
 * @param groupId the id of the streams group
 * @param epoch the topology epoch from the group coordinator
 * @param id the TopologyDescriptionId, which changes with the topology and is the same in every proxy of a fleet
 */
public record TopologyVersion(String groupId, int epoch, Uuid id) {}
