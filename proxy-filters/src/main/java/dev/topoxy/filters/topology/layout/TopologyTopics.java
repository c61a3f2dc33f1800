package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;

/**
 * All that Kafka needs to know of a topology to derive its tasks and internal topics.
 *
 * @param fixedSizes the repartition topics for which the code sets {@code Repartitioned.numberOfPartitions}
 * @param copartitionGroups the sets of topics that are joined
 */
public record TopologyTopics(
        List<Subtopology> subtopologies, Map<String, Integer> fixedSizes, List<Set<String>> copartitionGroups) {

    /**
     * The topics of one subtopology.
     *
     * @param inputs the topics that it reads, without repartition topics
     * @param changelogs includes the inputs from which tables are restored
     */
    public record Subtopology(
            String id,
            List<String> inputs,
            List<String> repartitionSources,
            List<String> repartitionSinks,
            List<String> changelogs) {

        /** Returns all topics that the subtopology reads. */
        public List<String> sources() {
            return Stream.concat(inputs.stream(), repartitionSources.stream()).toList();
        }
    }

    /** Returns the topology that a member sends when it joins. Patterns are left out, because brokers reject them. */
    public static TopologyTopics of(StreamsGroupHeartbeatRequestData.Topology joined) {
        Map<String, Integer> fixedSizes = new HashMap<>();
        joined.subtopologies().stream()
                .flatMap(each -> each.repartitionSourceTopics().stream())
                .filter(topic -> topic.partitions() > 0)
                .forEach(topic -> fixedSizes.put(topic.name(), topic.partitions()));
        return new TopologyTopics(
                joined.subtopologies().stream()
                        .map(each -> new Subtopology(
                                each.subtopologyId(),
                                each.sourceTopics(),
                                names(each.repartitionSourceTopics()),
                                each.repartitionSinkTopics(),
                                names(each.stateChangelogTopics())))
                        .toList(),
                fixedSizes,
                joined.subtopologies().stream()
                        .flatMap(each -> each.copartitionGroups().stream().map(group -> topicsOf(group, each)))
                        .toList());
    }

    /** Returns only what each subtopology reads, as inputs. That decides its tasks once all topics exist. */
    public static TopologyTopics ofSources(TopicFlow flow) {
        return new TopologyTopics(
                flow.subtopologies().stream()
                        .map(each -> new Subtopology(each.id(), each.sources(), List.of(), List.of(), List.of()))
                        .toList(),
                Map.of(),
                List.of());
    }

    /** Like {@link #ofSources(TopicFlow)}, for a topology without a description. */
    public static TopologyTopics ofSources(PartialTopology topology) {
        return new TopologyTopics(
                topology.subtopologies().stream()
                        .map(each -> new Subtopology(each.id(), each.sources(), List.of(), List.of(), List.of()))
                        .toList(),
                Map.of(),
                List.of());
    }

    /**
     * Returns a topology of one subtopology, whose sources all exist.
     *
     * @param changelogs as for {@link Subtopology}
     */
    public static TopologyTopics ofSubtopology(List<String> sources, List<String> changelogs) {
        return new TopologyTopics(
                List.of(new Subtopology("0", sources, List.of(), List.of(), changelogs)), Map.of(), List.of());
    }

    private static List<String> names(List<TopicInfo> topics) {
        return topics.stream().map(TopicInfo::name).toList();
    }

    private static Set<String> topicsOf(CopartitionGroup group, StreamsGroupHeartbeatRequestData.Subtopology owner) {
        return Stream.concat(
                        select(group.sourceTopics(), owner.sourceTopics()),
                        select(group.repartitionSourceTopics(), owner.repartitionSourceTopics())
                                .map(TopicInfo::name))
                .collect(Collectors.toSet());
    }

    /** The client could send any index. */
    private static <T> Stream<T> select(List<Short> indexes, List<T> topics) {
        return indexes.stream()
                .filter(index -> index >= 0 && index < topics.size())
                .map(index -> topics.get(index));
    }
}
