package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.GroupActivity.Connected;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the {@link ApplicationState} of an application: whether it runs, hangs, is cut off from its brokers or has
 * stopped. This is the only class that makes that decision.
 *
 * <p>Missing heartbeats alone prove none of these states. Each state needs its own evidence, and without evidence the
 * state is unknown. The order of the checks in {@link #state} matters, because an application only counts as stopped
 * after every other explanation has been ruled out.
 *
 * <p>For example, the only member leaves at 12:00:00 because it is closed. For a minute, the state is unknown, because
 * the application may be restarting. From 12:01:00 on, the state is stopped. Had the member left because it exceeded
 * {@code max.poll.interval.ms}, its process would still run, and the state would be hanging.
 */
final class ApplicationAssessment {

    private final Application application;
    private final Membership membership;
    private final GroupOffsets offsets;
    private final Optional<Run> lastRun;

    /** The last rebalance, if its cause was that members left or timed out. */
    private final Optional<Rebalance> departure;

    ApplicationAssessment(Application application) {
        this.application = application;
        membership = application.membership();
        offsets = application.offsets();
        lastRun = application.memberHistory().runs().stream().max(Comparator.comparing(Run::end));
        departure = membership.rebalances().stream().findFirst().filter(Rebalance::isDeparture);
    }

    ApplicationState state() {
        if (runs()) {
            return ApplicationState.RUNNING;
        } else if (!application.observed().isComplete()) {
            return ApplicationState.UNKNOWN;
        } else if (hasOnlyCommits()) {
            return ApplicationState.OFFSETS_ONLY;
        } else if (GroupRegistry.isSingleUse(application.name())) {
            return ApplicationState.FINISHED;
        } else if (brokerWait().isPresent()) {
            return ApplicationState.CUT_OFF;
        } else if (hangs()) {
            return ApplicationState.HANGING;
        } else if (mayHang() || mayBeCutOff()) {
            return ApplicationState.UNKNOWN;
        } else if (isInPause()) {
            return ApplicationState.BETWEEN_RUNS;
        } else if (wasReplaced()) {
            return ApplicationState.FINISHED;
        } else if (!hasEnded() || !isRestartOver()) {
            return ApplicationState.UNKNOWN;
        }
        return !hasLeft() && Advice.isConnected(application, member -> true)
                ? ApplicationState.SILENT
                : ApplicationState.STOPPED;
    }

    /**
     * Returns whether all instances have been down for longer than a restart takes, whether or not that is intended.
     */
    boolean isStopped() {
        return switch (state()) {
            case STOPPED, BETWEEN_RUNS, FINISHED -> isRestartOver();
            default -> false;
        };
    }

    /** Returns whether all instances have ended, however recently, or their group coordinator is out of reach. */
    boolean runsNowhere() {
        return !runs()
                && application.observed().isComplete()
                && (hasEnded() || brokerWait().isPresent());
    }

    /** Returns false if waiting records are acceptable, because no consumer is meant to read them now. */
    boolean expectsReader() {
        // A gap in the observations may hide the end of a group that was only meant to be temporary.
        boolean mayHaveFinished = application.hasRecentGap()
                && (hasOnlyCommits() || GroupRegistry.isSingleUse(application.name()) || wasReplaced());
        ApplicationState state = state();
        // A job that commits from a second consumer looks like a tool that copies offsets. Only the operator knows.
        boolean isDeclaredJob = state == ApplicationState.OFFSETS_ONLY
                && application.declaredLimits().expectsReader();
        return !mayHaveFinished && (state.needsRecords() || isDeclaredJob) && state != ApplicationState.BETWEEN_RUNS;
    }

    private boolean runs() {
        return application.hasLiveReaders()
                || application.restores().isStarting()
                || waitsToJoin()
                // The brokers may list a hanging member for longer than Topoxy does, so their list alone is not proof.
                || (offsets.runsElsewhere() && !hangs())
                || application.consumedPerSecond().orElse(0) > 0;
    }

    /**
     * Returns whether a thread is waiting in a rebalance. A proxy that has started during the rebalance knows the
     * member only from its pending join request.
     */
    private boolean waitsToJoin() {
        return application.activity().threads().stream()
                .flatMap(thread -> thread.now().stream())
                .anyMatch(span -> span.activity() == Activity.REBALANCING);
    }

    private boolean hasOnlyCommits() {
        return offsets.withoutMembers().isPresent()
                && offsets.lastFetchWithoutMember().isEmpty()
                && application.topicUse().topics(TopicUse.Kind.READ).isEmpty()
                && !hasUncommittedRecords();
    }

    /**
     * Returns whether the application has fetched records after its last commit. A clean shutdown would have ended with
     * a commit.
     */
    boolean hasUncommittedRecords() {
        return application.positionHistory().bookmarks().stream()
                .anyMatch(each -> each.fetched().offset() > each.reached().offset());
    }

    /** Returns the wait for a broker that explains why the members send no heartbeats, if there is such a wait. */
    Optional<BrokerWait> brokerWait() {
        return hasLeft() ? Optional.empty() : BrokerWait.of(application, goneSince());
    }

    /**
     * Returns whether the application may still be cut off after a broker outage. Its process must have been running
     * during the outage. In addition, the process is still connected, or the end of the outage was not seen, for
     * example because the proxy has restarted.
     */
    private boolean mayBeCutOff() {
        return !hasLeft()
                && hasOutlivedMembers()
                && application.activity().lastOutage().stream()
                        .filter(outage -> outage.to().isAfter(goneSince()))
                        .anyMatch(outage -> Advice.isConnected(application, member -> true)
                                || !application.obstacles().haveEndedSince(outage.to()));
    }

    /**
     * Returns whether a process still runs although its members are gone or silent. When an application hangs, some
     * client libraries leave the group, and others just stop sending heartbeats.
     */
    private boolean hangs() {
        boolean isConnected = Advice.isConnected(application, member -> true) && !hasLeftWith(RebalanceTrigger.CLOSED);
        if (!hasLeft()) {
            // An open connection is not enough, because a host that is down does not close its connections either.
            return isConnected
                    && wasBlockedAt(goneSince())
                    && DiagnosisTimeouts.HEARTBEAT.hasPassed(goneSince(), application.time());
        }
        // The usual pause of a job is not a hang, because a job may keep its consumer open between two runs.
        boolean stillRuns = hasLeftWith(RebalanceTrigger.POLL_TIMEOUT)
                || stillReports()
                || (isConnected && Stall.of(application).isPresent() && !isInPause());
        return stillRuns && (isRestartOver() || wasBlockedAt(application.time()));
    }

    /**
     * Returns whether a process still reports metrics well after its members have gone. Earlier reports do not count,
     * because even the last report of a stopped process says that the process is running.
     */
    private boolean stillReports() {
        return application.metrics().processes().stream()
                .anyMatch(process -> process.state() != State.STOPPING
                        && process.state() != State.FAILED
                        && DiagnosisTimeouts.HEARTBEAT.hasPassed(goneSince(), process.reportedAt())
                        && !isRestartOver(process.reportedAt()));
    }

    /**
     * Returns whether the application may hang although it has no connection. A hanging client does not reconnect after
     * a broker has closed its idle connections, or after a proxy has restarted.
     */
    private boolean mayHang() {
        if (lastInstance().isEmpty() || hasLeftWith(RebalanceTrigger.CLOSED) || hasDisconnected()) {
            return false;
        }
        return wasBlockedAt(goneSince())
                || (hasLeft() && hasOutlivedMembers() && Stall.of(application).isPresent() && !isInPause());
    }

    /**
     * Returns whether, at the given time, records had waited too long for a commit. A run that started only shortly
     * before does not count as blocked, which excludes restart loops.
     */
    private boolean wasBlockedAt(Instant time) {
        Instant latestStart = time.minus(offsets.blockedAfter());
        // A proxy that has started after the last commit only knows the age of the records.
        Optional<Instant> waitingSince =
                offsets.lastCommit().isEmpty() && offsets.age().isPresent()
                        ? offsets.age().map(application.time()::minus)
                        : Stall.of(application).map(Stall::since);
        // Require both progress and a commit. An offset also looks new when another proxy takes over its partition, and
        // a client may commit the same offset again.
        boolean hasAdvanced =
                offsets.lastProgress().filter(latestStart::isBefore).isPresent()
                        && offsets.lastCommit().filter(latestStart::isBefore).isPresent();
        return waitingSince.filter(since -> !since.isAfter(latestStart)).isPresent()
                && !hasAdvanced
                && lastRun.filter(run -> run.start().isAfter(latestStart)).isEmpty();
    }

    private boolean isInPause() {
        if (wasKilled() || (lastSignOfLife().isEmpty() && offsets.lag().isEmpty())) {
            return false;
        }
        Optional<Duration> declared = application.declaredLimits().maxStopped();
        if (declared.isPresent()) {
            // The records must not be older than the declared pause either. Older records were left behind by a failed
            // run.
            return goneSince().plus(declared.get()).isAfter(application.time())
                    && offsets.age().orElse(Duration.ZERO).compareTo(declared.get()) <= 0;
        }
        return offsets.usualPause()
                .filter(pause -> !isRestartOver(goneSince().plus(pause).plus(pause.dividedBy(4))))
                .isPresent();
    }

    /**
     * Returns whether the group belonged to one process, and another group with a similar generated id has run since. A
     * group that a second instance has joined is taken to be permanent, however random its id looks.
     */
    private boolean wasReplaced() {
        long instances = membership.rebalances().stream()
                .flatMap(each -> each.instances().stream())
                .distinct()
                .count();
        return instances <= 1
                && application.declaredLimits().maxStopped().isEmpty()
                && application
                        .siblingSeenAt()
                        .filter(seen -> DiagnosisTimeouts.HEARTBEAT.hasPassed(goneSince(), seen))
                        .isPresent();
    }

    private boolean hasEnded() {
        if (offsets.withoutMembers().isPresent()) {
            // The brokers never list consumers that assign their own partitions. The brokers can only confirm that
            // nothing is being committed.
            return offsets.partitions().stream()
                            .anyMatch(each -> each.minimumBacklog().isPresent())
                    && application.activity().threads().stream().noneMatch(ThreadActivity::connected);
        }
        // Other members may connect directly, or through a proxy that does not share its observations.
        int seen = Math.max(
                membership.members().size(),
                departure.map(last -> last.instances().size()).orElse(0));
        boolean sawAll = membership.processes().orElse(0) <= seen;
        return offsets.isEmptyAtBrokers()
                || application.discovered().isPresent()
                || (sawAll && !hasOutlivedMembers() && (hasLeft() || hasDisconnected()));
    }

    /**
     * Returns when the application stopped, if Topoxy has seen it stop. An empty group alone is not enough, because
     * hanging members are removed from their group, too.
     */
    Optional<Instant> stoppedAt() {
        boolean sawEnd = lastInstance().isPresent() && (hasLeft() || !hasOutlivedMembers());
        return sawEnd ? lastSignOfLife() : Optional.empty();
    }

    /**
     * Returns whether {@link #goneSince} is an observation of the application's end. A sign of life from before the start
     * of this proxy only is one if the last instance is known too. Otherwise, the application may have run much longer.
     */
    boolean sawLastSignOfLife(Instant proxyStart) {
        return lastSignOfLife()
                .filter(time -> lastInstance().isPresent() || time.isAfter(proxyStart))
                .isPresent();
    }

    /** Returns whether the application's connections were seen to close at about the time when its heartbeats ended. */
    private boolean hasDisconnected() {
        return application.activity().connected().filter(Connected::sawClose).isPresent() && !hasOutlivedMembers();
    }

    private boolean hasOutlivedMembers() {
        return application
                .activity()
                .connected()
                .filter(connected -> DiagnosisTimeouts.HEARTBEAT.hasPassed(goneSince(), connected.until()))
                .isPresent();
    }

    boolean hasLeft() {
        return membership.members().isEmpty()
                && departure.filter(last -> last.cause() == Cause.LEFT).isPresent();
    }

    boolean hasLeftWith(RebalanceTrigger trigger) {
        return hasLeft() && lastRun.flatMap(Run::left).equals(Optional.of(trigger));
    }

    boolean wasKilled() {
        return lastRun.filter(run -> run.leavesOnClose() && run.left().isEmpty())
                .isPresent();
    }

    boolean isRestartOver() {
        return isRestartOver(lastSignOfLife().orElse(Instant.EPOCH));
    }

    private boolean isRestartOver(Instant signOfLife) {
        // A group without members whose fetches are not seen is only noticed when it commits, so wait for a commit,
        // too.
        Duration unseen = offsets.withoutMembers()
                .filter(group -> group.lastFetch().isEmpty())
                .map(GroupOffsets.WithoutMembers::commitsWithin)
                .orElse(Duration.ZERO);
        Duration away = application
                .discovered()
                .map(group -> Duration.between(group.emptySince().orElse(group.time()), group.time()))
                .orElseGet(() -> application.observed().since(signOfLife).minus(unseen));
        return DiagnosisTimeouts.RESTART.isOverAfter(away);
    }

    Optional<String> lastInstance() {
        return membership.members().stream()
                .max(Comparator.comparing(Member::lastSeen))
                .map(member -> Member.locate(member.instance(), member.address()))
                .or(() -> departure.flatMap(last -> last.instances().stream().reduce((one, next) -> next)))
                .or(() -> lastRun.map(run -> run.client().located()));
    }

    /** Returns the last sign of life, or else the time since which records wait. */
    Instant goneSince() {
        return lastSignOfLife()
                .or(() -> Stall.of(application).map(Stall::since))
                .orElse(application.time());
    }

    /**
     * Returns when the application was last seen to be active, or empty if it was gone before Topoxy began to observe
     * it.
     */
    Optional<Instant> lastSignOfLife() {
        return Stream.of(
                        membership.members().stream().map(Member::lastSeen),
                        departure.stream().map(ApplicationAssessment::lastHeartbeat),
                        lastRun.stream().map(Run::end),
                        application.discovered().flatMap(DiscoveredGroup::lastRunning).stream(),
                        application.restores().caughtUpAt().stream(),
                        application.restores().attempts().stream().flatMap(attempt -> attempt.end().stream()),
                        offsets.lastCommit().stream(),
                        offsets.lastFetchWithoutMember().stream(),
                        offsets.lastProgress().stream())
                .flatMap(times -> times)
                .max(Comparator.naturalOrder());
    }

    private static Instant lastHeartbeat(Rebalance departure) {
        Duration silence = departure.cause() == Cause.LEFT ? Duration.ZERO : Member.ASSUMED_SESSION_TIMEOUT;
        return departure.interruptions().stream()
                .map(Interruption::from)
                .max(Comparator.naturalOrder())
                .orElse(departure.time().minus(silence));
    }
}
