package dev.topoxy.filters.topology;

import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Compares and merges {@link PartialTopology} values, which list only the subtopologies and topics of an application.
 * Two values for the same version can differ, because they were observed at different times or by different proxies,
 * and each may lack topics that the other has.
 */
public final class PartialTopologies {

    private PartialTopologies() {}

    /**
     * Returns the subtopologies and topics of a description. The result has no changelog topics, because a description
     * does not show which stores have one.
     */
    public static PartialTopology of(StreamsGroupTopologyDescription description) {
        InternalTopics internal = InternalTopics.of(description);
        List<Subtopology> subtopologies = new ArrayList<>();
        description.subtopologies().forEach(each -> {
            Set<String> sources = TopologyNames.sourceTopics(List.of(each));
            Set<String> sinks = TopologyNames.sinkTopics(List.of(each));
            subtopologies.add(new Subtopology(
                    each.id(),
                    internal.excludeFrom(sources),
                    List.of(),
                    sources.stream().filter(internal::contains).toList(),
                    sinks.stream().filter(internal::contains).toList(),
                    List.of(),
                    internal.excludeFrom(sinks),
                    List.of()));
        });
        List<String> globalTopics = description.globalStores().stream()
                .flatMap(store -> store.source().topics().stream())
                .toList();
        return new PartialTopology(subtopologies, List.of(), false, List.of(), globalTopics, true);
    }

    /**
     * Returns whether two observations can be of the same version of a topology. The classic protocol shows the topics
     * that match a pattern, but not the pattern. The source topics of a subtopology may therefore differ, as long as
     * both observations have one in common.
     */
    public static boolean mayBeSame(PartialTopology one, PartialTopology other) {
        Map<String, Subtopology> others = byId(other);
        return one.classic() == other.classic()
                && byId(one).keySet().equals(others.keySet())
                && one.subtopologies().stream().allMatch(each -> readAlike(each, others.getOrDefault(each.id(), each)))
                && (!one.changelogsComplete() || one.changelogs().containsAll(other.changelogs()))
                && (!other.changelogsComplete() || other.changelogs().containsAll(one.changelogs()));
    }

    private static boolean readAlike(Subtopology one, Subtopology other) {
        return one.repartitionSources().equals(other.repartitionSources())
                && one.sourcePatterns().equals(other.sourcePatterns())
                && (one.sourceTopics().isEmpty()
                        || other.sourceTopics().isEmpty()
                        || !Collections.disjoint(one.sourceTopics(), new HashSet<>(other.sourceTopics())));
    }

    /**
     * Merges two observations of the same version. The result is the later observation, plus the stores, written
     * repartition topics and output topics that only the earlier one knows.
     */
    public static PartialTopology merge(PartialTopology later, PartialTopology earlier) {
        if (later.equals(earlier) || addsNothing(earlier, later)) {
            return later;
        }
        List<String> changelogs =
                later.changelogsComplete() ? later.changelogs() : union(later.changelogs(), earlier.changelogs());
        Set<String> internal = new HashSet<>(union(changelogs, later.repartitionTopics()));
        Map<String, Subtopology> before = byId(earlier);
        return new PartialTopology(
                later.subtopologies().stream()
                        .map(each -> merge(each, before.getOrDefault(each.id(), each), internal))
                        .toList(),
                changelogs,
                later.changelogsComplete() || earlier.changelogsComplete(),
                union(later.outputs(), earlier.outputs()),
                union(later.globalTopics(), earlier.globalTopics()),
                later.classic());
    }

    private static boolean addsNothing(PartialTopology earlier, PartialTopology later) {
        return earlier.subtopologies().isEmpty()
                && !earlier.changelogsComplete()
                && union(later.changelogs(), earlier.changelogs()).equals(later.changelogs())
                && union(later.outputs(), earlier.outputs()).equals(later.outputs())
                && union(later.globalTopics(), earlier.globalTopics()).equals(later.globalTopics());
    }

    private static Subtopology merge(Subtopology later, Subtopology earlier, Set<String> internal) {
        return new Subtopology(
                later.id(),
                later.sourceTopics(),
                later.sourcePatterns(),
                later.repartitionSources(),
                union(later.repartitionSinks(), only(earlier.repartitionSinks(), internal)),
                union(later.changelogs(), only(earlier.changelogs(), internal)),
                union(later.outputs(), earlier.outputs()),
                union(later.unloggedStores(), earlier.unloggedStores()));
    }

    /**
     * Returns {@code topology} with the output topics of {@code other} in place of its own. This is needed after a
     * restart, because new code can write to different topics although the task assignment looks the same.
     */
    public static PartialTopology withOutputsOf(PartialTopology topology, PartialTopology other) {
        Set<String> kept = Set.copyOf(other.outputs());
        return new PartialTopology(
                topology.subtopologies().stream()
                        .map(each -> new Subtopology(
                                each.id(),
                                each.sourceTopics(),
                                each.sourcePatterns(),
                                each.repartitionSources(),
                                each.repartitionSinks(),
                                each.changelogs(),
                                only(each.outputs(), kept),
                                each.unloggedStores()))
                        .toList(),
                topology.changelogs(),
                topology.changelogsComplete(),
                other.outputs(),
                other.globalTopics().isEmpty() ? topology.globalTopics() : other.globalTopics(),
                topology.classic());
    }

    private static Map<String, Subtopology> byId(PartialTopology topology) {
        return topology.subtopologies().stream()
                .collect(Collectors.toMap(Subtopology::id, Function.identity(), (first, second) -> first));
    }

    private static List<String> union(List<String> one, List<String> other) {
        return other.isEmpty() || other.equals(one)
                ? one
                : Stream.concat(one.stream(), other.stream()).toList();
    }

    private static List<String> only(List<String> names, Set<String> allowed) {
        return allowed.containsAll(names)
                ? names
                : names.stream().filter(allowed::contains).toList();
    }
}
