package dev.topoxy.monitor;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Orders applications with the same status: first those that lose data, then those that delay the most others, and then
 * those whose problem is the newest. Lags would reorder a list every few seconds, so they do not count.
 *
 * @param since the start of the leading problem
 */
record Urgency(boolean losesData, long delayedApplications, Instant since) implements Comparable<Urgency> {

    private static final Comparator<Urgency> MOST_FIRST = Comparator.comparing(Urgency::losesData)
            .thenComparingLong(Urgency::delayedApplications)
            .thenComparing(Urgency::since)
            .reversed();

    /** Returns the urgency of an application's problems, of which the leading one is first. */
    static Urgency of(List<Problem> problems) {
        return new Urgency(
                problems.stream().anyMatch(problem -> problem.kind().leavesHarm()),
                problems.stream()
                        .flatMap(problem -> problem.affects().stream())
                        .distinct()
                        .count(),
                problems.stream().map(Problem::since).findFirst().orElse(Instant.MIN));
    }

    @Override
    public int compareTo(Urgency other) {
        return MOST_FIRST.compare(this, other);
    }
}
