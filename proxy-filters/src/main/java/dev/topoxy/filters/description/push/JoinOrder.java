package dev.topoxy.filters.description.push;

import dev.topoxy.filters.group.Instance;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells whether the member that joined a group last uses this proxy. The broker does not report when members joined,
 * but it lists them. So each proxy describes the group when one of its own members has joined, and ranks all members by
 * the description in which it first saw them.
 *
 * <p>Example: A and B run, and C joins through another proxy. C's proxy sees all three at once, so C shares the highest
 * rank. A's proxy sees C in a later description than A, so it leaves the group to C's proxy until C has left.
 *
 * <p>The member that really joined last always has the highest rank at its proxy. Members that join at the same moment
 * may each have it at theirs, and so may a member whose proxy has restarted. Members are identified by the hash codes
 * of their ids, because ids can be long. Not thread-safe.
 */
final class JoinOrder {

    /** Larger groups are not ranked, so that one group cannot evict all others from memory. */
    static final int MAX_MEMBERS = 5_000;

    /** Further members at this proxy never count as the youngest. */
    private static final int MAX_LOCAL_MEMBERS = 1_000;

    /** The instances of the members at this proxy, oldest first. */
    private final Map<Integer, Instance> local = new LinkedHashMap<>(2);

    private final Map<Integer, Integer> ranks = new HashMap<>(2);
    private int descriptions;

    /** Adds a member that has joined through this proxy, or that this proxy sees for the first time. */
    void add(String memberId, Instance instance) {
        remove(memberId);
        if (!isFull()) {
            local.put(memberId.hashCode(), instance);
        }
    }

    boolean isFull() {
        return local.size() >= MAX_LOCAL_MEMBERS;
    }

    void remove(String memberId) {
        local.remove(memberId.hashCode());
        ranks.remove(memberId.hashCode());
    }

    Optional<Instance> instanceOf(String memberId) {
        return Optional.ofNullable(local.get(memberId.hashCode()));
    }

    /** Returns whether this member of this proxy has not been seen in a description of the group yet. */
    boolean lacksRank(String memberId) {
        return local.containsKey(memberId.hashCode()) && !ranks.containsKey(memberId.hashCode());
    }

    /** Records all members of the group. */
    void described(Set<String> memberIds) {
        Set<Integer> members = hashes(memberIds);
        descriptions++;
        local.keySet().retainAll(members);
        ranks.keySet().retainAll(members);
        members.forEach(member -> ranks.putIfAbsent(member, descriptions));
    }

    /** Records that the group cannot be described for this member, so that the proxy does not try at each heartbeat. */
    void notDescribed(String memberId) {
        if (lacksRank(memberId)) {
            ranks.put(memberId.hashCode(), ++descriptions);
        }
    }

    /** Returns whether all members at this proxy are known to run this version. */
    boolean allRun(String digest) {
        return !local.isEmpty()
                && local.values().stream()
                        .allMatch(instance -> instance.digest().equals(Optional.of(digest)));
    }

    /** Returns the instance of the member that joined last among the given ones, if that member uses this proxy. */
    Optional<Instance> youngestAmong(Set<String> memberIds) {
        Set<Integer> members = hashes(memberIds);
        int highest = members.stream().mapToInt(this::rank).max().orElse(0);
        return local.entrySet().stream()
                .filter(member -> members.contains(member.getKey()) && rank(member.getKey()) == highest)
                .map(Map.Entry::getValue)
                .reduce((older, younger) -> younger);
    }

    private int rank(int member) {
        return ranks.getOrDefault(member, 0);
    }

    private static Set<Integer> hashes(Set<String> memberIds) {
        return memberIds.stream().map(String::hashCode).collect(Collectors.toSet());
    }
}
