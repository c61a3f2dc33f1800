package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Frame;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.diff.NameChanges;
import dev.topoxy.filters.topology.diff.NodeChanges;
import dev.topoxy.filters.topology.diff.NodeChanges.Edge;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeChange;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeMove;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeRef;
import dev.topoxy.filters.topology.diff.SubtopologyDiff;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * Builds one diagram that compares two topology descriptions. It shows the newer topology with its changes marked, and
 * adds the subtopologies, global stores, nodes and edges that only the older topology has.
 */
public final class DiffDiagram {

    private final Map<String, Subtopology> before = new HashMap<>();
    private final Map<String, Mark> nodes = new HashMap<>();
    private final Map<String, Mark> lines = new HashMap<>();
    private final Map<String, Mark> topicMarks = new HashMap<>();
    private final Map<String, Mark> localStoreMarks = new HashMap<>();
    private final Map<String, Mark> globalStoreMarks = new HashMap<>();

    private DiffDiagram() {}

    public static Diagram of(
            TopologyDiff diff, StreamsGroupTopologyDescription older, StreamsGroupTopologyDescription newer) {
        return new DiffDiagram().make(diff, older, newer);
    }

    private Diagram make(
            TopologyDiff diff, StreamsGroupTopologyDescription older, StreamsGroupTopologyDescription newer) {
        markStores(diff);
        markTopics(older, newer);
        older.subtopologies().forEach(subtopology -> before.putIfAbsent(subtopology.id(), subtopology));
        Map<String, SubtopologyDiff> byId = new HashMap<>();
        for (SubtopologyDiff subtopology : diff.subtopologies()) {
            subtopology.after().ifPresent(id -> byId.put(id, subtopology));
        }
        List<Subtopology> union = new ArrayList<>();
        for (Subtopology subtopology : newer.subtopologies()) {
            SubtopologyDiff changes = byId.get(subtopology.id());
            union.add(changes == null ? subtopology : merge(subtopology, changes));
        }
        for (SubtopologyDiff subtopology : diff.subtopologies()) {
            Subtopology gone = before.get(subtopology.before().orElse(""));
            if (subtopology.after().isEmpty() && gone != null) {
                union.add(removed(gone));
            }
        }
        List<GlobalStore> globalStores = globalStores(diff.globalNodes(), older, newer);
        return TopologyDiagram.of(new StreamsGroupTopologyDescription(union, globalStores), marks());
    }

    /** Returns the global stores of the newer description, followed by the removed ones. Marks their nodes. */
    private List<GlobalStore> globalStores(
            NodeChanges changes, StreamsGroupTopologyDescription older, StreamsGroupTopologyDescription newer) {
        Map<String, Mark> changed = new HashMap<>();
        changes.added().forEach(node -> changed.put(node.name(), Mark.ADDED));
        changes.changed().forEach(change -> changed.put(change.after(), Mark.CHANGED));
        List<GlobalStore> union = new ArrayList<>();
        for (GlobalStore store : newer.globalStores()) {
            union.add(store);
            String id = TopologyDiagram.globalStoreId(union.size());
            for (Node node : List.of(store.source(), store.processor())) {
                nodes.put(key(id, node.name()), changed.getOrDefault(node.name(), Mark.NONE));
            }
        }
        for (GlobalStore store : older.globalStores()) {
            if (store.processor().stores().stream().anyMatch(name -> globalStoreMarks.get(name) == Mark.REMOVED)) {
                union.add(store);
                markRemoved(TopologyDiagram.globalStoreId(union.size()), List.of(store.source(), store.processor()));
            }
        }
        return union;
    }

    private Subtopology removed(Subtopology gone) {
        String id = gone.id() + Diagram.REMOVED_SUFFIX;
        markRemoved(id, gone.nodes());
        return new Subtopology(id, gone.nodes());
    }

    private void markRemoved(String id, Collection<? extends Node> gone) {
        for (Node node : gone) {
            nodes.put(key(id, node.name()), Mark.REMOVED);
            node.successors().forEach(successor -> lines.put(key(id, node.name(), successor), Mark.REMOVED));
        }
    }

    private Subtopology merge(Subtopology now, SubtopologyDiff diff) {
        String id = now.id();
        NodeChanges changes = diff.nodes();
        changes.added().forEach(node -> nodes.put(key(id, node.name()), Mark.ADDED));
        changes.changed().forEach(change -> nodes.put(key(id, change.after()), Mark.CHANGED));
        changes.addedEdges().forEach(edge -> lines.put(key(id, edge.from(), edge.to()), Mark.ADDED));

        Map<String, Node> merged = new LinkedHashMap<>();
        now.nodes().forEach(node -> merged.putIfAbsent(node.name(), node));
        Map<String, String> newNames = newNames(changes);
        Map<String, Node> earlier = new HashMap<>();
        diff.before().map(before::get).ifPresent(was -> was.nodes().forEach(node -> earlier.put(node.name(), node)));
        for (NodeChange change : changes.changed()) {
            Node old = earlier.get(change.before());
            merged.computeIfPresent(change.after(), (name, node) -> old == null ? node : withRemoved(node, old));
        }
        for (NodeRef gone : changes.removed()) {
            String name = merged.containsKey(gone.name()) ? gone.name() + Diagram.REMOVED_SUFFIX : gone.name();
            newNames.put(gone.name(), name);
            Node node = earlier.get(gone.name());
            if (node != null) {
                merged.put(name, with(node, name, Set.of()));
                nodes.put(key(id, name), Mark.REMOVED);
            }
        }
        for (Edge edge : changes.removedEdges()) {
            String from = newNames.getOrDefault(edge.from(), edge.from());
            String to = newNames.getOrDefault(edge.to(), edge.to());
            Node start = merged.get(from);
            if (start != null && merged.containsKey(to) && !start.successors().contains(to)) {
                Set<String> successors = new LinkedHashSet<>(start.successors());
                successors.add(to);
                merged.put(from, with(start, from, successors));
                lines.put(key(id, from, to), Mark.REMOVED);
            }
        }
        return new Subtopology(id, merged.values());
    }

    /**
     * Returns a copy of a node that also has the removed topics or state stores of its older version, so that they are
     * drawn too.
     */
    private Node withRemoved(Node node, Node old) {
        if (node instanceof Source source && old instanceof Source oldSource) {
            return new Source(
                    source.name(), union(source.topics(), oldSource.topics(), topicMarks), source.successors());
        }
        if (node instanceof Processor processor && old instanceof Processor oldProcessor) {
            return new Processor(
                    processor.name(),
                    union(processor.stores(), oldProcessor.stores(), localStoreMarks),
                    processor.successors());
        }
        return node;
    }

    private static Set<String> union(Set<String> names, Set<String> old, Map<String, Mark> marks) {
        Set<String> union = new LinkedHashSet<>(names);
        old.stream().filter(name -> marks.get(name) == Mark.REMOVED).forEach(union::add);
        return union;
    }

    private static Map<String, String> newNames(NodeChanges changes) {
        Map<String, String> now = new HashMap<>();
        for (NodeMove move : changes.moved()) {
            now.put(move.before(), move.after());
        }
        for (NodeChange change : changes.changed()) {
            now.put(change.before(), change.after());
        }
        return now;
    }

    private static Node with(Node node, String name, Set<String> successors) {
        if (node instanceof Source source) {
            return new Source(name, source.topics(), successors);
        }
        if (node instanceof Processor processor) {
            return new Processor(name, processor.stores(), successors);
        }
        return new Sink(name, node instanceof Sink sink ? sink.topic() : Optional.empty(), successors);
    }

    /**
     * Marks added and removed state stores. A renamed local store is shown as removed and added, because it starts
     * empty under its new name. A name that passes from one local store to another is marked as changed. A renamed
     * global store is not marked, because it has the same contents as before.
     */
    private void markStores(TopologyDiff diff) {
        NameChanges stores = diff.resources().stores();
        stores.removed().forEach(name -> localStoreMarks.put(name, Mark.REMOVED));
        stores.renamed().forEach(store -> localStoreMarks.put(store.before(), Mark.REMOVED));
        Stream.concat(stores.added().stream(), stores.renamed().stream().map(NameChanges.Renaming::after))
                .forEach(name -> localStoreMarks.merge(name, Mark.ADDED, (removed, added) -> Mark.CHANGED));
        diff.globalStores().added().forEach(name -> globalStoreMarks.put(name, Mark.ADDED));
        diff.globalStores().removed().forEach(name -> globalStoreMarks.put(name, Mark.REMOVED));
    }

    /** Marks the topics that only one of the versions uses, whether it reads or writes them. */
    private void markTopics(StreamsGroupTopologyDescription older, StreamsGroupTopologyDescription newer) {
        TopologyNames.allTopics(older).forEach(name -> topicMarks.put(name, Mark.REMOVED));
        for (String name : TopologyNames.allTopics(newer)) {
            topicMarks.put(name, topicMarks.containsKey(name) ? Mark.NONE : Mark.ADDED);
        }
    }

    private TopologyDiagram.Marks marks() {
        return new TopologyDiagram.Marks() {
            @Override
            public Mark node(String subtopologyId, String name) {
                return nodes.getOrDefault(key(subtopologyId, name), Mark.NONE);
            }

            @Override
            public Mark line(String subtopologyId, String from, String to) {
                return lines.getOrDefault(key(subtopologyId, from, to), Mark.NONE);
            }

            @Override
            public Mark topic(String name) {
                return topicMarks.getOrDefault(name, Mark.NONE);
            }

            @Override
            public Mark store(Frame frame, String name) {
                return (frame.global() ? globalStoreMarks : localStoreMarks).getOrDefault(name, Mark.NONE);
            }
        };
    }

    private static String key(String... parts) {
        return String.join("\u0000", parts);
    }
}
