package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.TopologyGraph.names;

import dev.topoxy.filters.topology.diff.NameChanges.Renaming;
import dev.topoxy.filters.topology.diff.NodeChanges.Edge;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeChange;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeMove;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeRef;
import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes the {@link TopologyDiff} of two versions of a topology. It first pairs their nodes, stores, internal topics
 * and subtopologies, whose generated names and ids may have changed. It then lists what was added, removed, moved or
 * changed, and lets {@link ConsequenceFinder} derive the consequences.
 */
final class GraphComparison {

    private final String applicationId;
    private final TopologyGraph before;
    private final TopologyGraph after;
    private final NodeMatcher nodes;

    /** Maps old names to new names. */
    private final Map<String, String> stores;

    /** Maps old names to new names. */
    private final Map<String, String> internalTopics;

    /** Maps old subtopology indexes to new ones. */
    private final Map<Integer, Integer> subtopologies;

    GraphComparison(String applicationId, TopologyGraph before, TopologyGraph after) {
        this.applicationId = applicationId;
        this.before = before;
        this.after = after;
        nodes = new NodeMatcher(before, after);
        Function<Vertex, Set<String>> storesOf = vertex -> vertex.stores;
        stores = NameMatcher.match(before, after, nodes, storesOf, storesOf);
        internalTopics = NameMatcher.match(
                before,
                after,
                nodes,
                vertex -> internalTopics(before, vertex),
                vertex -> internalTopics(after, vertex));
        subtopologies = matchSubtopologies();
    }

    private static Set<String> internalTopics(TopologyGraph graph, Vertex vertex) {
        return vertex.topics.stream()
                .filter(graph.internalTopics::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> externalTopics(TopologyGraph graph, Vertex vertex, NodeKind kind) {
        return vertex.kind == kind ? Set.copyOf(graph.internalTopics.excludeFrom(vertex.topics)) : Set.of();
    }

    /** Matches the subtopologies that have the most nodes in common first. */
    private Map<Integer, Integer> matchSubtopologies() {
        Map<List<Integer>, Integer> commonNodes = new HashMap<>();
        for (Vertex vertex : before.vertices) {
            nodes.after(vertex)
                    .filter(match -> !match.isGlobal() && !vertex.isGlobal())
                    .ifPresent(match ->
                            commonNodes.merge(List.of(vertex.subtopology, match.subtopology), 1, Integer::sum));
        }
        Comparator<Map.Entry<List<Integer>, Integer>> mostCommonNodes =
                Comparator.comparingInt(entry -> -entry.getValue());
        Map<Integer, Integer> matches = new TreeMap<>();
        Set<Integer> matched = new TreeSet<>();
        commonNodes.entrySet().stream()
                .sorted(mostCommonNodes
                        .thenComparingInt(entry -> entry.getKey().get(0))
                        .thenComparingInt(entry -> entry.getKey().get(1)))
                .map(Map.Entry::getKey)
                .forEach(pair -> {
                    if (!matches.containsKey(pair.get(0)) && matched.add(pair.get(1))) {
                        matches.put(pair.get(0), pair.get(1));
                    }
                });
        matchEmptySubtopologies(matches);
        return matches;
    }

    /** Matches subtopologies without nodes by their ids. */
    private void matchEmptySubtopologies(Map<Integer, Integer> matches) {
        Map<String, Deque<Integer>> candidates = new HashMap<>();
        for (int subtopology : emptySubtopologies(after)) {
            candidates
                    .computeIfAbsent(after.subtopologyIds.get(subtopology), id -> new ArrayDeque<>())
                    .add(subtopology);
        }
        for (int subtopology : emptySubtopologies(before)) {
            Deque<Integer> sameId = candidates.get(before.subtopologyIds.get(subtopology));
            if (sameId != null && !sameId.isEmpty()) {
                matches.put(subtopology, sameId.remove());
            }
        }
    }

    private static Set<Integer> emptySubtopologies(TopologyGraph graph) {
        Set<Integer> empty = new TreeSet<>();
        for (int subtopology = 0; subtopology < graph.subtopologyIds.size(); subtopology++) {
            empty.add(subtopology);
        }
        graph.vertices.forEach(vertex -> empty.remove(vertex.subtopology));
        return empty;
    }

    TopologyDiff diff(InternalTopicSettings topics) {
        ChangedNodes changedNodes = new ChangedNodes();
        List<SubtopologyDiff> diffs = new ArrayList<>();
        Map<Integer, Integer> oldSubtopologies = new HashMap<>();
        subtopologies.forEach((from, to) -> oldSubtopologies.put(to, from));
        for (int subtopology = 0; subtopology < after.subtopologyIds.size(); subtopology++) {
            diffs.add(subtopologyDiff(
                    Optional.ofNullable(oldSubtopologies.get(subtopology)), Optional.of(subtopology), changedNodes));
        }
        for (int subtopology = 0; subtopology < before.subtopologyIds.size(); subtopology++) {
            if (!subtopologies.containsKey(subtopology)) {
                diffs.add(subtopologyDiff(Optional.of(subtopology), Optional.empty(), changedNodes));
            }
        }
        NodeChanges globalNodes = changedNodes.in(Optional.of(TopologyGraph.GLOBAL), Optional.of(TopologyGraph.GLOBAL));
        NameChanges globalStores = NameChanges.between(
                before.names(Vertex::isGlobal, vertex -> vertex.stores),
                after.names(Vertex::isGlobal, vertex -> vertex.stores),
                stores);
        ResourceChanges resources = resourceChanges(before.vertices, after.vertices);
        List<Consequence> consequences = new ConsequenceFinder(applicationId, before, after, stores, topics, nodes)
                .find(diffs, resources, globalStores);
        return new TopologyDiff(diffs, globalNodes, globalStores, resources, consequences);
    }

    private SubtopologyDiff subtopologyDiff(Optional<Integer> from, Optional<Integer> to, ChangedNodes changedNodes) {
        return new SubtopologyDiff(
                from.map(before.subtopologyIds::get),
                to.map(after.subtopologyIds::get),
                changedNodes.in(from, to),
                resourceChanges(
                        from.map(before::verticesOf).orElse(List.of()),
                        to.map(after::verticesOf).orElse(List.of())));
    }

    private ResourceChanges resourceChanges(List<Vertex> inBefore, List<Vertex> inAfter) {
        Function<Vertex, Set<String>> localStores = vertex -> vertex.isGlobal() ? Set.of() : vertex.stores;
        return new ResourceChanges(
                NameChanges.between(names(inBefore, localStores), names(inAfter, localStores), stores),
                externalTopicChanges(inBefore, inAfter, NodeKind.SOURCE),
                externalTopicChanges(inBefore, inAfter, NodeKind.SINK),
                NameChanges.between(
                        names(inBefore, vertex -> internalTopics(before, vertex)),
                        names(inAfter, vertex -> internalTopics(after, vertex)),
                        internalTopics));
    }

    private NameChanges externalTopicChanges(List<Vertex> inBefore, List<Vertex> inAfter, NodeKind kind) {
        return NameChanges.between(
                names(inBefore, vertex -> externalTopics(before, vertex, kind)),
                names(inAfter, vertex -> externalTopics(after, vertex, kind)),
                Map.of());
    }

    /** The changes of all nodes by subtopology index, collected in one pass over each graph. */
    private final class ChangedNodes {
        private final Map<Integer, List<NodeRef>> added = new HashMap<>();
        private final Map<Integer, List<NodeRef>> removed = new HashMap<>();
        private final Map<Integer, List<NodeMove>> moved = new HashMap<>();
        private final Map<Integer, List<NodeChange>> changed = new HashMap<>();
        private final Map<Integer, List<Edge>> addedEdges = new HashMap<>();
        private final Map<Integer, List<Edge>> removedEdges = new HashMap<>();

        private ChangedNodes() {
            for (Vertex vertex : before.vertices) {
                nodes.after(vertex)
                        .ifPresentOrElse(
                                match -> compare(vertex, match), () -> put(removed, vertex.subtopology, ref(vertex)));
                collectUnmatchedEdges(vertex, nodes::after, removedEdges);
            }
            for (Vertex vertex : after.vertices) {
                if (nodes.before(vertex).isEmpty()) {
                    put(added, vertex.subtopology, ref(vertex));
                }
                collectUnmatchedEdges(vertex, nodes::before, addedEdges);
            }
        }

        private NodeChanges in(Optional<Integer> from, Optional<Integer> to) {
            return new NodeChanges(
                    get(added, to),
                    get(removed, from),
                    get(moved, to),
                    get(changed, to),
                    get(addedEdges, to),
                    get(removedEdges, from));
        }

        private void compare(Vertex vertex, Vertex match) {
            boolean sameSubtopology = vertex.isGlobal()
                    || subtopologies.getOrDefault(vertex.subtopology, TopologyGraph.GLOBAL) == match.subtopology;
            String oldName = vertex.name.text();
            String newName = match.name.text();
            if (!oldName.equals(newName) || !sameSubtopology) {
                boolean renumbered =
                        oldName.equals(newName) || Renaming.of(oldName, newName).renumbered();
                put(
                        moved,
                        match.subtopology,
                        new NodeMove(
                                match.kind,
                                oldName,
                                newName,
                                renumbered,
                                before.subtopologyId(vertex),
                                after.subtopologyId(match)));
            }
            NameChanges topicChanges =
                    NameChanges.between(vertex.topics, match.topics, only(vertex.topics, internalTopics));
            NameChanges storeChanges = NameChanges.between(vertex.stores, match.stores, only(vertex.stores, stores));
            if (!topicChanges.isRenumberingOnly() || !storeChanges.isRenumberingOnly()) {
                put(
                        changed,
                        match.subtopology,
                        new NodeChange(match.kind, oldName, newName, topicChanges, storeChanges));
            }
        }

        private static Map<String, String> only(Set<String> names, Map<String, String> matches) {
            return names.stream()
                    .filter(matches::containsKey)
                    .collect(Collectors.toMap(name -> name, name -> matches.getOrDefault(name, name)));
        }

        /** Adds the edges of a vertex that do not exist in the other graph to {@code unmatched}. */
        private void collectUnmatchedEdges(
                Vertex vertex, Function<Vertex, Optional<Vertex>> matchOf, Map<Integer, List<Edge>> unmatched) {
            Optional<Vertex> match = matchOf.apply(vertex);
            Set<Integer> successorsOfMatch = new TreeSet<>();
            match.ifPresent(other -> other.successors.forEach(successor -> successorsOfMatch.add(successor.index)));
            for (Vertex successor : vertex.successors) {
                Optional<Vertex> other = matchOf.apply(successor);
                if (other.isEmpty() || !successorsOfMatch.contains(other.get().index)) {
                    put(unmatched, vertex.subtopology, new Edge(vertex.name.text(), successor.name.text()));
                }
            }
            for (String name : vertex.missingSuccessors) {
                if (match.isEmpty() || !match.get().missingSuccessors.contains(name)) {
                    put(unmatched, vertex.subtopology, new Edge(vertex.name.text(), name));
                }
            }
        }

        private static NodeRef ref(Vertex vertex) {
            return new NodeRef(vertex.kind, vertex.name.text());
        }

        private static <T> void put(Map<Integer, List<T>> lists, int subtopology, T item) {
            lists.computeIfAbsent(subtopology, unknown -> new ArrayList<>()).add(item);
        }

        private static <T> List<T> get(Map<Integer, List<T>> lists, Optional<Integer> subtopology) {
            return subtopology
                    .map(present -> lists.getOrDefault(present, List.of()))
                    .orElse(List.of());
        }
    }
}
