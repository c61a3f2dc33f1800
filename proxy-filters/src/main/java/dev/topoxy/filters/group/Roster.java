package dev.topoxy.filters.group;

import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Work;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;

/**
 * The list of all members of a group with their assignments, including the members that do not use this proxy. The list
 * comes from the broker's response to a describe request. With the classic protocol, it can also come from the
 * JoinGroup and SyncGroup messages of the group's leader.
 *
 * @param epoch the epoch or generation of the group
 * @param processes the number of processes; each plain consumer counts as one
 * @param members the members; empty if only their number is known
 * @param nextProbe the time of the next probing rebalance, in which a classic application checks its warm-up tasks
 */
public record Roster(int epoch, GroupKind kind, int processes, List<Entry> members, Optional<Instant> nextProbe) {
    /** One member. */
    public record Entry(String memberId, Profile profile, Work work) {}

    /** Returns the members of a streams group. */
    public static Roster of(StreamsGroupDescribeResponseData.DescribedGroup group) {
        List<Entry> members = group.members().stream().map(Roster::entry).toList();
        long processes = members.stream()
                .map(each -> each.profile.processId())
                .distinct()
                .count();
        return new Roster(group.groupEpoch(), GroupKind.STREAMS, (int) processes, members, Optional.empty());
    }

    private static Entry entry(StreamsGroupDescribeResponseData.Member member) {
        Profile profile = new Profile(
                Optional.of(member.processId()),
                Optional.ofNullable(member.instanceId()),
                Optional.ofNullable(member.userEndpoint()).map(endpoint -> endpoint.host() + ":" + endpoint.port()),
                List.of());
        Tasks tasks = Tasks.of(
                member.assignment().activeTasks(),
                member.assignment().standbyTasks(),
                member.assignment().warmupTasks(),
                each -> Map.entry(each.subtopologyId(), each.partitions()));
        return new Entry(member.memberId(), profile, Work.of(tasks));
    }

    /** Returns the members of a group with the consumer protocol. */
    public static Roster of(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        List<Entry> members = group.members().stream().map(Roster::entry).toList();
        return new Roster(group.groupEpoch(), GroupKind.CONSUMER, members.size(), members, Optional.empty());
    }

    private static Entry entry(ConsumerGroupDescribeResponseData.Member member) {
        Map<String, List<Integer>> partitions = new HashMap<>();
        member.assignment().topicPartitions().forEach(each -> partitions.put(each.topicName(), each.partitions()));
        Profile profile = Profile.ofConsumer(Optional.ofNullable(member.instanceId()), member.subscribedTopicNames());
        return new Entry(member.memberId(), profile, Work.of(new Partitions(partitions)));
    }

    /** Returns the members of a share group. */
    public static Roster of(ShareGroupDescribeResponseData.DescribedGroup group) {
        List<Entry> members = group.members().stream().map(Roster::entry).toList();
        return new Roster(group.groupEpoch(), GroupKind.CONSUMER, members.size(), members, Optional.empty());
    }

    private static Entry entry(ShareGroupDescribeResponseData.Member member) {
        Map<String, List<Integer>> partitions = new HashMap<>();
        member.assignment().topicPartitions().forEach(each -> partitions.put(each.topicName(), each.partitions()));
        Profile profile = Profile.ofConsumer(Optional.empty(), member.subscribedTopicNames());
        return new Entry(member.memberId(), profile, Work.of(new Partitions(partitions).asShared()));
    }
}
