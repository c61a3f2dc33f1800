package dev.topoxy.filters.group;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.Collections;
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
 * @param subtopologies sorted by id; empty if no assignment has succeeded yet. The subtopologies of global stores are
 *     missing, because they have no tasks.
 * @param complete whether the subtopologies come from a finished rebalance of the whole group. If not, some
 *     subtopologies, topics or partitions may be missing.
 * @param subscriptions the distinct subscriptions in the last rebalance, the most common first
 * @param round the rebalance round that assigned the subtopologies, if the group leader used this proxy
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
     * @param sourceTopics the partition count of each source and repartition topic, sorted by topic name
     * @param hasStandbys whether the subtopology has standby or warm-up tasks, which proves that it has a state store
     *     with a changelog topic. Assignments do not name changelog topics. A changelog topic has one partition for
     *     each task.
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
     * One round of a rebalance. Between {@code from} and {@code to}, the leader requests the metadata of all internal
     * topics.
     *
     * @param leader the member whose topology was assigned
     * @param from time of the response to the leader's JoinGroup request
     * @param to time of the response to the leader's SyncGroup request
     */
    public record Round(int generation, String leader, Instant from, Instant to) {}

    /**
     * The members that subscribe to the same topics.
     *
     * @param topics source and repartition topics, sorted; patterns are resolved
     * @param count the number of these members
     * @param members the ids of the first few of these members
     */
    public record Subscription(List<String> topics, int count, List<String> members) {
        public Subscription {
            topics = List.copyOf(topics);
            members = List.copyOf(members);
        }
    }

    /**
     * Returns whether members subscribe to different topics, which usually means that they run different topologies.
     * Members that subscribe to a pattern also differ for a moment after a matching topic is created.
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
}
