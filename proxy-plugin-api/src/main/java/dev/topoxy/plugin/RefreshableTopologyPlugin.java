package dev.topoxy.plugin;

import org.apache.kafka.common.Uuid;

/**
 * Lets a plugin tell the proxy which description of a topology is the newest. This interface is for plugins that
 * implement the plugin interface of KIP-1331 directly.
 *
 * <p>With the setting {@code refresh: on-restart}, the proxy asks a restarted application for its description again. If
 * the description has changed but the topology's ID has not, the proxy passes the description to the plugin under a new
 * ID. Without this interface, only that one proxy process knows the new ID. With this interface, each proxy asks its
 * plugin for the newest ID, so all proxies agree as long as their plugins return the same ID.
 *
 * <p>A {@link TopologyDescriptionStore} does not need this interface, and the proxy never calls {@code newestId} on
 * such a plugin.
 */
public interface RefreshableTopologyPlugin {

    /**
     * Returns the ID of the newest description of a topology. Called for every heartbeat, and must
     * return at once.
     *
     * @param groupId ID of the group
     * @param baseId ID of the topology, see {@link PushContext#baseId}
     * @return ID of the newest description for {@code baseId}, or {@code baseId} if there is none
     */
    Uuid newestId(String groupId, Uuid baseId);
}
