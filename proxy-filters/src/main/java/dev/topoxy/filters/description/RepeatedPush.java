package dev.topoxy.filters.description;

import dev.topoxy.filters.support.Backoff;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The attempts to get a group's description again although one may be stored. If a push fails or does not arrive, other
 * members are asked later, up to a maximum number of requests. Times are like {@link System#nanoTime}. Thread-safe.
 */
final class RepeatedPush {
    private static final int MAX_REQUESTS = 5;
    private static final Backoff BACKOFF = Backoff.of(30_000, 3_600_000, 0);

    private boolean due;
    private int requests;

    /** The last time at which a push was requested or has ended. */
    private OptionalLong lastAt = OptionalLong.empty();

    /** Requires another push. Returns false if one was already requested since the given time. */
    synchronized boolean require(long since) {
        if (lastAt.isPresent() && lastAt.getAsLong() - since >= 0) {
            return false;
        }
        due = true;
        requests = 0;
        return true;
    }

    synchronized boolean isDue() {
        return due;
    }

    /** Returns whether to ask a member now. The caller must then ask it. */
    synchronized boolean tryRequest(long now) {
        if (requests > 0 && now - lastAt.orElseThrow() < TimeUnit.MILLISECONDS.toNanos(BACKOFF.delayMs(requests - 1))) {
            return false;
        }
        due &= requests < MAX_REQUESTS;
        if (due) {
            lastAt = OptionalLong.of(now);
            requests++;
        }
        return due;
    }

    /** Records that the push has succeeded, or that repeating it cannot help. */
    synchronized void end(long now) {
        due = false;
        lastAt = OptionalLong.of(now);
    }
}
