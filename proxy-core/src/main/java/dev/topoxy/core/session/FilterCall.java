package dev.topoxy.core.session;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.OversizedRequest;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs a filter for one request, and is the {@link Call} that the filter gets. This class decodes the request, passes
 * it to the filter, and encodes the filter's response. If the filter fails, an error response is encoded instead. Any
 * heap that the filter reserves stays reserved until the response is sent.
 */
final class FilterCall implements Call {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(FilterCall.class), Duration.ofSeconds(30));

    /**
     * No heap is reserved for broker responses up to this size. They count as part of the memory that every connection
     * uses.
     */
    private static final int SMALL_RESPONSE_BYTES = 16 * 1024;

    /** Heap used by a broker response and its decoded objects, for each byte of the frame. */
    private static final int HEAP_PER_BYTE = 4;

    /** The estimated garbage that a filter creates for each byte that it reserves. The throttle counts this garbage. */
    private static final int GARBAGE_PER_BYTE = 8;

    private final Session session;
    private final Relay relay;
    private final FilteredConnection connection;
    private final RequestHeaderData header;
    private final ApiKeys api;
    private final AuthorizableRequestContext context;
    private @Nullable ApiMessage request;
    private final List<DecodeBudget.Reservation> reservations = new ArrayList<>(0);
    private boolean released;

    FilterCall(Session session, Relay relay, FilteredConnection connection, RequestHeaderData header) {
        this.session = session;
        this.relay = relay;
        this.connection = connection;
        this.header = header;
        api = ApiKeys.forId(header.requestApiKey());
        context = connection.contextOf(header);
    }

    /**
     * Decodes the request and passes it to the filter. Exceptions from the filter become failed futures.
     *
     * @param body a buffer whose reader index is after the header; the caller keeps ownership
     * @throws MalformedFrameException if the request cannot be decoded
     */
    <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> handle(Filter<Q, R> filter, ByteBuf body) {
        @SuppressWarnings("unchecked")
        Q decoded = (Q) Messages.read(api.messageType.newRequest(), body, version());
        request = decoded;
        return guard(() -> filter.handle(decoded, this));
    }

    /** Like {@link #handle}, but passes only the beginning of an oversized request to the filter. */
    <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> handleOversized(
            Filter<Q, R> filter, ByteBuf body, int frameBytes) {
        int headerBytes = body.readerIndex() - Integer.BYTES;
        ByteBuffer start = ByteBuffer.allocate(Math.min(body.readableBytes(), OversizedRequest.MAX_START_BYTES));
        body.readBytes(start);
        start.flip();
        OversizedRequest beginning =
                new OversizedRequest(start.asReadOnlyBuffer(), frameBytes - headerBytes, frameBytes);
        return guard(() -> filter.handleOversized(beginning, this));
    }

    private static <R> CompletableFuture<R> guard(Supplier<CompletableFuture<R>> filter) {
        try {
            return Objects.requireNonNull(filter.get(), "the filter returned no future");
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Encodes the filter's response, or the API's error response if the filter failed.
     *
     * @throws OutOfMemoryError if the filter or the response needs more memory than there is; the connection must then
     *     be closed, because clients retry a request after a disconnect, but not after an unknown server error
     */
    ByteBuf responseFrame(@Nullable ApiMessage response, @Nullable Throwable failure) {
        if (failure != null) {
            return encode(errorResponse(failure));
        }
        try {
            return encode(Objects.requireNonNull(response, "the filter returned no response"));
        } catch (RuntimeException e) {
            return encode(errorResponse(e));
        }
    }

    private ByteBuf encode(ApiMessage response) {
        return Messages.responseFrame(relay.allocator(), api, version(), header.correlationId(), response);
    }

    private ApiMessage errorResponse(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof OutOfMemoryError outOfMemory) {
            throw outOfMemory;
        }
        boolean expected = cause instanceof ApiException;
        log.log(
                expected ? Level.DEBUG : Level.ERROR,
                api + cause.getClass().getName(),
                "Connection {}: {} request from {} failed in its filter. Sent an error response: {}",
                connection.id(),
                api,
                session.clientInfo().address(),
                expected ? String.valueOf(cause.getMessage()) : cause.toString(),
                expected ? "" : cause);
        // The cause of an unexpected error belongs in the log only.
        Throwable reported = expected
                ? cause
                : new UnknownServerException("The request failed in the proxy. See the proxy's log for details.");
        try {
            return errorResponse(request == null ? api.messageType.newRequest() : request, reported);
        } catch (RuntimeException e) {
            // The filter has changed the request so that it cannot be serialized.
            return errorResponse(api.messageType.newRequest(), reported);
        }
    }

    /** Returns the error response that a broker sends for an exception. */
    private ApiMessage errorResponse(ApiMessage failed, Throwable reported) {
        return AbstractRequest.parseRequest(api, version(), MessageUtil.toByteBufferAccessor(failed, version()))
                .request
                .getErrorResponse(0, reported)
                .data();
    }

    @Override
    public boolean tryReserve(long bytes) {
        Throttle throttle = session.settings().decodeBudget().throttle();
        return throttle.tryAcquire(context.principal(), context.clientAddress(), GARBAGE_PER_BYTE * bytes)
                && tryHold(bytes);
    }

    private synchronized boolean tryHold(long bytes) {
        return released
                || session.settings()
                        .decodeBudget()
                        .tryReserve(bytes)
                        .map(reservations::add)
                        .isPresent();
    }

    /** Releases the reserved heap. Called after the response, or when the connection has ended. */
    synchronized void release() {
        released = true;
        reservations.forEach(DecodeBudget.Reservation::release);
        reservations.clear();
    }

    @Override
    public short version() {
        return header.requestApiVersion();
    }

    @Override
    public ClientConnection connection() {
        return connection;
    }

    @Override
    public AuthorizableRequestContext context() {
        return context;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends ApiMessage> CompletableFuture<R> sendToBroker(ApiMessage message, short version) {
        return (CompletableFuture<R>) relay.send(message, version, header.clientId(), this::tryReserveResponse);
    }

    /**
     * Reserves heap for a broker's response, unless the response is small. Clients can make these responses large,
     * because they choose the groups and the data that the broker stores about the groups.
     */
    private boolean tryReserveResponse(int frameBytes) {
        return frameBytes <= SMALL_RESPONSE_BYTES || tryHold((long) HEAP_PER_BYTE * frameBytes);
    }
}
