package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.Throttling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the problems that show in the errors and throttle times that brokers have returned to an application.
 * {@link ErrorCatalog} says what each error means.
 */
record ErrorDiagnosis(Application application, GroupErrors errors) {

    /** The limit on the problems of one kind. One cause often affects many topics. */
    private static final int MAX_PER_KIND = 3;

    /** A quota is reported if clients are throttled for at least a quarter of the time. This is the divisor. */
    private static final int THROTTLED_PART = 4;

    private ErrorDiagnosis(Application application) {
        this(application, application.errors());
    }

    static List<Problem> of(Application application) {
        ErrorDiagnosis diagnosis = new ErrorDiagnosis(application);
        List<Problem> found = new ArrayList<>();
        diagnosis.problems(ErrorState.HARMFUL).forEach(problem -> addIfNew(found, problem));
        if (found.isEmpty()
                && diagnosis.outages().findAny().isEmpty()
                && application.observed().isComplete()) {
            found.addAll(PartitionCountDiagnosis.of(application));
        }
        found.replaceAll(diagnosis::withRestart);
        diagnosis.throttling().forEach(problem -> addIfNew(found, problem));
        return found;
    }

    /**
     * Adds the broker outages that may explain the problems that other rules have found. A short outage is not reported
     * on its own, because it may be a normal restart of a broker.
     */
    static List<Problem> withOutages(Application application, List<Problem> found) {
        List<Problem> all = new ArrayList<>(found);
        if (found.stream().map(Problem::kind).anyMatch(Problem.Kind::mayFollowFromOutage)) {
            new ErrorDiagnosis(application).outages().forEach(problem -> addIfNew(all, problem));
        }
        return all;
    }

    /** Only a new attempt shows that the cause of an error is gone, and a stopped application makes none. */
    private Problem withRestart(Problem problem) {
        return problem.kind().isExternal() || ApplicationState.of(application) != ApplicationState.STOPPED
                ? problem
                : problem.adding(FindingText.EMPTY.nextStep(
                        "Once that is done, start the application. This problem stays until it runs again."));
    }

    private static void addIfNew(List<Problem> found, Problem problem) {
        if (found.stream().noneMatch(problem::isSameAs)
                && found.stream().filter(each -> each.kind() == problem.kind()).count() < MAX_PER_KIND) {
            found.add(problem);
        }
    }

    private Stream<Problem> outages() {
        return problems(ErrorState.RETRIED).filter(problem -> problem.kind() == Problem.Kind.BROKER_UNAVAILABLE);
    }

    private Stream<Problem> problems(ErrorState state) {
        List<Failure> failures = errors.failures().stream()
                .filter(failure -> ErrorState.of(application, failure) == state)
                .toList();
        return failures.stream()
                .filter(failure -> failures.stream().noneMatch(later -> supersedes(later, failure)))
                .sorted(Comparator.comparing(Failure::first))
                .flatMap(failure -> problemOf(failure).map(problem -> withAcls(problem, failure)).stream());
    }

    /**
     * Returns whether a later authorization error makes an earlier one obsolete. If an application starts again and is
     * denied something else, it must have got past the earlier denial.
     */
    private boolean supersedes(Failure later, Failure earlier) {
        return isDenial(earlier)
                && isDenial(later)
                && !later.succeededSince()
                && (earlier.succeededSince()
                        || (!earlier.withholdsTopic()
                                && errors.hasJoinedAfter(earlier.last())
                                && DiagnosisTimeouts.ATTEMPT.hasPassed(earlier.last(), later.last())));
    }

    private static boolean isDenial(Failure failure) {
        return AssignmentStatusDiagnosis.deniesCreation(failure)
                || ErrorCatalog.find(failure)
                        .filter(entry -> entry.kind() == Problem.Kind.ACCESS_DENIED)
                        .isPresent();
    }

    private Problem withAcls(Problem problem, Failure failure) {
        return isDenial(failure) ? MissingAcls.of(application, failure).offeredIn(problem) : problem;
    }

    private Optional<Problem> problemOf(Failure failure) {
        if (failure.operation() == Operation.ASSIGNMENT) {
            return AssignmentStatusDiagnosis.of(application, failure);
        }
        String instance = application.instances().nameOf(failure.source().instance());
        Optional<Problem> problem = ErrorCatalog.find(failure)
                .map(entry -> new ErrorText(application.name(), failure).problem(entry.kind(), instance));
        if (failure.mayHideStatus()) {
            return problem.map(unexplained -> HiddenStatusDiagnosis.of(application, failure, unexplained));
        }
        return failure.error().equals("UNRELEASED_INSTANCE_ID") && !isHeldByLivingMember(failure)
                ? heldByEarlierSession(failure, instance)
                : problem;
    }

    /**
     * Returns whether a live member holds the {@code group.instance.id} that was rejected. The error does not name that
     * member, so all members must have sent a heartbeat since the rejection.
     */
    private boolean isHeldByLivingMember(Failure failure) {
        // The member that holds the instance id may have joined after the first errors. In that case, use the time of
        // the last error.
        Instant rejected = errors.hasJoinedAfter(failure.first()) ? failure.last() : failure.first();
        List<Member> members = application.membership().members();
        return !members.isEmpty()
                && members.stream().allMatch(member -> member.lastSeen().isAfter(rejected))
                && !errors.hasJoinedAfter(failure.last())
                && !hasTimedOutSince(rejected);
    }

    private boolean hasTimedOutSince(Instant time) {
        return application.membership().rebalances().stream()
                .anyMatch(each -> each.cause() == Rebalance.Cause.TIMED_OUT
                        && !each.time().isBefore(time));
    }

    private Optional<Problem> heldByEarlierSession(Failure failure, String instance) {
        boolean isSilent = hasTimedOutSince(failure.first())
                || application.membership().members().stream()
                        .anyMatch(member -> !application.stateOf(member).isAlive());
        if (!isSilent || errors.hasJoinedAfter(failure.last())) {
            return Optional.empty();
        }
        FindingText advice = application.membership().uses(Protocol.STREAMS)
                ? FindingText.EMPTY
                        .detail(
                                "Either an instance did not close its consumer, or a thread joined again after a lost response, which"
                                        + " Kafka 4.4.0 rejects for static members.")
                        .nextStep("To wait less, lower the group's `streams.session.timeout.ms`.")
                : FindingText.EMPTY.nextStep(
                        "Find out why its instance did not close its consumer, or lower the group's"
                                + " `consumer.session.timeout.ms`.");
        return Optional.of(Problem.of(
                Problem.Kind.REQUEST_REJECTED,
                failure.error(),
                "An earlier session still holds a group.instance.id",
                FindingText.of("The consumer of " + instance + " got " + failure.error() + " "
                                + HumanReadable.plural(failure.count(), "time")
                                + ". It can join when the earlier session has ended.")
                        .then(advice),
                failure.first()));
    }

    private Stream<Problem> throttling() {
        return errors.throttling().stream()
                .filter(period -> DiagnosisTimeouts.TRANSIENT.hasPassed(period.since(), application.time())
                        && DiagnosisTimeouts.TRANSIENT.hasPassed(period.since(), period.until())
                        && !DiagnosisTimeouts.TRANSIENT.hasPassed(period.until(), application.observed())
                        && percentDelayed(period) * THROTTLED_PART >= 100)
                .map(this::throttled);
    }

    private static long percentDelayed(Throttling period) {
        return 100
                * period.delayed().toMillis()
                / Duration.between(period.since(), period.until()).toMillis();
    }

    private Problem throttled(Throttling period) {
        String instance = application.instances().nameOf(period.source().instance());
        boolean writing = period.operation() == Operation.WRITE;
        return Problem.of(
                Problem.Kind.THROTTLED,
                period.operation().name(),
                "A quota slows down " + (writing ? "writing" : "reading"),
                FindingText.of("The brokers make " + instance + " wait for " + percentDelayed(period)
                                + " % of the time.")
                        .nextStep("Raise the quota `" + (writing ? "producer" : "consumer")
                                + "_byte_rate` or `request_percentage` of "
                                + new BrokerUser(period.source().user()).object() + " or of its client id."),
                period.since());
    }
}
