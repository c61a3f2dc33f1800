package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * A topology description as a graph, in which a comparison can follow records from node to node, also through the
 * topics that the application both writes and reads. Subtopologies are identified by their index, because a description
 * may repeat an id.
 */
final class TopologyGraph {

    /** Subtopology index of the nodes of global stores. */
    static final int GLOBAL = -1;

    /** A node with its neighbors. */
    static final class Vertex {

        final int index;
        final int subtopology;
        final NodeKind kind;
        final GeneratedName name;
        final Set<String> topics;
        final Set<String> stores;
        final List<Vertex> successors = new ArrayList<>();
        final List<Vertex> predecessors = new ArrayList<>();

        /** For a source, the sinks that write to its topics. For a sink, the source that reads its topic. */
        private final List<Vertex> acrossTopics = new ArrayList<>();

        /** Names of successors that do not exist in the subtopology. */
        final Set<String> missingSuccessors = new TreeSet<>();

        private Vertex(
                int index,
                int subtopology,
                NodeKind kind,
                String name,
                Collection<String> topics,
                Collection<String> stores) {
            this.index = index;
            this.subtopology = subtopology;
            this.kind = kind;
            this.name = GeneratedName.of(name);
            this.topics = new TreeSet<>(topics);
            this.stores = new TreeSet<>(stores);
        }

        boolean isGlobal() {
            return subtopology == GLOBAL;
        }

        /** Returns whether two nodes have the same name, apart from generated numbers. */
        boolean isNamedLike(Vertex other) {
            return name.role().equals(other.name.role());
        }
    }

    final List<Vertex> vertices = new ArrayList<>();
    final List<String> subtopologyIds = new ArrayList<>();
    final InternalTopics internalTopics;

    private final Map<String, List<Vertex>> possibleWriters;
    private final Set<Vertex> allWriters = new HashSet<>();
    private final Map<Integer, List<Vertex>> bySubtopology = new HashMap<>();
    private final Map<String, List<Vertex>> byStore = new HashMap<>();
    private final Map<String, List<Vertex>> byTopic = new HashMap<>();

    /** Creates a graph for which it does not matter whether a topic belongs to Kafka Streams or to the user. */
    TopologyGraph(StreamsGroupTopologyDescription description) {
        this(description, InternalTopics.of(description));
    }

    TopologyGraph(String applicationId, StreamsGroupTopologyDescription description) {
        this(description, InternalTopics.of(applicationId, description));
    }

    private TopologyGraph(StreamsGroupTopologyDescription description, InternalTopics internalTopics) {
        this.internalTopics = internalTopics;
        for (Subtopology subtopology : description.subtopologies()) {
            add(subtopologyIds.size(), subtopology.nodes());
            subtopologyIds.add(subtopology.id());
        }
        for (GlobalStore store : description.globalStores()) {
            add(GLOBAL, List.of(store.source(), store.processor()));
        }
        connectTopics();
        possibleWriters = DslOperators.possibleWriters(this);
        localStores().forEach(store -> allWriters.addAll(writers(store)));
    }

    /** Connects each sink to the source of its topic. Kafka Streams allows only one source for a topic. */
    private void connectTopics() {
        Map<String, Vertex> sources = new HashMap<>();
        for (Vertex vertex : vertices) {
            if (vertex.kind == NodeKind.SOURCE) {
                vertex.topics.forEach(topic -> sources.putIfAbsent(topic, vertex));
            }
        }
        for (Vertex sink : vertices) {
            Vertex source = sink.kind == NodeKind.SINK ? sources.get(String.join("", sink.topics)) : null;
            if (source != null) {
                sink.acrossTopics.add(source);
                source.acrossTopics.add(sink);
            }
        }
    }

    private void add(int subtopology, Collection<Node> nodes) {
        Map<String, Vertex> byName = new HashMap<>();
        List<Vertex> added = new ArrayList<>();
        for (Node node : nodes) {
            Vertex vertex = vertex(subtopology, node);
            vertices.add(vertex);
            added.add(vertex);
            index(bySubtopology, subtopology, vertex);
            vertex.stores.forEach(store -> index(byStore, store, vertex));
            vertex.topics.forEach(topic -> index(byTopic, topic, vertex));
            byName.putIfAbsent(node.name(), vertex);
        }
        int index = 0;
        for (Node node : nodes) {
            Vertex vertex = added.get(index++);
            for (String name : new TreeSet<>(node.successors())) {
                Vertex successor = byName.get(name);
                if (successor == null) {
                    vertex.missingSuccessors.add(name);
                } else {
                    vertex.successors.add(successor);
                    successor.predecessors.add(vertex);
                }
            }
        }
    }

    private static <K> void index(Map<K, List<Vertex>> index, K key, Vertex vertex) {
        index.computeIfAbsent(key, first -> new ArrayList<>(1)).add(vertex);
    }

    private Vertex vertex(int subtopology, Node node) {
        int index = vertices.size();
        if (node instanceof Source source) {
            return new Vertex(index, subtopology, NodeKind.SOURCE, node.name(), source.topics(), Set.of());
        }
        if (node instanceof Sink sink) {
            Set<String> topics = sink.topic().map(Set::of).orElse(Set.of());
            return new Vertex(index, subtopology, NodeKind.SINK, node.name(), topics, Set.of());
        }
        return new Vertex(index, subtopology, NodeKind.PROCESSOR, node.name(), Set.of(), ((Processor) node).stores());
    }

    String subtopologyId(Vertex vertex) {
        return vertex.isGlobal() ? "" : subtopologyIds.get(vertex.subtopology);
    }

    /** Returns the vertices of a subtopology, or with {@link #GLOBAL}, those of the global stores. */
    List<Vertex> verticesOf(int subtopology) {
        return bySubtopology.getOrDefault(subtopology, List.of());
    }

    /** Returns the processors that use a store. */
    List<Vertex> users(String store) {
        return byStore.getOrDefault(store, List.of());
    }

    /** Returns the sources and sinks of a topic. */
    List<Vertex> usersOfTopic(String topic) {
        return byTopic.getOrDefault(topic, List.of());
    }

    /** Returns the names that the selected vertices use, sorted. */
    Set<String> names(Predicate<Vertex> filter, Function<Vertex, Set<String>> namesOf) {
        return names(vertices.stream().filter(filter).toList(), namesOf);
    }

    static Set<String> names(List<Vertex> vertices, Function<Vertex, Set<String>> namesOf) {
        Set<String> names = new TreeSet<>();
        vertices.forEach(vertex -> names.addAll(namesOf.apply(vertex)));
        return names;
    }

    /** Returns the input topics, without those that the application writes and reads again. */
    Set<String> inputs() {
        return names(
                vertex -> vertex.kind == NodeKind.SOURCE,
                source -> Set.copyOf(internalTopics.excludeFrom(source.topics)));
    }

    /** Returns the stores that are not global, in the order of the description. */
    Set<String> localStores() {
        return possibleWriters.keySet();
    }

    /** Returns the vertices that may write to a local store; none if there is no such store. */
    List<Vertex> possibleWriters(String store) {
        return possibleWriters.getOrDefault(store, List.of());
    }

    /** Returns the likely writers of a local store, judging by this version alone. See {@link StoreWriters}. */
    List<Vertex> writers(String store) {
        return DslOperators.likelyWriters(possibleWriters(store));
    }

    boolean isWriter(Vertex vertex) {
        return allWriters.contains(vertex);
    }

    /** Returns the vertices that pass records to a vertex, directly or through a topic. */
    List<Vertex> upstream(Vertex vertex) {
        return vertex.kind == NodeKind.SOURCE ? vertex.acrossTopics : vertex.predecessors;
    }

    /** Returns the vertices that a vertex passes records to, directly or through a topic. */
    List<Vertex> downstream(Vertex vertex) {
        return vertex.kind == NodeKind.SINK ? vertex.acrossTopics : vertex.successors;
    }

    /** Returns the start vertices, and all vertices that can be reached from them. */
    List<Vertex> reach(Collection<Vertex> starts, Function<Vertex, List<Vertex>> neighbors) {
        List<Vertex> reached = new ArrayList<>();
        BitSet visited = new BitSet(vertices.size());
        Deque<Vertex> queue = new ArrayDeque<>(starts);
        while (!queue.isEmpty()) {
            Vertex vertex = queue.remove();
            if (!visited.get(vertex.index)) {
                visited.set(vertex.index);
                reached.add(vertex);
                queue.addAll(neighbors.apply(vertex));
            }
        }
        return reached;
    }
}
