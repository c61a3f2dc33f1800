package dev.topoxy.core.broker;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.wire.ChunkJoiner;
import dev.topoxy.core.wire.FrameAggregator;
import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.FrameRouter;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a broker. Writes requests to the broker and matches its responses to them. The client's requests are
 * forwarded as they arrive. The proxy also sends requests of its own on this connection, for its filters and for its
 * own login. If the client has sent only part of a frame, the proxy's requests wait for the end of that frame. Runs on
 * the connection's event loop.
 *
 * <p>If the broker holds the client's request for over a minute, or over 5 % of {@code connections.max.reauth.ms}, the
 * SASL session can expire while one of the proxy's requests waits behind it. The broker then responds to the client and
 * closes the connection, and the client reconnects.
 */
public final class BrokerConnection implements FrameSink {

    /**
     * First correlation ID of the proxy's requests. Clients rarely use such high IDs, which makes packet captures easy
     * to read. Responses are matched by order, so any number would work.
     */
    public static final int FIRST_CORRELATION_ID = 0x70000000;

    private static final int MAX_LOGIN_RESPONSE_BYTES = 1024 * 1024;

    /** The only APIs that a broker responds to before a login. */
    private static final Set<Short> LOGIN_APIS =
            Set.of(ApiKeys.API_VERSIONS.id, ApiKeys.SASL_HANDSHAKE.id, ApiKeys.SASL_AUTHENTICATE.id);

    private record Deferred(ProxyRequest request, ByteBuf frame) {}

    private final Channel channel;
    private final HostPort address;
    private final HostPort ipAddress;
    private final FrameDecoder responses = FrameDecoder.forResponses(new ResponseRouter());
    private final ArrayDeque<ExpectedResponse> expected = new ArrayDeque<>(4);
    private final ArrayDeque<Deferred> deferred = new ArrayDeque<>(0);
    private @Nullable ExpectedResponse current;
    private @Nullable CompletableFuture<Void> reservation;
    private @Nullable Duration loginLifetime;
    private @Nullable Runnable onNextResponse;
    private int nextCorrelationId;
    private volatile boolean otherCredentialsInUse;
    private boolean responded;
    private boolean acceptedClient;
    private boolean withinFrame;
    private boolean unflushed;

    /**
     * @param address the address that was used to connect to the broker
     * @param ipAddress the broker's IP address that the channel is connected to
     * @param firstCorrelationId correlation ID of the proxy's first request; it is incremented for each further request
     *     and wraps around
     */
    BrokerConnection(Channel channel, HostPort address, HostPort ipAddress, int firstCorrelationId) {
        this.channel = channel;
        this.address = address;
        this.ipAddress = ipAddress;
        nextCorrelationId = firstCorrelationId;
    }

    /** Returns the handler that decodes the broker's responses. The handler must be in the channel's pipeline. */
    ChannelHandler decoder() {
        return responses;
    }

    public Channel channel() {
        return channel;
    }

    /** Returns the address that was used to connect to the broker. */
    public HostPort address() {
        return address;
    }

    public HostPort ipAddress() {
        return ipAddress;
    }

    /** Expects a response from the broker after all responses that are already pending. */
    public void expect(ExpectedResponse response) {
        expected.addLast(response);
    }

    /** Returns the sink for the client's next frame, which is forwarded to the broker unchanged. */
    public FrameSink beginFrame() {
        withinFrame = true;
        return this;
    }

    @Override
    public void accept(ByteBuf bytes, boolean last) {
        channel.write(bytes, channel.voidPromise());
        unflushed = true;
        if (last) {
            withinFrame = false;
            sendDeferred();
        }
    }

    /**
     * Sends a request of the proxy. If the client has sent only part of a frame, the request waits for the end of that
     * frame.
     *
     * @param memory reserves memory for a response of the given size in bytes, or returns false if there is too little;
     *     the response is then discarded, and the future fails with a retriable exception
     */
    public CompletableFuture<ApiMessage> send(ApiMessage message, short version, String clientId, IntPredicate memory) {
        return send(message, version, clientId, memory, withinFrame || reservation != null);
    }

    /** Sends a request that is part of the proxy's login, or a probe. Nothing else may use the connection, see {@link #reserve}. */
    CompletableFuture<ApiMessage> sendLogin(ApiMessage message, short version) {
        return send(message, version, "topoxy", bytes -> bytes <= MAX_LOGIN_RESPONSE_BYTES, false);
    }

    private CompletableFuture<ApiMessage> send(
            ApiMessage message, short version, String clientId, IntPredicate memory, boolean later) {
        ApiKeys api = ApiKeys.forId(message.apiKey());
        ProxyRequest request = new ProxyRequest(api, version, nextCorrelationId++, memory);
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion(version)
                .setCorrelationId(request.correlationId)
                .setClientId(clientId);
        ByteBuf frame = Messages.requestFrame(channel.alloc(), header, message);
        if (later) {
            deferred.addLast(new Deferred(request, frame));
        } else {
            write(request, frame);
            flush();
        }
        return request.response;
    }

    private void write(ProxyRequest request, ByteBuf frame) {
        expect(request);
        channel.write(frame, channel.voidPromise());
        unflushed = true;
    }

    private void sendDeferred() {
        if (reservation == null) {
            for (Deferred next = deferred.pollFirst(); next != null; next = deferred.pollFirst()) {
                write(next.request, next.frame);
            }
        }
    }

    public void flush() {
        if (unflushed) {
            unflushed = false;
            channel.flush();
        }
    }

    /**
     * Reserves the connection for a login. Requests from filters wait until {@link #endReservation}. The caller holds
     * back the client's requests, but still forwards the rest of a frame that has been sent in part.
     *
     * @return a future that completes when the broker has responded to all earlier requests
     */
    CompletableFuture<Void> reserve() {
        CompletableFuture<Void> reserved = new CompletableFuture<>();
        reservation = reserved;
        checkReservation();
        return reserved;
    }

    /**
     * Completes the future of {@link #reserve} once the connection is idle and is being read. Called after bytes were
     * read or reading was resumed.
     */
    public void checkReservation() {
        if (reservation != null
                && !withinFrame
                && expected.isEmpty()
                && !responses.withinFrame()
                && channel.config().isAutoRead()) {
            reservation.complete(null);
        }
    }

    void endReservation() {
        reservation = null;
        sendDeferred();
        flush();
    }

    /** Returns how long the proxy's latest login is valid. Empty if there was no login, or if it has no time limit. */
    public Optional<Duration> loginLifetime() {
        return Optional.ofNullable(loginLifetime);
    }

    void setLoginLifetime(Optional<Duration> lifetime) {
        loginLifetime = lifetime.orElse(null);
    }

    /** Returns whether the proxy's login has failed with other credentials than those that are in use now. */
    boolean areOtherCredentialsInUse() {
        return otherCredentialsInUse;
    }

    /** May be called on any thread. */
    void markOtherCredentialsInUse() {
        otherCredentialsInUse = true;
    }

    /** Runs the action once, when the next response in Kafka's protocol begins to arrive. Other bytes do not count. */
    void onNextResponse(Runnable action) {
        onNextResponse = action;
    }

    private final class ResponseRouter implements FrameRouter {

        @Override
        public FrameSink route(ByteBuf bytes, int index, int frameBytes) {
            return startResponse(bytes, index, frameBytes);
        }

        @Override
        public void checkFirstBytes(ByteBuf bytes, int index) {
            OtherProtocols.reject(bytes, index);
        }
    }

    private FrameSink startResponse(ByteBuf bytes, int index, int frameBytes) {
        int correlationId = bytes.getInt(index + Integer.BYTES);
        ExpectedResponse next = expected.pollFirst();
        if (next == null) {
            throw malformed("the broker sent an unexpected response with correlation id " + correlationId);
        }
        current = next;
        if (next.correlationId() != correlationId) {
            throw malformed("the broker sent a response with correlation id " + correlationId + ", but "
                    + next.correlationId() + " was expected");
        }
        if (!acceptedClient) {
            responded = true;
            acceptedClient = !LOGIN_APIS.contains(next.apiKey());
        }
        if (onNextResponse != null) {
            onNextResponse.run();
            onNextResponse = null;
        }
        return ChunkJoiner.before(next.startResponse(frameBytes), bytes, index, frameBytes);
    }

    private MalformedFrameException malformed(String problem) {
        return new MalformedFrameException(
                responded
                        ? problem
                        : "the response is not in Kafka's protocol (" + problem + "): check the host and port");
    }

    /** Returns the number of bytes received since the last call. */
    public long getAndResetReadBytes() {
        return responses.getAndResetReadBytes();
    }

    /** Returns whether a response in Kafka's protocol has begun to arrive. Other bytes do not count. */
    public boolean hasResponded() {
        return responded;
    }

    /** Returns the API key of the oldest request whose response has not begun to arrive. */
    public Optional<Short> oldestUnanswered() {
        return Optional.ofNullable(expected.peekFirst()).map(ExpectedResponse::apiKey);
    }

    /** Returns whether the connection has completed a TLS handshake. */
    public boolean usesTls() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /**
     * Returns whether the broker has accepted the client. This is true once the broker has responded to a request other
     * than ApiVersions or a SASL request, which a broker does not do before a required login.
     */
    public boolean hasAcceptedClient() {
        return acceptedClient;
    }

    /** Returns whether neither the client nor the proxy is waiting for the broker. */
    public boolean isIdle() {
        return expected.isEmpty() && reservation == null;
    }

    /** Returns whether a filter's request is waiting for its response. */
    public boolean hasPendingFilterRequests() {
        boolean loggingIn = reservation != null && reservation.isDone();
        return !deferred.isEmpty()
                || (!loggingIn
                        && (current instanceof ProxyRequest
                                || expected.stream().anyMatch(ProxyRequest.class::isInstance)));
    }

    /**
     * Returns whether {@link #shutdownOutput} should wait for pending responses, so that it can end the TLS session. There
     * is no point in waiting for a broker that has never responded, or for the response to an incomplete request.
     */
    public boolean delaysShutdown() {
        return usesTls() && awaitsResponse() && responded && !withinFrame;
    }

    private boolean awaitsResponse() {
        return !expected.isEmpty() || responses.withinFrame();
    }

    /**
     * Shuts down the output to the broker after all written data has been sent. Ends the TLS session first, because
     * OpenSSL 3 treats a missing {@code close_notify} as an error, unless that would cut off a pending response.
     */
    public void shutdownOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        ChannelFutureListener shutdown = written -> ((DuplexChannel) channel).shutdownOutput();
        ChannelFutureListener notifyFirst = written -> tls.closeOutbound().addListener(shutdown);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(tls == null || awaitsResponse() ? shutdown : notifyFirst);
    }

    /** Fails all requests that are waiting for a response. Called when the connection has ended. */
    public void release() {
        for (Deferred next = deferred.pollFirst(); next != null; next = deferred.pollFirst()) {
            next.frame.release();
            next.request.disconnected();
        }
        if (current != null) {
            current.disconnected();
        }
        for (ExpectedResponse next = expected.pollFirst(); next != null; next = expected.pollFirst()) {
            next.disconnected();
        }
    }

    /** A request from a filter or from the proxy's login. Its response is aggregated and decoded. */
    private final class ProxyRequest implements ExpectedResponse {

        private final ApiKeys api;
        private final short version;
        private final int correlationId;
        private final IntPredicate memory;
        private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();

        ProxyRequest(ApiKeys api, short version, int correlationId, IntPredicate memory) {
            this.api = api;
            this.version = version;
            this.correlationId = correlationId;
            this.memory = memory;
        }

        @Override
        public short apiKey() {
            return api.id;
        }

        @Override
        public int correlationId() {
            return correlationId;
        }

        @Override
        public FrameSink startResponse(int frameBytes) {
            return memory.test(frameBytes)
                    ? new FrameAggregator(
                            channel.alloc(),
                            Integer.BYTES + frameBytes,
                            FrameAggregator.MemoryListener.NONE,
                            this::decode)
                    : this::discard;
        }

        private void discard(ByteBuf bytes, boolean last) {
            bytes.release();
            if (last) {
                current = null;
                response.completeExceptionally(new CoordinatorLoadInProgressException(
                        "The proxy currently has no memory for the broker's " + api + " response. Try again."));
            }
        }

        private void decode(ByteBuf frame) {
            ApiMessage message;
            try {
                frame.skipBytes(Integer.BYTES);
                message = Messages.readResponse(api, version, frame);
            } finally {
                frame.release();
            }
            // A connection can last for days and must not keep the last response in memory.
            current = null;
            response.complete(message);
        }

        @Override
        public void disconnected() {
            response.completeExceptionally(
                    new DisconnectException("The connection ended before the broker responded."));
        }
    }
}
