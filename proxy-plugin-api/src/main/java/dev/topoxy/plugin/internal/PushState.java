package dev.topoxy.plugin.internal;

import org.apache.kafka.common.Uuid;

/**
 * The state machine that decides when a group is asked to push the description of one topology, with its timeout and
 * backoff. A new topology gets a new state.
 *
 * <pre>
 *          not found           a member is asked             accepted
 * UNKNOWN ----------> WANTED --------------------> REQUESTED ----------------> STORED
 *    |                  ^                            |   |                       ^
 *    |                  +------- push failed --------+   +-----> REJECTED        |
 *    |                                            cannot succeed                 |
 *    +------------------------------- found -------------------------------------+
 * </pre>
 *
 * <p>Any lookup, request or push can be lost, so each starts the backoff, and is repeated when that has passed. STORED and
 * REJECTED wait for nothing. Their owner leaves them with {@link #enter}, for example if the store loses the description.
 *
 * <p>With the default settings, a member is asked at 0 s, and again at 30 s and 90 s if no push arrives. Times are in
 * milliseconds on a monotonic clock. Not thread-safe.
 */
public final class PushState {

    /** What is known about the description. */
    public enum Phase {
        UNKNOWN,
        WANTED,
        REQUESTED,
        STORED,
        REJECTED
    }

    private final Uuid id;
    private Phase phase = Phase.UNKNOWN;
    private int attempts;
    private long waitUntil = Long.MIN_VALUE;

    public PushState(Uuid id) {
        this.id = id;
    }

    /** Returns the ID of the topology. */
    public Uuid id() {
        return id;
    }

    public Phase phase() {
        return phase;
    }

    /** Changes the phase, and ends the backoff. */
    public void enter(Phase next) {
        phase = next;
        attempts = 0;
        waitUntil = Long.MIN_VALUE;
    }

    /** Returns whether the caller must look up the description now, and then call {@link #lookedUp}. */
    public boolean tryLookUp(StoreSettings settings, long now) {
        return phase == Phase.UNKNOWN && tryAttempt(settings, now);
    }

    /** Records the result of a lookup, unless a push has overtaken it. */
    public void lookedUp(boolean found) {
        if (phase == Phase.UNKNOWN) {
            enter(found ? Phase.STORED : Phase.WANTED);
        }
    }

    /** Returns whether the caller must ask a member now. */
    public boolean tryRequest(StoreSettings settings, long now) {
        boolean isDue = (phase == Phase.WANTED || phase == Phase.REQUESTED) && tryAttempt(settings, now);
        if (isDue) {
            phase = Phase.REQUESTED;
        }
        return isDue;
    }

    /** Returns whether a request or a push is on its way, and has not timed out. */
    public boolean isAwaitingPush(long now) {
        return phase == Phase.REQUESTED && now < waitUntil;
    }

    /** Records that a push has arrived. No member is asked until it ends or times out. */
    public void pushStarted(StoreSettings settings, long now) {
        if (phase != Phase.REJECTED) {
            phase = Phase.REQUESTED;
            waitUntil = Math.max(waitUntil, now + settings.pushTimeoutMs());
        }
    }

    /** Records that a push has failed, but may succeed later. As in a Kafka 4.4 broker, this doubles the backoff. */
    public void pushFailed(StoreSettings settings, long now) {
        if (phase == Phase.REQUESTED) {
            phase = Phase.WANTED;
            waitUntil = now + settings.delayMs(attempts++);
        }
    }

    /** Starts the backoff from the beginning, but gives a push that is on its way the time to arrive. */
    public void restartBackoff(StoreSettings settings, long now) {
        attempts = 0;
        waitUntil = Math.min(waitUntil, now + settings.pushTimeoutMs());
    }

    private boolean tryAttempt(StoreSettings settings, long now) {
        if (now < waitUntil) {
            return false;
        }
        waitUntil = now + settings.delayMs(attempts++);
        return true;
    }
}
