package dev.topoxy.monitor.model.progress;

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
 * <p>All numbers count the waiting records of one partition. A member may work through its partitions one after
 * another, so the sums over all its partitions decide. The monitor saves this record by its component names, so do not
 * rename them.
 *
 * @param peak the lag when the member's total lag was highest
 * @param trough the lag when the member's total lag last shrank after that peak; the peak if it has not shrunk
 * @param target the trough before that peak, until the member's lag has fallen below it; otherwise the peak
 */
record CatchUp(long peak, long trough, long target) {

    CatchUp plus(CatchUp other) {
        return new CatchUp(peak + other.peak, trough + other.trough, target + other.target);
    }

    /**
     * Returns the numbers updated with the current lag of the partition.
     *
     * @param all the sums over all partitions of the member
     * @param gains whether the member has lately processed more records than have arrived
     */
    CatchUp after(long lag, CatchUp all, long allLag, boolean gains) {
        if (allLag > all.peak) {
            long unreached = all.target < all.peak ? target : lag;
            return new CatchUp(lag, lag, all.trough < all.peak ? trough : unreached);
        }
        // While a target is open, any new low counts, even in a lull that is too short to show in the rates. Otherwise
        // the target would stay far below the actual troughs.
        boolean isLow = gains || (all.target < all.peak && allLag < all.trough);
        return new CatchUp(peak, isLow ? lag : trough, allLag < all.target ? peak : target);
    }
}
