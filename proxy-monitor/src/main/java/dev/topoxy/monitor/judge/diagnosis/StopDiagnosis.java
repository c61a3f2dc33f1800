package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.observe.group.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Reports an application without live members as stopped, hanging, silent or cut off from its brokers, according to its
 * {@link ApplicationState}. A stop is only a problem if records wait, or may wait.
 */
record StopDiagnosis(Application application, GroupOffsets offsets, ApplicationAssessment evidence) {

    /** The subject of the problem that no instance sends heartbeats. */
    static final String SILENT = "silent";

    static List<Problem> of(Application application) {
        return new StopDiagnosis(application, application.offsets(), new ApplicationAssessment(application))
                .find().stream().toList();
    }

    private Optional<Problem> find() {
        return switch (evidence.state()) {
            case CUT_OFF -> evidence.isRestartOver() ? evidence.brokerWait().map(this::cutOff) : Optional.empty();
            case HANGING -> Optional.of(hang());
            case SILENT -> waiting().map(this::silence);
            case STOPPED -> wouldHideOlderRecords() ? Optional.empty() : stop();
            // A pause that the operator has declared still creates a problem, so that it is listed among the ignored
            // problems.
            case BETWEEN_RUNS ->
                application.declaredLimits().maxStopped().isPresent() && evidence.isRestartOver()
                        ? stop()
                        : Optional.empty();
            case RUNNING, FINISHED, OFFSETS_ONLY, UNKNOWN -> Optional.empty();
        };
    }

    /**
     * Returns whether reporting a stop would hide records that were already too old when the application stopped. A
     * stop within its declared limit is ignored. If the runs of a job keep failing, {@link WaitingDiagnosis} must
     * report the old records instead.
     */
    private boolean wouldHideOlderRecords() {
        Duration away = Duration.between(evidence.goneSince(), application.time());
        Duration ageAtStop = offsets.age().orElse(Duration.ZERO).minus(away);
        return application
                .declaredLimits()
                .maxStopped()
                .filter(max -> away.compareTo(max) <= 0 && ageAtStop.compareTo(max) > 0)
                .isPresent();
    }

    /**
     * Returns the problem of an application that is cut off from a broker. {@link BrokerDiagnosis} replaces this
     * problem if it knows what is wrong with the broker.
     */
    private Problem cutOff(BrokerWait wait) {
        String title = "The application " + (wait.isOver() ? "was" : "is") + " cut off from " + wait.broker();
        FindingText text =
                FindingText.of("No heartbeat or commit has got through for " + timeSince(evidence.goneSince()) + ".");
        return Problem.of(Kind.BROKER_UNAVAILABLE, title, text.then(wait.advice()), evidence.goneSince());
    }

    /**
     * Returns the problem of a hanging application. It continues the "blocked" problem of {@link LagDiagnosis}, which
     * that class no longer finds once the last member is gone.
     */
    private Problem hang() {
        FindingText text = howItHangs(evidence.lastInstance().orElse("It"));
        Optional<Stall> stall = Stall.of(application);
        if (stall.isEmpty()) {
            String members = application.membership().isPlainConsumer() ? "consumers" : "threads";
            return blocked("All " + members + " have left the group", text, evidence.goneSince());
        }
        Instant since = stall.get().since();
        FindingText wait = FindingText.of("Nothing was committed for " + timeSince(since) + ".");
        return stall.get().locate(blocked("Blocked at " + stall.get().position(), wait.then(text), since), application);
    }

    private Problem silence(FindingText waiting) {
        FindingText text = waiting.then(howItEnded(evidence.lastInstance().orElse("One instance")));
        return Problem.of(Kind.NO_PROGRESS, SILENT, "No instance sends heartbeats", text, evidence.goneSince());
    }

    private static Problem blocked(String title, FindingText text, Instant since) {
        return Problem.of(Kind.NO_PROGRESS, LagDiagnosis.BLOCKED, title, text, since);
    }

    private FindingText howItHangs(String instance) {
        if (!evidence.hasLeft()) {
            return FindingText.of(instance + " has stopped its heartbeats, but is still connected.")
                    .nextStep(Advice.HANG);
        } else if (evidence.hasLeftWith(RebalanceTrigger.UNSUBSCRIBED)) {
            return FindingText.of(instance + " has unsubscribed from its topics, but still runs.")
                    .nextStep(Advice.HANG);
        }
        return evidence.hasLeftWith(RebalanceTrigger.POLL_TIMEOUT)
                ? FindingText.of(instance + " has left the group, because it did not poll within max.poll.interval.ms.")
                        .nextStep(Advice.HANG)
                : FindingText.of(
                                instance
                                        + " has left the group, but still runs. It did not poll within max.poll.interval.ms, or has unsubscribed.")
                        .nextStep("Its log says which, and a thread dump shows where it hangs.");
    }

    private Optional<Problem> stop() {
        return waiting().map(this::stopped).map(this::withAdvice);
    }

    private Problem stopped(FindingText text) {
        Instant since = evidence.goneSince();
        return evidence.stoppedAt()
                .map(time -> Problem.of(Kind.STOPPED, "Stopped " + timeSince(time) + " ago", text, since)
                        .laterTitled("Stopped"))
                .orElseGet(() -> Problem.of(Kind.STOPPED, "No instance is reading", text, since));
    }

    /** Returns a sentence about the waiting records, or empty if they do not justify an alarm. */
    private Optional<FindingText> waiting() {
        // Records still wait in a partition whose leader does not respond, as long as its committed offset stands.
        List<Backlog> backlogs = offsets.partitions().stream()
                .flatMap(each -> each.minimumBacklog().stream())
                .toList();
        if (backlogs.stream().noneMatch(Backlog::holdsRecords)) {
            return missesUncountedRecords()
                    ? Optional.of(FindingText.of("It is unknown how many records wait."))
                    : Optional.empty();
        }
        long records = backlogs.stream().mapToLong(Backlog::records).sum();
        String bound =
                application.discovered().isPresent() ? "About " : offsets.lag().isEmpty() ? "At least " : "";
        String oldest = offsets.age()
                .filter(age -> age.toSeconds() > 0)
                .map(age -> "The oldest has waited " + LagDiagnosis.waited(age, offsets.mayBeOlder()) + ".")
                .orElse("");
        return Optional.of(
                FindingText.of(bound + LagDiagnosis.waiting(records) + ".").detail(oldest));
    }

    /**
     * Returns whether records may be waiting although the lag is unknown. That is only assumed for a Streams
     * application, which is meant to run all the time. A plain consumer may be a job that has finished, and so may a
     * group whose members are forgotten.
     */
    private boolean missesUncountedRecords() {
        return offsets.whyUnknown().isPresent()
                && !application.membership().isPlainConsumer()
                && (offsets.isEmptyAtBrokers()
                        ? offsets.partitions().stream().anyMatch(this::hasRecordsButNoCommit)
                        : !application.membership().equals(Membership.NONE));
    }

    /**
     * Returns whether a partition has an unknown lag, but still exists. A recently confirmed end offset shows that,
     * because the brokers return no end offset for a deleted topic.
     */
    private boolean hasRecordsButNoCommit(PartitionOffsets partition) {
        return partition.backlog().isEmpty()
                && partition.log().stream()
                        .anyMatch(log -> !DiagnosisTimeouts.OFFSETS.hasPassed(
                                log.knownAt(), application.observed().to()));
    }

    private Problem withAdvice(Problem stopped) {
        if (offsets.usualPause().isPresent() && !evidence.wasKilled()) {
            String pause = HumanReadable.duration(offsets.usualPause().get());
            return stopped.adding(
                    FindingText.of("It usually returns after " + pause + ".").nextStep("Check what starts it."));
        } else if (evidence.lastInstance().isEmpty()) {
            return stopped.adding(FindingText.of(
                            offsets.withoutMembers().isPresent()
                                    ? "Its consumers no longer fetch."
                                    : "The group has no members.")
                    .nextStep("It was stopped, has crashed, hangs or is cut off. The end of its log says which."));
        }
        Optional<Stall> stall = Stall.of(application);
        FindingText where = stall.map(each -> FindingText.EMPTY
                        .detail("The application stands at " + each.position() + ".")
                        .detail(each.alternatives()))
                .orElse(FindingText.EMPTY);
        Problem problem =
                stopped.adding(where.then(howItEnded(evidence.lastInstance().get())));
        return stall.isPresent() && evidence.hasUncommittedRecords()
                ? stall.get().locate(problem, application)
                : problem;
    }

    private FindingText howItEnded(String instance) {
        if (!evidence.hasLeft()) {
            return FindingText.of(instance + " was the last to send a heartbeat.")
                    .then(Advice.forSilent(application, member -> true, evidence.goneSince()));
        }
        return FindingText.of(instance + " was the last to leave the group.")
                .nextStep("Unless it was stopped, its log "
                        + (evidence.hasUncommittedRecords() ? "has an exception. " + Advice.EXCEPTIONS : "says why."));
    }

    private String timeSince(Instant time) {
        return HumanReadable.duration(time, application.time());
    }
}
