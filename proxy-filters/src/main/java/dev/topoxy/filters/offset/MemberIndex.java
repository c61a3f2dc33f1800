package dev.topoxy.filters.offset;

import dev.topoxy.filters.group.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The members of a group at one time, by the partitions that they may read. Event loops wait while a group's members are
 * matched with its partitions, so that must not try all pairs.
 */
final class MemberIndex {

    /** Several heartbeats of any protocol. */
    private static final Duration ALIVE = Duration.ofSeconds(20);

    private final Map<TrackedPartition, List<Member>> byPartition = new HashMap<>();

    /** The members whose partitions are unknown, by member id and by client id. */
    private final Map<String, List<Member>> byId = new HashMap<>();

    private final Set<String> alive = new HashSet<>();

    MemberIndex(List<Member> members, PartitionTable partitions, Instant now) {
        for (Member member : members) {
            if (member.partitions().isPresent()) {
                addOwner(member, member.partitions().get().byTopic(), partitions);
            } else {
                add(member, member.id(), byId);
                add(member, member.clientId(), byId);
            }
            if (member.lastSeen().plus(ALIVE).isAfter(now)) {
                alive.add(member.id());
            }
        }
    }

    private void addOwner(Member member, Map<String, List<Integer>> owned, PartitionTable partitions) {
        owned.forEach((topic, numbers) -> {
            for (int number : numbers) {
                TrackedPartition known = partitions.find(topic, number);
                if (known != null) {
                    add(member, known, byPartition);
                }
            }
        });
    }

    private static <K> void add(Member member, K key, Map<K, List<Member>> index) {
        index.computeIfAbsent(key, first -> new ArrayList<>(1)).add(member);
    }

    /** Returns the members that may read a partition. */
    List<Member> candidates(TrackedPartition partition) {
        List<Member> owners = byPartition.getOrDefault(partition, List.of());
        if (byId.isEmpty()) {
            return owners;
        }
        List<Member> candidates = new ArrayList<>(owners);
        partition.reader().member().map(byId::get).ifPresent(candidates::addAll);
        partition.reader().client().map(byId::get).ifPresent(candidates::addAll);
        return candidates;
    }

    /** Returns whether a partition has a member that sends heartbeats. */
    boolean isAlive(TrackedPartition partition) {
        return alive.contains(partition.reader().member().orElse(""));
    }
}
