package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * How often a group commits, as learned from its past commits. This record tells when the next commit is due, and after
 * how long without a commit a member counts as blocked.
 *
 * @param usualWait how long records usually wait for a commit
 * @param isKnown whether the group has committed three times, which is enough to know its usual wait
 * @param waitWhileFetching the longest recent wait for a commit during which the group kept fetching
 */
record CommitRhythm(Duration usualWait, boolean isKnown, Duration waitWhileFetching) {
    private static final Duration SHORTEST_WINDOW = Duration.ofSeconds(20);

    static CommitRhythm of(UsualDuration waits, UsualDuration waitsWhileFetching) {
        Duration longest = waitsWhileFetching.longest();
        return new CommitRhythm(
                waits.isKnown() ? waits.usual() : DiagnosisTimeouts.COMMIT.orLonger(waits.longest()),
                waits.isKnown(),
                // Limit this wait, because a consumer may leave its last records uncommitted until more arrive, which
                // can take hours.
                Collections.min(List.of(longest, DiagnosisTimeouts.BUSY.duration())));
    }

    /** Returns whether the group keeps fetching, but commits too rarely for its commits to show its processing rate. */
    boolean isRare() {
        return waitWhileFetching.toMillis() > PartitionProgress.WINDOW_MS;
    }

    /**
     * Returns the time within which a commit is due. It has a minimum, because sparse input makes the interval look
     * shorter than it is.
     */
    Duration interval() {
        return DiagnosisTimeouts.COMMIT.orLonger(usualWait);
    }

    /** Returns the time after a commit from which the next one is late. */
    Duration late() {
        return usualWait.plus(Application.INTERVAL).plus(Application.INTERVAL);
    }

    /**
     * Returns the time without a commit after which a member counts as blocked. The time depends on the group, because
     * some groups only commit every few minutes. One interval of the diagnosis is added, because a wait is only
     * measured once per diagnosis.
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

    /** Returns the window over which rates are averaged, in milliseconds. For most groups, it covers two commits. */
    long window() {
        return Math.min(PartitionProgress.WINDOW_MS, Math.max(SHORTEST_WINDOW.toMillis(), 2 * usualWait.toMillis()));
    }
}
