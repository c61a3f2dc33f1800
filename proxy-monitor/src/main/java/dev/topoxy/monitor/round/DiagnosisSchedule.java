package dev.topoxy.monitor.round;

import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.Throttling;
import dev.topoxy.monitor.observe.traffic.Transactions.Abort;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which applications a run of the diagnosis skips. Most applications are steady: they have been healthy and
 * without any sign of trouble for {@link DiagnosisTimeouts#STEADY}. Every second run skips them, which halves the work.
 * So the first sign of trouble is noticed at most one run later, and from then on no run skips the application.
 *
 * <p>Only the thread that diagnoses uses this class.
 */
final class DiagnosisSchedule {

    private static final Set<Activity> ORDINARY = Set.of(Activity.IDLE, Activity.PROCESSING, Activity.UNKNOWN);

    /** The times of the first and the last diagnosis in a row that found no sign of trouble. */
    private record Untroubled(Instant from, Instant to) {}

    private final Map<String, Untroubled> untroubled = new HashMap<>();
    private boolean lastRunHasSkipped;

    /**
     * Starts a run, and returns the applications that it skips.
     *
     * @param observed returns the period in which none of an application's traffic was missed
     */
    Set<String> startRun(Set<String> names, Function<String, ObservedPeriod> observed) {
        untroubled.keySet().retainAll(names);
        Set<String> skipped = new HashSet<>();
        if (!lastRunHasSkipped) {
            untroubled.forEach((name, period) -> {
                if (isSteady(period, observed.apply(name))) {
                    skipped.add(name);
                }
            });
        }
        lastRunHasSkipped = !skipped.isEmpty();
        return skipped;
    }

    private static boolean isSteady(Untroubled period, ObservedPeriod observed) {
        return DiagnosisTimeouts.STEADY.hasPassed(period.from, period.to)
                // After a delay of the diagnosis itself, the last result is too old to stand for another run.
                && !DiagnosisTimeouts.OFFSETS.hasPassed(period.to, observed.to())
                && DiagnosisTimeouts.OFFSETS.hasPassed(observed.readLateAt(), period.to)
                && observed.isComplete()
                && observed.from().isBefore(period.from);
    }

    /** Notes that a diagnosis has found an application healthy, without even the beginning of a problem. */
    void foundHealthy(Application application) {
        if (showsSignsOfTrouble(application)) {
            reset(application.name());
        } else {
            Untroubled now = new Untroubled(application.time(), application.time());
            untroubled.merge(application.name(), now, (earlier, later) -> new Untroubled(earlier.from, later.to));
        }
    }

    /** Has every run diagnose an application, until it is steady again. */
    void reset(String name) {
        untroubled.remove(name);
    }

    private static boolean showsSignsOfTrouble(Application application) {
        return application.deployment().isPresent()
                || disturbances(application)
                        .anyMatch(time -> !DiagnosisTimeouts.EVENT_SHOWN.hasPassed(time, application.time()))
                || application.activity().threads().stream()
                        .flatMap(thread -> thread.now().stream())
                        .anyMatch(span -> !ORDINARY.contains(span.activity()))
                || !application.restores().tasks().isEmpty()
                || !application.obstacles().outages().isEmpty()
                || application.membership().members().stream()
                        .anyMatch(member -> application.stateOf(member) != MemberState.RUNNING)
                || application.offsets().partitions().stream()
                        .anyMatch(partition -> partition.state() != PartitionState.CURRENT);
    }

    /** Returns the times of the errors, aborts and rebalances, which become a problem if they repeat. */
    private static Stream<Instant> disturbances(Application application) {
        GroupErrors errors = application.errors();
        return Stream.of(
                        errors.failures().stream().map(Failure::last),
                        errors.throttling().stream().map(Throttling::until),
                        errors.transactions().aborts().stream().map(Abort::time),
                        application.membership().rebalances().stream().map(Rebalance::time))
                .flatMap(times -> times);
    }
}
