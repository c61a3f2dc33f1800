package dev.topoxy.monitor.report.alert;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import java.time.Instant;
import java.util.List;

/**
 * The content of one webhook message: a problem has started, changed or ended, in one application or in several at
 * once.
 *
 * @param incidents the most urgent one first; empty only in a test
 */
public record Announcement(Event event, Instant time, List<Incident> incidents) {

    public Announcement {
        incidents = List.copyOf(incidents);
    }

    /** What has happened. Receivers get the names in lower case. */
    public enum Event {
        STARTED,
        /** Another problem leads, or the application's status has become critical. */
        CHANGED,
        /** The application is known to be healthy. */
        ENDED,
        /** The problem began before Topoxy sent to this webhook, which may or may not know of it. */
        ONGOING,
        TEST
    }

    /**
     * An application with its leading problem.
     *
     * @param severity that of its worst problem, which may be an effect of the leading one
     */
    public record Incident(String application, Severity severity, Problem problem) {

        Kind kind() {
            return problem.kind();
        }

        boolean isOutage() {
            return kind().isExternal();
        }
    }
}
