package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressRewriters;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.FrameRewriter;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.handshake.ProtocolDetector;
import dev.topoxy.core.wire.ChunkJoiner;
import dev.topoxy.core.wire.FrameRouter;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Relays the traffic between one client and its broker. This class passes each request either to the broker or to a
 * filter, which can change or answer the request. It also decides when to pause reading from either side, and ends the
 * connection after the last response. Runs on the connection's event loop.
 *
 * <pre>
 * client -> RequestReader -> RelayedRequest ----------------> BrokerConnection -> broker
 *                       \--> FilteredRequest -> FilterChain -/
 * client <- ResponseQueue <- RelayedRequest or FilteredRequest <- BrokerConnection <- broker
 * </pre>
 *
 * <p>Three invariants hold:
 *
 * <ul>
 *   <li>The client gets its responses in the order of its requests, whether they come from the broker or a filter.
 *   <li>{@link #holdRequests} keeps the client's further requests from starting. Each call must be matched by one call
 *       of {@link #resumeRequests}.
 *   <li>Reading from the broker pauses while more than 1 MiB of responses are buffered behind an earlier response.
 *       There is no such pause while the client's requests are held back. A filter may then be waiting for a broker
 *       response that comes after the buffered responses, so the pause would never end.
 * </ul>
 *
 * <p>For example, a client sends a heartbeat and then a Fetch, and the heartbeat's filter waits for a plugin. The Fetch
 * goes to the broker, but the Fetch response is buffered, because the heartbeat's response must be sent first. After 1
 * MiB of the Fetch response, the proxy stops reading from the broker until the filter has responded.
 */
final class Relay {

    /**
     * Maximum size of the responses that are buffered behind an earlier response. Above this size, reading from the
     * broker pauses.
     */
    private static final int MAX_HELD_BYTES = 1024 * 1024;

    private static final int MAX_FILTERED_IN_A_ROW = 16;

    private static final CloseReason CLIENT_CLOSED =
            new CloseReason(CloseReason.Kind.CLIENT_CLOSED, "the client closed the connection");

    /**
     * A measure of a closing session's progress. As long as these numbers change, data is still flowing, and the
     * session does not time out.
     *
     * @param received the number of bytes received from the broker
     * @param unsent the number of bytes not yet sent to a peer
     */
    record Progress(long received, long unsent) {
        static final Progress NONE = new Progress(0, 0);
    }

    private final Session session;
    private final SessionSettings settings;
    private final Channel client;
    private final BrokerConnection broker;
    private final ConnectionAddresses addresses;
    private final RequestReader requests;
    private final ResponseQueue responses;
    private final FlowControl brokerFlow;
    private final ProxyReauthentication reauthentication;
    private final ConnectionDiagnostics diagnostics;

    /** Created when the first request arrives, because the filters need a fully constructed relay. */
    private @Nullable FilteredConnection filters;

    /** Whether the broker's address has been that of the node which the client asked for, even if it no longer is. */
    private boolean wasAtRequestedNode;

    private long requestCount;
    private int filteredSinceRead;
    private long bytesFromClient;
    private long bytesFromBroker;

    private boolean clientEnded;
    private boolean brokerOutputEnded;
    private @Nullable CloseReason brokerFailure;
    private @Nullable LingeringClose closing;

    Relay(Session session, Channel client, BrokerConnection broker) {
        this.session = session;
        this.client = client;
        this.broker = broker;
        settings = session.settings();
        addresses = new ConnectionAddresses(settings.addresses(), broker.address(), broker.ipAddress());
        wasAtRequestedNode = settings.addresses().leadsTo(session.endpoint(), broker.address());
        requests = new RequestReader(session, client, new RequestRouter());
        responses = new ResponseQueue(client, settings.listener());
        brokerFlow = new FlowControl(broker.channel(), Side.BROKER, settings.listener());
        reauthentication = new ProxyReauthentication(session, this, broker);
        diagnostics = new ConnectionDiagnostics(session, broker);
    }

    /** Starts to read from both sides, and schedules the proxy's next login. */
    void start() {
        // A failed write must not close the channel before its remaining responses are read.
        broker.channel().config().setAutoClose(false);
        broker.channel().pipeline().addLast(new WriteCoalescer(), new BrokerHandler());
        client.pipeline().addLast(new WriteCoalescer(), requests.decoder, new ClientHandler());
        brokerFlow.open();
        requests.flow.open();
        reauthentication.schedule();
    }

    /** Passes each request either to the broker or to the filter for its API. */
    private final class RequestRouter implements FrameRouter {

        private final UnknownNodeGuard nodeGuard = new UnknownNodeGuard(session, Relay.this);

        @Override
        public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
            short apiKey = bytes.getShort(index + Integer.BYTES);
            short version = bytes.getShort(index + Integer.BYTES + Short.BYTES);
            int correlationId = bytes.getInt(index + Integer.BYTES + Short.BYTES + Short.BYTES);
            requestCount++;
            settings.listener().requestReceived(apiKey);
            FilteredConnection connection = filters;
            if (connection == null) {
                connection = new FilteredConnection(session, Relay.this);
                filters = connection;
                diagnostics.firstRequestArrived(connection);
            }
            connection.requestArrived(apiKey, bytes, index);
            if (!nodeGuard.allows(apiKey, version, connection)) {
                return (rest, last) -> rest.release();
            }
            Filter<?, ?> filter = connection.filterFor(apiKey);
            if (filter == null) {
                FrameSink forwarded = RelayedRequest.forward(
                        Relay.this, connection.observers(), apiKey, version, correlationId, frameBytes);
                return ChunkJoiner.before(forwarded, bytes, index, frameBytes);
            }
            yieldIfBusy();
            return FilteredRequest.aggregate(
                    session, Relay.this, connection, filter, version, correlationId, frameBytes);
        }

        /**
         * Pauses briefly after every 16 filtered requests of one read, so that the event loop can serve other
         * connections. One read can contain thousands of such requests.
         */
        private void yieldIfBusy() {
            if (++filteredSinceRead % MAX_FILTERED_IN_A_ROW == 0) {
                holdRequests();
                client.eventLoop().schedule(Relay.this::resumeRequests, 1, TimeUnit.MILLISECONDS);
            }
        }

        @Override
        public void checkFirstBytes(ByteBuf bytes, int index) {
            ProtocolDetector.describeNonKafka(bytes, index).ifPresent(problem -> {
                throw new MalformedFrameException(problem);
            });
        }
    }

    /**
     * Returns whether the client may send all of its requests to the connected broker. False if the client has
     * connected to the proxy's endpoint for a specific node, but the connected broker is not known to be that node.
     */
    boolean isAtRequestedNode() {
        boolean isAtNode = settings.addresses().leadsTo(session.endpoint(), broker.address());
        wasAtRequestedNode |= isAtNode;
        return isAtNode || (wasAtRequestedNode && addresses.hasReportedClusterId());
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

    HostPort brokerAddress() {
        return broker.address();
    }

    ConnectionAddresses addresses() {
        return addresses;
    }

    /** Returns whether the broker has responded to a request that needs a login. */
    boolean hasAcceptedClient() {
        return broker.hasAcceptedClient();
    }

    ConnectionDiagnostics diagnostics() {
        return diagnostics;
    }

    ByteBufAllocator allocator() {
        return client.alloc();
    }

    /** Returns the number of client requests without a complete response. */
    int pendingRequests() {
        return responses.size();
    }

    /**
     * Installs a handler that translates the client's input before the input is split into frames. The handler also
     * translates the responses to the client.
     */
    void translateClient(ChannelHandler translator) {
        client.pipeline().addBefore(client.pipeline().context(requests.decoder).name(), null, translator);
    }

    /** Reports the memory that a request for a filter uses, while its bytes are being collected or while it waits. */
    void aggregationResized(int bytes) {
        requests.aggregationResized(bytes);
    }

    /** Returns whether other connections are waiting for memory that this connection's collected request uses. */
    boolean isBlockingOthers() {
        return requests.isBlockingOthers();
    }

    /** Returns the sink that forwards the client's next frame to the broker. */
    FrameSink forwardFrame() {
        return broker.beginFrame();
    }

    /** Returns the rewriter for a response, or null if it contains no addresses. */
    @Nullable
    FrameRewriter rewriter(short apiKey, short version) {
        return AddressRewriters.forResponse(apiKey, version, addresses, client.alloc())
                .orElse(null);
    }

    /** Adds a forwarded request to which the broker will respond. */
    void expectFromBroker(RelayedRequest request) {
        expect(request);
        broker.expect(request);
    }

    /**
     * Writes part of a broker's response, or buffers it until all earlier responses have been sent. Takes ownership of
     * the bytes.
     */
    void deliver(RelayedRequest request, ByteBuf bytes) {
        responses.deliver(request, bytes);
    }

    void complete(RelayedRequest request) {
        responses.complete(request);
    }

    /** Returns whether either side has ended the connection, or the proxy is about to. */
    boolean isEnding() {
        return session.isClosed() || clientEnded || requests.isStopped();
    }

    /** Returns whether the client can still get responses. */
    boolean canRespond() {
        return !responses.isReleased();
    }

    /** Adds a request. Its response is sent after all responses that are already pending. */
    void expect(PendingRequest request) {
        responses.expect(request);
        requests.requestAdded(responses.size());
    }

    /** Sends a filter's response, or buffers it until earlier responses have been sent. */
    void respond(PendingRequest request, ByteBuf frame) {
        assert client.eventLoop().inEventLoop();
        responses.deliver(request, frame);
        responses.complete(request);
        responses.flush();
        if (session.isClosed()) {
            endClient();
        } else {
            responsesSent();
            finishIfDone();
        }
    }

    /**
     * Sends a filter's request to the broker. The client's later requests wait for the response.
     *
     * @param memory reserves memory for the response, as in {@link BrokerConnection#send}
     */
    CompletableFuture<ApiMessage> send(ApiMessage message, short version, String clientId, IntPredicate memory) {
        assert client.eventLoop().inEventLoop();
        if (session.isClosed()) {
            // Without the broker, the filter cannot respond to the client. The responses that are queued after the
            // filter's response cannot be sent either.
            responses.release();
            endClient();
            return CompletableFuture.failedFuture(new DisconnectException("The connection has ended."));
        }
        CompletableFuture<ApiMessage> brokerResponse = broker.send(message, version, clientId, memory);
        holdRequests();
        CompletableFuture<ApiMessage> result = new EventLoopFuture<>(client.eventLoop());
        var unused = brokerResponse.whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(failure);
            }
            // This comes last so that the filter's next request is sent before the client's next request.
            resumeRequests();
        });
        return result;
    }

    /** Holds back the client's later requests until {@link #resumeRequests}. Calls can be nested. */
    void holdRequests() {
        assert client.eventLoop().inEventLoop();
        requests.hold();
        updateBrokerFlow();
    }

    void resumeRequests() {
        assert client.eventLoop().inEventLoop();
        requests.resume();
        if (!session.isClosed()) {
            flush();
            finishIfDone();
        }
    }

    private void flush() {
        broker.flush();
        responses.flush();
    }

    private void responsesSent() {
        requests.responsesSent(responses.size());
        flush();
        updateBrokerFlow();
    }

    private void updateBrokerFlow() {
        boolean full = responses.heldBytes() > MAX_HELD_BYTES;
        // While requests are held back, a filter may be waiting for a broker response that comes after the buffered
        // responses, so reading must continue. Only the limit for the direct memory of all connections applies then.
        brokerFlow.set(PauseReason.RESPONSES_HELD, full && !requests.isHeld());
        if (full) {
            settings.directMemory().scheduleCheck(client.eventLoop());
        }
    }

    /** Stops accepting requests, and ends the connection after the last response. */
    void stopRequests() {
        assert client.eventLoop().inEventLoop();
        requests.stop();
        finishIfDone();
    }

    /**
     * Shuts down the output to the broker when there is nothing left to forward. This happens after the client has
     * closed its side, or when the proxy ends an idle connection. In the second case, the broker closes its side next,
     * and then the client's connection is closed too.
     */
    private void finishIfDone() {
        boolean done = clientEnded ? requests.hasForwardedAll() : requests.isStopped() && isIdle();
        if (done && !brokerOutputEnded && !broker.delaysShutdown() && (filters == null || filters.isIdle())) {
            brokerOutputEnded = true;
            broker.shutdownOutput();
        }
    }

    private boolean isIdle() {
        return responses.isEmpty() && broker.isIdle() && !requests.decoder.withinFrame();
    }

    /** Returns whether the client has sent at least one complete request. */
    boolean hasReadRequest() {
        return requests.decoder.hasDecodedFrame();
    }

    Progress progress() {
        return new Progress(
                bytesFromBroker, responses.heldBytes() + UnsentData.bytes(client) + UnsentData.bytes(broker.channel()));
    }

    /** Returns the broker's address and the traffic counters. The counters no longer change after {@link #stop}. */
    ConnectionSummary.Relayed summary() {
        return new ConnectionSummary.Relayed(broker.address(), requestCount, bytesFromClient, bytesFromBroker);
    }

    /** Stops reading from both sides, and closes the broker's connection. */
    void stop() {
        if (filters != null) {
            filters.release();
        }
        reauthentication.cancel();
        requests.release();
        brokerFlow.release();
        countTraffic();
        UnsentData.closeAndDrop(broker.channel());
    }

    private void countTraffic() {
        bytesFromClient += reported(Side.CLIENT, requests.decoder.getAndResetReadBytes());
        bytesFromBroker += reported(Side.BROKER, broker.getAndResetReadBytes());
    }

    private long reported(Side side, long bytes) {
        if (bytes > 0) {
            settings.listener().received(side, bytes);
        }
        return bytes;
    }

    /**
     * Sends the client the responses received before {@link #stop()}, and ends its connection. If a filter has yet to
     * respond, the later responses wait for the filter's response. If a filter is waiting for the broker, however, it
     * can never respond, and the pending responses are dropped.
     */
    void deliverReceivedResponses() {
        closing = LingeringClose.start(client, clientEnded);
        if (broker.hasPendingFilterRequests()) {
            responses.release();
        }
        broker.release();
        endClient();
    }

    private void endClient() {
        if (closing != null && !responses.awaitsFilter()) {
            responses.flush();
            responses.release();
            closing.endOutput();
            closing = null;
        }
    }

    /** Drops all responses, including the errors that filters return because they have lost the broker. */
    void release() {
        closing = null;
        responses.release();
        broker.release();
        if (filters != null) {
            filters.observers().connectionClosed();
        }
    }

    /** Called after the bytes of one read event have been processed. */
    private void readComplete() {
        session.countRead();
        countTraffic();
        broker.checkReservation();
        finishIfDone();
    }

    private void writabilityChanged(boolean writable) {
        if (!writable) {
            settings.directMemory().scheduleCheck(client.eventLoop());
        }
    }

    /** The last handler in the client's pipeline. */
    private final class ClientHandler extends ChannelInboundHandlerAdapter {

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (!ChannelEvents.isEndOfInput(event)) {
                return;
            }
            clientEnded = true;
            if (filters != null && filters.isWaitingForHeap()) {
                // A request is waiting for heap. Kafka's clients never close only one direction, so this client is
                // gone, and its request should not take heap from other clients.
                session.abort(CLIENT_CLOSED);
                return;
            }
            session.expectEnd(CLIENT_CLOSED);
            finishIfDone();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            boolean writable = ctx.channel().isWritable();
            brokerFlow.set(PauseReason.OTHER_SIDE_FULL, !writable);
            requests.flow.set(PauseReason.OWN_SIDE_FULL, !writable);
            broker.checkReservation();
            writabilityChanged(writable);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            filteredSinceRead = 0;
            flush();
            requests.readComplete();
            readComplete();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            session.abort(CLIENT_CLOSED);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            session.failed(cause, Side.CLIENT);
        }
    }

    /** The last handler in the broker's pipeline. */
    private final class BrokerHandler extends ChannelInboundHandlerAdapter {

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (ChannelEvents.isEndOfInput(event)) {
                brokerClosed();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            boolean writable = ctx.channel().isWritable();
            requests.flow.set(PauseReason.OTHER_SIDE_FULL, !writable);
            writabilityChanged(writable);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            diagnostics.checkMilestone();
            if (broker.hasResponded()) {
                session.brokerIsActive();
            }
            responsesSent();
            readComplete();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            brokerClosed();
        }

        private void brokerClosed() {
            if (brokerFailure != null) {
                session.close(brokerFailure);
            } else {
                // A broker closes its side after the client has done so. In that case, the client is the cause.
                session.close(
                        clientEnded
                                ? CLIENT_CLOSED
                                : new CloseReason(CloseReason.Kind.BROKER_CLOSED, "the broker closed the connection"));
            }
        }

        /**
         * Keeps reading after an I/O error, because there may be more responses. Netty reports the end of the input
         * afterwards, which closes the session.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (brokerOutputEnded && ChannelEvents.isTlsEndWithoutRejection(cause)) {
                // OpenSSL 3 responds with an alert if the output has ended without close_notify.
                brokerClosed();
            } else if (!(cause instanceof IOException)) {
                session.failed(cause, Side.BROKER);
            } else if (brokerFailure == null && !session.isClosed()) {
                brokerFailure = ChannelEvents.closeReason(cause, Side.BROKER);
                requests.stop();
                session.expectEnd(brokerFailure);
            }
        }
    }
}
