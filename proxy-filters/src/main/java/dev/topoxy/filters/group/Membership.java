package dev.topoxy.filters.group;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The members of a group that send heartbeats through one or more proxies, and the last rebalances.
 *
 * @param members members in the order of their last heartbeats
 * @param rebalances rebalances, newest first
 * @param processes number of processes that all members of the group belong to, including those that use other proxies;
 *     empty if it is unknown
 */
public record Membership(List<Member> members, List<Rebalance> rebalances, OptionalInt processes) {

    /** No members and no rebalances. */
    public static final Membership NONE = new Membership(List.of(), List.of(), OptionalInt.empty());

    public Membership {
        members = List.copyOf(members);
        rebalances = List.copyOf(rebalances);
    }

    /** Returns whether other members have taken over all tasks of a member whose departure is not recorded. */
    public boolean hasReplaced(Member missing) {
        boolean isRecorded = rebalances.stream()
                .anyMatch(rebalance -> rebalance.cause() != Rebalance.Cause.JOINED
                        && rebalance.members().contains(missing.id()));
        boolean isMember = members.stream().anyMatch(member -> member.id().equals(missing.id()));
        if (isRecorded || isMember || missing.active().isEmpty()) {
            return false;
        }
        Set<String> waiting = new HashSet<>(missing.active());
        members.forEach(member -> member.active().forEach(waiting::remove));
        return waiting.isEmpty();
    }

    /**
     * Combines what several proxies have seen of a group. A member that has moved from one proxy to another counts
     * once, and so does a rebalance that several proxies have noticed.
     *
     * @param parts what each proxy has seen; if several know the number of processes, the first one with members counts
     */
    public static Membership of(List<Membership> parts) {
        Map<String, Member> latest = new HashMap<>();
        parts.forEach(part -> part.members.forEach(member -> latest.merge(
                member.id(), member, (one, other) -> one.lastSeen().isBefore(other.lastSeen()) ? other : one)));
        List<Rebalance> oldestFirst = parts.stream()
                .flatMap(part -> part.rebalances.stream())
                .sorted(Comparator.comparing(Rebalance::time))
                .toList();
        return new Membership(
                latest.values().stream()
                        .sorted(Comparator.comparing(Member::lastSeen))
                        .toList(),
                RebalanceLog.merge(oldestFirst),
                parts.stream()
                        .sorted(Comparator.comparing(part -> part.members.isEmpty()))
                        .map(Membership::processes)
                        .filter(OptionalInt::isPresent)
                        .findFirst()
                        .orElse(OptionalInt.empty()));
    }
}
