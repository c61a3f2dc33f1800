package dev.topoxy.filters.group;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The subtopologies and source topics of a Streams application with the classic group protocol, as derived from the
 * assignments in SyncGroup. That protocol does not send the topology itself. A complete layout is kept while tasks move
 * between members, after a failed assignment, and after the application has stopped.
 *
 * @param subtopologies sorted by id; empty if no assignment has succeeded yet. Those of global stores have no tasks, so
 *     they are missing.
 * @param complete whether the subtopologies are those of a finished rebalance of the whole group. Otherwise some of
 *     them, or of their topics and partitions, may be missing.
 * @param subscriptions the distinct subscriptions in the last rebalance, the most common first
 * @param round the round that has assigned the subtopologies, if this proxy has seen its leader
 * @param updated when the group last confirmed or changed this layout
 */
public record ClassicLayout(
        List<Subtopology> subtopologies,
        boolean complete,
        List<Subscription> subscriptions,
        Optional<Round> round,
        Instant updated) {

    public ClassicLayout {
        subtopologies = List.copyOf(subtopologies);
        subscriptions = List.copyOf(subscriptions);
    }

    /**
     * One subtopology.
     *
     * @param id the number in {@code Topology#describe()}, which is the first part of its task ids
     * @param sourceTopics partition counts by the names of its source and repartition topics, sorted
     * @param hasStandbys whether it has standby or warm-up tasks, which proves that it has a store with a changelog.
     *     Assignments do not name changelogs. These have one partition for each task.
     */
    public record Subtopology(String id, Map<String, Integer> sourceTopics, boolean hasStandbys) {
        public Subtopology {
            sourceTopics = Collections.unmodifiableMap(new TreeMap<>(sourceTopics));
        }

        private PartialTopology.Subtopology topics(String applicationId) {
            Map<Boolean, List<String>> internal = sourceTopics.keySet().stream()
                    .collect(Collectors.partitioningBy(
                            topic -> InternalTopics.isRepartitionTopic(applicationId, topic)));
            return PartialTopology.Subtopology.reading(
                    id, internal.getOrDefault(false, List.of()), internal.getOrDefault(true, List.of()));
        }

        /** Returns the number of tasks. */
        public int tasks() {
            return sourceTopics.values().stream().max(Integer::compare).orElse(0);
        }
    }

    /**
     * One round of a rebalance. The leader describes all internal topics between the two times.
     *
     * @param leader the member whose topology was assigned
     * @param from time of the response to the leader's JoinGroup request
     * @param to time of the response to its SyncGroup request
     */
    public record Round(int generation, String leader, Instant from, Instant to) {}

    /**
     * The members that subscribe to the same topics.
     *
     * @param topics source and repartition topics, sorted; patterns are resolved
     * @param count the number of these members
     * @param members the ids of the first few
     */
    public record Subscription(List<String> topics, int count, List<String> members) {
        public Subscription {
            topics = List.copyOf(topics);
            members = List.copyOf(members);
        }
    }

    /**
     * Returns whether members subscribe to different topics, so that they probably run different topologies. With a
     * pattern, that is also true for a moment after a topic was created.
     */
    public boolean isMixed() {
        return subscriptions.size() > 1;
    }

    /** Returns the topics that the subtopologies read. Assignments show nothing else of a topology. */
    public PartialTopology topology(String applicationId) {
        return new PartialTopology(
                subtopologies.stream().map(each -> each.topics(applicationId)).toList(),
                List.of(),
                false,
                List.of(),
                List.of(),
                true);
    }

    /** Returns the best of what several proxies have seen: the newest complete layout. There must be at least one. */
    public static ClassicLayout of(List<ClassicLayout> parts) {
        return Collections.max(
                parts, Comparator.comparing(ClassicLayout::complete).thenComparing(ClassicLayout::updated));
    }
}
