package dev.topoxy.core.session;

import dev.topoxy.core.event.CloseReason;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Prevents a bootstrap server from serving requests that are meant for a specific broker. While the proxy does not know
 * a node's address, clients of that node are connected to a bootstrap server. They may only send requests there that
 * any broker can answer, such as Metadata.
 *
 * <p>Some responses, such as that of FindCoordinator, are only valid in their own cluster but contain no cluster id.
 * Before the first such request, this class makes the proxy check which cluster the broker belongs to. That also
 * applies to the known address of a node, because the addresses in a response redirect all clients of the proxy. Runs
 * on the connection's event loop.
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

    private static final short FIRST_METADATA_WITH_CLUSTER_ID = 2;

    private final Session session;
    private final Relay relay;
    private boolean clusterChecked;
    private boolean atNode;
    private boolean failed;

    /** Whether nothing is left to check, so that a request costs only this field. */
    private boolean passed;

    UnknownNodeGuard(Session session, Relay relay) {
        this.session = session;
        this.relay = relay;
    }

    /**
     * Returns whether the connected broker may serve a request. If not, the request must be dropped. The first time,
     * this method also looks up the node's address and ends the session. The client then reconnects and retries the
     * request, which no broker has received. Only records with {@code acks=0} are lost, as with any closed connection.
     */
    boolean allows(short apiKey, short version, FilteredConnection connection) {
        if (passed) {
            return true;
        }
        if (!clusterChecked && needsClusterCheck(apiKey, version)) {
            clusterChecked = true;
            if (!relay.addresses().hasReportedClusterId()) {
                connection.checkCluster();
            }
        }
        if (atNode || FOR_ANY_NODE.contains(apiKey)) {
            return true;
        }
        // A failure is final, because no later request may overtake the one that was dropped.
        if (!failed) {
            atNode = relay.isAtRequestedNode();
            passed = atNode && (clusterChecked || relay.addresses().hasReportedClusterId());
            if (!atNode) {
                failed = true;
                var unused = connection.learnAddresses();
                session.closeWhenIdle(new CloseReason(
                        CloseReason.Kind.BROKER_MOVED, "the broker's address was unknown when the client connected"));
            }
        }
        return atNode;
    }

    /**
     * Returns whether the response has no cluster id, but something that is only valid in its cluster: addresses, or a
     * producer id. With the id of another producer, records would be dropped as duplicates.
     */
    private static boolean needsClusterCheck(short apiKey, short version) {
        return apiKey == ApiKeys.FIND_COORDINATOR.id
                || apiKey == ApiKeys.INIT_PRODUCER_ID.id
                || (apiKey == ApiKeys.METADATA.id && version < FIRST_METADATA_WITH_CLUSTER_ID);
    }
}
