package dev.topoxy.monitor.model.progress;

import java.util.Optional;

/**
 * Tracks the peaks and troughs of a consumer's lag while its records are late, to tell whether the consumer is really
 * catching up. The recent rates are not enough, because the lag of any consumer shrinks between two batches of input.
 * So if the lag has shrunk and then grown to a new peak, the consumer only counts as catching up once the lag is below
 * the earlier trough.
 *
 * <p>For example, a consumer reduces its lag from 6,000 records to 3,000, and then gets another 6,000 records. The
 * target is then 3,000. If the lag has only fallen to 6,000 when the next batch raises it to a new peak, 6,000 becomes
 * the target.
 *
 * <p>If the lag has risen during a gap in the observations, or before the proxy started, an earlier trough may be
 * missing. A shrinking lag then proves nothing, until the consumer is seen to outpace its usual input.
 *
 * <p>All numbers count the waiting records of one partition. A member may work through its partitions one after
 * another, so the sums over all its partitions decide. The monitor saves this record by its component names, so do not
 * rename them.
 *
 * <p>If the lag has grown while the proxy was down or paused, the status can be {@code unknown} until the application
 * has caught up.
 *
 * @param peak the lag when the member's total lag was highest
 * @param trough the lag when the member's total lag last shrank after that peak; the peak if it has not shrunk
 * @param target the trough before that peak, until the member's lag has fallen below it; otherwise the peak
 * @param mayLackTrough whether the lag may have been lower before its peak than is known
 */
record CatchUp(long peak, long trough, long target, boolean mayLackTrough) {

    /** Returns the numbers at the beginning of a wait. */
    static CatchUp from(long lag, boolean mayLackTrough) {
        return new CatchUp(lag, lag, lag, mayLackTrough);
    }

    CatchUp plus(CatchUp other) {
        return new CatchUp(
                peak + other.peak, trough + other.trough, target + other.target, mayLackTrough || other.mayLackTrough);
    }

    /**
     * Returns the numbers updated with the current lag of the partition.
     *
     * @param all the sums over all partitions of the member
     * @param gains whether the member has lately processed more records than have arrived
     * @param mayHaveRisenUnseen whether a new peak may date from a time that was not observed
     */
    CatchUp after(long lag, CatchUp all, long allLag, boolean gains, boolean mayHaveRisenUnseen) {
        if (allLag > all.peak) {
            if (all.trough < all.peak) {
                return new CatchUp(lag, lag, trough, false);
            }
            return all.hasLostGround()
                    ? new CatchUp(lag, lag, target, false)
                    : from(lag, mayLackTrough || mayHaveRisenUnseen);
        }
        // While a target is open, any new low counts, even in a lull that is too short to show in the rates. Otherwise
        // the target would stay far below the actual troughs.
        boolean isLow = gains || (all.hasLostGround() && allLag < all.trough);
        return new CatchUp(peak, isLow ? lag : trough, allLag < all.target ? peak : target, mayLackTrough);
    }

    /** Returns whether the lag is still above the trough before its peak. */
    boolean hasLostGround() {
        return target < peak;
    }

    /** Returns the numbers of a consumer that is fast enough to reach any earlier trough. */
    CatchUp proven() {
        return new CatchUp(peak, trough, target, false);
    }

    /**
     * Returns what remains after an outage of the consumer. The lag of the outage is not held against the consumer, but
     * one that had not caught up before must prove that it does so now.
     */
    Optional<CatchUp> afterOutage() {
        return mayLackTrough || hasLostGround() ? Optional.of(from(0, true)) : Optional.empty();
    }
}
