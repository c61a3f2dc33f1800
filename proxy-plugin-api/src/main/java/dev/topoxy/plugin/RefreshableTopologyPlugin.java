package dev.topoxy.plugin;

import org.apache.kafka.common.Uuid;

/**
 * Remembers which description of a topology is the newest, for a plugin that implements the KIP's interface directly.
 * With {@code refresh: on-restart}, the proxy passes a changed description of the same topology under a new ID. Without
 * this interface, only that process knows the ID. With it, proxies agree if their plugins return the same ID.
 *
 * <p>A {@link TopologyDescriptionStore} does not need this interface, and the proxy does not call it there.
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
