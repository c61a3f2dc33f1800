package dev.topoxy.filters.topology;

import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/**
 * The part of a topology that brokers know: the topics of each subtopology, without processors and stores. Clients before
 * 4.4 push no description, so this is all that is known about their topology. Names are text from clients.
 */
public record PartialTopology(List<Subtopology> subtopologies) {

    /**
     * The topics of one subtopology.
     *
     * @param sourcePatterns the regular expressions for source topics; empty in a topology that a broker described
     * @param changelogs the changelog topics of its stores
     */
    public record Subtopology(
            String id,
            List<String> sourceTopics,
            List<String> sourcePatterns,
            List<String> repartitionSources,
            List<String> repartitionSinks,
            List<String> changelogs) {
        public Subtopology {
            sourceTopics = List.copyOf(sourceTopics);
            sourcePatterns = List.copyOf(sourcePatterns);
            repartitionSources = List.copyOf(repartitionSources);
            repartitionSinks = List.copyOf(repartitionSinks);
            changelogs = List.copyOf(changelogs);
        }

        private int topics() {
            return sourceTopics.size() + repartitionSources.size() + repartitionSinks.size() + changelogs.size();
        }
    }

    public PartialTopology {
        subtopologies = List.copyOf(subtopologies);
    }

    /** Returns the topology that a member sends when it joins. */
    public static PartialTopology of(StreamsGroupHeartbeatRequestData.Topology joined) {
        return new PartialTopology(joined.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.subtopologyId(),
                        each.sourceTopics(),
                        each.sourceTopicRegex(),
                        names(each.repartitionSourceTopics(), StreamsGroupHeartbeatRequestData.TopicInfo::name),
                        each.repartitionSinkTopics(),
                        names(each.stateChangelogTopics(), StreamsGroupHeartbeatRequestData.TopicInfo::name)))
                .toList());
    }

    /** Returns the topology in the broker's description of a group. */
    public static PartialTopology of(StreamsGroupDescribeResponseData.Topology described) {
        return new PartialTopology(described.subtopologies().stream()
                .map(each -> new Subtopology(
                        each.subtopologyId(),
                        each.sourceTopics(),
                        List.of(),
                        names(each.repartitionSourceTopics(), StreamsGroupDescribeResponseData.TopicInfo::name),
                        each.repartitionSinkTopics(),
                        names(each.stateChangelogTopics(), StreamsGroupDescribeResponseData.TopicInfo::name)))
                .toList());
    }

    /** Returns the topics that the application reads, without internal ones and those of patterns. */
    public List<String> sourceTopics() {
        return subtopologies.stream()
                .map(Subtopology::sourceTopics)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Returns the number of subtopologies plus the number of topics in each of them. */
    public int elements() {
        return subtopologies.size()
                + subtopologies.stream().mapToInt(Subtopology::topics).sum();
    }

    private static <T> List<String> names(List<T> topics, Function<T, String> name) {
        return topics.stream().map(name).toList();
    }
}
