package dev.topoxy.filters.application;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A problem of an application, described for its operator. Texts contain names that clients chose.
 *
 * @param subject distinguishes problems of the same kind
 * @param title one clause that names the problem
 * @param text sentences with numbers, effect and advice
 * @param since time when the problem began
 * @param topic topic that is affected, if there is one
 * @param partition partition that has most of the problem
 * @param task task that has most of the problem
 * @param member id of the member that has most of the problem
 * @param affects other applications that get their records later because of this problem
 */
public record Problem(
        Kind kind,
        String subject,
        String title,
        String text,
        Instant since,
        Optional<String> topic,
        OptionalInt partition,
        Optional<String> task,
        Optional<String> member,
        List<String> affects) {

    public Problem {
        affects = List.copyOf(affects);
    }

    /** Severities, most urgent first. */
    public enum Severity {
        CRITICAL,
        WARNING,
        RESTORING,
        INFO
    }

    /** Kinds of problems. */
    public enum Kind {
        FALLING_BEHIND(Severity.CRITICAL, Duration.ZERO, Duration.ofMinutes(2)),
        /** A record that blocks one thread after another is found again about three minutes after each rebalance. */
        NO_PROGRESS(Severity.CRITICAL, Duration.ZERO, Duration.ofMinutes(4)),
        THREAD_DIED(Severity.CRITICAL, Duration.ZERO, Duration.ofMinutes(30)),
        INSTANCE_FAILED(Severity.CRITICAL, Duration.ZERO, Duration.ofMinutes(30)),
        DEPLOYMENT_REFUSED(Severity.CRITICAL, Duration.ZERO, Duration.ZERO),
        RESTORE_STUCK(Severity.WARNING, Duration.ZERO, Duration.ZERO),
        MEMBER_REMOVED(Severity.WARNING, Duration.ZERO, Duration.ZERO),
        RECORDS_DROPPED(Severity.WARNING, Duration.ofMinutes(2), Duration.ofMinutes(5)),
        HOT_PARTITION(Severity.WARNING, Duration.ofMinutes(5), Duration.ofMinutes(2)),
        UNEVEN_TASKS(Severity.WARNING, Duration.ofMinutes(10), Duration.ZERO),
        RESTORING(Severity.RESTORING, Duration.ofSeconds(15), Duration.ZERO),
        DEPLOYMENT_WAITING(Severity.INFO, Duration.ZERO, Duration.ZERO);

        private final Severity severity;
        private final Duration reportAfter;
        private final Duration keepReportingFor;

        Kind(Severity severity, Duration reportAfter, Duration keepReportingFor) {
            this.severity = severity;
            this.reportAfter = reportAfter;
            this.keepReportingFor = keepReportingFor;
        }

        public Severity severity() {
            return severity;
        }

        /** Returns the time for which a problem must exist before it is reported. */
        Duration reportAfter() {
            return reportAfter;
        }

        /** Returns the time for which a problem must be gone before it is no longer reported. */
        Duration keepReportingFor() {
            return keepReportingFor;
        }

        /** Returns whether other applications get their records later because of such a problem. */
        boolean delaysOthers() {
            return this == FALLING_BEHIND || this == NO_PROGRESS || this == RESTORE_STUCK;
        }
    }

    static Problem of(Kind kind, String subject, String title, String text, Instant since) {
        return new Problem(
                kind,
                subject,
                title,
                text,
                since,
                Optional.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    Problem inTopic(String name) {
        return new Problem(kind, subject, title, text, since, Optional.of(name), partition, task, member, affects);
    }

    Problem inPartition(OptionalInt number) {
        return new Problem(kind, subject, title, text, since, topic, number, task, member, affects);
    }

    Problem inTask(Optional<String> id) {
        return new Problem(kind, subject, title, text, since, topic, partition, id, member, affects);
    }

    Problem atMember(Optional<String> id) {
        return new Problem(kind, subject, title, text, since, topic, partition, task, id, affects);
    }

    Problem startingAt(Instant start) {
        return new Problem(kind, subject, title, text, start, topic, partition, task, member, affects);
    }

    Problem affecting(List<String> applications) {
        return new Problem(kind, subject, title, text, since, topic, partition, task, member, applications);
    }

    boolean isSameAs(Problem other) {
        return kind == other.kind && subject.equals(other.subject);
    }
}
