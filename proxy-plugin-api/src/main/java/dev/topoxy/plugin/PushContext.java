package dev.topoxy.plugin;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The context of a request in which a member pushes its topology description. It identifies the member and the
 * topology. The request context that the proxy passes to {@link StreamsGroupTopologyDescriptionPlugin#setTopology}
 * implements this interface.
 */
public interface PushContext extends AuthorizableRequestContext {

    /** Returns the ID of the member that pushed the description. */
    String memberId();

    /** Returns the epoch of the topology that the member described. */
    int topologyEpoch();

    /**
     * Returns the ID that every proxy derives from the topology as the broker knows it. It is usually equal to the
     * {@code topologyDescriptionId} of the push. The two only differ with {@code refresh: on-restart}, see
     * {@link RefreshableTopologyPlugin}.
     */
    Uuid baseId();
}
