package dev.topoxy.filters.group;

import dev.topoxy.filters.group.MemberEvent.Assignment;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Seats.Seat;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Follows how the work of a group moves between its members, and logs which of it pauses. Not thread-safe. */
final class Handovers {

    /** Longer than the usual heartbeat interval of the classic protocol, and shorter than its session timeouts. */
    private static final Duration MISSED_HEARTBEAT = Duration.ofSeconds(5);

    private final Seats seats;
    private final RebalanceLog rebalances;
    private final Supplier<GroupKind> kind;

    Handovers(Seats seats, RebalanceLog rebalances, Supplier<GroupKind> kind) {
        this.seats = seats;
        this.rebalances = rebalances;
        this.kind = kind;
    }

    /** Records a new member. */
    void arrived(Seat seat, Protocol protocol, Trigger trigger, Instant now) {
        Optional<String> instanceId = seat.member().instanceId();
        // A static member takes the place of its predecessor.
        List<Seat> replaced = protocol == Protocol.CLASSIC && instanceId.isPresent()
                ? seats.matching(other -> !other.id().equals(seat.id())
                        && other.member().instanceId().equals(instanceId))
                : List.of();
        replaced.forEach(seats::remove);
        log(Cause.JOINED, replaced.isEmpty() ? trigger : Trigger.RETURNED, seat, now);
        replaced.forEach(old ->
                rebalances.stopped(exclusive(old.member()), old.presence().lastSeen(), now));
    }

    /** Records which work the member loses, and which other members have lost the work that it gets. */
    Seat assigned(Seat seat, Assignment assignment, Instant now) {
        Set<String> gained = new HashSet<>(assignment.work().exclusive(kind.get()));
        List<String> before = exclusive(seat.member());
        Optional<Instant> released = seat.presence().releasedAt();
        List<String> lost = released.isPresent()
                ? before
                : before.stream().filter(each -> !gained.contains(each)).toList();
        rebalances.stopped(lost, released.orElse(now), now);
        seat.presence().assigned(assignment);
        before.forEach(gained::remove);
        if (!gained.isEmpty()) {
            owners(gained, assignment.work(), seat).forEach(other -> takeAway(other, gained, assignment, now));
        }
        return seats.replace(seat, seat.member().with(assignment.work(), now));
    }

    /** Returns the members that still have some of the work that another has gained. Allocates no names of partitions. */
    private List<Seat> owners(Set<String> gained, Work assigned, Seat receiver) {
        if (kind.get() == GroupKind.STREAMS) {
            return seats.matching(
                    other -> !Collections.disjoint(gained, other.member().active()));
        }
        Partitions partitions =
                assigned.without(receiver.member().work()).partitions().orElse(Partitions.NONE);
        return seats.matching(
                other -> partitions.overlaps(other.member().partitions().orElse(Partitions.NONE)));
    }

    /** Records the first assignment in a round of the classic protocol. All members have joined by then. */
    void startRound(int generation, Instant now) {
        seats.matching(any -> true).forEach(each -> each.presence().roundStarted(generation, now));
        // Only static members stay in the group without a join. One that was just seen may use another proxy now.
        seats.matching(each -> each.presence().epoch() != generation
                        && each.member().instanceId().isEmpty()
                        && each.presence().lastSeen().plus(MISSED_HEARTBEAT).isBefore(now))
                .forEach(absent -> timedOut(absent, now));
        Instant since = seats.matching(each -> each.presence().epoch() == generation).stream()
                .map(each -> each.presence().joinSent())
                .min(Comparator.naturalOrder())
                .orElse(now);
        rebalances.round(since, now);
    }

    private void takeAway(Seat owner, Set<String> taken, Assignment assignment, Instant now) {
        Member member = owner.member();
        List<String> lost = exclusive(member).stream().filter(taken::contains).toList();
        Instant lastSeen = owner.presence().lastSeen();
        if (assignment.heartbeatInterval().isEmpty()) {
            // The owner's assignment of this round is still to come.
            rebalances.stopped(lost, owner.presence().releasedAt().orElse(now), now);
            seats.replace(owner, member.with(member.work().without(assignment.work()), member.tasksChanged()));
        } else if (lastSeen.plus(assignment.heartbeatInterval().get()).isBefore(now)) {
            // Members release their work before others get it. This one did not, so the broker has removed it.
            timedOut(owner, now);
        } else {
            // Or it now uses another proxy.
            rebalances.stopped(lost, lastSeen, now);
            seats.remove(owner);
        }
    }

    void timedOut(Seat seat, Instant now) {
        remove(seat, Cause.TIMED_OUT, Trigger.UNKNOWN, seat.presence().lastSeen(), now);
    }

    void remove(Seat seat, Cause cause, Trigger trigger, Instant workedUntil, Instant now) {
        log(cause, trigger, seat, now);
        seats.remove(seat);
        rebalances.stopped(exclusive(seat.member()), workedUntil, now);
    }

    void log(Cause cause, Trigger trigger, Seat seat, Instant now) {
        rebalances.changed(cause, trigger, seat.id(), seats.instanceOf(seat), now);
    }

    private List<String> exclusive(Member member) {
        return member.work().exclusive(kind.get());
    }
}
