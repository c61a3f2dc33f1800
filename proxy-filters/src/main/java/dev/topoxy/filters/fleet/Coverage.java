package dev.topoxy.filters.fleet;

import dev.topoxy.filters.description.store.kafka.FleetTopic;
import dev.topoxy.filters.description.store.kafka.Interest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Which summaries a proxy wants to read, and whether it has them all. It has them once it has read without a gap for as
 * long as other proxies wait between two summaries. Thread-safe.
 */
final class Coverage {

    /** Time for which a sidecar reads all summaries after someone has asked for them. */
    static final Duration DEMAND = Duration.ofMinutes(5);

    /**
     * More time without a sign from the reader is a gap. It must be noticed before summaries expire, although a sign can
     * rest on a response that is six seconds old.
     */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(13);

    /** Time that a summary needs from one proxy to another. */
    private static final Duration DELIVERY = Duration.ofSeconds(2);

    private final Mode mode;

    /** Time within which each proxy's next summary arrives. */
    private final Duration round;

    private final LongSupplier nanoTime;

    private Interest receiving = Interest.in(Set.of());
    private long askedNanos;
    private long confirmedNanos;

    /** Since when the summaries of this proxy's own groups, and those of all groups, have been read. */
    private long ownSinceNanos;

    private long allSinceNanos;

    /**
     * Creates the coverage of a proxy that does not read yet.
     *
     * @param interval time between two summaries of a group
     */
    Coverage(Mode mode, Duration interval, LongSupplier nanoTime) {
        this.mode = mode;
        this.round =
                interval.plus(DELIVERY).plus(mode == Mode.SIDECAR ? FleetTopic.fetchWait(interval) : Duration.ZERO);
        this.nanoTime = nanoTime;
        askedNanos = nanoTime.getAsLong() - DEMAND.toNanos() - 1;
        confirmedNanos = askedNanos;
    }

    /** Notes that someone wants to see the groups of other proxies. */
    synchronized void demandAll() {
        askedNanos = nanoTime.getAsLong();
    }

    /** Returns the groups to read. */
    Interest interest(Supplier<Set<String>> groupIdsHere) {
        return wantsAll() ? Interest.ALL : Interest.in(groupIdsHere.get());
    }

    /** Returns whether all groups are read even if nobody asks. */
    boolean alwaysWantsAll() {
        return mode != Mode.SIDECAR;
    }

    private synchronized boolean wantsAll() {
        return alwaysWantsAll() || isWithin(askedNanos, DEMAND);
    }

    /** Notes that the summaries of these groups arrive. */
    synchronized void receiving(Interest interest) {
        long now = nanoTime.getAsLong();
        boolean gap = !isWithin(confirmedNanos, MAX_SILENCE);
        if (gap || !interest.groupIds().stream().allMatch(receiving::includes)) {
            ownSinceNanos = now;
        }
        if (gap || !receiving.isAll()) {
            allSinceNanos = now;
        }
        receiving = interest;
        confirmedNanos = now;
    }

    /**
     * Returns why summaries may be missing, as sentences for the user.
     *
     * @param all whether to consider all groups, or only those with clients at this proxy
     */
    synchronized Optional<String> whyIncomplete(boolean all) {
        if (!isWithin(confirmedNanos, MAX_SILENCE)) {
            return Optional.of(
                    "The summaries of other proxies do not arrive. If that lasts, see the log for the cause.");
        }
        if ((all && !receiving.isAll()) || isWithin(all ? allSinceNanos : ownSinceNanos, round)) {
            return Optional.of(
                    all && mode == Mode.SIDECAR
                            ? "A sidecar reads about other applications only while someone asks. They appear shortly."
                            : "The first summaries of other proxies are still arriving.");
        }
        return Optional.empty();
    }

    private boolean isWithin(long nanos, Duration time) {
        return nanoTime.getAsLong() - nanos <= time.toNanos();
    }
}
