package dev.topoxy.filters.testkit;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;

/** Builds the DescribeGroups responses of classic groups. */
public final class DescribedClassicGroup {

    private DescribedClassicGroup() {}

    /**
     * Returns a stable or empty Streams application. Its members share the tasks in turn, and each has its own process,
     * with the client id {@code <member>}.
     *
     * @param topics the topic that each subtopology reads
     */
    public static DescribedGroup of(String groupId, List<String> members, List<String> topics, int partitions) {
        return new DescribedGroup()
                .setGroupId(groupId)
                .setProtocolType("consumer")
                .setGroupState(members.isEmpty() ? "Empty" : "Stable")
                .setProtocolData(members.isEmpty() ? "" : "stream")
                .setMembers(members.stream()
                        .map(member -> member(
                                member,
                                topics,
                                IntStream.range(0, partitions)
                                        .filter(partition -> partition % members.size() == members.indexOf(member))))
                        .toList());
    }

    private static DescribedGroupMember member(String id, List<String> topics, IntStream partitions) {
        Map<TopicPartition, String> tasks = new HashMap<>();
        partitions.forEach(partition -> topics.forEach(
                topic -> tasks.put(new TopicPartition(topic, partition), topics.indexOf(topic) + "_" + partition)));
        return member(id, topics, tasks);
    }

    /** Returns a stream thread that subscribes to topics, and has the partitions of these tasks. */
    public static DescribedGroupMember member(String id, List<String> topics, Map<TopicPartition, String> tasks) {
        UUID process = UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8));
        return new DescribedGroupMember()
                .setMemberId(id)
                .setClientId(id + "-StreamThread-1-consumer")
                .setClientHost("/10.0.0.1")
                .setMemberMetadata(StreamsUserData.subscription(
                        topics,
                        StreamsUserData.subscriptionInfo(StreamsUserData.LATEST, process, null, List.of(), 0),
                        List.of()))
                .setMemberAssignment(StreamsUserData.assignment(
                        StreamsUserData.LATEST, tasks, List.of(), Set.of(), 0, Long.MAX_VALUE));
    }

    /** Changes a group to how brokers describe it during a rebalance. */
    public static DescribedGroup rebalancing(DescribedGroup group) {
        group.members().forEach(member -> member.setMemberMetadata(new byte[0]).setMemberAssignment(new byte[0]));
        return group.setGroupState("PreparingRebalance").setProtocolData("");
    }
}
