package dev.topoxy.core.session;

import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.limit.AggregationBudget;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.wire.FrameAggregator;
import dev.topoxy.core.wire.FrameDecoder;
import dev.topoxy.core.wire.FrameRouter;
import io.netty.channel.Channel;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/**
 * Reads the client's requests. Reading pauses in three cases: while later requests have to wait for a filter or a
 * login, while too many requests are waiting for a response, and while there is no memory to collect a request for a
 * filter. Reading stops for good when the session is about to end. A request that has started is always read to its
 * end. Runs on the connection's event loop.
 */
final class RequestReader implements FrameAggregator.MemoryListener {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(RequestReader.class), Duration.ofSeconds(30));

    final FrameDecoder decoder;
    final FlowControl flow;
    private final Session session;
    private final SessionSettings settings;
    private final AggregationBudget.Share aggregation;
    private final StalledRequestTimeout stallTimeout;
    private final InFlightLimit inFlightLimit;
    private int aggregatedBytes;
    private int holds;
    private boolean tooManyPending;
    private boolean stopped;
    private boolean released;

    RequestReader(Session session, Channel client, FrameRouter router) {
        this.session = session;
        settings = session.settings();
        flow = new FlowControl(client, Side.CLIENT, settings.listener());
        decoder = FrameDecoder.forRequests(settings.limits().maxRequestBytes(), router);
        inFlightLimit = new InFlightLimit(settings.limits().maxInFlightRequests(), session.memory());
        aggregation =
                settings.aggregationBudget().share(() -> client.eventLoop().execute(this::aggregationResumed));
        stallTimeout = new StalledRequestTimeout(
                client.eventLoop(),
                settings.limits().requestStallTimeout(),
                decoder,
                flow,
                aggregation,
                problem -> session.close(new CloseReason(CloseReason.Kind.STALLED, problem)));
    }

    /** Holds back later requests until {@link #resume}. Calls can be nested. */
    void hold() {
        holds++;
        decoder.pause();
        updateFlow();
    }

    /** Ends a {@link #hold}. Requests that have already been received are decoded before this method returns. */
    void resume() {
        holds--;
        tryResume();
    }

    boolean isHeld() {
        return holds > 0;
    }

    /** Pauses reading if too many requests are pending. Called after a request has been added to the response queue. */
    void requestAdded(int pending) {
        if (!tooManyPending && pending >= inFlightLimit.current() && !inFlightLimit.tryRaise()) {
            tooManyPending = true;
            decoder.pause();
            log.warn(
                    settings.clusterName() + inFlightLimit.isAtMax(),
                    "Connection {}: {} has {} pending requests. Reading from the client pauses until half of the"
                            + " responses have been sent. To allow more, raise {}.",
                    session.id(),
                    session.clientInfo().address(),
                    pending,
                    inFlightLimit.isAtMax() ? "limits.max.in.flight.requests.per.connection" : "-Xmx");
        }
    }

    /** Resumes reading when enough requests have been completed. Called after responses may have been sent. */
    void responsesSent(int pending) {
        if (pending == 0) {
            inFlightLimit.reset();
        }
        if (tooManyPending && pending <= inFlightLimit.current() / 2) {
            tooManyPending = false;
            tryResume();
        }
    }

    private void tryResume() {
        if (holds == 0 && !tooManyPending && !stopped) {
            decoder.resume();
            // The bytes that were read before the pause may end in the middle of a request.
            stallTimeout.bytesRead();
        }
        updateFlow();
    }

    /** Stops accepting requests for good. */
    void stop() {
        stopped = true;
        decoder.pause();
        updateFlow();
    }

    boolean isStopped() {
        return stopped;
    }

    /**
     * Updates flow control. A started frame is read to its end, because a filter's request to the broker may be waiting
     * for the end of that frame.
     */
    private void updateFlow() {
        boolean withinFrame = decoder.withinFrame();
        flow.set(PauseReason.REQUESTS_HELD, (stopped || holds > 0) && !withinFrame);
        flow.set(PauseReason.REQUESTS_IN_FLIGHT, tooManyPending && !withinFrame);
    }

    /**
     * Sets the size of the request that is being aggregated for a filter. A connection has at most one such request.
     * Reading pauses while the requests of all connections together use too much memory.
     */
    @Override
    public void aggregationResized(int bytes) {
        if (bytes == aggregatedBytes || released) {
            return;
        }
        aggregatedBytes = bytes;
        boolean wait = !aggregation.resize(bytes);
        flow.set(PauseReason.AGGREGATION_FULL, wait);
        if (wait) {
            log.warn(
                    settings.clusterName(),
                    "Cluster {}: incomplete requests use all memory that is reserved for them. Reading pauses until"
                            + " some of them are complete. Raise limits.queued.max.request.bytes, and with it"
                            + " -XX:MaxDirectMemorySize.",
                    settings.clusterName());
        }
    }

    boolean isBlockingOthers() {
        return aggregation.isBlockingOthers();
    }

    private void aggregationResumed() {
        flow.set(PauseReason.AGGREGATION_FULL, aggregation.isWaiting());
    }

    /** Updates the stall timeout and flow control after a batch of reads. */
    void readComplete() {
        stallTimeout.bytesRead();
        updateFlow();
    }

    /** Returns whether all received bytes have been passed on, including an incomplete request. */
    boolean hasForwardedAll() {
        return holds == 0 && !tooManyPending && (stopped || decoder.hasDecodedAll());
    }

    /** Cancels timers and releases memory when the connection has ended. */
    void release() {
        stopped = true;
        stallTimeout.release();
        aggregationResized(0);
        released = true;
        flow.release();
    }
}
