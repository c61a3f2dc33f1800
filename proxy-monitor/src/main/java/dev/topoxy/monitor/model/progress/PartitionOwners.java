package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Request;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the member to which a partition is assigned. The streams protocol only names the tasks of a member, and not its
 * partitions. In that case, the partitions are derived from the fetches and commits of the member's client.
 */
final class PartitionOwners {
    private final Map<TopicPartition, Member> byPartition = new HashMap<>();

    /** The members whose partitions are unknown, by member id and by client id. */
    private final Map<String, List<Member>> byId = new HashMap<>();

    /** The same members by the partition numbers of their tasks. */
    private final Map<String, Set<Member>> byTaskNumber = new HashMap<>();

    private final ObservedPeriod observed;

    PartitionOwners(List<Member> members, ObservedPeriod observed) {
        this.observed = observed;
        members.stream().sorted(Comparator.comparing(Member::lastSeen)).forEach(this::add);
    }

    private void add(Member member) {
        if (member.partitions().isPresent()) {
            member.partitions()
                    .get()
                    .byTopic()
                    .forEach((topic, numbers) -> numbers.forEach(
                            number -> byPartition.merge(new TopicPartition(topic, number), member, this::owner)));
            return;
        }
        List.of(member.id(), member.clientId())
                .forEach(id ->
                        byId.computeIfAbsent(id, first -> new ArrayList<>(1)).add(member));
        member.active()
                .forEach(task -> byTaskNumber
                        .computeIfAbsent(
                                Tasks.partition(task), first -> Collections.newSetFromMap(new IdentityHashMap<>(1)))
                        .add(member));
    }

    /**
     * Chooses between two members that both claim a partition. In a share group, a live member is preferred and then
     * the member id decides, so that heartbeats do not change the choice. In other groups, the member with the later
     * heartbeat wins.
     */
    private Member owner(Member earlier, Member later) {
        Comparator<Member> preferred = Comparator.comparing(
                        (Member each) -> MemberState.of(each, observed).isAlive())
                .thenComparing(Member::id);
        return later.partitions().orElseThrow().shared() && preferred.compare(earlier, later) > 0 ? earlier : later;
    }

    /** Returns the partitions that the members' assignments name explicitly. */
    Set<TopicPartition> assigned() {
        return byPartition.keySet();
    }

    /**
     * Returns the member that has a partition, if there is evidence.
     *
     * @param previous the id of the member that had the partition last
     */
    Optional<Member> find(ObservedPartition facts, String previous) {
        Member owner = byPartition.get(facts.name());
        if (owner != null || byId.isEmpty()) {
            return Optional.ofNullable(owner);
        }
        Request client = facts.lastClient().orElse(new Request("", Instant.EPOCH));
        String committer = facts.committer().map(Request::sender).orElse("");
        // Only trust a recent client id. The next version of an application has the same client ids, but may read other
        // topics.
        boolean isRecent = !DiagnosisTimeouts.RESTART.hasPassed(client.at(), observed.to());
        Set<Member> withTask = withTaskFor(facts);
        Member best = null;
        for (String id : List.of(previous, committer, isRecent ? client.sender() : "")) {
            for (Member member : id.isEmpty() ? List.<Member>of() : byId.getOrDefault(id, List.of())) {
                if (!member.equals(best) && (member.tasks().isEmpty() || withTask.contains(member))) {
                    best = best == null ? member : likelier(best, member, client.sender(), committer);
                }
            }
        }
        return Optional.ofNullable(best);
    }

    private static Member likelier(Member one, Member other, String clientId, String committer) {
        return Collections.max(
                List.of(one, other),
                Comparator.comparing((Member member) -> member.clientId().equals(clientId))
                        .thenComparing(member -> member.id().equals(committer))
                        .thenComparing(Member::lastSeen));
    }

    /**
     * Returns the member that has a task with the partition's number, if there is only one such member. This is a
     * guess, because that task may read other topics.
     */
    Optional<Member> guess(ObservedPartition facts) {
        Set<Member> candidates = withTaskFor(facts);
        return candidates.size() == 1 ? candidates.stream().findAny() : Optional.empty();
    }

    private Set<Member> withTaskFor(ObservedPartition facts) {
        return byTaskNumber.getOrDefault(String.valueOf(facts.partition()), Set.of());
    }
}
