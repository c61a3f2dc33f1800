package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.InstanceNames;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.MemberEvent.Assignment;
import dev.topoxy.filters.group.MemberEvent.Join;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.monitor.observe.group.MemberTable.TrackedMember;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The live state of one group at this proxy: its members, their tasks or partitions, and its recent rebalances. The
 * state is learned from the joins, heartbeats and assignments that the proxy relays. Clients and brokers only send what
 * has changed, so the assignment of a member may be unknown for a while after the proxy has started. Thread-safe.
 *
 * <p>A member is only tracked once the broker's group coordinator has accepted it. The broker does not announce that it
 * has removed a member. A removal is therefore inferred in four cases: the member's session timeout has passed; the
 * broker rejects the member; the member joins again as a new member; or another member gets tasks or partitions that
 * this member has not released.
 *
 * <p>For example, a member with a session timeout of 45 s sends its last heartbeat at 12:00:00. The first check after
 * 12:00:45 records that the member timed out at 12:00:45. Its tasks count as interrupted since 12:00:00.
 */
public final class GroupMembers {

    /** Members with a longer id are not tracked. The id of a classic member includes its client id. */
    private static final int MAX_ID_CHARS = 2 * Member.MAX_CHARS;

    /** Heartbeats look for expired members at most this often. */
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /**
     * Joins and assignments look for expired members more often, because an expiry may have caused the rebalance. The
     * rate is still limited, because all members send these requests at once.
     */
    private static final Duration SWEEP_INTERVAL_IN_REBALANCE = Duration.ofMillis(100);

    private final MemberTable table = new MemberTable();
    private final PendingJoins pending = new PendingJoins();
    private final RebalanceLog rebalances = new RebalanceLog();
    private final AssignmentTracker assignments = new AssignmentTracker(table, rebalances, this::kind, this::lateness);
    private final DescribeSchedule schedule = new DescribeSchedule();

    private volatile @Nullable Protocol protocol;

    /** Null until a join or a describe response has shown the kind of group. A classic heartbeat does not show it. */
    private volatile @Nullable GroupKind kind;

    /** Shared by all groups. */
    private transient volatile Lateness lateness = Lateness.WITHOUT_STALL;

    private Optional<Instant> nextProbe = Optional.empty();

    /** When it was last known that no member runs anywhere. Tasks that wait then have not moved to another proxy. */
    private Instant idleAt = Instant.EPOCH;

    /** Whether the first that this proxy saw of the group was a member that had been running before. */
    private volatile boolean wasFoundRunning;

    private int generation;
    private long requests;
    private long lastSweepMillis;

    /** Records that the coordinator has accepted a member. */
    public synchronized void accepted(Accepted event, Instant now) {
        if (requests == 0) {
            wasFoundRunning = event.join()
                    .filter(join -> join.trigger() == RebalanceTrigger.STARTED)
                    .isEmpty();
        }
        identify(event);
        schedule.seen(event.epoch(), event.join().isPresent(), now);
        pending.remove(event.origin().memberId());
        TrackedMember tracked = track(event, now);
        if (tracked == null) {
            return;
        }
        if (!event.hasNews()) {
            tracked.session().measureInterval(now);
        }
        tracked.session().seen(event.epoch(), requests++, now);
        sweepIfDue(event.hasNews() ? SWEEP_INTERVAL_IN_REBALANCE : SWEEP_INTERVAL, now);
        if (event.join().isPresent()) {
            tracked = joined(tracked, event.join().get(), now);
        }
        if (event.assignment().isPresent()) {
            tracked = assigned(tracked, event.assignment().get(), now);
        } else if (event.owned().isPresent() && event.join().isEmpty()) {
            Work known = tracked.member().work();
            tracked = table.replace(
                    tracked,
                    tracked.member()
                            .with(known.isKnown() ? known : event.owned().get(), now));
        }
        if (event.owned().isPresent()) {
            Set<String> started = new HashSet<>(event.owned().get().exclusive(kind()));
            started.retainAll(new HashSet<>(assignments.exclusive(tracked.member())));
            rebalances.started(started, now);
        }
    }

    private void identify(Accepted event) {
        Protocol used = event.origin().protocol();
        if (event.join().isPresent()) {
            protocol = used;
            kind = event.join().get().kind();
        } else if (protocol != used && !contains(event.origin().memberId())) {
            // During a migration, a consumer group has members with the classic protocol.
            kind = switch (used) {
                case STREAMS -> GroupKind.STREAMS;
                case CLASSIC -> kind;
                case CONSUMER, SHARE -> GroupKind.CONSUMER;
            };
            protocol = used;
        }
    }

    /** Returns the sender, which is added if necessary. Returns null if it cannot be tracked. */
    private @Nullable TrackedMember track(Accepted event, Instant now) {
        Origin origin = event.origin();
        TrackedMember tracked = table.get(origin.memberId());
        boolean arrives =
                event.join().filter(join -> join.trigger().isArrival()).isPresent();
        if (tracked != null
                && arrives
                && !assignments.exclusive(tracked.member()).isEmpty()) {
            // The member has released its work, because the broker had removed it from the group.
            assignments.timedOut(tracked, now);
        } else if (tracked != null) {
            boolean missedRound = origin.protocol() == Protocol.CLASSIC
                    && event.join().isEmpty()
                    && event.epoch() > tracked.session().epoch();
            return missedRound ? withUnknownWork(tracked, now) : tracked;
        }
        if (table.isFull() || origin.memberId().length() > MAX_ID_CHARS) {
            return null;
        }
        sweepIfDue(SWEEP_INTERVAL_IN_REBALANCE, now);
        TrackedMember added =
                table.add(newMember(origin, event.join().map(Join::profile).orElse(Profile.UNKNOWN), now));
        if (arrives) {
            assignments.arrived(added, origin.protocol(), event.join().get().trigger(), now);
        } else if (rebalances.hasDisappeared(added.id())) {
            // After an outage of the broker, members continue without joining again.
            assignments.log(Cause.JOINED, RebalanceTrigger.RETURNED, added, now);
        }
        return event.join().isPresent() ? added : withUnknownWork(added, now);
    }

    private static Member newMember(Origin origin, Profile profile, Instant now) {
        String address = origin.client().address().getHostAddress();
        return Member.of(origin.memberId(), origin.client().id(), address, profile, now);
    }

    private TrackedMember withUnknownWork(TrackedMember tracked, Instant now) {
        // A streams group is described shortly after each new epoch. But a member can also return without one.
        if (protocol != Protocol.STREAMS || !schedule.isDueSoon(now)) {
            schedule.gapFound(now);
        }
        return table.replace(tracked, tracked.member().with(Work.UNKNOWN, now));
    }

    /** Records the first join of a member of a classic group, for which the coordinator has just given it an id. */
    synchronized void joining(Origin origin, Join join, Instant now) {
        if (kind == null) {
            kind = join.kind();
            protocol = origin.protocol();
        }
        if (!contains(origin.memberId()) && origin.memberId().length() <= MAX_ID_CHARS) {
            pending.add(newMember(origin, join.profile(), now), join, now);
        }
    }

    /** Records that a member of a classic group has asked to join again. */
    synchronized void rejoining(String memberId, RebalanceTrigger trigger, Instant now) {
        TrackedMember tracked = table.get(memberId);
        if (tracked != null) {
            rejoining(tracked, trigger, now);
        }
    }

    private void rejoining(TrackedMember tracked, RebalanceTrigger trigger, Instant now) {
        if (trigger.startsRebalance()) {
            assignments.log(Cause.ASSIGNMENT, trigger, tracked, now);
        }
        tracked.session().rejoining(now);
    }

    private TrackedMember joined(TrackedMember tracked, Join join, Instant now) {
        rejoining(tracked, join.trigger(), now);
        tracked.session().joined(join, now);
        join.subtopologies().ifPresent(rebalances::forgetWaitingOutside);
        if (protocol == Protocol.CLASSIC) {
            schedule.invalidate();
        }
        return table.replace(tracked, tracked.member().with(join.profile()));
    }

    private TrackedMember assigned(TrackedMember tracked, Assignment assignment, Instant now) {
        if (assignment.heartbeatInterval().isEmpty() && tracked.session().epoch() != generation) {
            generation = tracked.session().epoch();
            nextProbe = Optional.empty();
            // The coordinator answers all joins together.
            pending.removeIf(any -> true);
            assignments.startRound(generation, now);
        }
        nextProbe = assignment.nextProbe().or(() -> nextProbe);
        return assignment.work().isKnown()
                ? assignments.assigned(tracked, assignment, now)
                : withUnknownWork(tracked, now);
    }

    /**
     * Returns the group's epoch if the caller must now ask the broker to describe the group. Of several callers, only
     * one gets the epoch.
     */
    public synchronized OptionalInt startDescribing(Instant now) {
        return schedule.start(now);
    }

    /** Records the broker's response to a describe request for the group. */
    public synchronized void described(Roster roster) {
        kind = roster.kind();
        nextProbe = roster.nextProbe().or(() -> nextProbe);
        schedule.described(roster);
        for (Roster.Entry described : roster.members()) {
            TrackedMember tracked = table.get(described.memberId());
            if (tracked != null) {
                Member member = tracked.member().with(described.profile());
                boolean isCurrent =
                        protocol != Protocol.CLASSIC || tracked.session().epoch() == roster.epoch();
                if (!member.work().isKnown() && isCurrent) {
                    member = member.with(described.work(), member.tasksChanged());
                    rebalances.started(new HashSet<>(assignments.exclusive(member)), member.tasksChanged());
                }
                table.replace(tracked, member);
            }
        }
    }

    synchronized boolean contains(String memberId) {
        return table.get(memberId) != null;
    }

    /** Records that a member has left the group. */
    public synchronized void left(String memberId, RebalanceTrigger trigger, Instant now) {
        pending.remove(memberId);
        TrackedMember tracked = table.get(memberId);
        if (tracked != null) {
            Instant workedUntil =
                    trigger == RebalanceTrigger.REMOVED ? tracked.session().lastSeen() : now;
            assignments.remove(tracked, Cause.LEFT, trigger, workedUntil, now);
        } else {
            table.takeDisplaced(memberId)
                    .ifPresent(instance -> rebalances.changed(Cause.LEFT, trigger, memberId, instance, now));
        }
    }

    /** Records that the broker has removed a member from the group. */
    public synchronized void removed(String memberId, Instant now) {
        pending.remove(memberId);
        TrackedMember tracked = table.get(memberId);
        if (tracked != null) {
            assignments.timedOut(tracked, now);
        }
    }

    /**
     * Records that the broker has removed a member that used another proxy.
     *
     * @param remaining the members at all proxies, which have taken over the removed member's tasks or partitions
     */
    public synchronized void removedElsewhere(Member member, List<Member> remaining, Instant now) {
        rebalances.changed(Cause.TIMED_OUT, RebalanceTrigger.UNKNOWN, member.id(), member.instance(), now);
        rebalances.stopped(assignments.exclusive(member), member.lastSeen(), now);
        endInterruptions(remaining);
    }

    /**
     * Records members that send their heartbeats through other proxies. They have not left the group, so their tasks do
     * not count as interrupted.
     */
    public synchronized void seenElsewhere(List<Member> others) {
        for (Member other : others) {
            if (other.joiningSince().isEmpty()) {
                pending.remove(other.id());
            }
            TrackedMember tracked = table.get(other.id());
            if (tracked != null && tracked.session().lastSeen().isBefore(other.lastSeen())) {
                table.remove(tracked);
            }
        }
        endInterruptions(others);
    }

    private void endInterruptions(List<Member> owners) {
        if (rebalances.isWaiting()) {
            owners.forEach(
                    owner -> rebalances.started(new HashSet<>(assignments.exclusive(owner)), owner.tasksChanged()));
        }
    }

    /**
     * Records the tasks that are being restored, as reported by clients. All other tasks count as restored.
     *
     * @param tasks tasks with the reason {@code RESTORING} or {@code STUCK}
     */
    public synchronized void restoring(Map<String, Reason> tasks, Instant now) {
        rebalances.restoring(tasks, now);
    }

    /** Records that no member runs, here or elsewhere, so that the tasks without a member stay interrupted. */
    synchronized void runsNowhere(Instant now) {
        idleAt = now;
    }

    /**
     * Shifts all times after a jump of the clock, so that the time since each member's last heartbeat stays the same.
     */
    synchronized void clockJumped(long millis) {
        table.matching(any -> true).forEach(tracked -> tracked.session().shift(millis));
        schedule.shift(millis);
    }

    /** Restarts all session timeouts after this proxy was paused, because it could not see heartbeats meanwhile. */
    synchronized void resumed(Instant time) {
        table.matching(any -> true).forEach(tracked -> tracked.session().restartSession(time));
    }

    /** Sets how late the following events may have been read. */
    void lateness(Lateness current) {
        if (!current.equals(lateness)) {
            lateness = current;
        }
    }

    private Lateness lateness() {
        return lateness;
    }

    private void sweepIfDue(Duration interval, Instant now) {
        long elapsed = now.toEpochMilli() - lastSweepMillis;
        if (elapsed >= interval.toMillis() || elapsed < 0) {
            removeExpired(now);
        }
    }

    private void removeExpired(Instant now) {
        lastSweepMillis = now.toEpochMilli();
        pending.removeExpired(now);
        table.matching(tracked -> tracked.session().isExpired(now)).forEach(assignments::expired);
        Instant movedBefore = now.minus(Member.ASSUMED_SESSION_TIMEOUT);
        if (idleAt.isBefore(movedBefore)
                && table.matching(tracked -> tracked.session().isWaiting()).isEmpty()) {
            rebalances.forgetWaiting(movedBefore);
        }
    }

    private GroupKind kind() {
        return Objects.requireNonNullElse(kind, GroupKind.STREAMS);
    }

    boolean wasFoundRunning() {
        return wasFoundRunning;
    }

    Optional<GroupKind> knownKind() {
        return Optional.ofNullable(kind);
    }

    synchronized boolean usesStreamsProtocol() {
        return protocol == Protocol.STREAMS;
    }

    /**
     * Returns whether a client can be a member, as far as heartbeats show. Returns true if there were no recent
     * heartbeats, or if the group has too many members to track them all.
     */
    public synchronized boolean mayContain(String memberId, Instant now) {
        return count(now) == 0 || table.isFull() || contains(memberId);
    }

    /** Returns the number of members. */
    public synchronized int count(Instant now) {
        removeExpired(now);
        return table.size();
    }

    Membership peek() {
        Optional<Protocol> used = Optional.ofNullable(protocol);
        return new Membership(table.peek(), List.of(), OptionalInt.empty(), used, knownKind(), Optional.empty());
    }

    /** Returns the members and the last rebalances. */
    public synchronized Membership view(Instant now) {
        removeExpired(now);
        rebalances.expire(now);
        List<Member> members = InstanceNames.distinct(
                Stream.concat(table.view().stream(), pending.view().stream()).toList());
        List<Rebalance> history = InstanceNames.current(rebalances.newestFirst(), members);
        Optional<Instant> probe = members.isEmpty() ? Optional.empty() : nextProbe;
        return new Membership(
                members, history, schedule.processes(), Optional.ofNullable(protocol), knownKind(), probe);
    }
}
