package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressRewriters;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.FrameRewriter;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.wire.FrameSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Relays the traffic between one client and its broker, and ends the connection after the last response. The
 * {@link RequestRouter} decides where each request goes, and {@link Backpressure} decides when reading pauses. Runs on the
 * connection's event loop.
 *
 * <pre>
 * client -> RequestReader -> RequestRouter -> RelayedRequest ----------------> BrokerConnection -> broker
 *                                        \--> FilteredRequest -> FilterChain -/
 * client <- ResponseQueue <- RelayedRequest or FilteredRequest <- BrokerConnection <- broker
 * </pre>
 *
 * <p>Two invariants hold:
 *
 * <ul>
 *   <li>The client gets its responses in the order of its requests, whether they come from the broker or a filter.
 *   <li>{@link #holdRequests} keeps the client's further requests from starting. Each call must be matched by one call
 *       of {@link #resumeRequests}.
 * </ul>
 */
final class Relay {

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
    private final RequestRouter router;
    private final RequestReader requests;
    private final ResponseQueue responses;
    private final Backpressure backpressure;
    private final ProxyReauthentication reauthentication;
    private final ConnectionDiagnostics diagnostics;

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
        router = new RequestRouter(session, this, broker);
        requests = new RequestReader(session, client, router);
        responses = new ResponseQueue(client, settings.listener());
        backpressure = new Backpressure(settings, broker, requests, responses);
        reauthentication = new ProxyReauthentication(session, this, broker);
        diagnostics = new ConnectionDiagnostics(session, broker);
    }

    /** Starts to read from both sides, and schedules the proxy's next login. */
    void start() {
        // A failed write must not close the channel before its remaining responses are read.
        broker.channel().config().setAutoClose(false);
        broker.channel().pipeline().addLast(new WriteCoalescer(), new BrokerHandler());
        client.pipeline().addLast(new WriteCoalescer(), requests.decoder, new ClientHandler());
        backpressure.startReading();
        reauthentication.schedule();
    }

    RequestRouter router() {
        return router;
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
        backpressure.holdRequests();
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
        backpressure.checkHeldResponses();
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
        if (done && !brokerOutputEnded && !broker.delaysShutdown() && router.areFiltersIdle()) {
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
        return new ConnectionSummary.Relayed(broker.address(), router.requestCount(), bytesFromClient, bytesFromBroker);
    }

    /** Stops reading from both sides, and closes the broker's connection. */
    void stop() {
        router.stop();
        reauthentication.cancel();
        requests.release();
        backpressure.release();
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
        router.connectionClosed();
    }

    /** Called after the bytes of one read event have been processed. */
    private void readComplete() {
        session.countRead();
        countTraffic();
        broker.checkReservation();
        finishIfDone();
    }

    /** The last handler in the client's pipeline. */
    private final class ClientHandler extends ChannelInboundHandlerAdapter {

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (!ChannelEvents.isEndOfInput(event)) {
                return;
            }
            clientEnded = true;
            if (router.isWaitingForHeap()) {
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
            backpressure.clientWritabilityChanged(ctx.channel().isWritable());
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            router.readComplete();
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
            backpressure.brokerWritabilityChanged(ctx.channel().isWritable());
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
