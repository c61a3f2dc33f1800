package dev.topoxy.filters.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Trigger;
import dev.topoxy.filters.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.GroupOffsets;
import dev.topoxy.filters.monitor.model.application.HumanReadable;
import dev.topoxy.filters.monitor.model.application.MemberHistory.Run;
import dev.topoxy.filters.monitor.model.application.PartitionOffsets;
import dev.topoxy.filters.monitor.model.application.PartitionOffsets.Backlog;
import dev.topoxy.filters.monitor.model.application.Patience;
import dev.topoxy.filters.monitor.observe.activity.Activity;
import dev.topoxy.filters.monitor.observe.group.GroupRegistry;
import dev.topoxy.filters.monitor.observe.group.Membership;
import dev.topoxy.filters.monitor.observe.telemetry.ApplicationMetrics.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds applications without members. That is a problem if records wait for them. One whose process still runs has not
 * stopped: it is still blocked. Nor is one known to have stopped that waits for a broker.
 */
final class StopDiagnosis {

    private final Application application;
    private final Membership membership;
    private final GroupOffsets offsets;

    /** The last change, if it was that members left or fell silent. */
    private final Optional<Rebalance> departure;

    private StopDiagnosis(Application application) {
        this.application = application;
        membership = application.membership();
        offsets = application.offsets();
        departure = membership.rebalances().stream()
                .findFirst()
                .filter(last -> last.cause() == Cause.LEFT || last.cause() == Cause.TIMED_OUT);
    }

    static List<Problem> of(Application application) {
        if (mayRun(application) || GroupRegistry.isSingleUse(application.name())) {
            return List.of();
        }
        StopDiagnosis diagnosis = new StopDiagnosis(application);
        return diagnosis.lastSignOfLife().or(diagnosis::waitingSince).flatMap(diagnosis::find).stream()
                .toList();
    }

    /** Returns whether no instance has run for a while, whether or not records wait. */
    static boolean isStopped(Application application) {
        if (mayRun(application) || application.offsets().lag().isEmpty()) {
            // Without current offsets, the members may have moved to another proxy, unless all were seen to go.
            return of(application).stream().anyMatch(problem -> problem.kind() == Kind.STOPPED);
        }
        StopDiagnosis diagnosis = new StopDiagnosis(application);
        return diagnosis.lastSignOfLife().filter(diagnosis::hangs).isEmpty()
                && brokerWait(application).isEmpty()
                && Stream.concat(
                                diagnosis.lastSignOfLife().stream(),
                                application.offsets().partitions().stream().map(PartitionOffsets::readAt))
                        .allMatch(diagnosis::isLongAgo);
    }

    /** Returns the wait for a broker that explains why an application has no live member. */
    static Optional<BrokerWait> brokerWait(Application application) {
        StopDiagnosis diagnosis = new StopDiagnosis(application);
        return diagnosis.lastSignOfLife().or(diagnosis::waitingSince).flatMap(diagnosis::brokerWait);
    }

    private Optional<BrokerWait> brokerWait(Instant since) {
        return hasLeft() ? Optional.empty() : BrokerWait.of(application, since);
    }

    private static boolean mayRun(Application application) {
        return !application.observed().isComplete()
                || application.hasLiveReaders()
                || application.restores().isStarting()
                || waitsToJoin(application)
                || (application.offsets().runsElsewhere() && !new StopDiagnosis(application).isStillBlocked())
                || application.consumedPerSecond().orElse(0) > 0;
    }

    /** A proxy that has started during a rebalance only knows a member from its join, which is still open. */
    private static boolean waitsToJoin(Application application) {
        return application.activity().threads().stream()
                .flatMap(thread -> thread.now().stream())
                .anyMatch(span -> span.activity() == Activity.REBALANCING);
    }

    /** The brokers may list a member that hangs for longer than Topoxy does. */
    private boolean isStillBlocked() {
        return wasBlockedAt(application.time())
                && lastSignOfLife().filter(this::hangs).isPresent();
    }

    private boolean hasLeft() {
        return membership.members().isEmpty()
                && departure.filter(last -> last.cause() == Cause.LEFT).isPresent();
    }

    private boolean isLongAgo(Instant signOfLife) {
        // A group without members whose fetches are not seen only shows itself when it commits.
        Duration pause = offsets.withoutMembers()
                .filter(group -> group.lastFetch().isEmpty())
                .map(GroupOffsets.WithoutMembers::commitsWithin)
                .orElse(Duration.ZERO);
        return Patience.RESTART.isOverAfter(
                application.observed().since(signOfLife).minus(pause));
    }

    /** Returns whether an application is a job that has finished its run, and is not late for the next one. */
    static boolean isInRegularPause(Application application) {
        StopDiagnosis diagnosis = new StopDiagnosis(application);
        return !mayRun(application)
                && diagnosis.lastSignOfLife().filter(diagnosis::isRegularPause).isPresent();
    }

    private boolean isRegularPause(Instant since) {
        return offsets.usualPause()
                .filter(any -> application.norm().maxStopped().isEmpty() && !wasKilled())
                .filter(pause -> !isLongAgo(since.plus(pause).plus(pause.dividedBy(4))))
                .isPresent();
    }

    private boolean wasKilled() {
        return lastRun()
                .filter(run -> run.leavesOnClose() && run.left().isEmpty())
                .isPresent();
    }

    private Optional<Run> lastRun() {
        return application.memberHistory().runs().stream().max(Comparator.comparing(Run::end));
    }

    private Optional<Problem> find(Instant since) {
        Optional<BrokerWait> wait = brokerWait(since);
        if (wait.isPresent()) {
            return wait.filter(any -> isLongAgo(since)).map(known -> cutOff(known, since));
        } else if (hangs(since)) {
            return isLongAgo(since) || wasBlockedAt(application.time()) ? Optional.of(hang(since)) : Optional.empty();
        } else if (!isLongAgo(since) || isRegularPause(since)) {
            return Optional.empty();
        }
        // A proxy that has started later does not know when it stopped.
        String title = lastSignOfLife().isEmpty()
                ? "Stopped"
                : "Stopped " + HumanReadable.duration(Duration.between(since, application.time())) + " ago";
        String oldest = offsets.age()
                .filter(any -> lastSignOfLife().isEmpty())
                .map(age -> " The oldest has waited " + HumanReadable.duration(age) + ".")
                .orElse("");
        return waiting().map(records -> withAdvice(Problem.of(Kind.STOPPED, "", title, records + oldest, since)));
    }

    /** {@link BrokerDiagnosis} replaces this problem if it knows what is wrong with the broker. */
    private Problem cutOff(BrokerWait wait, Instant since) {
        return Problem.of(
                Kind.BROKER_UNAVAILABLE,
                "",
                "The application " + (wait.isOver() ? "was" : "is") + " cut off from " + wait.broker(),
                "No heartbeat or commit has got through for "
                        + HumanReadable.duration(Duration.between(since, application.time())) + ". " + wait.advice(),
                since);
    }

    private Problem withAdvice(Problem stopped) {
        String causes = Advice.forSilent(application, member -> true, stopped.since());
        if (offsets.usualPause().isPresent() && !wasKilled()) {
            return stopped.adding("It usually returns after "
                    + HumanReadable.duration(offsets.usualPause().get()) + ". Check what starts it.");
        } else if (lastInstance().isEmpty()) {
            return stopped.adding((offsets.lastFetchWithoutMember().isPresent()
                            ? "Its consumers no longer fetch. "
                            : "No instance sends heartbeats. ")
                    + causes);
        }
        // A client that hangs does not connect again after a restart of its proxy.
        String mayHang = lastSignOfLife().filter(this::wasBlockedAt).isPresent()
                ? " It was blocked before, so if it still runs, a thread dump shows where it hangs."
                : "";
        return Stall.of(application)
                .map(stall -> stall.locate(
                        stopped.adding("The application stands at " + stall.position() + "." + stall.alternatives()),
                        application))
                .orElse(stopped)
                .adding(lastInstance().get()
                        + (hasLeft()
                                ? " was the last to leave the group. Unless it was stopped, its log has an exception. "
                                        + Advice.EXCEPTIONS
                                : " was the last to send a heartbeat. " + causes)
                        + mayHang);
    }

    /** Returns whether the process has outlived its members. Some clients leave when they hang, and others fall silent. */
    private boolean hangs(Instant lastSignOfLife) {
        if (hasLeft() && isStillRunning()) {
            return true;
        }
        // A job may keep its consumer between two runs, and a host that is down closes no connection.
        return Advice.isConnected(application, member -> true)
                && (hasLeft()
                        ? Stall.of(application).isPresent() && !isRegularPause(lastSignOfLife)
                        : wasBlockedAt(lastSignOfLife));
    }

    /** The runs of a loop are too short for this. */
    private boolean wasBlockedAt(Instant time) {
        Instant latestStart = time.minus(offsets.blockedAfter());
        return Stall.of(application)
                        .filter(stall -> !stall.since().isAfter(latestStart))
                        .isPresent()
                && lastRun().filter(run -> run.start().isAfter(latestStart)).isEmpty();
    }

    /** Continues the problem of {@link LagDiagnosis}, which ends with the last member. */
    private Problem hang(Instant since) {
        String text = lastInstance().orElse("It") + " " + howItHangs();
        return Stall.of(application)
                .map(stall -> stall.locate(
                        Problem.of(
                                Kind.NO_PROGRESS,
                                LagDiagnosis.BLOCKED,
                                "Blocked at " + stall.position(),
                                "Nothing was committed for "
                                        + HumanReadable.duration(Duration.between(stall.since(), application.time()))
                                        + ". " + text,
                                stall.since()),
                        application))
                .orElseGet(() -> Problem.of(
                        Kind.NO_PROGRESS,
                        LagDiagnosis.BLOCKED,
                        "All " + (membership.isPlainConsumer() ? "consumers" : "threads") + " have left the group",
                        text,
                        since));
    }

    private String howItHangs() {
        if (!hasLeft()) {
            return "has stopped its heartbeats, but is still connected. " + Advice.HANG;
        }
        return hasLeftAtPollTimeout()
                ? "has left the group, because it did not poll within max.poll.interval.ms. " + Advice.HANG
                : "has left the group, but still runs. It did not poll within max.poll.interval.ms, or has unsubscribed."
                        + " Its log says which, and a thread dump shows where it hangs.";
    }

    private Optional<String> lastInstance() {
        return membership.members().stream()
                .max(Comparator.comparing(Member::lastSeen))
                .map(member -> Member.locate(member.instance(), member.address()))
                .or(() -> departure.flatMap(last -> last.instances().stream().reduce((one, next) -> next)))
                .or(() -> lastRun().map(run -> run.client().located()));
    }

    private Optional<Instant> lastSignOfLife() {
        Stream<Instant> departed = departure.stream()
                .map(last -> last.interruptions().stream()
                        .map(Interruption::from)
                        .max(Comparator.naturalOrder())
                        .orElse(
                                last.cause() == Cause.LEFT
                                        ? last.time()
                                        : last.time().minus(Patience.RESTART.duration())));
        return Stream.of(
                        membership.members().stream().map(Member::lastSeen),
                        departed,
                        application.memberHistory().runs().stream().map(Run::end),
                        application.restores().caughtUpAt().stream(),
                        application.restores().attempts().stream().flatMap(attempt -> attempt.end().stream()),
                        offsets.lastCommit().stream(),
                        offsets.lastFetchWithoutMember().stream(),
                        offsets.lastProgress().stream())
                .flatMap(times -> times)
                .max(Comparator.naturalOrder());
    }

    private Optional<Instant> waitingSince() {
        return backlogs().map(Backlog::stalled).max(Comparator.naturalOrder()).map(application.time()::minus);
    }

    private Stream<Backlog> backlogs() {
        return offsets.partitions().stream().flatMap(partition -> partition.backlog().stream());
    }

    private boolean isStillRunning() {
        // The last report of a process that was stopped says that it runs, too. So only later ones count.
        Instant left = departure.map(Rebalance::time).orElse(Instant.EPOCH);
        boolean reports = application.metrics().processes().stream()
                .anyMatch(process -> process.state() != State.STOPPING
                        && process.state() != State.FAILED
                        && Patience.HEARTBEAT.hasPassed(left, process.reportedAt())
                        && !Patience.RESTART.hasPassed(process.reportedAt(), application.time()));
        return reports || hasLeftAtPollTimeout();
    }

    private boolean hasLeftAtPollTimeout() {
        return lastRun().flatMap(Run::left).equals(Optional.of(Trigger.POLL_TIMEOUT));
    }

    /** Returns a sentence about the waiting records, or empty if they are no reason for an alarm. */
    private Optional<String> waiting() {

        // Members that use no proxy would commit them. But a tool can only reset a group that has no members at all.
        boolean isKnownEmpty = offsets.lastReset()
                .filter(reset -> !Patience.RESTART.hasPassed(reset, application.time()))
                .isPresent();
        if (backlogs()
                .anyMatch(backlog ->
                        backlog.holdsRecords() && (isKnownEmpty || Patience.COMMIT.isOverAfter(backlog.stalled())))) {
            long records = backlogs().mapToLong(Backlog::records).sum();
            return Optional.of((offsets.lag().isPresent() ? "" : "At least ")
                    + HumanReadable.plural(records, "record")
                    + (records == 1 ? " waits." : " wait."));
        }
        // A Streams application is meant to run all the time, but a plain consumer may be a job that has finished.
        boolean wasWhole = departure
                .filter(last ->
                        membership.processes().orElse(0) <= last.instances().size())
                .isPresent();
        return offsets.whyUnknown().isPresent() && wasWhole && !membership.isPlainConsumer()
                ? Optional.of("It is unknown how many records wait.")
                : Optional.empty();
    }
}
