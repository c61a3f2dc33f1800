package dev.topoxy.monitor.judge.diagnosis;

import java.time.Instant;

/**
 * The start or the end of a reported problem.
 *
 * @param problem the problem as it was first reported, or at its end as it was last reported
 */
public record ProblemEvent(Type type, String application, Problem problem, Instant time) {

    /** What has happened to the problem. */
    public enum Type {
        STARTED,
        ENDED
    }
}
