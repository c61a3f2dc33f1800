package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.PolledOffsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * A Streams application that uses no proxy, as described by the brokers. All names are untrusted text from clients.
 *
 * @param time when the brokers last described the group
 * @param membership the members, without a history of rebalances
 * @param lastRunning the last time at which the group had members; empty if it has had none since it was discovered
 * @param emptySince when the group was first seen without members; empty while it has members
 * @param topology empty if the group uses the classic protocol and has not been seen running
 * @param topics the source and repartition topics that the application reads
 * @param changelogs the changelog topics whose names start with the application id, which may include those of earlier
 *     versions
 */
public record DiscoveredGroup(
        Instant time,
        Membership membership,
        Optional<Instant> lastRunning,
        Optional<Instant> emptySince,
        Optional<PartialTopology> topology,
        List<String> topics,
        List<String> changelogs) {

    public DiscoveredGroup {
        topics = topics.stream().distinct().sorted().toList();
        changelogs = changelogs.stream().sorted().toList();
    }

    /**
     * Returns the current state of a group. The times at which it last ran and became empty carry over from the
     * previous state.
     */
    static DiscoveredGroup of(
            Optional<DiscoveredGroup> before,
            Membership membership,
            Optional<PartialTopology> topology,
            List<String> topics,
            Instant now) {
        boolean runs = !membership.members().isEmpty();
        Optional<Instant> lastRunning = runs ? Optional.of(now) : before.flatMap(DiscoveredGroup::lastRunning);
        Optional<Instant> emptySince = runs
                ? Optional.empty()
                : before.flatMap(DiscoveredGroup::emptySince).or(() -> Optional.of(now));
        return new DiscoveredGroup(now, membership, lastRunning, emptySince, topology, topics, List.of());
    }

    DiscoveredGroup withChangelogs(List<String> names) {
        return new DiscoveredGroup(time, membership, lastRunning, emptySince, topology, topics, names);
    }

    /**
     * Returns the partitions that the application reads, each with the member that it is assigned to.
     *
     * @param partitionCounts the counts by topic, without the topics that Topoxy may not describe
     */
    PolledOffsets.Reading reading(String groupId, Map<String, Integer> partitionCounts) {
        Map<String, String> owners = new HashMap<>();
        membership.members().forEach(member -> member.active().forEach(task -> owners.put(task, member.id())));
        Map<String, String> subtopologies = new HashMap<>();
        topology.stream()
                .flatMap(known -> known.subtopologies().stream())
                .forEach(each -> Stream.concat(each.sourceTopics().stream(), each.repartitionSources().stream())
                        .forEach(topic -> subtopologies.put(topic, each.id())));
        Map<TopicPartition, String> partitions = new HashMap<>();
        for (String topic : topics) {
            for (int number = 0; number < partitionCounts.getOrDefault(topic, 0); number++) {
                String task = subtopologies.getOrDefault(topic, "") + "_" + number;
                partitions.put(new TopicPartition(topic, number), owners.getOrDefault(task, ""));
            }
        }
        return new PolledOffsets.Reading(
                groupId, partitions, !partitionCounts.keySet().containsAll(topics));
    }
}
