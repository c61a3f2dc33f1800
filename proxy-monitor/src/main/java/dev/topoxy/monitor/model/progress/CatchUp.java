package dev.topoxy.monitor.model.progress;

/**
 * Follows the highs and lows of a consumer's lag over the whole wait, to tell whether it really catches up. The recent
 * rates are not enough, because any consumer gains on its input between two batches. A backlog that has shrunk, and has
 * then grown to a new peak, only catches up once it is smaller than it had already been.
 *
 * <p>For example, a reader works off 6,000 records down to 3,000, and then gets another 6,000. It catches up below
 * 3,000. If the next batch arrives at 6,000, that is the new target.
 *
 * <p>All numbers are the waiting records of one partition. A member may work off one partition after another, so their
 * sums decide. The component names are the stored format of checkpoints, so do not rename them.
 *
 * @param peak when the backlog of the member was largest
 * @param trough when the member last gained on its input since then, or else the peak
 * @param target the trough before that peak until the member has passed it, or else the peak
 */
record CatchUp(long peak, long trough, long target) {

    CatchUp plus(CatchUp other) {
        return new CatchUp(peak + other.peak, trough + other.trough, target + other.target);
    }

    /**
     * Returns these numbers after a diagnosis.
     *
     * @param all the sum for the member
     * @param gains whether the member has lately processed more than has arrived
     */
    CatchUp after(long lag, CatchUp all, long allLag, boolean gains) {
        if (allLag > all.peak) {
            long unreached = all.target < all.peak ? target : lag;
            return new CatchUp(lag, lag, all.trough < all.peak ? trough : unreached);
        }
        // Lulls that are too short to show in the rates also move a target, which would otherwise stay far behind.
        boolean isLow = gains || (all.target < all.peak && allLag < all.trough);
        return new CatchUp(peak, isLow ? lag : trough, allLag < all.target ? peak : target);
    }
}
