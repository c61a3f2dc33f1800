package dev.topoxy.core.session;

import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.handshake.ProtocolDetector;
import dev.topoxy.core.wire.ChunkJoiner;
import dev.topoxy.core.wire.FrameRouter;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each request of a client goes, as soon as its header has arrived. Owns the connection's filters, and
 * knows whether the connected broker is the one that the client has asked for. Runs on the connection's event loop.
 *
 * <ul>
 *   <li>A request for another node is dropped, as {@link UnknownNodeGuard} describes.
 *   <li>If a filter handles the API, the request becomes a {@link FilteredRequest}, which the filter can change or
 *       respond to.
 *   <li>Any other request becomes a {@link RelayedRequest}, which is forwarded as it arrives.
 * </ul>
 */
final class RequestRouter implements FrameRouter {

    private static final int MAX_FILTERED_IN_A_ROW = 16;

    private final Session session;
    private final SessionSettings settings;
    private final Relay relay;
    private final BrokerConnection broker;
    private final UnknownNodeGuard nodeGuard;

    /** Created when the first request arrives, because the filters need a fully constructed relay. */
    private @Nullable FilteredConnection filters;

    /** Whether the broker's address has been that of the node which the client asked for, even if it no longer is. */
    private boolean wasAtRequestedNode;

    private long requestCount;
    private int filteredSinceRead;

    RequestRouter(Session session, Relay relay, BrokerConnection broker) {
        this.session = session;
        this.relay = relay;
        this.broker = broker;
        settings = session.settings();
        nodeGuard = new UnknownNodeGuard(session, relay);
        wasAtRequestedNode = settings.addresses().leadsTo(session.endpoint(), broker.address());
    }

    @Override
    public void checkFirstBytes(ByteBuf bytes, int index) {
        ProtocolDetector.describeNonKafka(bytes, index).ifPresent(problem -> {
            throw new MalformedFrameException(problem);
        });
    }

    @Override
    public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
        short apiKey = bytes.getShort(index + Integer.BYTES);
        short version = bytes.getShort(index + Integer.BYTES + Short.BYTES);
        int correlationId = bytes.getInt(index + Integer.BYTES + Short.BYTES + Short.BYTES);
        requestCount++;
        settings.listener().requestReceived(apiKey);
        FilteredConnection connection = filters;
        if (connection == null) {
            connection = new FilteredConnection(session, relay);
            filters = connection;
            relay.diagnostics().firstRequestArrived(connection);
        }
        connection.requestArrived(apiKey, bytes, index);
        if (!nodeGuard.allows(apiKey, version, connection)) {
            return (rest, last) -> rest.release();
        }
        Filter<?, ?> filter = connection.filterFor(apiKey);
        if (filter == null) {
            FrameSink forwarded =
                    RelayedRequest.forward(relay, connection.observers(), apiKey, version, correlationId, frameBytes);
            return ChunkJoiner.before(forwarded, bytes, index, frameBytes);
        }
        yieldIfBusy();
        return FilteredRequest.aggregate(session, relay, connection, filter, version, correlationId, frameBytes);
    }

    /**
     * Pauses briefly after every 16 filtered requests of one read, so that the event loop can serve other connections.
     * One read can contain thousands of such requests.
     */
    private void yieldIfBusy() {
        if (++filteredSinceRead % MAX_FILTERED_IN_A_ROW == 0) {
            relay.holdRequests();
            session.eventLoop().schedule(relay::resumeRequests, 1, TimeUnit.MILLISECONDS);
        }
    }

    /** Called after the requests of one read have been routed. */
    void readComplete() {
        filteredSinceRead = 0;
    }

    /**
     * Returns whether the client may send all of its requests to the connected broker. False if the client has
     * connected to the proxy's endpoint for a specific node, but the connected broker is not known to be that node.
     */
    boolean isAtRequestedNode() {
        boolean isAtNode = settings.addresses().leadsTo(session.endpoint(), broker.address());
        wasAtRequestedNode |= isAtNode;
        return isAtNode || (wasAtRequestedNode && relay.addresses().hasReportedClusterId());
    }

    /** Returns whether the connected broker is known to be another node than the one that the client asked for. */
    boolean isAtOtherNode() {
        wasAtRequestedNode |= settings.addresses().leadsTo(session.endpoint(), broker.address());
        return settings.addresses().leadsToOtherNode(session.endpoint(), broker.address(), wasAtRequestedNode);
    }

    /** See {@link Session#askForCluster}. */
    CompletableFuture<Void> askForCluster() {
        return filters == null || !broker.hasAcceptedClient()
                ? CompletableFuture.failedFuture(new IllegalStateException("The broker has not accepted the client."))
                : filters.proxyRequests().askForCluster();
    }

    long requestCount() {
        return requestCount;
    }

    /** Returns whether no filter is handling a request. */
    boolean areFiltersIdle() {
        return filters == null || filters.isIdle();
    }

    /** Returns whether a request for a filter is waiting for heap. */
    boolean isWaitingForHeap() {
        return filters != null && filters.isWaitingForHeap();
    }

    /** Releases what the filters hold. Called when the relay stops reading. */
    void stop() {
        if (filters != null) {
            filters.release();
        }
    }

    /** Tells the observers that no more responses follow. */
    void connectionClosed() {
        if (filters != null) {
            filters.observers().connectionClosed();
        }
    }
}
