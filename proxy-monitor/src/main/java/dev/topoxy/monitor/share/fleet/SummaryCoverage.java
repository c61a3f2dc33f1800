package dev.topoxy.monitor.share.fleet;

import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks whether this proxy has received the latest summaries, the messages in which other proxies regularly report
 * what they see of each group. This class also decides which summaries are read. A sidecar only reads the summaries of
 * its own groups, unless all groups are requested, for example by a user. Thread-safe.
 *
 * <p>A missing summary only proves that its sender is gone if this proxy was able to receive summaries. So the
 * summaries count as complete once they have been read without a gap for one round. A round is the time within which
 * every proxy sends its next summary. During a gap and for a round after it, {@link #completeUntil} does not advance,
 * so that no summary expires.
 *
 * <p>For example, with a send interval of 10 s, a round takes 12 s at a gateway. If the consumer that reads the
 * summaries does not confirm its progress for more than 13 s, that is a gap. The summaries are then incomplete until
 * 12 s after the next confirmation.
 */
final class SummaryCoverage {

    /** Time for which a sidecar reads all summaries after someone has asked for them. */
    static final Duration DEMAND = Duration.ofMinutes(5);

    /**
     * The longest time without a confirmation from the consumer that does not count as a gap. A gap must be noticed
     * before summaries expire, even though a confirmation can be based on a response that is six seconds old.
     */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(13);

    /** Time that a summary needs from one proxy to another. */
    private static final Duration DELIVERY = Duration.ofSeconds(2);

    private final Mode mode;

    /** Time within which each proxy's next summary arrives. */
    private final Duration round;

    private final LongSupplier nanoTime;

    private GroupSubscription receiving = GroupSubscription.in(Set.of());
    private long askedNanos;
    private long confirmedNanos;

    /**
     * Since when the summaries of this proxy's own groups have been read. The next field is the same for all groups.
     */
    private long ownSinceNanos;

    private long allSinceNanos;

    /** When reading resumed after the last gap. The next field is the time until which nothing was missed before it. */
    private long resumedNanos;

    private long completeUntilNanos;
    private boolean hasHadGap;
    private boolean hasStarted;

    /** The reason why no proxy can send summaries; empty if there is no such outage. */
    private Optional<String> outage = Optional.empty();

    /**
     * Creates the coverage of a proxy that does not read yet.
     *
     * @param interval time between two summaries of a group
     */
    SummaryCoverage(Mode mode, Duration interval, LongSupplier nanoTime) {
        this.mode = mode;
        this.round =
                interval.plus(DELIVERY).plus(mode == Mode.SIDECAR ? FleetTopic.fetchWait(interval) : Duration.ZERO);
        this.nanoTime = nanoTime;
        askedNanos = nanoTime.getAsLong() - DEMAND.toNanos() - 1;
        confirmedNanos = askedNanos;
        resumedNanos = nanoTime.getAsLong();
        completeUntilNanos = resumedNanos;
        ownSinceNanos = resumedNanos;
    }

    /** Notes that someone wants to see the groups of other proxies. */
    synchronized void demandAll() {
        askedNanos = nanoTime.getAsLong();
    }

    /** Returns the groups to read. */
    GroupSubscription subscription(Supplier<Set<String>> groupIdsHere) {
        return wantsAll() ? GroupSubscription.ALL : GroupSubscription.in(groupIdsHere.get());
    }

    /** Returns whether all groups are read even if nobody asks. */
    boolean alwaysWantsAll() {
        return mode != Mode.SIDECAR;
    }

    private synchronized boolean wantsAll() {
        return alwaysWantsAll() || isWithin(askedNanos, DEMAND);
    }

    /** Notes that the summaries of these groups arrive. */
    synchronized void receiving(GroupSubscription subscription) {
        long now = nanoTime.getAsLong();
        boolean gap = outage.isPresent() || !isWithin(confirmedNanos, MAX_SILENCE);
        if (gap) {
            completeUntilNanos = completeUntil();
            resumedNanos = now;
            hasHadGap = hasStarted;
        }
        hasStarted = true;
        outage = Optional.empty();
        if (gap || !subscription.groupIds().stream().allMatch(receiving::includes)) {
            ownSinceNanos = now;
        }
        if (gap || !receiving.isAll()) {
            allSinceNanos = now;
        }
        receiving = subscription;
        confirmedNanos = now;
    }

    /** Notes that no summaries can arrive, until {@link #receiving} is called again. */
    synchronized void cutOff(String reason) {
        completeUntilNanos = completeUntil();
        outage = Optional.of(reason);
    }

    /**
     * Returns the time up to which the absence of a summary proves that none was sent. This time does not advance
     * during a gap, or for a round after the gap.
     */
    synchronized long completeUntil() {
        long end =
                isWithin(confirmedNanos, MAX_SILENCE) ? nanoTime.getAsLong() : confirmedNanos + MAX_SILENCE.toNanos();
        return outage.isEmpty() && end - resumedNanos > round.toNanos() ? end : completeUntilNanos;
    }

    /** Returns whether summaries arrive, and have done so without a gap since this proxy has started. */
    synchronized boolean isUninterrupted() {
        return !hasHadGap && !isCutOff();
    }

    /** Returns whether the summaries of this proxy's own groups have been read for less than a round. */
    synchronized boolean awaitsFirstRound() {
        return isWithin(ownSinceNanos, round);
    }

    synchronized boolean isCutOff() {
        return outage.isPresent() || !isWithin(confirmedNanos, MAX_SILENCE);
    }

    /**
     * Returns why summaries may be missing, as sentences for the user.
     *
     * @param all whether to consider all groups, or only those with clients at this proxy
     */
    synchronized Optional<String> whyIncomplete(boolean all) {
        if (outage.isPresent()) {
            return outage;
        }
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
