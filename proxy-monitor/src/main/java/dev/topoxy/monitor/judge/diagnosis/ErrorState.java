package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.broker.BrokerObstacles;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.InstanceHeartbeats;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;

/**
 * Whether an error that the brokers have returned to an application is harmless, still being retried, harmful or over.
 * The diagnosis and the timeline both use this classification, so that they agree.
 */
public enum ErrorState {
    /** The error is part of normal operation, is too recent to matter, or the client has recovered from it. */
    HARMLESS,
    /** Clients keep retrying in vain, but not yet for longer than a broker needs to restart. */
    RETRIED,
    /** The error keeps the application from working. */
    HARMFUL,
    /** The application has since run without the error, or the brokers whose outage caused the error are back. */
    OVER;

    private static final int REPETITIONS = 3;

    public static ErrorState of(Application application, Failure failure) {
        boolean isWithheld = isStillWithheld(application, failure);
        if ((!isWithheld && hasRunSince(application, failure.last())) || hasEndedWithOutage(application, failure)) {
            return OVER;
        }
        if (failure.operation() == Operation.ASSIGNMENT) {
            return AssignmentStatusDiagnosis.of(application, failure).isPresent() ? HARMFUL : HARMLESS;
        }
        if (failure.mayHideStatus() && failure.count() >= REPETITIONS) {
            return HARMFUL;
        }
        return ErrorCatalog.find(failure)
                .filter(entry -> !isExpected(application, failure, entry))
                .map(entry -> switch (entry.pattern()) {
                    case FATAL ->
                        keepsLosingRecords(failure) || isFatal(application, failure, entry) ? HARMFUL : HARMLESS;
                    case LASTING ->
                        isWithheld && isUnresolved(application, failure, entry) ? HARMFUL : ofRetries(failure, entry);
                    case REPEATED -> failure.count() >= REPETITIONS ? HARMFUL : HARMLESS;
                })
                .orElse(HARMLESS);
    }

    /**
     * Returns whether a consumer is still running without a topic that it subscribed to at its last join, because the
     * brokers have not returned that topic.
     */
    private static boolean isStillWithheld(Application application, Failure failure) {
        if (!failure.withholdsTopic() || failure.succeededSince()) {
            return false;
        }
        TopicUse use = application.topicUse();
        String instance = failure.source().instance();
        Instant subscribed =
                use.lastUse(failure.topic(), TopicUse.Kind.SUBSCRIBED).orElse(Instant.MIN);
        return use.size(failure.topic())
                        .filter(size -> size.seen().isAfter(failure.since()))
                        .isEmpty()
                && !hasEnded(application, instance)
                && application.errors().instances().stream()
                        .anyMatch(each -> each.instance().equals(instance)
                                && !each.joined().isAfter(subscribed));
    }

    private static boolean isUnresolved(Application application, Failure failure, ErrorCatalog.Entry entry) {
        return !failure.succeededSince() && entry.timeout().hasPassed(failure.since(), application.observed());
    }

    /**
     * Returns whether an instance has run steadily since the given time. An instance that was already running must run
     * for longer, because it may first have to take over the failing task.
     */
    private static boolean hasRunSince(Application application, Instant time) {
        return application.errors().instances().stream()
                .flatMap(instance -> instance.steady().stream())
                .anyMatch(run -> run.from().isAfter(time) || DiagnosisTimeouts.TAKEOVER.hasPassed(time, run.to()));
    }

    /**
     * Returns whether an error was caused by a broker outage that is over. This check is needed because a client that
     * has given up or hangs never sends a request that would show the recovery.
     */
    private static boolean hasEndedWithOutage(Application application, Failure failure) {
        BrokerObstacles obstacles = application.obstacles();
        return obstacles.lastReturn().filter(failure.first()::isBefore).isPresent()
                && obstacles.outages().stream()
                        .allMatch(later -> DiagnosisTimeouts.OUTAGE.hasPassed(failure.last(), later.since()))
                && DiagnosisTimeouts.TRANSIENT.hasPassed(failure.last(), application.observed())
                && ErrorCatalog.find(failure)
                        .filter(entry -> entry.kind() == Problem.Kind.BROKER_UNAVAILABLE)
                        .isPresent();
    }

    private static ErrorState ofRetries(Failure failure, ErrorCatalog.Entry entry) {
        if (failure.succeededSince()
                || failure.count() < REPETITIONS
                || !DiagnosisTimeouts.TRANSIENT.hasPassed(failure.since(), failure.last())) {
            return HARMLESS;
        }
        return entry.timeout().hasPassed(failure.since(), failure.last()) ? HARMFUL : RETRIED;
    }

    /**
     * Returns whether the brokers keep rejecting records that their producer does not send again. Other writes may
     * succeed in between, if the application ignores the error.
     */
    static boolean keepsLosingRecords(Failure failure) {
        return failure.operation() == Operation.WRITE
                && failure.count() >= REPETITIONS
                && ErrorCatalog.find(failure)
                        .filter(entry -> entry.pattern() == ErrorCatalog.Pattern.FATAL)
                        .filter(entry -> entry.kind() == Problem.Kind.RECORD_REJECTED
                                || (entry.kind() == Problem.Kind.RECORD_TOO_LARGE && !maySplit(failure)))
                        .isPresent();
    }

    /** Returns whether the producer may split the rejected batch, and send its records again. */
    private static boolean maySplit(Failure failure) {
        return failure.error().equals("MESSAGE_TOO_LARGE") && !failure.target().isOneRecord();
    }

    private static boolean isFatal(Application application, Failure failure, ErrorCatalog.Entry entry) {
        boolean unresolved = isUnresolved(application, failure, entry);
        // A producer only gives up when it has split a batch down to one record, which is a failure of its own.
        if (unresolved || failure.operation().precedesMembership() || maySplit(failure)) {
            return unresolved;
        }
        // A later success proves little, because a producer still sends its other batches while its application shuts
        // down or restarts.
        boolean restarts = failure.count() > 1
                && application.errors().hasJoinedAfter(failure.first())
                && !hasRunSince(application, failure.first());
        return restarts || hasEnded(application, failure.source().instance());
    }

    /** Returns whether an instance was in the group before, and no longer has a live member. */
    private static boolean hasEnded(Application application, String instance) {
        List<Member> alive = application.membership().members().stream()
                .filter(member -> application.stateOf(member).isAlive() && !hasFailed(application, member))
                .toList();
        List<InstanceHeartbeats> known = application.errors().instances().stream()
                .filter(each -> each.instance().equals(instance))
                .toList();
        return application.observed().isComplete()
                && !known.isEmpty()
                && known.stream().noneMatch(each -> alive.stream().anyMatch(each::includes));
    }

    /**
     * Returns whether the metrics show that a member's process has failed. A classic member does not leave the group in
     * that case, so the metrics show the failure sooner than the missing heartbeats do.
     */
    private static boolean hasFailed(Application application, Member member) {
        return application.metrics().processes().stream()
                .filter(process -> process.state() == ApplicationMetrics.State.FAILED)
                .anyMatch(process ->
                        member.processId().filter(process.processId()::equals).isPresent());
    }

    private static boolean isExpected(Application application, Failure failure, ErrorCatalog.Entry entry) {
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
        // The coordinator returns this while it completes the previous transaction, which is normal if they commit.
        boolean committing = failure.error().equals("CONCURRENT_TRANSACTIONS")
                && application.errors().transactions().lastCommit().stream()
                        .anyMatch(commit -> !DiagnosisTimeouts.TRANSIENT.hasPassed(commit, failure.last()));
        // A failed purge does not stop the application. It only lets the repartition topic grow.
        return looking || deploying || groupIsGone || committing || failure.operation() == Operation.PURGE;
    }
}
