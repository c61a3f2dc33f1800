package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.traffic.ClientRole;
import dev.topoxy.filters.traffic.Failure;
import dev.topoxy.filters.traffic.GroupErrors;
import dev.topoxy.filters.traffic.InstanceHeartbeats;
import dev.topoxy.filters.traffic.Operation;
import dev.topoxy.filters.traffic.Throttling;
import dev.topoxy.filters.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the problems that brokers have told an application about. {@link ErrorCatalog} says what each error means. */
final class ErrorDiagnosis {
    /** A producer that gets a batch back as too large splits it, and has succeeded after this time. */
    private static final Duration RETRY = Duration.ofSeconds(3);

    private static final int REPETITIONS = 3;

    /** One cause often hits many topics. */
    private static final int MAX_PER_KIND = 3;

    /** Time in which a restarted instance gets its tasks, after the session of its predecessor. */
    private static final Duration WARM_UP = Duration.ofSeconds(90);

    private static final Duration THROTTLED_FOR = Duration.ofSeconds(15);

    /** A quota matters if clients wait for at least one part in this many of the time. */
    private static final int THROTTLED_PART = 4;

    private final Application application;
    private final GroupErrors errors;
    private final Instant now;

    private ErrorDiagnosis(Application application) {
        this.application = application;
        this.errors = application.errors();
        this.now = application.time();
    }

    static List<Problem> of(Application application) {
        ErrorDiagnosis diagnosis = new ErrorDiagnosis(application);
        List<Problem> found = new ArrayList<>();
        diagnosis.failures().forEach(problem -> addIfNew(found, problem));
        if (found.isEmpty()) {
            found.addAll(PartitionCountDiagnosis.of(application));
        }
        diagnosis.throttling().forEach(problem -> addIfNew(found, problem));
        return found;
    }

    private static void addIfNew(List<Problem> found, Problem problem) {
        if (found.stream().noneMatch(problem::isSameAs)
                && found.stream().filter(each -> each.kind() == problem.kind()).count() < MAX_PER_KIND) {
            found.add(problem);
        }
    }

    private Stream<Problem> failures() {
        return errors.failures().stream()
                .filter(failure -> !errors.hasOutlived(failure) || isUntried(failure))
                .sorted(Comparator.comparing(Failure::first))
                .flatMap(failure -> problemOf(failure).stream());
    }

    /** Returns whether the application runs again after a failed write, but has not got that far yet. */
    private boolean isUntried(Failure failure) {
        Instant survived = failure.last().plus(InstanceHeartbeats.STEADY);
        return failure.operation() == Operation.WRITE
                && Stall.of(application)
                        .filter(stuck -> stuck.since().isBefore(survived))
                        .isPresent()
                && application
                        .topicUse()
                        .lastUse(failure.topic(), TopicUse.Kind.WRITTEN)
                        .filter(survived::isBefore)
                        .isEmpty()
                && errors.instances().stream()
                        .noneMatch(each -> each.seen().isAfter(survived)
                                && each.seen().isAfter(each.joined().plus(WARM_UP)));
    }

    private Optional<Problem> problemOf(Failure failure) {
        if (failure.operation() == Operation.ASSIGNMENT) {
            return StatusDiagnosis.of(application, failure);
        }
        String instance = application.nameOf(failure.source().instance());
        return ErrorCatalog.find(failure.error())
                .filter(entry -> !isExpected(failure, entry) && isProblem(failure, entry))
                .map(entry -> new ErrorText(application.name(), failure).problem(entry.kind(), instance));
    }

    private boolean isExpected(Failure failure, ErrorCatalog.Entry entry) {
        ClientRole role = failure.source().role();
        // Kafka Streams looks for its internal topics before they are created.
        boolean looking = entry.kind() == Problem.Kind.TOPIC_MISSING
                && (role == ClientRole.ADMIN
                        || (role == ClientRole.CONSUMER && application.isInternal(failure.topic())));
        // The broker rejects the join of a changed topology until Topoxy has handed over the group.
        boolean deploying = failure.operation() == Operation.JOIN
                && entry.kind() == Problem.Kind.REQUEST_REJECTED
                && application.deployment().isPresent();
        boolean groupIsGone = failure.error().equals("GROUP_ID_NOT_FOUND") && failure.operation() != Operation.JOIN;
        // Without the purge, a repartition topic only grows.
        return looking || deploying || groupIsGone || failure.operation() == Operation.PURGE;
    }

    private boolean isProblem(Failure failure, ErrorCatalog.Entry entry) {
        return switch (entry.pattern()) {
            case LASTING ->
                !failure.succeededSince()
                        && failure.count() >= REPETITIONS
                        && !failure.last().isBefore(failure.since().plus(entry.patience()));
            case REPEATED -> failure.count() >= REPETITIONS;
            case FATAL ->
                failure.operation().precedesMembership()
                        // The next heartbeat of a running member would have ended this failure.
                        ? !failure.succeededSince() && hasPassed(InstanceHeartbeats.STEADY, failure.since())
                        : hasStruck(failure);
        };
    }

    /** A success proves little: a producer sends its other batches while its application shuts down or restarts. */
    private boolean hasStruck(Failure failure) {
        boolean unresolved = !failure.succeededSince() && hasPassed(RETRY, failure.since());
        boolean died = errors.lastSeen(failure.source().instance())
                .filter(seen -> hasPassed(InstanceHeartbeats.STEADY, seen))
                .isPresent();
        boolean loops = failure.count() > 1 && errors.hasJoinedAfter(failure.first());
        return unresolved || died || loops;
    }

    private boolean hasPassed(Duration duration, Instant since) {
        return !now.isBefore(since.plus(duration));
    }

    private Stream<Problem> throttling() {
        return errors.throttling().stream()
                .filter(period -> hasPassed(THROTTLED_FOR, period.since())
                        && period.until().isAfter(period.since().plus(THROTTLED_FOR))
                        && !hasPassed(Throttling.MAX_PAUSE, period.until())
                        && percentDelayed(period) * THROTTLED_PART >= 100)
                .map(this::throttled);
    }

    private static long percentDelayed(Throttling period) {
        return 100
                * period.delayed().toMillis()
                / Duration.between(period.since(), period.until()).toMillis();
    }

    private Problem throttled(Throttling period) {
        String instance = application.nameOf(period.source().instance());
        boolean writing = period.operation() == Operation.WRITE;
        return Problem.of(
                Problem.Kind.THROTTLED,
                period.operation().name(),
                "A quota slows down " + (writing ? "writing" : "reading"),
                "The brokers make " + instance + " wait for " + percentDelayed(period)
                        + " % of the time. Raise the quota `" + (writing ? "producer" : "consumer")
                        + "_byte_rate` or `request_percentage` of "
                        + new BrokerUser(period.source().user()).object() + " or of its client id.",
                period.since());
    }
}
