package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.name;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.filters.topology.layout.TaskLayout;
import dev.topoxy.filters.topology.layout.TopologyTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;

/** Words the obstacles in the {@link TaskLayout} of a new version as the consequences that a review reports. */
public final class RequiredTopics {

    private final Topology joining;
    private final Map<String, Integer> partitions;

    /**
     * Prepares the check of a new version's topics.
     *
     * @param joining the topology in the join request of a member with the new version
     * @param partitions the partition counts of the topics that {@link #names(Topology)} returns. The count is 0 if a
     *     topic does not exist. Topics with an unknown count are omitted.
     */
    public RequiredTopics(Topology joining, Map<String, Integer> partitions) {
        this.joining = joining;
        this.partitions = partitions;
    }

    /** Returns the names of all topics that a new version reads, including repartition and changelog topics. */
    public static Set<String> names(Topology joining) {
        return joining.subtopologies().stream()
                .flatMap(subtopology -> Stream.concat(
                        inputs(subtopology),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name)))
                .collect(Collectors.toSet());
    }

    /** Returns the input and repartition topics that a subtopology reads. */
    public static Stream<String> inputs(Subtopology subtopology) {
        return Stream.concat(
                subtopology.sourceTopics().stream(),
                subtopology.repartitionSourceTopics().stream().map(TopicInfo::name));
    }

    /** Returns the reasons why the new version cannot run. */
    public List<Consequence> blockers() {
        return layout(TopologyTopics.of(joining)).obstacles().stream()
                .filter(Obstacle::isRefusal)
                .map(RequiredTopics::consequenceOf)
                .distinct()
                .toList();
    }

    /**
     * Returns the topics for whose missing partitions tasks would wait, if the new version can run at all. Leaves out those
     * for which the same tasks of the running version would wait, because the deployment changes nothing for them.
     *
     * @param running empty unless the running version uses the streams protocol, and the broker describes it
     */
    public List<Consequence> stalls(Optional<PartialTopology> running) {
        TaskLayout next = layout(TopologyTopics.of(joining));
        if (next.isRefused()) {
            return List.of();
        }
        Set<Consequence> old = running.stream()
                .flatMap(topology -> layout(TopologyTopics.ofSources(topology)).obstacles().stream())
                .map(RequiredTopics::consequenceOf)
                .collect(Collectors.toSet());
        return next.obstacles().stream()
                .map(RequiredTopics::consequenceOf)
                .filter(stall -> !old.contains(stall))
                .distinct()
                .toList();
    }

    private TaskLayout layout(TopologyTopics topology) {
        return TaskLayout.of(topology, partitions, GroupType.STREAMS);
    }

    private static Consequence consequenceOf(Obstacle obstacle) {
        if (obstacle instanceof Obstacle.MissingInput missing) {
            return ChangeRule.INPUT_MISSING.ofTopic(missing.topic());
        }
        if (obstacle instanceof Obstacle.UnequalJoin join) {
            String numbers = join.partitions().entrySet().stream()
                    .map(topic -> name(topic.getKey()) + " has " + topic.getValue())
                    .collect(Collectors.joining(", "));
            return ChangeRule.JOINED_PARTITIONS_DIFFER
                    .of(numbers)
                    .withTopics(join.partitions().keySet());
        }
        if (obstacle instanceof Obstacle.WrongSize wrong) {
            return ChangeRule.INTERNAL_PARTITIONS_DIFFER.ofTopic(
                    wrong.topic(), wrong.needed().toString(), String.valueOf(wrong.partitions()));
        }
        Obstacle.MissingPartitions stall = (Obstacle.MissingPartitions) obstacle;
        return ChangeRule.MERGED_PARTITIONS_DIFFER.ofTopic(
                stall.topic(), String.valueOf(stall.partitions()), stall.tasks().toString());
    }
}
