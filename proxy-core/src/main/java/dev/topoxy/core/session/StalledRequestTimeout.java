package dev.topoxy.core.session;

import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.limit.AggregationBudget;
import dev.topoxy.core.wire.FrameDecoder;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects clients that stop sending in the middle of a request. While other connections are waiting for memory, this
 * class also detects a client that uses some of that memory for an incomplete request, but sends the rest very slowly.
 *
 * <p>A client is not blamed for the time in which the proxy has paused reading from it. There is one exception: the
 * check for slow sending still applies if reading is paused because the client does not read its responses. The timer
 * only runs while a request is incomplete. Runs on the connection's event loop.
 */
final class StalledRequestTimeout {

    private static final long CHECK_MS = 1_000;

    /**
     * The bytes that must arrive between two checks while other connections wait for memory. Any usable network is
     * faster.
     */
    private static final int LEAST_BYTES = 16 * 1024;

    private final EventLoop eventLoop;
    private final long limitMs;
    private final long checkMs;
    private final FrameDecoder requests;
    private final FlowControl flow;
    private final AggregationBudget.Share aggregation;
    private final Consumer<String> stalled;
    private @Nullable Future<?> timer;
    private long silentMs;
    private int reads;
    private int readsSeen;
    private int resumeCountSeen;
    private int frameSeen;
    private int missingSeen;

    /**
     * @param limit the maximum time without any bytes
     * @param stalled the callback that receives a description of the problem, once
     */
    StalledRequestTimeout(
            EventLoop eventLoop,
            Duration limit,
            FrameDecoder requests,
            FlowControl flow,
            AggregationBudget.Share aggregation,
            Consumer<String> stalled) {
        this.eventLoop = eventLoop;
        this.limitMs = limit.toMillis();
        this.checkMs = Math.min(CHECK_MS, limitMs);
        this.requests = requests;
        this.flow = flow;
        this.aggregation = aggregation;
        this.stalled = stalled;
    }

    /** Starts the timer if a request is incomplete. Called after bytes have been read and processed. */
    void bytesRead() {
        reads++;
        if (timer == null && requests.hasPartialFrame()) {
            silentMs = 0;
            startTimer();
        }
    }

    private void startTimer() {
        readsSeen = reads;
        resumeCountSeen = flow.resumeCount();
        frameSeen = requests.framesStarted();
        missingSeen = requests.missingBytes();
        timer = eventLoop.schedule(this::check, checkMs, TimeUnit.MILLISECONDS);
    }

    private void check() {
        timer = null;
        if (!requests.hasPartialFrame()) {
            return;
        }
        boolean readAllTheTime = flow.isOpen() && flow.resumeCount() == resumeCountSeen;
        silentMs = readAllTheTime && reads == readsSeen ? silentMs + checkMs : 0;
        if (silentMs >= limitMs) {
            stalled.accept("the client sent nothing for " + silentMs
                    + " ms in the middle of a request (limits.request.stall.timeout.ms)");
        } else if ((readAllTheTime || flow.isPausedOnlyFor(PauseReason.OWN_SIDE_FULL))
                && isTrickling()
                && aggregation.isBlockingOthers()) {
            stalled.accept("the client's incomplete request barely grew for " + checkMs
                    + " ms while other connections waited for memory (limits.queued.max.request.bytes)");
        } else {
            startTimer();
        }
    }

    private boolean isTrickling() {
        return requests.framesStarted() == frameSeen && missingSeen - requests.missingBytes() < LEAST_BYTES;
    }

    /** Cancels the timer when the connection has ended. */
    void release() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
