package dev.topoxy.monitor.view;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The sort order of applications that have the same status. Applications that lose data come first, then those that
 * fail or stand still and do not merely fall behind, then those that delay the most other applications, and then those
 * with the newest problem. The lag is not used, because it would reorder the list every few seconds.
 *
 * @param since the start of the application's most important problem
 */
record Urgency(boolean losesData, boolean fails, long delayedApplications, Instant since)
        implements Comparable<Urgency> {

    private static final Comparator<Urgency> MOST_FIRST = Comparator.comparing(Urgency::losesData)
            .thenComparing(Urgency::fails)
            .thenComparingLong(Urgency::delayedApplications)
            .thenComparing(Urgency::since)
            .reversed();

    private static final Urgency NONE = new Urgency(false, false, 0, Instant.MIN);

    /** Returns the urgency of an application. Its most important problem must be first in the list. */
    static Urgency of(List<Problem> problems) {
        if (problems.isEmpty()) {
            return NONE;
        }
        return new Urgency(
                problems.stream().anyMatch(problem -> problem.kind().leavesHarm()),
                problems.stream()
                        .map(Problem::kind)
                        .anyMatch(kind -> kind.delaysOthers() && kind != Problem.Kind.FALLING_BEHIND),
                problems.stream()
                        .flatMap(problem -> problem.affects().stream())
                        .distinct()
                        .count(),
                problems.get(0).since());
    }

    @Override
    public int compareTo(Urgency other) {
        return MOST_FIRST.compare(this, other);
    }
}
