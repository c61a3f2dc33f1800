package dev.topoxy.filters.group;

import dev.topoxy.filters.group.MemberEvent.Profile;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;

/**
 * Converts a StreamsGroupDescribe or DescribeGroups response to a list of {@link Member}s. This is for groups whose
 * heartbeats do not pass this proxy.
 */
public final class DescribedMembers {

    private DescribedMembers() {}

    /** Returns the members of a streams group, with their tasks. */
    public static List<Member> of(StreamsGroupDescribeResponseData.DescribedGroup group, Instant now) {
        return complete(
                group.members().stream()
                        .map(each -> Member.of(
                                each.memberId(), each.clientId(), address(each.clientHost()), Profile.UNKNOWN, now))
                        .toList(),
                Roster.of(group));
    }

    /** Returns the members of a classic group, without decoding their subscriptions and assignments. */
    public static List<Member> of(DescribeGroupsResponseData.DescribedGroup group, Instant now) {
        return InstanceNames.distinct(undecoded(group, now));
    }

    /**
     * Returns the members of a classic group, completed with the decoded subscriptions and assignments in
     * {@code roster}.
     */
    public static List<Member> of(DescribeGroupsResponseData.DescribedGroup group, Roster roster, Instant now) {
        return complete(undecoded(group, now), roster);
    }

    private static List<Member> undecoded(DescribeGroupsResponseData.DescribedGroup group, Instant now) {
        return group.members().stream()
                .map(each -> Member.of(
                        each.memberId(),
                        each.clientId(),
                        address(each.clientHost()),
                        Profile.ofConsumer(Optional.ofNullable(each.groupInstanceId()), List.of()),
                        now))
                .toList();
    }

    private static List<Member> complete(List<Member> members, Roster roster) {
        Map<String, Roster.Entry> entries = roster.members().stream()
                .collect(Collectors.toMap(Roster.Entry::memberId, each -> each, (first, second) -> first));
        return InstanceNames.distinct(members.stream()
                .map(member -> Optional.ofNullable(entries.get(member.id()))
                        .map(entry -> member.with(entry.profile()).with(entry.work(), member.lastSeen()))
                        .orElse(member))
                .toList());
    }

    /** Brokers write an address as {@code /10.0.0.1}. */
    private static String address(String clientHost) {
        return clientHost.substring(clientHost.indexOf('/') + 1);
    }
}
