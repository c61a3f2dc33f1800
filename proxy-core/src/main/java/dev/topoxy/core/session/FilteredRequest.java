package dev.topoxy.core.session;

import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.OversizedRequest;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.core.wire.FrameAggregator;
import dev.topoxy.core.wire.FrameSink;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A request that is passed to filters, which can change or answer it. The bytes of the request are collected until the
 * frame is complete. The request then waits until enough heap is free to decode it, and goes to the filters. The
 * filters' response is sent to the client after the responses to all earlier requests. Runs on the connection's event
 * loop. Filters may complete their responses on any thread.
 */
final class FilteredRequest extends PendingRequest {

    private static final int THROTTLE_RETRY_MS = 250;

    private final Session session;
    private final Relay relay;
    private final DecodeBudget budget;
    private final FilteredConnection connection;
    private final Filter<?, ?> filter;
    private final ByteBuf frame;
    private final int frameBytes;

    /** Whether the filter receives only the beginning of the request. */
    private boolean oversized;

    private DecodeBudget.@Nullable Reservation reservation;
    private @Nullable Future<?> throttleTimer;

    /**
     * @param frame the frame or its beginning, including the size field; this object takes ownership
     * @param oversized whether {@code frame} contains only the beginning
     */
    private FilteredRequest(
            Session session,
            Relay relay,
            FilteredConnection connection,
            Filter<?, ?> filter,
            ByteBuf frame,
            int frameBytes,
            boolean oversized) {
        super(filter.apiKey().id);
        this.session = session;
        this.relay = relay;
        this.budget = session.settings().decodeBudget();
        this.connection = connection;
        this.filter = filter;
        this.frame = frame;
        this.frameBytes = frameBytes;
        this.oversized = oversized;
    }

    /**
     * Returns the sink for the frame of a request that has just started.
     *
     * @throws UnsupportedVersionException if this version is not advertised to clients; like a broker, the proxy then
     *     closes the connection
     */
    static FrameSink aggregate(
            Session session,
            Relay relay,
            FilteredConnection connection,
            Filter<?, ?> filter,
            short version,
            int correlationId,
            int frameBytes) {
        boolean apiVersions = filter.apiKey() == ApiKeys.API_VERSIONS;
        boolean accepted = apiVersions
                // Also accept versions that the broker does not support. The broker's error response tells the client
                // which versions to use.
                ? ApiVersionRange.supported(ApiKeys.API_VERSIONS).contains(version)
                : filter.accepts(version, connection.proxyRequests().supportedApis());
        if (accepted) {
            int max = Math.min(filter.maxRequestBytes(), OversizedRequest.MAX_FRAME_BYTES);
            int keep = frameBytes <= max ? frameBytes : Math.min(max, OversizedRequest.MAX_START_BYTES);
            return new FrameAggregator(
                    relay.allocator(),
                    Integer.BYTES + keep,
                    relay::aggregationResized,
                    frame -> new FilteredRequest(
                                    session, relay, connection, filter, frame, frameBytes, frameBytes > keep)
                            .start());
        }
        if (apiVersions) {
            return (bytes, last) -> {
                bytes.release();
                if (last) {
                    rejectApiVersions(relay, correlationId);
                }
            };
        }
        throw new UnsupportedVersionException(filter.apiKey() + " v" + version + " is not advertised to clients");
    }

    private static void rejectApiVersions(Relay relay, int correlationId) {
        PendingRequest request = new PendingRequest(ApiKeys.API_VERSIONS.id);
        relay.expect(request);
        relay.respond(
                request,
                Messages.responseFrame(
                        relay.allocator(),
                        ApiKeys.API_VERSIONS,
                        (short) 0,
                        correlationId,
                        ApiVersionsFilter.unsupportedVersion()));
    }

    private void start() {
        relay.expect(this);
        connection.requestStarted(filter.apiKey());
        long cost = oversized ? costOfBeginning() : DecodeBudget.cost(frame);
        if (!needsLogin(cost)) {
            reserveHeap(cost);
            return;
        }
        await();
        var unused = connection.verifyLogin().thenAccept(loggedIn -> {
            if (loggedIn) {
                resume(() -> reserveHeap(cost));
            } else {
                session.close(new CloseReason(
                        CloseReason.Kind.UNSUPPORTED_REQUEST,
                        "the client sent " + filter.apiKey() + " before its login"));
            }
        });
    }

    /**
     * Returns whether the request must wait until the broker has confirmed the client's login. This is the case if the
     * filter requires a login, or if only a logged-in client may use this much heap.
     */
    private boolean needsLogin(long cost) {
        return (!connection.isLoggedIn() && !filter.runsBeforeLogin())
                || (!budget.canHold(cost, relay.hasAcceptedClient()) && budget.canHold(cost, true));
    }

    private long costOfBeginning() {
        return budget.costOfBeginning(Math.min(frameBytes, OversizedRequest.MAX_START_BYTES));
    }

    private void reserveHeap(long cost) {
        boolean accepted = relay.hasAcceptedClient();
        if (!budget.canHold(cost, accepted)) {
            session.settings().listener().decodingRejected();
            oversized = true;
            reserveHeap(costOfBeginning());
            return;
        }
        if (!connection.passesThrottle(cost)) {
            await();
            throttleTimer =
                    session.eventLoop().schedule(() -> retryThrottled(cost), THROTTLE_RETRY_MS, TimeUnit.MILLISECONDS);
            return;
        }
        DecodeBudget.Reservation reserved = connection.decodeAccount().reserve(cost, accepted);
        if (reserved.granted().isDone()) {
            handle(reserved);
            return;
        }
        session.settings().listener().decodingDelayed();
        reservation = reserved;
        await();
        var unused = reserved.granted().thenRunAsync(() -> resume(() -> handle(reserved)), session.eventLoop());
    }

    /**
     * Retries a throttled request. Such a request may wait for a long time, so the session is closed instead if other
     * connections are waiting for the memory that the request holds.
     */
    private void retryThrottled(long cost) {
        if (relay.isBlockingOthers()) {
            session.close(new CloseReason(
                    CloseReason.Kind.STALLED,
                    "the client's request was throttled while other connections waited for memory"
                            + " (limits.queued.max.request.bytes)"));
        } else {
            resume(() -> reserveHeap(cost));
        }
    }

    private void await() {
        connection.setWaiting(this);
        relay.aggregationResized(frame.capacity());
        relay.holdRequests();
    }

    /** Continues after a wait, unless the connection has ended. */
    private void resume(Runnable next) {
        if (session.isClosed()) {
            return;
        }
        connection.setWaiting(null);
        try {
            next.run();
        } catch (RuntimeException e) {
            session.failed(e, Side.CLIENT);
        }
        relay.resumeRequests();
    }

    /** Drops the request while it waits. Called when the connection has ended. */
    void drop() {
        frame.release();
        markWithoutResponse();
        if (reservation != null) {
            reservation.release();
        }
        if (throttleTimer != null) {
            throttleTimer.cancel(false);
        }
    }

    private void handle(DecodeBudget.Reservation heap) {
        long start = System.nanoTime();
        FilterCall call;
        CompletableFuture<? extends ApiMessage> result;
        try {
            frame.skipBytes(Integer.BYTES);
            call = new FilterCall(session, relay, connection, Messages.readRequestHeader(filter.apiKey(), frame));
            result = oversized ? call.handleOversized(filter, frame, frameBytes) : call.handle(filter, frame);
        } catch (RuntimeException e) {
            heap.release();
            markWithoutResponse();
            throw e;
        } finally {
            frame.release();
            relay.aggregationResized(0);
        }
        var unused = result.whenComplete((response, failure) -> {
            heap.release();
            session.settings().listener().filterCompleted(filter.apiKey(), System.nanoTime() - start, failure != null);
            if (session.eventLoop().inEventLoop()) {
                respond(call, response, failure);
            } else {
                session.eventLoop().execute(() -> respond(call, response, failure));
            }
        });
    }

    private void respond(FilterCall call, @Nullable ApiMessage response, @Nullable Throwable failure) {
        connection.requestCompleted();
        try {
            if (relay.canRespond()) {
                relay.respond(this, call.responseFrame(response, failure));
            }
        } catch (OutOfMemoryError e) {
            session.failed(e, Side.CLIENT);
        } catch (RuntimeException | Error e) {
            session.close(new CloseReason(
                    CloseReason.Kind.INTERNAL_ERROR, "cannot create a response for " + filter.apiKey() + ": " + e));
        } finally {
            call.release();
        }
    }
}
