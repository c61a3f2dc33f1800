package dev.topoxy.core.broker;

import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Recognizes the port of a KRaft controller. It responds to ApiVersions as a broker does, but closes the connection at a
 * client's Metadata request, which looks like a broker that requires authentication.
 */
public final class ControllerPort {

    public static final String FIX =
            "use the port of a listener for clients, which is not in the brokers' controller.listener.names";

    private ControllerPort() {}

    /** Returns whether a response lists an API that only controllers serve, and lacks one that all brokers serve. */
    public static boolean hasSent(ApiMessage response) {
        return response instanceof ApiVersionsResponseData versions
                && versions.apiKeys().find(ApiKeys.BROKER_HEARTBEAT.id) != null
                && versions.apiKeys().find(ApiKeys.FIND_COORDINATOR.id) == null;
    }
}
