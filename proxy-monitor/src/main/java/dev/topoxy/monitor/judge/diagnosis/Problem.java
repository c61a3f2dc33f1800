package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A problem of an application, described for the application's operator. The texts contain untrusted names that clients
 * have chosen. The monitor saves this record by its component names, so do not rename them.
 *
 * @param subject distinguishes problems of the same kind, and stays the same while a problem lasts
 * @param title one clause that names the problem
 * @param laterTitle the title for later use, if it contains an age
 * @param text sentences with numbers, effect and advice
 * @param brief the most important of those sentences; empty if an earlier release has saved the problem
 * @param cause the sentences about the cause, for problems whose cause can drop out of sight while they last
 * @param since time when the problem began, or when Topoxy last showed the application without it
 * @param mayHaveBegunAt present if Topoxy did not see the problem begin, so that it is older than {@code since} by an
 *     unknown time. It is an estimate from the age of the waiting records, which decides about alerts, but is never shown.
 * @param command shell command that shows or fixes the problem
 * @param affects other applications that get their records later because of this problem
 * @param mentions names in the texts that may belong to other applications
 */
public record Problem(
        Kind kind,
        String subject,
        String title,
        Optional<String> laterTitle,
        String text,
        Optional<Brief> brief,
        Optional<ProblemCause> cause,
        Instant since,
        Optional<Instant> mayHaveBegunAt,
        Location location,
        Optional<String> command,
        List<String> affects,
        List<MentionedName> mentions) {

    /** Severities, most urgent first. */
    public enum Severity {
        CRITICAL,
        WARNING,
        RESTORING,
        INFO
    }

    /** How a problem relates to the other problems of its application. */
    private enum Role {
        /** Stops or slows the application, for a reason that the problem names. */
        CAUSE,
        /** Is an effect of a cause, if the application also has a problem with that role. */
        SYMPTOM,
        INDEPENDENT
    }

    /**
     * The kinds of problems, in order of precedence. An application's most important (leading) problem is the one whose
     * kind comes first here. A problem can only be an effect of a problem whose kind comes earlier.
     */
    public enum Kind {
        // The brokers or the traffic show the cause.
        LOGIN_FAILED(Role.CAUSE, Severity.CRITICAL),
        ACCESS_DENIED(Role.CAUSE, Severity.CRITICAL),
        TOPIC_MISSING(Role.CAUSE, Severity.CRITICAL),
        PARTITION_MISMATCH(Role.CAUSE, Severity.CRITICAL),
        RECORD_TOO_LARGE(Role.CAUSE, Severity.CRITICAL),
        RECORD_REJECTED(Role.CAUSE, Severity.CRITICAL),
        /** The brokers reject the requests or settings of a client, for a reason that no other kind covers. */
        REQUEST_REJECTED(Role.CAUSE, Severity.CRITICAL),
        /** The cluster cannot serve a partition or group: it lacks a leader, replicas, a disk or a coordinator. */
        BROKER_UNAVAILABLE(Role.CAUSE, Severity.CRITICAL),
        /**
         * Members subscribe to different topics. This is reported after a delay, because members also disagree for a
         * moment after a pattern has matched a new topic.
         */
        MIXED_TOPOLOGIES(Role.CAUSE, Severity.CRITICAL, DiagnosisTimeouts.TRANSIENT),
        /** The event loops of a proxy lack CPU time, or are paused again and again. */
        PROXY_SLOW(Role.CAUSE, Severity.WARNING),
        BROKER_SLOW(Role.CAUSE, Severity.WARNING),
        TRANSACTION_TIMEOUT(Role.CAUSE, Severity.CRITICAL),
        /** Threads exceed {@code max.poll.interval.ms} again and again. */
        SLOW_PROCESSING(Role.CAUSE, Severity.CRITICAL),
        /** Two clients use the same transactional id or group instance id. */
        FENCED(Role.CAUSE, Severity.CRITICAL),
        OPEN_TRANSACTION(Role.CAUSE, Severity.CRITICAL),

        // A failure repeats, or the application has ended. Only the application's log shows the cause.
        RESTART_LOOP(Role.SYMPTOM, Severity.CRITICAL),
        THREAD_LOOP(Role.SYMPTOM, Severity.CRITICAL),
        TRANSACTION_LOOP(Role.SYMPTOM, Severity.CRITICAL),
        REBALANCE_LOOP(Role.SYMPTOM, Severity.WARNING),
        INSTANCE_FAILED(Role.SYMPTOM, Severity.CRITICAL),
        STOPPED(Role.SYMPTOM, Severity.CRITICAL),

        // The application is slow.
        THROTTLED(Role.CAUSE, Severity.WARNING),
        RESTORE_STUCK(Role.CAUSE, Severity.WARNING),
        HOT_PARTITION(Role.CAUSE, Severity.WARNING, DiagnosisTimeouts.IMBALANCE),
        NO_PROGRESS(Role.SYMPTOM, Severity.CRITICAL),
        FALLING_BEHIND(Role.SYMPTOM, Severity.CRITICAL),

        // The application keeps running.
        /** Records were deleted or skipped before the application read them. */
        RECORDS_LOST(Role.INDEPENDENT, Severity.CRITICAL),
        /** A changelog no longer has what was written to it. */
        CHANGELOG_LOST(Role.INDEPENDENT, Severity.CRITICAL),
        /** Records that had been committed are processed again, without a deliberate reset. */
        RECORDS_REPEATED(Role.INDEPENDENT, Severity.CRITICAL),
        STREAM_TIME_AHEAD(Role.INDEPENDENT, Severity.CRITICAL),
        /** The brokers will soon delete unread records or committed offsets. */
        LOSS_AHEAD(Role.INDEPENDENT, Severity.CRITICAL),
        DEPLOYMENT_REFUSED(Role.INDEPENDENT, Severity.CRITICAL),
        /** A new version no longer uses state stores or repartition topics of the previous version. */
        STATE_LOST(Role.INDEPENDENT, Severity.WARNING),
        MEMBER_REMOVED(Role.SYMPTOM, Severity.WARNING),
        RECORDS_DROPPED(Role.INDEPENDENT, Severity.WARNING),
        UNEVEN_TASKS(Role.SYMPTOM, Severity.WARNING, DiagnosisTimeouts.IMBALANCE),
        RESTORING(Role.INDEPENDENT, Severity.RESTORING, DiagnosisTimeouts.TRANSIENT),
        /** A thread has died. Its instance keeps running, so Kafka Streams has replaced the thread. */
        THREAD_DIED(Role.SYMPTOM, Severity.INFO),
        DEPLOYMENT_WAITING(Role.INDEPENDENT, Severity.INFO);

        private final Role role;
        private final Severity severity;
        private final Duration reportAfter;

        Kind(Role role, Severity severity) {
            this.role = role;
            this.severity = severity;
            this.reportAfter = Duration.ZERO;
        }

        Kind(Role role, Severity severity, DiagnosisTimeouts timeout) {
            this.role = role;
            this.severity = severity;
            this.reportAfter = timeout.duration();
        }

        public Severity severity() {
            return severity;
        }

        /** Returns the time for which a problem must exist before it is reported. */
        Duration reportAfter() {
            return reportAfter;
        }

        /**
         * Returns whether a problem of this kind is an effect of the application's most important problem, which has
         * the given kind.
         */
        public boolean isEffectOf(Kind leading) {
            boolean isTimeout = this == TRANSACTION_TIMEOUT || this == SLOW_PROCESSING;
            return (role == Role.SYMPTOM || (isTimeout && leading.isExternal()))
                    && leading.role != Role.INDEPENDENT
                    && leading.outranks(this);
        }

        private boolean outranks(Kind other) {
            return compareTo(other) < 0;
        }

        /**
         * Returns whether the brokers or Topoxy are the cause, so that other applications probably have the same
         * problem.
         */
        public boolean isExternal() {
            return this == BROKER_UNAVAILABLE || this == PROXY_SLOW || this == BROKER_SLOW;
        }

        /** Returns whether another problem may turn out to be the cause of a problem of this kind. */
        public boolean isSymptom() {
            return role == Role.SYMPTOM;
        }

        /** Returns whether a problem of this kind explains why its application stops or slows down. */
        public boolean isCause() {
            return role == Role.CAUSE;
        }

        /** Returns whether a broker outage can cause a problem of this kind. */
        boolean mayFollowFromOutage() {
            return role != Role.INDEPENDENT && BROKER_UNAVAILABLE.outranks(this);
        }

        /** Returns whether a problem of this kind is a single event. An event is reported once, and has no recovery. */
        boolean isEvent() {
            return this == RECORDS_LOST || this == CHANGELOG_LOST || this == RECORDS_REPEATED || this == THREAD_DIED;
        }

        /**
         * Returns whether a problem of this kind can come and go while a measurement is near its threshold. Errors and
         * loops cannot, because their rules already wait for a repetition. A stop cannot, because its end is
         * unambiguous.
         */
        boolean mayFlap() {
            return switch (this) {
                case PROXY_SLOW, THROTTLED, RESTORE_STUCK, HOT_PARTITION, NO_PROGRESS, FALLING_BEHIND -> true;
                case STREAM_TIME_AHEAD, LOSS_AHEAD, DEPLOYMENT_REFUSED, RECORDS_DROPPED, UNEVEN_TASKS -> true;
                default -> false;
            };
        }

        /**
         * Returns whether a problem of this kind is an event whose damage remains even if the application keeps
         * running.
         */
        public boolean leavesHarm() {
            return isEvent() && role == Role.INDEPENDENT;
        }

        /** Returns whether a problem of this kind means that records are waiting. */
        boolean isAboutWaitingRecords() {
            return this == STOPPED || this == NO_PROGRESS || this == FALLING_BEHIND;
        }

        /** Returns whether a problem of this kind is over as soon as all partitions are current. */
        boolean showsInOffsets() {
            return isAboutWaitingRecords() || this == OPEN_TRANSACTION || this == RESTORING || this == RESTORE_STUCK;
        }

        /** Returns whether a problem of this kind delays the records of downstream applications. */
        public boolean delaysOthers() {
            return (role != Role.INDEPENDENT && severity == Severity.CRITICAL) || this == RESTORE_STUCK;
        }
    }

    /**
     * The place that a problem mainly affects.
     *
     * @param offset offset in the partition at which the problem starts
     * @param member id of a member
     */
    public record Location(
            Optional<String> topic,
            OptionalInt partition,
            OptionalLong offset,
            Optional<String> task,
            Optional<String> member) {

        static final Location UNKNOWN = new Location(
                Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), Optional.empty(), Optional.empty());
    }

    public static Problem of(Kind kind, String subject, String title, FindingText text, Instant since) {
        return new Problem(
                kind,
                subject,
                title,
                Optional.empty(),
                text.whole(),
                Optional.of(text.brief()),
                Optional.empty(),
                since,
                Optional.empty(),
                Location.UNKNOWN,
                Optional.empty(),
                List.of(),
                List.of());
    }

    /** Creates a problem that needs no advice. */
    public static Problem of(Kind kind, String subject, String title, String evidence, Instant since) {
        return of(kind, subject, title, FindingText.of(evidence), since);
    }

    /** Creates a problem without a subject. An application has at most one such problem of each kind. */
    public static Problem of(Kind kind, String title, FindingText text, Instant since) {
        return of(kind, "", title, text, since);
    }

    /** Returns what was observed. For a problem of an earlier release, that is the whole text, with any warning in it. */
    public String evidence() {
        return brief.map(Brief::evidence).orElse(text);
    }

    public String nextStep() {
        return brief.map(Brief::nextStep).orElse("");
    }

    public String caution() {
        return brief.map(Brief::caution).orElse("");
    }

    public Optional<String> topic() {
        return location.topic;
    }

    public OptionalInt partition() {
        return location.partition;
    }

    public OptionalLong offset() {
        return location.offset;
    }

    public Optional<String> task() {
        return location.task;
    }

    public Optional<String> member() {
        return location.member;
    }

    Problem inTopic(String name) {
        return at(new Location(Optional.of(name), partition(), offset(), task(), member()));
    }

    Problem inPartition(OptionalInt number) {
        return at(new Location(topic(), number, offset(), task(), member()));
    }

    Problem in(PartitionScoped place) {
        return inTopic(place.topic()).inPartition(OptionalInt.of(place.partition()));
    }

    Problem atOffset(long first) {
        return at(new Location(topic(), partition(), OptionalLong.of(first), task(), member()));
    }

    Problem inTask(Optional<String> id) {
        return at(new Location(topic(), partition(), offset(), id, member()));
    }

    Problem atMember(Optional<String> id) {
        return at(new Location(topic(), partition(), offset(), task(), id));
    }

    private Problem at(Location place) {
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                text,
                brief,
                cause,
                since,
                mayHaveBegunAt,
                place,
                command,
                affects,
                mentions);
    }

    /**
     * Returns a copy with a shell command. The copy has no command if the template rejects the values, which may come
     * from clients and other proxies.
     */
    public Problem withCommand(ShellCommand form, Object... values) {
        return offering(form.with(values));
    }

    /** Returns a copy with a command line. The line is dropped unless it consists only of {@link ShellCommand}s. */
    public Problem withCommands(Optional<String> line) {
        return offering(line.flatMap(ShellCommand::rebuild));
    }

    private Problem offering(Optional<String> checked) {
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                text,
                brief,
                cause,
                since,
                mayHaveBegunAt,
                location,
                checked,
                affects,
                mentions);
    }

    /**
     * Returns a copy without the command, unless Topoxy could have written that command. Use this method for a stored
     * problem, which anyone may have written.
     */
    Problem withCheckedCommand() {
        return withCommands(command);
    }

    /** Returns this problem with its evidence, but without its advice and its command, which have been followed. */
    public Problem withoutAdvice() {
        FindingText rest = FindingText.of(evidence());
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                rest.whole(),
                Optional.of(rest.brief()),
                cause,
                since,
                mayHaveBegunAt,
                location,
                Optional.empty(),
                affects,
                mentions);
    }

    /** Returns this problem with more sentences at the end of its text. */
    public Problem adding(FindingText more) {
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                Brief.join(text, more.whole()),
                brief.map(own -> own.plus(more.brief())),
                cause,
                since,
                mayHaveBegunAt,
                location,
                command,
                affects,
                mentions);
    }

    /** Returns this problem with sentences about its cause at the end of its text. */
    Problem explainedBy(ProblemCause reason) {
        return saying(findingText().then(reason.text()), Optional.of(reason));
    }

    boolean hasKnownCause() {
        return cause.filter(ProblemCause::isKnown).isPresent();
    }

    /** Returns this problem with the cause that an earlier diagnosis has found, unless it has a cause of its own. */
    Problem keepingCauseOf(Problem earlier) {
        if (hasKnownCause() || !earlier.hasKnownCause()) {
            return this;
        }
        return saying(
                withoutUnknownCause()
                        .findingText()
                        .evidence("The last known cause:")
                        .then(earlier.cause.orElseThrow().text()),
                earlier.cause);
    }

    /** Returns this problem without the sentences that admit that its cause is unknown. */
    Problem withoutUnknownCause() {
        return cause.filter(reason -> !reason.isKnown())
                .map(unknown -> saying(findingText().without(unknown.text())))
                .orElse(this);
    }

    private FindingText findingText() {
        return new FindingText(text, new Brief(evidence(), nextStep(), caution()));
    }

    /** Returns this problem with another text, which names no cause. */
    Problem saying(FindingText other) {
        return saying(other, Optional.empty());
    }

    private Problem saying(FindingText other, Optional<ProblemCause> reason) {
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                other.whole(),
                Optional.of(other.brief()),
                reason,
                since,
                mayHaveBegunAt,
                location,
                command,
                affects,
                mentions);
    }

    /** Returns a copy whose title contains an age, given the title without it. */
    Problem laterTitled(String timeless) {
        return new Problem(
                kind,
                subject,
                title,
                Optional.of(timeless),
                text,
                brief,
                cause,
                since,
                mayHaveBegunAt,
                location,
                command,
                affects,
                mentions);
    }

    /** Returns the title without the time since a stop, which would be wrong when the title is read later. */
    public String timelessTitle() {
        // Earlier releases saved no later title, and only their stops had an age.
        return laterTitle.orElse(kind == Kind.STOPPED && brief.isEmpty() ? "Stopped" : title);
    }

    /** Returns this problem with a note on how old its texts are. */
    Problem unconfirmedFor(Duration time) {
        return new Problem(
                        kind,
                        subject,
                        timelessTitle(),
                        laterTitle,
                        text,
                        brief,
                        cause,
                        since,
                        mayHaveBegunAt,
                        location,
                        command,
                        affects,
                        mentions)
                .adding(FindingText.of("Topoxy last confirmed this " + HumanReadable.duration(time) + " ago."));
    }

    /** Returns the start of this problem, or an estimate of it if Topoxy did not see the problem begin. */
    public Instant estimatedStart() {
        return mayHaveBegunAt.orElse(since);
    }

    Problem startingAt(Instant start) {
        return starting(start, Optional.empty());
    }

    Problem startingLike(Problem other) {
        return starting(other.since, other.mayHaveBegunAt);
    }

    /** Returns this problem as one that was already there at the given time, and whose start is only estimated. */
    Problem foundAt(Instant time, Instant estimatedStart) {
        return starting(time, Optional.of(estimatedStart));
    }

    private Problem starting(Instant start, Optional<Instant> estimate) {
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                text,
                brief,
                cause,
                start,
                estimate,
                location,
                command,
                affects,
                mentions);
    }

    Problem affecting(List<String> applications) {
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                text,
                brief,
                cause,
                since,
                mayHaveBegunAt,
                location,
                command,
                applications,
                mentions);
    }

    /**
     * Returns this problem with a note that its texts or its command contain a name that may belong to another
     * application, such as a transactional id.
     *
     * @param owner the application that the name belongs to, if it is known
     */
    public Problem mentioning(String name, Optional<String> owner) {
        List<MentionedName> more = Stream.concat(mentions.stream(), Stream.of(new MentionedName(name, owner)))
                .toList();
        return new Problem(
                kind,
                subject,
                title,
                laterTitle,
                text,
                brief,
                cause,
                since,
                mayHaveBegunAt,
                location,
                command,
                affects,
                more);
    }

    /**
     * Returns a copy for a user who may only see some applications. The names that belong to other applications are
     * hidden.
     */
    public Problem restrictedTo(Predicate<String> visible) {
        List<MentionedName> hidden = mentions.stream()
                .filter(mention -> mention.owner().filter(visible).isEmpty())
                .toList();
        return new Problem(
                kind,
                MentionedName.hide(hidden, subject),
                MentionedName.hide(hidden, title),
                laterTitle,
                MentionedName.hide(hidden, text),
                brief.map(own -> new Brief(
                        MentionedName.hide(hidden, own.evidence()),
                        MentionedName.hide(hidden, own.nextStep()),
                        MentionedName.hide(hidden, own.caution()))),
                cause.filter(any -> hidden.isEmpty()),
                since,
                mayHaveBegunAt,
                location,
                command.filter(words -> hidden.stream().noneMatch(mention -> mention.mayBeIn(words))),
                affects.stream().filter(visible).toList(),
                List.of());
    }

    /**
     * Returns whether this problem only says that records wait for a running consumer. Allowing a longer delay would
     * end such a problem.
     */
    public boolean isDelay() {
        return kind == Kind.FALLING_BEHIND || (kind == Kind.NO_PROGRESS && subject.equals(LagDiagnosis.BLOCKED));
    }

    /** Returns whether both describe the same problem, possibly at different times. */
    public boolean isSameAs(Problem other) {
        return kind == other.kind && subject.equals(other.subject);
    }
}
