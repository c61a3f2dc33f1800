package dev.topoxy.monitor.observe.group;

import java.time.Duration;
import java.time.Instant;

/**
 * The rule for how late this proxy's observations may be. An observation has the time at which the proxy read it, but it
 * was true somewhat earlier: by up to {@link #USUAL}, or before a longer stall if it had to wait for the end of that
 * stall. Two observations only have an order if these intervals do not overlap.
 *
 * <p>For example, an event loop stalls from 12:00:00 to 12:00:15. A response that it reads at 12:00:15 may have been sent
 * before another event loop failed to connect to the broker at 12:00:01. A response that it reads at 12:00:30 was not.
 *
 * @param stalledAt the start of the last stall that was longer than {@link #USUAL}
 * @param resumedAt the end of that stall, or {@link Instant#EPOCH} if there was none
 */
public record Lateness(Instant stalledAt, Instant resumedAt) {

    /** A proxy that does not stall reads a response within this time, also on a busy machine. */
    public static final Duration USUAL = Duration.ofSeconds(5);

    public static final Lateness WITHOUT_STALL = new Lateness(Instant.EPOCH, Instant.EPOCH);

    /** Returns whether something that the proxy has read at one time has certainly happened after another time. */
    public boolean isAfter(Instant readAt, Instant other) {
        boolean hasWaited = readAt.isAfter(stalledAt) && !readAt.isAfter(resumedAt.plus(USUAL));
        return (hasWaited ? stalledAt : readAt).minus(USUAL).isAfter(other);
    }
}
