package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.topology.layout.TopologyTopics.Subtopology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;

/**
 * A topology with the classic protocol, as the subscriptions of its members show it. They say neither which topics are
 * joined, nor which subtopology owns an internal topic. So this class asks the {@link TaskLayout} about each variant, to
 * tell why a leader may have refused to assign tasks.
 *
 * @param sources the subscribed topics, including repartition topics
 * @param subtopologies the sources of each subtopology at an earlier assignment. They are ignored if a version with other
 *     sources had them.
 */
public record SubscribedTopology(
        Set<String> sources, Predicate<String> isRepartitionTopic, List<List<String>> subtopologies) {

    /**
     * An internal topic that may have the wrong size.
     *
     * @param needed the numbers of partitions of which the topic would need one, sorted
     * @param isInAllVariants false if it only applies to variants that the last assignment has allowed
     */
    public record WrongSize(String topic, int partitions, List<Integer> needed, boolean isInAllVariants) {}

    /**
     * Returns whether an internal topic explains a refusal: if no variant accepts its size, or if a variant has accepted it
     * at the last assignment and no longer does.
     *
     * @param now the numbers of partitions of the sources
     * @param whenAssigned the same at the last assignment, as far as they are known
     */
    public Optional<WrongSize> wrongSize(
            String topic, int partitions, Map<String, Integer> now, Map<String, Integer> whenAssigned) {
        Map<String, Integer> present = with(now, topic, partitions);
        Map<String, Integer> earlier = with(whenAssigned, topic, partitions);
        Set<Integer> ofAll = new TreeSet<>();
        Set<Integer> ofAccepted = new TreeSet<>();
        boolean mayFit = false;
        for (List<String> deciding : sourcesThatMaySize(topic, now.keySet())) {
            TopologyTopics variant = TopologyTopics.ofSubtopology(deciding, List.of(topic));
            Optional<Integer> needed = obstacles(Obstacle.WrongSize.class, variant, present)
                    .map(obstacle -> obstacle.needed().min())
                    .findFirst();
            mayFit |= needed.isEmpty();
            needed.ifPresent(ofAll::add);
            needed.filter(any -> isSureToRun(variant, earlier)).ifPresent(ofAccepted::add);
        }
        Set<Integer> needed = ofAccepted.isEmpty() && !mayFit ? ofAll : ofAccepted;
        return needed.isEmpty()
                ? Optional.empty()
                : Optional.of(new WrongSize(topic, partitions, List.copyOf(needed), !mayFit));
    }

    /**
     * A changelog follows one of the subtopologies. If they are unknown, any source may be the largest of its subtopology.
     * That is always so for a repartition topic, which can also follow a topic that it is joined with.
     */
    private List<List<String>> sourcesThatMaySize(String topic, Set<String> existing) {
        return areSubtopologiesKnown() && !isRepartitionTopic.test(topic)
                ? subtopologies
                : existing.stream()
                        .filter(source -> !source.equals(topic))
                        .map(List::of)
                        .toList();
    }

    /**
     * Returns inputs that a leader would refuse if they are joined, unless it has accepted their sizes before. The arguments
     * are as for {@link #wrongSize}.
     */
    public Optional<Obstacle.UnequalJoin> unequalJoin(Map<String, Integer> now, Map<String, Integer> whenAssigned) {
        TopologyTopics variant = withAllInputsJoined();
        List<Obstacle.UnequalJoin> accepted =
                obstacles(Obstacle.UnequalJoin.class, variant, whenAssigned).toList();
        return obstacles(Obstacle.UnequalJoin.class, variant, now)
                .filter(join -> !accepted.contains(join))
                .findFirst();
    }

    private TopologyTopics withAllInputsJoined() {
        List<List<String>> parts = areSubtopologiesKnown() ? subtopologies : List.of(List.copyOf(sources));
        List<Subtopology> all = IntStream.range(0, parts.size())
                .mapToObj(index -> new Subtopology(
                        String.valueOf(index),
                        parts.get(index).stream()
                                .filter(isRepartitionTopic.negate())
                                .toList(),
                        parts.get(index).stream().filter(isRepartitionTopic).toList(),
                        List.of(),
                        List.of()))
                .toList();
        return new TopologyTopics(
                all,
                Map.of(),
                all.stream().map(each -> Set.copyOf(each.inputs())).toList());
    }

    private boolean areSubtopologiesKnown() {
        return sources.equals(subtopologies.stream().flatMap(List::stream).collect(Collectors.toSet()));
    }

    private static boolean isSureToRun(TopologyTopics variant, Map<String, Integer> partitions) {
        TaskLayout layout = TaskLayout.of(variant, partitions, GroupType.CLASSIC);
        return layout.obstacles().isEmpty() && layout.undecided().isEmpty();
    }

    private static <T> Stream<T> obstacles(Class<T> type, TopologyTopics variant, Map<String, Integer> partitions) {
        return TaskLayout.of(variant, partitions, GroupType.CLASSIC).obstacles().stream()
                .filter(type::isInstance)
                .map(type::cast);
    }

    private static Map<String, Integer> with(Map<String, Integer> partitions, String topic, int count) {
        Map<String, Integer> all = new HashMap<>(partitions);
        all.put(topic, count);
        return all;
    }
}
