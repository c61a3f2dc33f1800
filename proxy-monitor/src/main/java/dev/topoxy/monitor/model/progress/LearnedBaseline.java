package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.time.Instant;

/**
 * One duration that Topoxy has learned to be normal for a group, such as the time between its commits. The duration is
 * shown to the user. The monitor also saves this record by its component names, so do not rename them.
 *
 * @param topic empty if the duration applies to the whole group
 * @param confirmedOn the day on which the group last behaved that way
 */
record LearnedBaseline(Kind kind, String topic, Duration length, Instant confirmedOn) {

    enum Kind {
        /** The time between two commits. */
        COMMITS,
        /**
         * A long wait for a commit that has only been seen once. The real interval may be longer, if a rebalance cut
         * the wait short.
         */
        RARE_COMMIT,
        /** The time for which the records of a topic may wait. */
        DELAY,
        /** The time for which the transactions in a topic are open. */
        TRANSACTIONS
    }

    /** Returns whether the group gets more time before an alarm than the defaults allow. */
    boolean isUnusual() {
        return length.compareTo(kind == Kind.DELAY ? Duration.ZERO : DiagnosisTimeouts.COMMIT.duration()) > 0;
    }

    String sentence() {
        String time = HumanReadable.duration(length);
        return switch (kind) {
            case COMMITS -> "It commits about every " + time + ".";
            case RARE_COMMIT -> "It has kept fetching for " + time + " between two commits.";
            case DELAY -> "Records of " + topic + " may wait for " + time + ".";
            case TRANSACTIONS -> "Transactions in " + topic + " take about " + time + ".";
        };
    }
}
