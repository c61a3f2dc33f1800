package dev.topoxy.core.session;

import dev.topoxy.core.event.CloseReason;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Prevents a bootstrap server from serving requests that are meant for a specific node. While a node's address is
 * unknown, its clients are connected to a bootstrap server. Runs on the connection's event loop.
 */
final class UnknownNodeGuard {

    /** APIs for which all brokers return the same response. Clients need most of them to find the other brokers. */
    private static final Set<Short> FOR_ANY_NODE = Stream.of(
                    ApiKeys.API_VERSIONS,
                    ApiKeys.SASL_HANDSHAKE,
                    ApiKeys.SASL_AUTHENTICATE,
                    ApiKeys.METADATA,
                    ApiKeys.DESCRIBE_CLUSTER,
                    ApiKeys.FIND_COORDINATOR,
                    // A client may stop sending metrics if its connection closes instead.
                    ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
                    ApiKeys.PUSH_TELEMETRY)
            .map(api -> api.id)
            .collect(Collectors.toUnmodifiableSet());

    private final Session session;
    private final Relay relay;
    private boolean passed;
    private boolean failed;

    UnknownNodeGuard(Session session, Relay relay) {
        this.session = session;
        this.relay = relay;
    }

    /**
     * Returns whether the connected broker may serve a request. If not, the request must be dropped. The first time,
     * this method also looks up the node's address and ends the session. The client then reconnects and retries the
     * request, which no broker has received. Only records with {@code acks=0} are lost, as with any closed connection.
     */
    boolean allows(short apiKey, FilteredConnection connection) {
        if (passed || FOR_ANY_NODE.contains(apiKey)) {
            return true;
        }
        // A failure is final, because no later request may overtake the one that was dropped.
        if (!failed) {
            passed = relay.isAtRequestedNode();
            if (!passed) {
                failed = true;
                var unused = connection.learnAddresses();
                session.closeWhenIdle(new CloseReason(
                        CloseReason.Kind.BROKER_MOVED, "the broker's address was unknown when the client connected"));
            }
        }
        return passed;
    }
}
