package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.GroupOffsets;
import dev.topoxy.filters.application.HumanReadable;
import dev.topoxy.filters.application.MemberHistory.Run;
import dev.topoxy.filters.application.PartitionOffsets;
import dev.topoxy.filters.application.PartitionOffsets.Backlog;
import dev.topoxy.filters.application.Patience;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Membership;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Trigger;
import dev.topoxy.filters.telemetry.ApplicationMetrics.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds applications without members. That is a problem if records wait for them. */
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
        return !(diagnosis.hasLeft() && diagnosis.isStillRunning())
                && Stream.concat(
                                diagnosis.lastSignOfLife().stream(),
                                application.offsets().partitions().stream().map(PartitionOffsets::readAt))
                        .allMatch(diagnosis::isLongAgo);
    }

    private static boolean mayRun(Application application) {
        return !application.observed().isComplete()
                || application.hasLiveReaders()
                || application.offsets().runsElsewhere()
                || application.consumedPerSecond().orElse(0) > 0;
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
        if (!isLongAgo(since)) {
            return Optional.empty();
        }
        if (hasLeft() && isStillRunning()) {
            return Optional.of(Problem.of(
                    Kind.NO_PROGRESS,
                    "left",
                    "All " + (membership.isPlainConsumer() ? "consumers" : "threads") + " have left the group",
                    "They did not poll within max.poll.interval.ms, so nothing is processed. Take a thread dump:"
                            + " the application probably waits for another system.",
                    since));
        }
        if (isRegularPause(since)) {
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
        return waiting().map(records -> Problem.of(Kind.STOPPED, "", title, records + oldest + " " + advice(), since));
    }

    private String advice() {
        if (offsets.usualPause().isPresent() && !wasKilled()) {
            return "It usually returns after "
                    + HumanReadable.duration(offsets.usualPause().get()) + ". Check what starts it.";
        } else if (hasLeft()) {
            return "The instances have left the group. Start them again. If nobody stopped them, their log has an"
                    + " exception.";
        }
        return (offsets.lastFetchWithoutMember().isPresent()
                        ? "Its consumers no longer fetch."
                        : "No instance sends heartbeats.")
                + " Check whether they were stopped, have crashed or cannot reach the brokers.";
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
        return reports || lastRun().flatMap(Run::left).equals(Optional.of(Trigger.POLL_TIMEOUT));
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
