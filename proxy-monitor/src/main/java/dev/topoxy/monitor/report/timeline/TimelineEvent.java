package dev.topoxy.monitor.report.timeline;

import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.judge.diagnosis.MentionedName;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One entry in the timeline of an application, such as a rebalance, an error or a problem. An entry stands for one
 * occurrence, or for a series of repetitions. The component names are the stored format, so do not rename them.
 *
 * @param kind the kind of a problem, the name of an error, or the trigger of a rebalance; may be empty
 * @param subject distinguishes events of the same kind that are not repetitions of each other
 * @param time start of the first occurrence
 * @param last time of the last occurrence; for a problem, the last time at which it is known to have lasted
 * @param end latest time at which a proxy has seen a problem end, see {@link #hasEnded}
 * @param instances some of the instances that were involved
 * @param account the texts that describe the last occurrence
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
        /** Tasks or partitions have moved between members, although no member has joined or left. */
        REBALANCE,
        ERROR,
        /** A new version of the topology has started. */
        VERSION,
        /** A new version has waited, or was rejected. */
        DEPLOYMENT,
        /** Offsets were reset, or have vanished. */
        RESET,
        /** Records that were not committed are read again. */
        REPEAT,
        PROBLEM;

        /** Returns whether an event of this category has a start and an end. */
        public boolean lasts() {
            return this == PROBLEM || this == DEPLOYMENT;
        }

        boolean isRebalance() {
            return this == JOINED || this == LEFT || this == TIMED_OUT || this == REBALANCE;
        }
    }

    /**
     * The description of an event for the user. The texts contain untrusted names that clients have chosen.
     *
     * @param effect whether the event is a problem that is caused by another problem
     * @param command a {@link ShellCommand}. Any other text is dropped, because anyone may have written a stored
     *     timeline.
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

        /**
         * Returns a copy for a user who may only see some applications. The names that belong to other applications are
         * hidden.
         */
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

    /**
     * Returns whether a problem is known to be over. Otherwise the problem is still going on, or no proxy was running
     * to see its end.
     */
    public boolean hasEnded() {
        return end.filter(time -> !time.plus(SAME_END).isBefore(last)).isPresent();
    }

    /** Returns whether the two events are the same, or are repetitions of each other. */
    boolean isLike(TimelineEvent other) {
        return type == other.type && kind.equals(other.kind) && subject.equals(other.subject);
    }

    boolean isWithin(Duration distance, TimelineEvent other) {
        return !time.isAfter(other.last.plus(distance)) && !other.time.isAfter(last.plus(distance));
    }

    /** Returns whether both events describe the same occurrence, as seen by two proxies or in two diagnoses. */
    boolean overlaps(TimelineEvent other) {
        return isLike(other) && isWithin(MARGIN, other);
    }

    /**
     * Returns whether this is a join that the other event has as a return, or the reverse. A proxy that does not know of
     * the departure takes a return for a join.
     */
    boolean contradicts(TimelineEvent other) {
        return type == Category.JOINED
                && other.type == type
                && !isLike(other)
                && count == 1
                && !Collections.disjoint(instances, other.instances)
                && Stream.of(other.time, other.last)
                        .anyMatch(known -> Duration.between(known, time).abs().compareTo(MARGIN) <= 0);
    }

    /**
     * Returns the texts for the whole entry. The title of the last occurrence names one instance, so it is not true of
     * a series in which several have joined or left.
     */
    public Account summary() {
        if (!type.isRebalance() || count == 1 || instances.size() < 2) {
            return account;
        }
        String action = switch (type) {
            case JOINED -> kind.equals(RebalanceTrigger.RETURNED.name()) ? "came back" : "joined";
            case LEFT -> "left";
            case TIMED_OUT -> "disappeared";
            default -> "asked for a rebalance";
        };
        String text = "The last time: " + account.title + " " + account.text;
        return Account.of(account.severity, "Several instances " + action + ".", text.strip());
    }

    /**
     * Combines two events into one, with the description of the later event. In a tie, the argument counts as later.
     */
    TimelineEvent and(TimelineEvent other, int total) {
        TimelineEvent later = last.isAfter(other.last) ? this : other;
        Instant first = time.isBefore(other.time) ? time : other.time;
        Optional<Instant> lastEnd =
                Stream.concat(end.stream(), other.end.stream()).max(Comparator.naturalOrder());
        List<String> all =
                Stream.concat(instances.stream(), other.instances.stream()).toList();
        return new TimelineEvent(type, kind, subject, first, later.last, lastEnd, total, all, later.account);
    }

    TimelineEvent repeatedBy(TimelineEvent next) {
        return and(next, count + next.count);
    }

    /**
     * Returns this event with its start moved forward to the given time, if it is a problem or a deployment that began
     * earlier.
     */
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
