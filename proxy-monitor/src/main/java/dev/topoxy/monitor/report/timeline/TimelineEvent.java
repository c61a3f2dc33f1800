package dev.topoxy.monitor.report.timeline;

import dev.topoxy.monitor.judge.diagnosis.MentionedName;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One entry in the timeline of an application, such as a rebalance, an error or a problem, which has happened once or
 * repeatedly. The component names are the stored format, so do not rename them.
 *
 * @param kind the kind of a problem, the name of an error, or the trigger of a rebalance; may be empty
 * @param subject distinguishes events of the same kind that are no repetitions of each other
 * @param time start of the first occurrence
 * @param last time of the last occurrence; for a problem, the last time at which it is known to have lasted
 * @param end latest time at which a proxy has seen a problem end, see {@link #hasEnded}
 * @param instances some of the instances that were involved
 * @param account describes the last occurrence
 */
public record TimelineEvent(
        Category type,
        String kind,
        String subject,
        Instant time,
        Instant last,
        Optional<Instant> end,
        int count,
        List<String> instances,
        Account account) {

    /** Proxies agree on the time of an event within this margin. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    /** Proxies notice the end of a problem within this time of each other. */
    private static final Duration SAME_END = Duration.ofSeconds(30);

    private static final int MAX_INSTANCES = 5;
    private static final int MAX_COUNT = 1_000_000_000;

    /** What has happened. */
    public enum Category {
        JOINED,
        LEFT,
        TIMED_OUT,
        /** Work has moved between members that stayed. */
        REBALANCE,
        ERROR,
        /** A new version of the topology has started. */
        VERSION,
        /** A new version has waited, or was rejected. */
        DEPLOYMENT,
        /** Offsets were set, or are gone. Releases that lack this type or the next skip such an event. */
        RESET,
        /** Records that were not committed are read again. */
        REPEAT,
        PROBLEM;

        /** Returns whether such an event has a start and an end. */
        public boolean lasts() {
            return this == PROBLEM || this == DEPLOYMENT;
        }

        boolean isRebalance() {
            return this == JOINED || this == LEFT || this == TIMED_OUT || this == REBALANCE;
        }
    }

    /**
     * An event in words, which contain names that clients chose.
     *
     * @param effect whether it is a problem that follows from another one
     * @param command a {@link ShellCommand}; any other text is dropped, because others can write to a store
     */
    public record Account(
            Severity severity,
            boolean effect,
            String title,
            String text,
            Optional<String> command,
            List<MentionedName> mentions) {

        public Account {
            command = command.flatMap(ShellCommand::rebuild);
        }

        static Account of(Severity severity, String title, String text) {
            return new Account(severity, false, title, text, Optional.empty(), List.of());
        }

        /** Returns this account for a reader who may only see some applications. */
        private Account restrictedTo(Predicate<String> visible) {
            List<MentionedName> hidden = mentions.stream()
                    .filter(mention -> mention.owner().filter(visible).isEmpty())
                    .toList();
            return new Account(
                    severity,
                    effect,
                    MentionedName.hide(hidden, title),
                    MentionedName.hide(hidden, text),
                    command.filter(words -> hidden.stream().noneMatch(mention -> mention.mayBeIn(words))),
                    List.of());
        }
    }

    public TimelineEvent {
        last = last.isBefore(time) ? time : last;
        count = Math.max(1, Math.min(count, MAX_COUNT));
        instances = instances.stream().distinct().limit(MAX_INSTANCES).toList();
    }

    /** Returns whether a problem is known to be over. If not, it lasts, or no proxy was there to see its end. */
    public boolean hasEnded() {
        return end.filter(time -> !time.plus(SAME_END).isBefore(last)).isPresent();
    }

    /** Returns whether one is a repetition of the other, or the same event. */
    boolean isLike(TimelineEvent other) {
        return type == other.type && kind.equals(other.kind) && subject.equals(other.subject);
    }

    boolean isWithin(Duration distance, TimelineEvent other) {
        return !time.isAfter(other.last.plus(distance)) && !other.time.isAfter(last.plus(distance));
    }

    /** Returns whether both are about the same occurrence, as two proxies or two diagnoses have seen it. */
    boolean overlaps(TimelineEvent other) {
        return isLike(other) && isWithin(MARGIN, other);
    }

    /** Returns one event for both, with the account of the later one. In a tie, that is the other one. */
    TimelineEvent and(TimelineEvent other, int total) {
        TimelineEvent later = last.isAfter(other.last) ? this : other;
        return new TimelineEvent(
                type,
                kind,
                subject,
                time.isBefore(other.time) ? time : other.time,
                later.last,
                Stream.concat(end.stream(), other.end.stream()).max(Comparator.naturalOrder()),
                total,
                Stream.concat(instances.stream(), other.instances.stream()).toList(),
                later.account);
    }

    TimelineEvent repeatedBy(TimelineEvent next) {
        return and(next, count + next.count);
    }

    /** Returns this event without the part of a problem that lies before a time. */
    TimelineEvent notBefore(Instant start) {
        return type.lasts() && time.isBefore(start)
                ? new TimelineEvent(type, kind, subject, start, last, end, count, instances, account)
                : this;
    }

    TimelineEvent endedAt(Instant now) {
        return new TimelineEvent(type, kind, subject, time, now, Optional.of(now), count, instances, account);
    }

    TimelineEvent restrictedTo(Predicate<String> visible) {
        return new TimelineEvent(type, kind, subject, time, last, end, count, instances, account.restrictedTo(visible));
    }
}
