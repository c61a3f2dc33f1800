package dev.topoxy.monitor.observe.group;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.InstanceNames;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An immutable snapshot of a group: its members and its last rebalances, as seen by one proxy or merged from several.
 *
 * @param members members in the order of their last heartbeats
 * @param rebalances rebalances, newest first
 * @param processes number of processes that all members of the group belong to, including those that use other proxies;
 *     empty if it is unknown. Each plain consumer counts as a process.
 * @param protocol the group's protocol; empty if no member was seen
 * @param kind whether the members are stream threads or plain consumers; empty if no member was seen
 * @param nextProbe the time of the next probing rebalance, if a classic Streams application has warm-up tasks. Its
 *     assignments list warm-up tasks as standby tasks.
 */
public record Membership(
        List<Member> members,
        List<Rebalance> rebalances,
        OptionalInt processes,
        Optional<Protocol> protocol,
        Optional<GroupKind> kind,
        Optional<Instant> nextProbe) {

    /** No members and no rebalances. */
    public static final Membership NONE = new Membership(List.of(), List.of(), OptionalInt.empty());

    /** The tolerance for times from other proxies, whose clock differences are only corrected to whole seconds. */
    private static final Duration CLOCK_ERROR = Duration.ofSeconds(1);

    /** Time within which the remaining members get the tasks of a member that the broker has removed. */
    private static final Duration TASK_REASSIGNMENT = Duration.ofSeconds(30);

    // The last criterion of each comparator only breaks ties.
    private static final Comparator<Member> BY_LAST_HEARTBEAT = Comparator.comparing(Member::lastSeen)
            .thenComparing(Member::id)
            .thenComparing(Member::tasksChanged)
            .thenComparing(Member::toString);
    private static final Comparator<Rebalance> BY_TIME = Comparator.comparing(Rebalance::time)
            .thenComparing(Rebalance::number)
            .thenComparing(Rebalance::toString);

    public Membership {
        members = List.copyOf(members);
        rebalances = List.copyOf(rebalances);
    }

    /** Creates the membership of a group whose protocol is unknown. */
    public Membership(List<Member> members, List<Rebalance> rebalances, OptionalInt processes) {
        this(members, rebalances, processes, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns whether the members are plain consumers. Their interruptions name partitions instead of tasks. */
    public boolean isPlainConsumer() {
        return kind.equals(Optional.of(GroupKind.CONSUMER));
    }

    /**
     * Returns the time since which no rebalance is missing. A proxy only keeps the last ones that it has seen.
     *
     * @param start when this proxy began to observe the cluster
     */
    public Instant rebalancesSince(Instant start) {
        return rebalances.stream()
                .skip(RebalanceLog.MAX_REBALANCES - 1)
                .findFirst()
                .map(Rebalance::time)
                .filter(start::isBefore)
                .orElse(start);
    }

    /** Returns this snapshot with its rebalances, but without its members, whose fate is unknown. */
    public Membership withoutMembers() {
        return new Membership(List.of(), rebalances, processes, protocol, kind, Optional.empty());
    }

    /**
     * Returns this snapshot with the members that were last seen at proxies that have vanished. Each of these members
     * is included until its session ends, unless it is known to have left or to have been replaced.
     */
    public Membership withUnobserved(List<Member> unobserved, Instant now) {
        // Keep an expired member a little longer. Otherwise, its tasks would be missing until another member has them.
        Duration reassignment = members.isEmpty() ? Duration.ZERO : TASK_REASSIGNMENT;
        List<Member> all = latest(Stream.concat(members.stream(), unobserved.stream()));
        Set<String> observed = members.stream().map(Member::id).collect(Collectors.toSet());
        Map<Boolean, List<Member>> bySession = all.stream()
                .filter(member -> !observed.contains(member.id()) && !hasDeparted(member))
                // A pending join has ended, because the member lost its connection when the proxy vanished.
                .map(member -> member.toBuilder().joiningSince(Optional.empty()).build())
                .collect(Collectors.partitioningBy(
                        member -> member.sessionEnd().plus(reassignment).isAfter(now)));
        List<Member> remaining = bySession.getOrDefault(true, List.of()).stream()
                .filter(member -> all.stream().noneMatch(other -> succeeds(other, member)))
                .toList();
        // If other members remain, the removal is recorded by the proxy that sees one of them take over the tasks.
        List<Rebalance> withRemoval =
                members.isEmpty() ? withTimedOut(bySession.getOrDefault(false, List.of())) : rebalances;
        List<Member> present = InstanceNames.distinct(latest(Stream.concat(members.stream(), remaining.stream())));
        return new Membership(present, withRemoval, processes, protocol, kind, nextProbe);
    }

    private boolean hasDeparted(Member member) {
        return rebalances.stream()
                .anyMatch(rebalance -> rebalance.isDeparture()
                        && rebalance.members().contains(member.id())
                        && !rebalance.time().plus(CLOCK_ERROR).isBefore(member.lastSeen()));
    }

    /**
     * Returns whether the successor has since taken over the member's static id, or some of its tasks or partitions.
     */
    private boolean succeeds(Member successor, Member member) {
        GroupKind known = kind.orElse(GroupKind.STREAMS);
        return successor.lastSeen().isAfter(member.lastSeen())
                && ((member.instanceId().isPresent() && member.instanceId().equals(successor.instanceId()))
                        || (successor.tasksChanged().isAfter(member.tasksChanged())
                                && !Collections.disjoint(
                                        Set.copyOf(member.work().exclusive(known)),
                                        successor.work().exclusive(known))));
    }

    /**
     * Returns the rebalances, plus a rebalance for the removal of the expired members. An expired member is left out if
     * any member has joined or left after its last heartbeat, because that later rebalance is more informative.
     */
    private List<Rebalance> withTimedOut(List<Member> expired) {
        List<Member> lost = expired.stream()
                .filter(member -> rebalances.stream()
                        .noneMatch(rebalance -> rebalance.cause() != Rebalance.Cause.ASSIGNMENT
                                && rebalance.time().isAfter(member.lastSeen().plus(CLOCK_ERROR))))
                .toList();
        if (lost.isEmpty()) {
            return rebalances;
        }
        Rebalance removal = new Rebalance(
                rebalances.isEmpty() ? 1 : rebalances.get(0).number() + 1,
                lost.get(0).sessionEnd(),
                Rebalance.Cause.TIMED_OUT,
                lost.stream().map(Member::id).toList(),
                lost.stream().map(Member::instance).distinct().toList(),
                lost.stream()
                        .filter(member -> !member.active().isEmpty())
                        .map(member -> new Rebalance.Interruption(
                                member.active(), member.lastSeen(), Optional.empty(), Rebalance.Reason.MOVED))
                        .toList());
        return Stream.concat(Stream.of(removal), rebalances.stream()).toList();
    }

    /** Returns whether other members have taken over all tasks of a member whose departure is not recorded. */
    public boolean hasReplaced(Member missing) {
        boolean isRecorded = rebalances.stream()
                .anyMatch(rebalance ->
                        rebalance.isDeparture() && rebalance.members().contains(missing.id()));
        boolean isMember = members.stream().anyMatch(member -> member.id().equals(missing.id()));
        GroupKind known = kind.orElse(GroupKind.STREAMS);
        Set<String> waiting = new HashSet<>(missing.work().exclusive(known));
        if (isRecorded || isMember || waiting.isEmpty()) {
            return false;
        }
        members.forEach(member -> member.work().exclusive(known).forEach(waiting::remove));
        return waiting.isEmpty();
    }

    /**
     * Combines what several proxies have seen of a group. A member that has moved from one proxy to another counts
     * once, and so does a rebalance that several proxies have noticed. The order of the parts does not matter.
     */
    public static Membership of(List<Membership> parts) {
        List<Member> members = InstanceNames.distinct(latest(parts.stream().flatMap(part -> part.members.stream())));
        List<Rebalance> oldestFirst = parts.stream()
                .flatMap(part -> part.rebalances.stream())
                .sorted(BY_TIME)
                .toList();
        return new Membership(
                members,
                InstanceNames.current(RebalanceLog.merge(oldestFirst), members),
                newest(parts, part -> part.processes.stream().boxed().findAny())
                        .map(OptionalInt::of)
                        .orElse(OptionalInt.empty()),
                newest(parts, Membership::protocol),
                newest(parts, Membership::kind),
                newest(parts, Membership::nextProbe));
    }

    /** Returns the latest observation of each member, in the order of their last heartbeats. */
    private static List<Member> latest(Stream<Member> observations) {
        return observations
                .collect(Collectors.toMap(Member::id, member -> member, BinaryOperator.maxBy(BY_LAST_HEARTBEAT)))
                .values()
                .stream()
                .sorted(BY_LAST_HEARTBEAT)
                .toList();
    }

    /**
     * Returns a field from the most recently changed snapshot that has a value for it. Snapshots with members take
     * precedence.
     */
    private static <T extends Comparable<T>> Optional<T> newest(
            List<Membership> parts, Function<Membership, Optional<T>> field) {
        Optional<T> any = parts.isEmpty() ? Optional.empty() : field.apply(parts.get(0));
        if (parts.stream().allMatch(part -> field.apply(part).equals(any))) {
            return any;
        }
        return parts.stream()
                .filter(part -> field.apply(part).isPresent())
                .max(Comparator.comparing((Membership part) -> !part.members.isEmpty())
                        .thenComparing(Membership::lastChange)
                        .thenComparing(part -> field.apply(part).orElseThrow()))
                .flatMap(field);
    }

    private Instant lastChange() {
        return Stream.concat(
                        members.stream().map(Member::tasksChanged),
                        rebalances.stream().map(Rebalance::time))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /** Returns whether the members are known to use a protocol. */
    public boolean uses(Protocol wanted) {
        return protocol.equals(Optional.of(wanted));
    }
}
