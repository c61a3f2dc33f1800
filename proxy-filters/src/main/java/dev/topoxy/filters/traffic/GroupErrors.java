package dev.topoxy.filters.traffic;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What brokers have told the clients of one application.
 *
 * @param failures errors and statuses, including those that are over
 * @param instances the instances that have been members
 * @param lastAssigned when a member last got an assignment without an error
 * @param unassignedSince the first join after that, if no member has got its assignment yet
 */
public record GroupErrors(
        List<Failure> failures,
        List<Throttling> throttling,
        Transactions transactions,
        List<InstanceHeartbeats> instances,
        Optional<Instant> lastAssigned,
        Optional<Instant> unassignedSince) {

    public static final GroupErrors NONE =
            new GroupErrors(List.of(), List.of(), Transactions.NONE, List.of(), Optional.empty(), Optional.empty());

    /** The time in which other instances take over the tasks of one that has died, and meet the same error. */
    private static final Duration TAKEOVER = Duration.ofSeconds(90);

    public GroupErrors {
        failures = List.copyOf(failures);
        throttling = List.copyOf(throttling);
        instances = List.copyOf(instances);
    }

    /** Merges what several proxies have seen. */
    public static GroupErrors of(List<GroupErrors> all) {
        List<Failure> failures = new ArrayList<>();
        for (GroupErrors each : all) {
            each.failures.forEach(failure -> merge(failures, failure));
        }
        Optional<Instant> lastAssigned =
                all.stream().flatMap(each -> each.lastAssigned.stream()).max(Comparator.naturalOrder());
        return new GroupErrors(
                failures,
                all.stream().flatMap(each -> each.throttling.stream()).toList(),
                Transactions.of(all.stream().map(GroupErrors::transactions).toList()),
                all.stream().flatMap(each -> each.instances.stream()).toList(),
                lastAssigned,
                all.stream()
                        .flatMap(each -> each.unassignedSince.stream())
                        .filter(since -> lastAssigned.filter(since::isBefore).isEmpty())
                        .min(Comparator.naturalOrder()));
    }

    private static void merge(List<Failure> failures, Failure failure) {
        for (int i = 0; i < failures.size(); i++) {
            if (failures.get(i).isLike(failure)) {
                failures.set(i, failures.get(i).with(failure));
                return;
            }
        }
        failures.add(failure);
    }

    /**
     * Returns whether the application has gone on running without getting the error again. That is never true while it
     * is dead or restarts in a loop.
     */
    public boolean hasOutlived(Failure failure) {
        for (InstanceHeartbeats each : instances) {
            boolean affected = failure.succeededSince()
                    || each.instance().equals(failure.source().instance());
            if (each.ranAfter(failure.last())
                    || each.ranUntil(failure.last().plus(affected ? InstanceHeartbeats.STEADY : TAKEOVER))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the last heartbeat of an instance, if it has ever been a member. */
    public Optional<Instant> lastSeen(String instance) {
        return instances.stream()
                .filter(each -> each.instance().equals(instance))
                .map(InstanceHeartbeats::seen)
                .max(Comparator.naturalOrder());
    }

    /** Returns whether any member has joined after the given time. */
    public boolean hasJoinedAfter(Instant time) {
        return instances.stream().anyMatch(each -> each.joined().isAfter(time));
    }
}
