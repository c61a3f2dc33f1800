package dev.topoxy.filters.topology;

import org.apache.kafka.common.Uuid;

/**
 * Identifies one version of a streams group's topology, by its topology epoch and its TopologyDescriptionId.
 *
 * @param groupId the id of the streams group
 * @param epoch the topology epoch from the group coordinator
 * @param id the TopologyDescriptionId (KIP-1331), which changes with the topology; all proxies derive the same id
 */
public record TopologyVersion(String groupId, int epoch, Uuid id) {}
