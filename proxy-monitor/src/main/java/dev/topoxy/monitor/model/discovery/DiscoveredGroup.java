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
 * A Streams application that uses no proxy, as the brokers describe its group. Names are text from clients.
 *
 * @param time when they last described it
 * @param membership its members, without rebalances
 * @param lastRunning the last time at which it had members; empty if it has had none since it was discovered
 * @param emptySince the first time at which it had no members, unless it has some now
 * @param topology empty if it uses the classic protocol and has not been seen running
 * @param topics the source and repartition topics that it reads
 * @param changelogs the changelog topics that have its prefix, which may include those of earlier versions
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

    /** Returns a group as it is now, with the times of what was known before. */
    static DiscoveredGroup of(
            Optional<DiscoveredGroup> before,
            Membership membership,
            Optional<PartialTopology> topology,
            List<String> topics,
            Instant now) {
        boolean runs = !membership.members().isEmpty();
        return new DiscoveredGroup(
                now,
                membership,
                runs ? Optional.of(now) : before.flatMap(DiscoveredGroup::lastRunning),
                runs
                        ? Optional.empty()
                        : Optional.of(
                                before.flatMap(DiscoveredGroup::emptySince).orElse(now)),
                topology,
                topics,
                List.of());
    }

    DiscoveredGroup withChangelogs(List<String> names) {
        return new DiscoveredGroup(time, membership, lastRunning, emptySince, topology, topics, names);
    }

    /**
     * Returns the partitions that the application reads, and their members.
     *
     * @param partitionCounts lacks the topics that Topoxy may not describe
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
