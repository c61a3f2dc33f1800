package dev.topoxy.core.session;

import dev.topoxy.core.event.CloseReason;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Prevents a bootstrap server from serving requests that are meant for a specific broker. Each broker has its own port
 * or host name on the proxy. While the proxy does not know a broker's address, it connects the clients of that port or
 * host name to a bootstrap server instead. These clients may only send requests that any broker can answer, such as
 * Metadata.
 *
 * <p>This class also guards against a broker that belongs to a different cluster. Some responses, such as that of
 * FindCoordinator, are only valid in their own cluster but contain no cluster id. Before the first request with such a
 * response, the proxy therefore asks the broker for its cluster id. It even asks a broker whose address the cluster has
 * advertised, because the addresses in one response redirect all clients of the proxy. Runs on the connection's event
 * loop.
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
                    // These two are allowed because a client may stop sending metrics if its connection is closed
                    // instead.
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

    /** Whether all checks have passed. Later requests then only need to read this field. */
    private boolean passed;

    UnknownNodeGuard(Session session, Relay relay) {
        this.session = session;
        this.relay = relay;
    }

    /**
     * Returns whether the connected broker may serve a request. If not, the request must be dropped. When this method
     * first rejects a request, it also looks up the node's address and ends the session. The client then reconnects and
     * retries the request, which no broker has received. Only records with {@code acks=0} are lost, as with any closed
     * connection.
     */
    boolean allows(short apiKey, short version, FilteredConnection connection) {
        if (passed) {
            return true;
        }
        if (!clusterChecked && needsClusterCheck(apiKey, version)) {
            clusterChecked = true;
            if (!relay.addresses().hasReportedClusterId()) {
                connection.proxyRequests().checkCluster();
            }
        }
        if (atNode || FOR_ANY_NODE.contains(apiKey)) {
            return true;
        }
        // After one rejection, all later requests for a specific broker are rejected too, because they must not
        // overtake the request that was dropped.
        if (!failed) {
            atNode = relay.router().isAtRequestedNode();
            passed = atNode && (clusterChecked || relay.addresses().hasReportedClusterId());
            if (!atNode) {
                failed = true;
                var unused = connection.proxyRequests().learnAddresses();
                session.closeWhenIdle(new CloseReason(
                        CloseReason.Kind.BROKER_MOVED, "the broker's address was unknown when the client connected"));
            }
        }
        return atNode;
    }

    /**
     * Returns whether the response to this request lacks a cluster id, but contains data that is only valid in one
     * cluster. Such data is a broker address or a producer id. A producer id from a different cluster may belong to
     * another producer in this cluster, and records would then be dropped as duplicates.
     */
    private static boolean needsClusterCheck(short apiKey, short version) {
        return apiKey == ApiKeys.FIND_COORDINATOR.id
                || apiKey == ApiKeys.INIT_PRODUCER_ID.id
                || (apiKey == ApiKeys.METADATA.id && version < FIRST_METADATA_WITH_CLUSTER_ID);
    }
}
