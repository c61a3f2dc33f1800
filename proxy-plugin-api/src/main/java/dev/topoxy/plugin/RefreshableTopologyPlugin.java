package dev.topoxy.plugin;

import org.apache.kafka.common.Uuid;

/**
 * Remembers which description of a topology is the newest. A group that restarts may describe the same topology
 * differently. The proxy then stores the new description under a new ID, and uses that ID for later heartbeats and
 * reads.
 *
 * <p>Implement this interface if your plugin can return the newest ID after a restart of the proxy. For other plugins,
 * the proxy keeps the newest ID in memory and loses it when the process ends.
 */
public interface RefreshableTopologyPlugin {

    /**
     * Returns the ID of the newest description of a topology. Runs on event loops for every heartbeat and must not
     * block.
     *
     * @param groupId ID of the group
     * @param baseId ID of the topology, see {@link PushContext#baseId}
     * @return ID of the newest description for {@code baseId}, or {@code baseId} if there is none
     */
    Uuid newestId(String groupId, Uuid baseId);
}
