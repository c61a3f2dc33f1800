package dev.topoxy.plugin;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The context of a request in which a member of a streams group sends (pushes) its topology description. The context
 * identifies the member and the topology. The request context that the proxy passes to
 * {@link StreamsGroupTopologyDescriptionPlugin#setTopology} implements this interface.
 */
public interface PushContext extends AuthorizableRequestContext {

    /** Returns the ID of the member that pushed the description. */
    String memberId();

    /** Returns the epoch of the topology that the member described. */
    int topologyEpoch();

    /**
     * Returns the ID that every proxy derives from the topology as the broker knows it. This ID is usually equal to the
     * {@code topologyDescriptionId} that is passed to {@code setTopology}. The two IDs only differ with the setting
     * {@code refresh: on-restart}, which gives a changed description a new ID. See {@link RefreshableTopologyPlugin}.
     */
    Uuid baseId();
}
