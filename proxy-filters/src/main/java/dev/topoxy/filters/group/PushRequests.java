package dev.topoxy.filters.group;

import dev.topoxy.filters.support.Backoff;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/**
 * The requests to the members of one group to push its topology description, and their results. Usually the plugin
 * decides whether a push is required. There are two exceptions: a description that is too large is not requested again,
 * and a restarted application must push again even if its description is stored. Thread-safe.
 */
final class PushRequests {

    private static final int MAX_REPETITIONS = 5;
    private static final Backoff BACKOFF = Backoff.of(30_000, 3_600_000, 0);
    private static final int MAX_REASON_CHARS = 500;

    private Uuid tooLarge = Uuid.ZERO_UUID;
    private OptionalLong requestedAt = OptionalLong.empty();
    private Optional<String> rejection = Optional.empty();

    private boolean repetitionDue;
    private int repetitions;

    /** The last time at which a repetition was requested or has ended. */
    private OptionalLong repeatedAt = OptionalLong.empty();

    /** Records that the description of this topology is too large, so another push would also fail. */
    synchronized void tooLarge(Uuid topologyId) {
        tooLarge = topologyId;
    }

    synchronized boolean isTooLarge(Uuid topologyId) {
        return tooLarge.equals(topologyId);
    }

    /**
     * Requires another push, unless one was already requested since the given time. If it fails or does not arrive,
     * other members are asked later, up to a maximum number of requests.
     */
    synchronized void repeat(long since) {
        if (repeatedAt.isEmpty() || repeatedAt.getAsLong() - since < 0) {
            tooLarge = Uuid.ZERO_UUID;
            repetitionDue = true;
            repetitions = 0;
        }
    }

    synchronized boolean isRepetitionDue() {
        return repetitionDue;
    }

    /** Records that the push that was due has succeeded, or that repeating it cannot help. */
    synchronized void repeated(long now) {
        repetitionDue = false;
        repeatedAt = OptionalLong.of(now);
    }

    /**
     * Returns whether to ask a member for a push now. The caller must then ask it.
     *
     * @param pluginRequiresPush whether the plugin requires a push
     */
    synchronized boolean request(boolean pluginRequiresPush, long now) {
        // While a repetition is due, the plugin must not request the same push from another member.
        boolean required = repetitionDue ? repeatNow(now) : pluginRequiresPush;
        if (!required) {
            return false;
        }
        requestedAt = OptionalLong.of(now);
        return true;
    }

    private boolean repeatNow(long now) {
        if (repetitions > 0 && now - repeatedAt.orElseThrow() < delayNanos(repetitions - 1)) {
            return false;
        }
        if (repetitions == MAX_REPETITIONS) {
            repetitionDue = false;
            return false;
        }
        repeatedAt = OptionalLong.of(now);
        repetitions++;
        return true;
    }

    private static long delayNanos(int repetition) {
        return TimeUnit.MILLISECONDS.toNanos(BACKOFF.delayMs(repetition));
    }

    /** Records the result of a push: the reason why it was rejected, or empty if it was accepted. */
    synchronized void pushed(Optional<String> reason) {
        requestedAt = OptionalLong.empty();
        rejection = reason.map(text -> text.substring(0, Math.min(text.length(), MAX_REASON_CHARS)));
    }

    synchronized boolean isOutstanding() {
        return requestedAt.isPresent() || rejection.isPresent();
    }

    /** Forgets the last request and its result. */
    synchronized void clearResult() {
        requestedAt = OptionalLong.empty();
        rejection = Optional.empty();
    }

    /** Returns the time of the last request that no push has followed. */
    synchronized OptionalLong requestedAt() {
        return requestedAt;
    }

    /** Returns the reason why the last push was rejected, or empty if it was accepted. */
    synchronized Optional<String> rejection() {
        return rejection;
    }
}
