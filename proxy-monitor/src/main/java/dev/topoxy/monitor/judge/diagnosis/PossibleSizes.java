package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.layout.PartitionRange;
import dev.topoxy.filters.topology.layout.TaskLayout;
import dev.topoxy.filters.topology.layout.TopologyTopics;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.traffic.TopicUse.Size;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;

/**
 * The numbers of partitions that a classic leader may expect of one internal topic. The traffic does not show which sources
 * decide that, so this class asks the {@link TaskLayout} for each set of sources that could.
 */
final class PossibleSizes {

    /** The size that follows from one set of sources, now and at the last assignment. */
    private record Candidate(PartitionRange now, PartitionRange whenAssigned) {}

    private final Size topic;
    private final List<Candidate> candidates;

    /** @param sources the topics to which the members subscribe */
    PossibleSizes(Application application, Size topic, List<Size> sources) {
        this.topic = topic;
        Map<String, Integer> now = new HashMap<>();
        Map<String, Integer> whenAssigned = new HashMap<>();
        for (Size source : sources) {
            now.put(source.topic(), source.partitions());
            source.whenAssigned().ifPresent(count -> whenAssigned.put(source.topic(), count));
        }
        candidates = decidingSources(application, now.keySet())
                .map(deciding -> new Candidate(sizeFor(deciding, now), sizeFor(deciding, whenAssigned)))
                .toList();
    }

    /**
     * A changelog follows one of the subtopologies, which are known if an assignment had the same sources. Otherwise any
     * source may decide alone. That is always so for a repartition topic, which can follow a topic that it is joined with.
     */
    private Stream<List<String>> decidingSources(Application application, Set<String> sources) {
        List<List<String>> subtopologies = application.partialTopology().stream()
                .flatMap(topology -> topology.subtopologies().stream())
                .map(PartialTopology.Subtopology::sources)
                .toList();
        boolean areKnown =
                sources.equals(subtopologies.stream().flatMap(List::stream).collect(Collectors.toSet()));
        return areKnown && InternalTopics.isChangelog(application.name(), topic.topic())
                ? subtopologies.stream()
                : sources.stream()
                        .filter(source -> !source.equals(topic.topic()))
                        .map(List::of);
    }

    private PartitionRange sizeFor(List<String> sources, Map<String, Integer> partitions) {
        TopologyTopics topology = TopologyTopics.ofSubtopology(sources, List.of(topic.topic()));
        return Objects.requireNonNull(TaskLayout.of(topology, partitions, GroupType.CLASSIC)
                .internalTopics()
                .get(topic.topic()));
    }

    Size topic() {
        return topic;
    }

    boolean mayFit() {
        return candidates.stream().anyMatch(each -> each.now.contains(topic.partitions()));
    }

    /**
     * Returns the sizes of which the topic needs one, or none if it may be right. Sources that fitted the topic at the last
     * assignment, and no longer do, are taken to be the deciding ones.
     */
    List<Integer> needed() {
        List<Candidate> changed = candidates.stream()
                .filter(each -> each.whenAssigned.equals(PartitionRange.of(topic.partitions()))
                        && !each.now.contains(topic.partitions()))
                .toList();
        return (changed.isEmpty() && !mayFit() ? candidates : changed)
                .stream().map(each -> each.now.min()).distinct().sorted().toList();
    }
}
