package dev.topoxy.filters.offset;

import dev.topoxy.filters.offset.PartitionOffsets.Backlog;
import dev.topoxy.filters.offset.PartitionOffsets.Trend;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * How fast a group moves through a partition, and for how long it has been stalled or behind. These times are sums of
 * ticks, so that a pause of the proxy is not counted. Not thread-safe.
 */
final class Pace {

    /** The longest time over which rates are averaged. */
    static final long WINDOW_MS = 60_000;

    /** Time for which a record may have waited when the group commits without it. */
    private static final long GRACE_MS = 15_000;

    private static final long MIN_TREND_MS = 20_000;

    private final OffsetCurve positions = new OffsetCurve();
    private final Arrivals arrivals = new Arrivals();
    private long progressAt = Uptime.NEVER;

    /** Time for which records have waited without progress. */
    private long stalledMs;

    /** The part of that time for which the present member could have processed them. */
    private long stuckMs;

    /** Time for which records have been overdue while the present member read the partition. */
    private long behindMs;

    long progressAt() {
        return progressAt;
    }

    long stalledMs() {
        return stalledMs;
    }

    long stuckMs() {
        return stuckMs;
    }

    void stalledAtLeast(long millis) {
        // Two proxies tick at different times, and each would add the difference to the other.
        stalledMs = millis > stalledMs + 2 * OffsetTracker.TICK_MS ? millis : stalledMs;
    }

    /** Returns the time over which rates are averaged, which covers two commits of most groups. */
    static long window(CommitRhythm rhythm) {
        return Math.min(WINDOW_MS, Math.max(MIN_TREND_MS, 2 * rhythm.usualWait()));
    }

    /** Returns the time after a commit from which the next one is late. */
    static long latest(CommitRhythm rhythm) {
        return rhythm.usualWait() + 2 * OffsetTracker.TICK_MS;
    }

    void progress(long now) {
        progressAt = now;
        stalledMs = 0;
        stuckMs = 0;
    }

    /** Measures anew, because another member reads the partition or the position has jumped. */
    void restart() {
        positions.clear();
        stuckMs = 0;
        behindMs = 0;
    }

    /** Measures anew from an offset that the group did not reach by reading. */
    void jump() {
        restart();
        stalledMs = 0;
    }

    /**
     * Lets time pass.
     *
     * @param running whether a member reads the partition and is expected to commit
     */
    void tick(long position, PartitionLog log, CommitRhythm rhythm, boolean running, long elapsed, long now) {
        boolean waiting = log.records(position, log.readableEnd()) > 0;
        // Points are set at commits, and while nothing waits. In between, the real position is unknown.
        if (positions.lastTime() == Uptime.NEVER || (!waiting && log.isCurrent(now))) {
            positions.add(now - progressAt <= elapsed ? progressAt : now, position);
        } else if (progressAt > positions.lastTime()) {
            positions.add(progressAt, position);
        }
        positions.forgetBefore(positions.lastTime() - WINDOW_MS);
        stalledMs = waiting ? stalledMs + elapsed : 0;
        stuckMs = waiting ? stuckMs + (running ? elapsed : 0) : 0;
        if (overdue(position, log, rhythm, now) > 1) {
            behindMs += running ? elapsed : 0;
            arrivals.tick(position, log, now);
        } else {
            behindMs = 0;
            arrivals.clear();
        }
    }

    /** Compares the position with the end at the time of the last commit, which takes the sawtooth out of the lag. */
    private long overdue(long position, PartitionLog log, CommitRhythm rhythm, long now) {
        long due = Math.max(progressAt, now - rhythm.interval() - OffsetTracker.TICK_MS) - GRACE_MS;
        return log.records(position, log.endAt(due));
    }

    Backlog backlog(long position, PartitionLog log, CommitRhythm rhythm, long now) {
        long records = log.records(position, log.end());
        return new Backlog(
                position,
                records,
                overdue(position, log, rhythm, now),
                Duration.ofMillis(records == 0 ? 0 : now - log.arrivalOf(position, now)),
                Duration.ofMillis(stalledMs));
    }

    /** Returns the offsets per second. The window ends at the last commit, unless the next one is late. */
    OptionalDouble perSecond(long window, CommitRhythm rhythm, long now) {
        if (stalledMs >= rhythm.patience(false)) {
            return OptionalDouble.of(0);
        }
        return positions.perSecond(window, Math.max(positions.lastTime(), now - latest(rhythm)));
    }

    /** Returns the recent rates while records are overdue. */
    Optional<Trend> trend(long position, PartitionLog log, CommitRhythm rhythm, long now) {
        if (behindMs == 0) {
            return Optional.empty();
        }
        OptionalDouble arriving = arrivals.perSecond(position, log, now);
        OptionalDouble average = perSecond(window(rhythm), rhythm, now);
        if (arriving.isEmpty() || average.isEmpty()) {
            return Optional.empty();
        }
        double best =
                Math.max(average.getAsDouble(), perSecond(GRACE_MS, rhythm, now).orElse(0));
        return Optional.of(new Trend(
                Duration.ofMillis(behindMs),
                log.inRecords(arriving).orElseThrow(),
                log.inRecords(OptionalDouble.of(best)).orElseThrow()));
    }
}
