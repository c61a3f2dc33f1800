package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Assignment;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.observe.group.MemberTable.TrackedMember;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Follows how the tasks or partitions of one group move between its members. This class records in the
 * {@link RebalanceLog} which members come and go, and when the processing of each moved task or partition stopped.
 * "Work" means tasks for a Streams application, and partitions for plain consumers. Not thread-safe.
 */
record AssignmentTracker(
        MemberTable table, RebalanceLog rebalances, Supplier<GroupKind> kind, Supplier<Lateness> lateness) {

    /** Longer than the usual heartbeat interval of the classic protocol, and shorter than its session timeouts. */
    private static final Duration MISSED_HEARTBEAT = Duration.ofSeconds(5);

    /** Records a new member. */
    void arrived(TrackedMember tracked, Protocol protocol, RebalanceTrigger trigger, Instant now) {
        Optional<String> instanceId = tracked.member().instanceId();
        // A static member takes the place of its predecessor.
        List<TrackedMember> replaced = protocol == Protocol.CLASSIC && instanceId.isPresent()
                ? table.matching(other -> !other.id().equals(tracked.id())
                        && other.member().instanceId().equals(instanceId))
                : List.of();
        replaced.forEach(table::remove);
        if (replaced.isEmpty() && trigger == RebalanceTrigger.RETURNED) {
            rebalances.returned(tracked.id(), table.instanceOf(tracked), now);
        } else {
            log(Cause.JOINED, replaced.isEmpty() ? trigger : RebalanceTrigger.RETURNED, tracked, now);
        }
        replaced.forEach(
                old -> rebalances.stopped(exclusive(old.member()), old.session().lastSeen(), now));
    }

    /** Records a member's new assignment: the work that it loses, and the work that it takes from other members. */
    TrackedMember assigned(TrackedMember tracked, Assignment assignment, Instant now) {
        Set<String> gained = new HashSet<>(assignment.work().exclusive(kind.get()));
        List<String> before = exclusive(tracked.member());
        Optional<Instant> released = tracked.session().releasedAt();
        List<String> lost = released.isPresent()
                ? before
                : before.stream().filter(each -> !gained.contains(each)).toList();
        rebalances.stopped(lost, released.orElse(now), now);
        tracked.session().assigned(assignment);
        before.forEach(gained::remove);
        if (!gained.isEmpty()) {
            owners(gained, assignment.work(), tracked).forEach(other -> takeAway(other, gained, assignment, now));
        }
        return table.replace(tracked, tracked.member().with(assignment.work(), now));
    }

    /** Returns the members that still hold some of the work that the receiver has gained. Builds no partition names. */
    private List<TrackedMember> owners(Set<String> gained, Work assigned, TrackedMember receiver) {
        if (kind.get() == GroupKind.STREAMS) {
            return table.matching(
                    other -> !Collections.disjoint(gained, other.member().active()));
        }
        Partitions partitions =
                assigned.without(receiver.member().work()).partitions().orElse(Partitions.NONE);
        return table.matching(
                other -> partitions.overlaps(other.member().partitions().orElse(Partitions.NONE)));
    }

    /** Starts a new generation of a classic group. Called for its first assignment, when all members have joined. */
    void startRound(int generation, Instant now) {
        table.matching(any -> true).forEach(each -> each.session().roundStarted(generation, now));
        // Only static members stay in the group without joining again. But a member that was seen a moment ago may have
        // joined through another proxy.
        table.matching(each -> each.session().epoch() != generation
                        && each.member().instanceId().isEmpty()
                        && each.session().lastSeen().plus(MISSED_HEARTBEAT).isBefore(now))
                .forEach(absent -> timedOut(absent, now));
        Instant since = table.matching(each -> each.session().epoch() == generation).stream()
                .map(each -> each.session().joinSent())
                .min(Comparator.naturalOrder())
                .orElse(now);
        rebalances.round(since, now);
    }

    private void takeAway(TrackedMember owner, Set<String> taken, Assignment assignment, Instant now) {
        Member member = owner.member();
        List<String> lost = exclusive(member).stream().filter(taken::contains).toList();
        Instant lastSeen = owner.session().lastSeen();
        if (assignment.heartbeatInterval().isEmpty()) {
            // In the classic protocol, the old owner has yet to get its own assignment for this generation.
            rebalances.stopped(lost, owner.session().releasedAt().orElse(now), now);
            table.replace(owner, member.with(member.work().without(assignment.work()), member.tasksChanged()));
        } else if (lateness.get()
                .isAfter(now, lastSeen.plus(assignment.heartbeatInterval().get()))) {
            // Members release their work before others get it. The old owner did not, so the broker has removed it.
            timedOut(owner, now);
        } else {
            // The old owner has not missed a heartbeat. It has moved to another proxy, or has just left.
            rebalances.stopped(lost, lastSeen, now);
            table.displace(owner);
        }
    }

    void timedOut(TrackedMember tracked, Instant now) {
        Instant lastSeen = tracked.session().lastSeen();
        remove(tracked, Cause.TIMED_OUT, RebalanceTrigger.UNKNOWN, lastSeen, now);
    }

    /**
     * Removes a member whose session has ended. The removal has the time of that end, and not of the check that has
     * found it. Other proxies calculate the same time, so a timeline lists the removal once.
     */
    void expired(TrackedMember tracked) {
        timedOut(tracked, rebalances.notBeforeLastChange(tracked.session().end()));
    }

    void remove(TrackedMember tracked, Cause cause, RebalanceTrigger trigger, Instant workedUntil, Instant now) {
        log(cause, trigger, tracked, now);
        table.remove(tracked);
        rebalances.stopped(exclusive(tracked.member()), workedUntil, now);
    }

    void log(Cause cause, RebalanceTrigger trigger, TrackedMember tracked, Instant now) {
        rebalances.changed(cause, trigger, tracked.id(), table.instanceOf(tracked), now);
    }

    List<String> exclusive(Member member) {
        return member.work().exclusive(kind.get());
    }
}
