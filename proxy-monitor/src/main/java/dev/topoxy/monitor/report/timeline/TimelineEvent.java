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
 * One entry in the timeline of an application, such as a rebalance, an error or a problem. The time and the words of an
 * entry never change. Later occurrences are only counted: they extend {@code last}, {@code count} and {@code instances}.
 * The component names are the stored format, so do not rename them.
 *
 * @param kind the kind of a problem, the name of an error, or the trigger of a rebalance; may be empty
 * @param subject distinguishes events of the same kind that are not repetitions of each other
 * @param time start of the first occurrence
 * @param last time of the last occurrence; for a problem, the last time at which it is known to have lasted
 * @param end when the last occurrence of a problem ended, see {@link #hasEnded}
 * @param instances some of the instances that were involved
 * @param account the words that describe the first occurrence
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
        Account account,
        Optional<Provenance> provenance) {

    /** Proxies agree on the time of an event within this margin. */
    static final Duration MARGIN = Duration.ofSeconds(2);

    /** Proxies notice the start or the end of a problem within this time of each other. */
    private static final Duration SAME_MOMENT = Duration.ofSeconds(30);

    /**
     * The subject of a change has this prefix, an id, and the subject of the incident. A change is stored as an event
     * with a subject of its own, because a proxy of 0.10.0 neither drops such an event nor merges it with another.
     */
    private static final String CHANGE = "\nchange ";

    /** Orders the words that proxies have written about the same moment. The first ones stay. */
    private static final Comparator<TimelineEvent> PRECEDENCE = Comparator.comparing(
                    (TimelineEvent event) -> !event.known().shown())
            // Words that have been shown become a change if they lose, and a change cannot precede its incident.
            .thenComparing(event -> event.known().shown() ? event.time() : Instant.MAX)
            .thenComparing(event -> event.known().writtenAt().orElse(Instant.MAX))
            .thenComparing(TimelineEvent::time)
            .thenComparing(event -> event.account.title + event.account.text);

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

    /** Creates an entry whose facts do not change, so that no further entry can follow it. */
    public TimelineEvent(
            Category type,
            String kind,
            String subject,
            Instant time,
            Instant last,
            Optional<Instant> end,
            int count,
            List<String> instances,
            Account account) {
        this(
                type,
                kind,
                subject,
                time,
                last,
                end,
                count,
                instances,
                account,
                Optional.of(Provenance.of(time, List.of())));
    }

    /**
     * Returns whether a problem is known to be over. Otherwise the problem is still going on, or no proxy was running
     * to see its end.
     */
    public boolean hasEnded() {
        return end.filter(time -> !time.plus(SAME_MOMENT).isBefore(last)).isPresent();
    }

    /**
     * Returns the time of which the words speak. A problem or a series of errors is only described once it has lasted
     * for a while, with the names and figures of that later time.
     */
    public Instant writtenAt() {
        boolean isDescribedLater = isChange() || type.lasts() || type == Category.ERROR;
        return known().writtenAt()
                .filter(written -> isDescribedLater && written.isAfter(time))
                .orElse(time);
    }

    Provenance known() {
        return provenance.orElse(Provenance.UNKNOWN);
    }

    /** Returns whether this entry continues an {@link Incident}, instead of beginning one. */
    boolean isChange() {
        return subject.startsWith(CHANGE);
    }

    /** Returns whether this change is about the same thing as a first entry, and falls into its time. */
    boolean mayBeChangeOf(TimelineEvent first) {
        return type == first.type
                && kind.equals(first.kind)
                && subject.substring(subject.indexOf('\n', 1) + 1).equals(first.subject)
                && !time.isBefore(first.time)
                && !time.isAfter(first.last.plus(SAME_MOMENT));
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
                && Stream.of(other.time, other.last).anyMatch(known -> isNear(known, time, MARGIN));
    }

    boolean hasSameWords(TimelineEvent other) {
        return account.title.equals(other.account.title) && account.text.equals(other.account.text);
    }

    /** Returns whether both entries have the same words, and give them the same time, to the second. */
    boolean saysSameAs(TimelineEvent other) {
        return hasSameWords(other)
                && writtenAt().getEpochSecond() == other.writtenAt().getEpochSecond();
    }

    /** Returns whether both entries have ended, at the same moment. */
    boolean isEndOf(TimelineEvent other) {
        return hasEnded() && other.hasEnded() && isNear(last, other.last, SAME_MOMENT);
    }

    private static boolean isNear(Instant one, Instant other, Duration distance) {
        return Duration.between(one, other).abs().compareTo(distance) <= 0;
    }

    /**
     * Returns the words to show. Releases up to 0.10.0 stored a series with the words of its last occurrence. They name
     * one instance, which may not have existed when the series began.
     */
    public Account summary() {
        if (known().writtenAt().isPresent() || !type.isRebalance() || count == 1 || instances.size() < 2) {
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

    /** Returns whether these words stay, rather than those that another proxy has written about the same moment. */
    boolean goesBefore(TimelineEvent other) {
        return PRECEDENCE.compare(this, other) < 0;
    }

    /** Returns this entry, with the time and the words of another proxy's entry for the same thing if those go first. */
    TimelineEvent orWordsOf(TimelineEvent other) {
        boolean staysAsItIs = isNear(time, other.time, SAME_MOMENT)
                ? !other.goesBefore(this) || (known().shown() && saysSameAs(other))
                : time.isBefore(other.time);
        if (staysAsItIs) {
            return this;
        }
        Optional<Provenance> taken = other.provenance.map(its -> its.withShown(its.shown(), known().endShown()));
        return new TimelineEvent(type, kind, subject, other.time, last, end, count, instances, other.account, taken);
    }

    /**
     * Returns this entry with the duration, the end and the instances of a later or longer view of it.
     *
     * @param total how many occurrences the entry now stands for. A lower number than before is ignored.
     */
    TimelineEvent extendedBy(TimelineEvent other, int total) {
        int occurrences = Math.max(count, total);
        List<String> all =
                Stream.concat(instances.stream(), other.instances.stream()).toList();
        Instant latest = Collections.max(List.of(last, other.last));
        boolean knowsEnd = hasEnded() && count == occurrences && isNear(last, latest, SAME_MOMENT);
        boolean otherKnowsEnd =
                other.hasEnded() && other.count >= occurrences && isNear(other.last, latest, SAME_MOMENT);
        if (!knowsEnd && !otherKnowsEnd) {
            return tallied(latest, Optional.empty(), occurrences, all, false);
        }
        // As with the words, an end that has been shown stays, and otherwise the earlier one.
        boolean keepsEnd = knowsEnd
                && (!otherKnowsEnd || known().endShown() || (!other.known().endShown() && !other.last.isBefore(last)));
        TimelineEvent ended = keepsEnd ? this : other;
        return tallied(ended.last, ended.end, occurrences, all, ended.known().endShown());
    }

    private TimelineEvent tallied(
            Instant until, Optional<Instant> over, int occurrences, List<String> involved, boolean endShown) {
        Optional<Provenance> next = provenance.map(own -> own.withShown(own.shown(), endShown));
        return new TimelineEvent(type, kind, subject, time, until, over, occurrences, involved, account, next);
    }

    /** Returns this problem, ended at the last time at which it is known to have lasted. */
    TimelineEvent ended() {
        return hasEnded() ? this : tallied(last, Optional.of(last), count, instances, false);
    }

    /**
     * Returns the words of this entry as a further entry of an incident.
     *
     * @param id tells the changes of the incident apart, and is the same at every proxy
     */
    TimelineEvent asChangeOf(TimelineEvent first, int id, Instant writtenAt) {
        // The time links a change to its first entry, and a rebalance may be over long before its change is written.
        Instant at = type.lasts() ? writtenAt : time;
        String marked = CHANGE + Integer.toHexString(id) + "\n" + first.subject;
        Provenance own = new Provenance(Optional.of(writtenAt), known().facts(), known().shown(), false);
        return new TimelineEvent(
                first.type, first.kind, marked, at, at, Optional.empty(), 1, instances, account, Optional.of(own));
    }

    /** Returns the line that is shown at the start of an incident that was described later. */
    TimelineEvent heading() {
        return with(Account.of(account.severity, account.title, ""), Optional.of(Provenance.of(time, List.of())))
                .shown();
    }

    /** Returns this event as a diagnosis has found it at the given time. */
    TimelineEvent foundAt(Instant now, List<Integer> facts) {
        return with(account, Optional.of(Provenance.of(now, facts)));
    }

    /** Returns this entry after a user has been given it. */
    TimelineEvent shown() {
        return with(account, Optional.of(known().withShown(true, hasEnded())));
    }

    /** Returns this event with its start moved forward to the given time, if it began earlier. */
    TimelineEvent notBefore(Instant start) {
        return time.isBefore(start)
                ? new TimelineEvent(type, kind, subject, start, last, end, count, instances, account, provenance)
                : this;
    }

    TimelineEvent restrictedTo(Predicate<String> visible) {
        return with(account.restrictedTo(visible), provenance);
    }

    private TimelineEvent with(Account words, Optional<Provenance> origin) {
        return new TimelineEvent(type, kind, subject, time, last, end, count, instances, words, origin);
    }
}
