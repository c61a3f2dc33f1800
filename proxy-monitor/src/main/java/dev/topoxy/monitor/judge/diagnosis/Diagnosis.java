package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.observe.group.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The list of rules that find problems, and the code that applies them to one snapshot of an application. It has no
 * state. {@link ProblemHistory} decides which of the problems have lasted long enough to be reported.
 */
public final class Diagnosis {

    /** Finds problems of some kinds. Has no state, and stops returning a problem within 100 seconds of the recovery. */
    @FunctionalInterface
    interface Rule {

        /** Returns the problems in no particular order. */
        List<Problem> find(Application application);
    }

    /** Rules that report what has been seen. */
    private static final List<Rule> RULES = List.of(
            // The brokers say why.
            ErrorDiagnosis::of,
            TransactionDiagnosis::of,
            // Records wait.
            LagDiagnosis::of,
            RestoreDiagnosis::of,
            // Records are lost, or count twice.
            LossDiagnosis::of,
            StreamTimeDiagnosis::of,
            // Something repeats.
            RepetitionDiagnosis::of,
            // Clients report trouble.
            MetricsDiagnosis::of,
            // A classic application has changed its topology.
            TopologyDiagnosis::of,
            // A new version does not start.
            DeploymentDiagnosis::of);

    /** Rules that conclude from missing members, which is only valid if this proxy has forgotten none. */
    private static final List<Rule> MEMBER_RULES = List.of(
            application -> RestoreDiagnosis.withRestarts(application, RestartDiagnosis.of(application)),
            StopDiagnosis::of,
            MembershipDiagnosis::of);

    /**
     * Rules for an application that is only known from the brokers. The others would guess: a restore looks like a blocked
     * thread, and a purged repartition topic like lost records.
     */
    private static final List<Rule> DISCOVERY_RULES = List.of(
            application -> LagDiagnosis.of(application).stream()
                    .filter(problem -> problem.kind() == Problem.Kind.FALLING_BEHIND)
                    .toList(),
            StopDiagnosis::of,
            // Its new instances may use this proxy.
            DeploymentDiagnosis::of);

    private Diagnosis() {}

    /**
     * Returns the problems in no particular order.
     *
     * @param membersKnown false if this proxy may have forgotten members, which is not the fault of the application
     */
    public static List<Problem> of(Application application, boolean membersKnown) {
        if (application.discovered().isPresent()) {
            return apply(DISCOVERY_RULES.stream(), application);
        }
        if (!application.observed().isComplete()) {
            // All other rules conclude something from what has not happened.
            return BrokerDiagnosis.withCauses(application, ErrorDiagnosis.of(application));
        }
        Stream<Rule> rules = Stream.concat(membersKnown ? MEMBER_RULES.stream() : Stream.empty(), RULES.stream());
        return BrokerDiagnosis.withCauses(application, apply(rules, application));
    }

    /** Returns each problem as the first rule finds it, and the records that wait without an explanation. */
    private static List<Problem> apply(Stream<Rule> rules, Application application) {
        List<Problem> found = new ArrayList<>();
        rules.forEach(rule -> found.addAll(rule.find(application).stream()
                .filter(problem -> found.stream().noneMatch(problem::isSameAs))
                .toList()));
        WaitingDiagnosis.of(application, found).ifPresent(found::add);
        return found;
    }

    /**
     * Returns the stores whose changelog starts later or ends earlier than it did.
     *
     * @param isLoss decides by the settings of the topic and its producer. A window store expects a later start.
     */
    public static List<Problem> ofShorterChangelogs(Application application, Predicate<OffsetBreak> isLoss) {
        return LossDiagnosis.ofShorterChangelogs(application, isLoss);
    }

    /** Returns whether there is evidence that the application runs and keeps up with all its partitions, or is a job between two runs. */
    public static boolean isWorking(Application application) {
        return !application.hasRecentGap()
                && (ApplicationState.of(application) == ApplicationState.BETWEEN_RUNS
                        || (runs(application) && application.offsets().isKeepingUp()));
    }

    private static boolean runs(Application application) {
        return application.hasLiveMembers()
                || (application.membership().equals(Membership.NONE)
                        && ApplicationState.of(application) == ApplicationState.RUNNING);
    }

    /** Returns whether there is evidence that no instance has run for about a minute. */
    public static boolean isStopped(Application application) {
        return new ApplicationAssessment(application).isStopped();
    }
}
