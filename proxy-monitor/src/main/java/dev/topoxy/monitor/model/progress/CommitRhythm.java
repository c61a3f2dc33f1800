package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * How often a group commits, as learned from its past commits. It tells when the next commit is due, and after how long
 * without one a member counts as blocked.
 *
 * @param usualWait the time for which it usually lets records wait
 * @param isKnown whether it has committed three times, which is enough to tell
 * @param waitWhileFetching the longest recent wait for a commit during which it kept fetching
 */
record CommitRhythm(Duration usualWait, boolean isKnown, Duration waitWhileFetching) {
    private static final Duration SHORTEST_WINDOW = Duration.ofSeconds(20);

    static CommitRhythm of(UsualDuration waits, UsualDuration waitsWhileFetching) {
        Duration longest = waitsWhileFetching.longest();
        return new CommitRhythm(
                waits.isKnown() ? waits.usual() : DiagnosisTimeouts.COMMIT.orLonger(waits.longest()),
                waits.isKnown(),
                // A consumer may leave its last records uncommitted until more arrive, which can take hours.
                Collections.min(List.of(longest, DiagnosisTimeouts.BUSY.duration())));
    }

    /** Returns whether the group keeps fetching between commits that are too far apart to show its rate. */
    boolean isRare() {
        return waitWhileFetching.toMillis() > PartitionProgress.WINDOW_MS;
    }

    /** Returns the time within which a commit is due. Sparse input makes an interval look shorter than it is. */
    Duration interval() {
        return DiagnosisTimeouts.COMMIT.orLonger(usualWait);
    }

    /** Returns the time after a commit from which the next one is late. */
    Duration late() {
        return usualWait.plus(Application.INTERVAL).plus(Application.INTERVAL);
    }

    /**
     * Returns the time without a commit after which a member is blocked. Some commit only every few minutes. A wait is
     * only measured at each diagnosis, so the time between two of those is added.
     *
     * @param keepsFetching whether the partition was fetched within {@link DiagnosisTimeouts#OFFSETS}
     */
    Duration blockedAfter(boolean keepsFetching) {
        if (keepsFetching && !isKnown) {
            return DiagnosisTimeouts.BUSY.orLonger(usualWait.plus(usualWait));
        }
        Duration wait = keepsFetching ? Collections.max(List.of(usualWait, waitWhileFetching)) : usualWait;
        return DiagnosisTimeouts.BLOCKED.orLonger(wait.plus(wait).plus(Application.INTERVAL));
    }

    /** Returns the milliseconds over which rates are averaged, which cover two commits of most groups. */
    long window() {
        return Math.min(PartitionProgress.WINDOW_MS, Math.max(SHORTEST_WINDOW.toMillis(), 2 * usualWait.toMillis()));
    }
}
