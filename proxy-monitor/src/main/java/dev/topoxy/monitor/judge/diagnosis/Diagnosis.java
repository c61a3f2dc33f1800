package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.observe.group.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds the list of rules that find problems, and applies the rules to one snapshot of an application. This class has
 * no state. {@link ProblemHistory} decides which of the problems have lasted long enough to be reported.
 */
public final class Diagnosis {

    /**
     * Finds problems of certain kinds. A rule has no state, and must stop returning a problem within 100 seconds after
     * the application has recovered.
     */
    @FunctionalInterface
    interface Rule {

        /** Returns the problems in no particular order. */
        List<Problem> find(Application application);
    }

    /** The rules that do not depend on a complete list of members. */
    private static final List<Rule> RULES = List.of(
            // The brokers return errors that name the cause.
            ErrorDiagnosis::of,
            TransactionDiagnosis::of,
            // Records wait.
            LagDiagnosis::of,
            StalledTaskDiagnosis::of,
            RestoreDiagnosis::of,
            GlobalTableDiagnosis::of,
            // Records are lost or processed twice.
            LossDiagnosis::of,
            StreamTimeDiagnosis::of,
            // A failure repeats.
            RepetitionDiagnosis::of,
            // The metrics of the clients show a problem.
            MetricsDiagnosis::of,
            // An application with the classic protocol has changed its topology.
            TopologyDiagnosis::of,
            // A new version does not start.
            DeploymentDiagnosis::of);

    /**
     * The rules that draw conclusions from missing members. They are only valid if this proxy has not forgotten any
     * member.
     */
    private static final List<Rule> MEMBER_RULES = List.of(
            application -> RestoreDiagnosis.withRestarts(application, RestartDiagnosis.of(application)),
            StopDiagnosis::of,
            MembershipDiagnosis::of);

    /**
     * The rules for an application that uses no proxy, and is only known from the brokers. The other rules could only
     * guess without the traffic: a restore would look like a blocked thread, and a purged repartition topic like lost
     * records.
     */
    private static final List<Rule> DISCOVERY_RULES = List.of(
            application -> LagDiagnosis.of(application).stream()
                    .filter(problem -> problem.kind() == Problem.Kind.FALLING_BEHIND)
                    .toList(),
            StopDiagnosis::of,
            // The instances of a new version may use this proxy, even if the running instances do not.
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
            // Traffic was missed, so only report errors. All other rules draw conclusions from the absence of traffic.
            return BrokerDiagnosis.withCauses(application, ErrorDiagnosis.of(application));
        }
        Stream<Rule> rules = Stream.concat(membersKnown ? MEMBER_RULES.stream() : Stream.empty(), RULES.stream());
        List<Problem> found = apply(rules, application).stream()
                .map(problem -> GlobalTableDiagnosis.withCause(problem, application))
                .toList();
        return BrokerDiagnosis.withCauses(application, found);
    }

    /**
     * Applies the rules in order. If several rules find the same problem, the first result is kept. Finally adds a
     * problem for waiting records that no rule has explained.
     */
    private static List<Problem> apply(Stream<Rule> rules, Application application) {
        List<Problem> found = new ArrayList<>();
        rules.forEach(rule -> {
            List<Problem> more = new ArrayList<>(rule.find(application));
            more.removeIf(problem -> found.stream().anyMatch(problem::isSameAs));
            found.addAll(more);
        });
        WaitingDiagnosis.of(application, found).ifPresent(found::add);
        return found;
    }

    /**
     * Returns a problem for each state store whose changelog has lost records at its start or at its end.
     *
     * @param isLoss decides from the settings of the topic and its producer whether the store needed the records. For
     *     example, it is normal that the changelog of a window store loses its oldest records.
     */
    public static List<Problem> ofShorterChangelogs(Application application, Predicate<OffsetBreak> isLoss) {
        return LossDiagnosis.ofShorterChangelogs(application, isLoss);
    }

    /**
     * Returns whether there is evidence that the application runs and keeps up with all its partitions, or that it is a
     * periodic job between two runs.
     */
    public static boolean isWorking(Application application) {
        return !application.hasRecentGap()
                && application.restores().unconfirmedTables().isEmpty()
                && (ApplicationState.of(application) == ApplicationState.BETWEEN_RUNS
                        || (runs(application) && application.offsets().isKeepingUp()));
    }

    private static boolean runs(Application application) {
        return application.hasLiveMembers()
                || (application.membership().equals(Membership.NONE)
                        && ApplicationState.of(application) == ApplicationState.RUNNING);
    }

    /** Returns whether there is evidence that no instance processes records, not even one that uses no proxy. */
    public static boolean runsNowhere(Application application) {
        return new ApplicationAssessment(application).runsNowhere();
    }

    /** Returns whether there is evidence that all instances have been down for about a minute. */
    public static boolean isStopped(Application application) {
        return new ApplicationAssessment(application).isStopped();
    }
}
