package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.name;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.layout.FixedSizeScope;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.filters.topology.layout.TaskLayout;
import dev.topoxy.filters.topology.layout.TopologyTopics;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;

/**
 * Words the obstacles in the {@link TaskLayout} of a new version as the consequences that a review reports. A version is
 * only certain to fail if it does with each {@link FixedSizeScope}.
 */
public final class RequiredTopics {

    private final Map<String, Integer> partitions;
    private final Map<FixedSizeScope, TaskLayout> layouts = new EnumMap<>(FixedSizeScope.class);

    /**
     * Prepares the check of a new version's topics.
     *
     * @param joining the topology in the join request of a member with the new version
     * @param partitions the partition counts of the topics that {@link #names(Topology)} returns. The count is 0 if a
     *     topic does not exist. Topics with an unknown count are omitted.
     */
    public RequiredTopics(Topology joining, Map<String, Integer> partitions) {
        this.partitions = partitions;
        TopologyTopics topics = TopologyTopics.of(joining);
        FixedSizeScope.relevantTo(topics, GroupType.STREAMS)
                .forEach(scope -> layouts.put(scope, TaskLayout.of(topics, partitions, GroupType.STREAMS, scope)));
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

    /** Returns the reasons why the new version cannot run with any release of Kafka. */
    public List<Consequence> blockers() {
        return cannotRun() ? refusals(Objects.requireNonNull(layouts.get(FixedSizeScope.JOIN))) : List.of();
    }

    private boolean cannotRun() {
        return layouts.values().stream().allMatch(TaskLayout::isRefused);
    }

    private static List<Consequence> refusals(TaskLayout layout) {
        return layout.obstacles().stream()
                .filter(Obstacle::isRefusal)
                .map(RequiredTopics::consequenceOf)
                .distinct()
                .toList();
    }

    /** Returns why the new version may not run, if only some releases of Kafka refuse it. */
    public Optional<Consequence> blockerOfSomeReleases() {
        return layouts.entrySet().stream()
                .filter(layout -> layout.getValue().isRefused() && !cannotRun())
                .findFirst()
                .map(layout ->
                        onlyWith(layout.getKey(), refusals(layout.getValue()).get(0)));
    }

    /** Keeps the rule of the refusal, because proxies of the last release cannot read a new one. */
    private static Consequence onlyWith(FixedSizeScope scope, Consequence refusal) {
        String brokers = scope == FixedSizeScope.TOPOLOGY ? "such a broker" : "a later broker";
        return new Consequence(
                Consequence.Severity.LOSS,
                "It may fail, depending on the brokers' release",
                "Up to Kafka 4.4.0, a broker applies the fixed size of any repartition topic to each join of repartition"
                        + " topics. With " + brokers + ": " + refusal.title() + ". " + refusal.reason()
                        + "Brokers do not reveal their patch level, so check it yourself.",
                refusal.rule(),
                List.of(),
                refusal.topics(),
                Optional.empty());
    }

    /**
     * Returns the topics for whose missing partitions tasks would wait, if the new version can run at all. Leaves out those
     * for which the same tasks of the running version would wait, because the deployment changes nothing for them.
     *
     * @param running empty unless the running version uses the streams protocol, and the broker describes it
     */
    public List<Consequence> stalls(Optional<PartialTopology> running) {
        Set<Consequence> old = running.stream()
                .map(topology -> TaskLayout.of(TopologyTopics.ofSources(topology), partitions, GroupType.STREAMS))
                .flatMap(layout -> layout.obstacles().stream())
                .map(RequiredTopics::consequenceOf)
                .collect(Collectors.toSet());
        return layouts.values().stream()
                .filter(layout -> !layout.isRefused())
                .flatMap(layout -> layout.obstacles().stream())
                .map(RequiredTopics::consequenceOf)
                .filter(stall -> !old.contains(stall))
                .distinct()
                .toList();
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
