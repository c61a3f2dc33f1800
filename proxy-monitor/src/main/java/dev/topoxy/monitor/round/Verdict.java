package dev.topoxy.monitor.round;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.judge.risk.RiskReport;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The result of one diagnosis of one application. It holds a snapshot of the application, the problems and risks that
 * were found, and how much of the application this proxy can see. The application's status is derived from this data.
 * Immutable.
 *
 * @param diagnosedAt empty if the application has not been diagnosed
 * @param whyNotKnownToWork why there is no evidence that the application works, as sentences for the user
 * @param isCurrent false if the problems come from an earlier diagnosis, and so do not decide the status
 * @param isStopped whether no instance runs; always false while this proxy may have missed members
 */
public record Verdict(
        Snapshot snapshot,
        Optional<Instant> diagnosedAt,
        Optional<String> whyNotKnownToWork,
        boolean isCurrent,
        boolean isStopped,
        Findings findings,
        Visibility visibility) {

    /** How an application is doing, most urgent first. */
    public enum Status {
        CRITICAL,
        WARNING,
        RESTORING,
        /**
         * No problem was found, but there is no evidence that the application keeps up with its input. An application
         * also has this status while its diagnosis fails or is overdue.
         */
        UNKNOWN,
        HEALTHY
    }

    /** The packed snapshot of an application, beside those of its facts that are needed too often to unpack it. */
    public record Snapshot(
            String name,
            DeclaredLimits declaredLimits,
            Set<String> inputs,
            Set<String> topics,
            int learnedDurations,
            Supplier<Application> whole) {

        static Snapshot packed(Application application, ApplicationTopics topics) {
            return of(application, topics, Packed.of(application));
        }

        private static Snapshot plain(Application application) {
            return of(application, TopicDirectory.withoutStore(application, Optional.empty()), () -> application);
        }

        private Snapshot unpacked() {
            Application application = whole.get();
            return new Snapshot(name, declaredLimits, inputs, topics, learnedDurations, () -> application);
        }

        private static Snapshot of(Application application, ApplicationTopics topics, Supplier<Application> whole) {
            return new Snapshot(
                    application.name(),
                    application.declaredLimits(),
                    application.topicUse().inputs(),
                    topics.uses().stream().map(ApplicationTopics.Use::topic).collect(Collectors.toUnmodifiableSet()),
                    application.offsets().learned().size(),
                    whole);
        }

        @Override
        public String toString() {
            return whole.get().toString();
        }
    }

    /**
     * The problems and risks of an application. The most important problem comes first.
     *
     * @param ignored the problems that the operator has declared normal
     * @param steady the reported problems, with texts that only change every few minutes
     * @param inherited the problems that were already reported before this proxy started, according to its saved state
     * @param exported the kinds of problems that the metrics show. These are the reported kinds, and recent losses or
     *     repeats of records, which stay for longer so that alerts can fire.
     * @param risks all risks, including those that the operator has declared normal
     * @param inputRetention the shortest known retention time of the application's input topics
     */
    public record Findings(
            List<Problem> reported,
            List<Problem> ignored,
            List<Problem> steady,
            List<Problem> inherited,
            List<Kind> exported,
            RiskReport risks,
            Optional<Duration> inputRetention) {

        static final Findings NONE =
                new Findings(List.of(), List.of(), List.of(), List.of(), List.of(), RiskReport.NONE, Optional.empty());

        private Findings restrictedTo(Predicate<String> names) {
            UnaryOperator<List<Problem>> hide =
                    all -> all.stream().map(each -> each.restrictedTo(names)).toList();
            return new Findings(
                    hide.apply(reported),
                    hide.apply(ignored),
                    hide.apply(steady),
                    hide.apply(inherited),
                    exported,
                    risks,
                    inputRetention);
        }

        private Findings withRisks(RiskReport other) {
            return new Findings(reported, ignored, steady, inherited, exported, other, inputRetention);
        }
    }

    /**
     * How much this proxy sees of an application.
     *
     * @param isFollowed false if this proxy is a sidecar that only knows the application while a user is looking at it
     * @param isOnlyListed whether the group is only known from the brokers' list of groups. Such a group may never have
     *     used a proxy, so it must raise no alert.
     * @param exported selects the partitions whose metrics this proxy exports. No other proxy counts them.
     * @param whyIncomplete why instances of the application may be missing if they use other proxies
     * @param whyNoMetrics why the application's clients report no metrics
     */
    public record Visibility(
            boolean isFollowed,
            boolean isOnlyListed,
            UnaryOperator<GroupOffsets> exported,
            Optional<String> whyIncomplete,
            Optional<String> whyNoMetrics) {

        static final Visibility NONE =
                new Visibility(false, false, all -> GroupOffsets.NONE, Optional.empty(), Optional.empty());

        Visibility withoutFigures(String reason) {
            return new Visibility(isFollowed, isOnlyListed, NONE.exported, whyIncomplete, Optional.of(reason));
        }
    }

    /** Returns the result for an application that has not been diagnosed. */
    public static Verdict unknown(Application application, String reason) {
        return unknown(application, reason, Visibility.NONE);
    }

    static Verdict unknown(Application application, String reason, Visibility visibility) {
        Visibility blind = visibility.withoutFigures(reason);
        return new Verdict(
                Snapshot.plain(application), Optional.empty(), Optional.of(reason), false, false, Findings.NONE, blind);
    }

    /** Returns this result marked as outdated, for use when the next diagnosis has failed or is overdue. */
    Verdict outdated(String reason) {
        return new Verdict(snapshot, diagnosedAt, Optional.of(reason), false, false, findings, visibility);
    }

    /** Returns a copy that takes little memory. It keeps the problems, and drops the snapshot and the risks. */
    Verdict withoutFigures(String reason) {
        Snapshot blank = Snapshot.plain(Application.blank(name(), application().time()));
        Findings problems = findings.withRisks(RiskReport.unchecked(reason));
        Visibility blind = visibility.withoutFigures(reason);
        return new Verdict(blank, diagnosedAt, Optional.of(reason), isCurrent, isStopped, problems, blind);
    }

    /** Returns a result whose problems only name the applications that match. */
    public Verdict restrictedTo(Predicate<String> names) {
        Findings visible = findings.restrictedTo(names);
        return visible.equals(findings)
                ? this
                : new Verdict(snapshot, diagnosedAt, whyNotKnownToWork, isCurrent, isStopped, visible, visibility);
    }

    public String name() {
        return snapshot.name;
    }

    /** Unpacks the snapshot. Keep the verdict rather than the result; {@link Packed} says why. */
    public Application application() {
        return snapshot.whole.get();
    }

    /** Returns a copy that keeps its snapshot unpacked, for a reader that passes over all applications many times. */
    public Verdict unpacked() {
        return new Verdict(
                snapshot.unpacked(), diagnosedAt, whyNotKnownToWork, isCurrent, isStopped, findings, visibility);
    }

    /** Returns the reported problems, the most important one first. */
    public List<Problem> problems() {
        return findings.reported;
    }

    public Status status() {
        if (!isCurrent) {
            return Status.UNKNOWN;
        }
        Severity worst = Severity.INFO;
        for (Problem problem : problems()) {
            Severity severity = problem.kind().severity();
            worst = severity.compareTo(worst) < 0 ? severity : worst;
        }
        return switch (worst) {
            case CRITICAL -> Status.CRITICAL;
            case WARNING -> Status.WARNING;
            case RESTORING -> Status.RESTORING;
            case INFO -> whyNotKnownToWork.isEmpty() ? Status.HEALTHY : Status.UNKNOWN;
        };
    }

    /** Returns the reason if the status is unknown. */
    public Optional<String> whyUnknown() {
        return status() == Status.UNKNOWN ? whyNotKnownToWork : Optional.empty();
    }

    /** Returns the risks, which do not change the status. */
    public RiskReport risks() {
        return findings.risks.without(snapshot.declaredLimits::ignores);
    }

    /** Returns the risks that the operator has declared normal. */
    public List<Risk> ignoredRisks() {
        return findings.risks.risks().stream()
                .filter(risk -> snapshot.declaredLimits.ignores(risk.kind()))
                .toList();
    }

    /**
     * Returns the partitions whose metrics this proxy exports. Returns no partitions if this result is outdated,
     * because a metric cannot show that its value is old.
     */
    public GroupOffsets offsetsHere() {
        return isCurrent ? visibility.exported.apply(application().offsets()) : GroupOffsets.NONE;
    }

    /**
     * Returns whether the lag in the partitions that this proxy exports is normal for the application. For example, the
     * application is a job between two runs, or the lag is within the delay that the operator allows.
     */
    public boolean isLagNormal() {
        GroupOffsets offsets = offsetsHere();
        boolean isExpected = offsets.usualPause().isPresent()
                || offsets.age()
                        .flatMap(age -> snapshot.declaredLimits.maxDelay().filter(max -> age.compareTo(max) <= 0))
                        .isPresent();
        return (isExpected && whyNotKnownToWork.isEmpty())
                || findings.ignored.stream().anyMatch(problem -> problem.kind().delaysOthers());
    }
}
