package dev.topoxy.monitor.model.topic;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Follows the outputs of some applications through all others, to those that may keep state. */
public final class Downstream {

    private record Node(String name, boolean mayHaveState, List<String> reads, List<String> writes) {

        static Node of(ApplicationTopics topics) {
            return new Node(
                    topics.application(),
                    !topics.isDescribed() || !topics.stores().isEmpty(),
                    topics.reads(),
                    topics.writes());
        }
    }

    private final SortedMap<String, String> withState = new TreeMap<>();
    private final Set<String> feedingState;

    /** Reads the directory once, unless there are no applications to follow. */
    public Downstream(TopicDirectory directory, Set<String> writers) {
        List<Node> all = writers.isEmpty() ? List.of() : candidates(directory, writers);
        List<Node> first =
                all.stream().filter(each -> writers.contains(each.name)).toList();
        Map<String, String> reached = reach(first, Node::writes, byTopic(all, Node::reads));
        List<Node> stateful = all.stream()
                .filter(each -> each.mayHaveState && reached.containsKey(each.name))
                .toList();
        stateful.forEach(each -> withState.put(each.name, reached.get(each.name)));
        feedingState = reach(stateful, Node::reads, byTopic(all, Node::writes)).keySet();
    }

    /** Returns the writers and all that their outputs may reach, sorted by name. The snapshots of others stay packed. */
    private static List<Node> candidates(TopicDirectory directory, Set<String> writers) {
        Map<String, List<String>> unvisited = directory.possibleReaders();
        SortedMap<String, Node> found = new TreeMap<>();
        Deque<String> names = new ArrayDeque<>(writers);
        while (!names.isEmpty()) {
            String name = names.remove();
            if (!found.containsKey(name)) {
                Node node = Node.of(directory.of(name));
                found.put(name, node);
                node.writes.stream()
                        .map(unvisited::remove)
                        .filter(Objects::nonNull)
                        .forEach(names::addAll);
            }
        }
        return List.copyOf(found.values());
    }

    /** Returns the applications that may keep state and get these outputs, each with one input through which it does. */
    public SortedMap<String, String> withState() {
        return withState;
    }

    /** Returns whether the output of one of the followed applications reaches another that may keep state. */
    public boolean feedsState(String application) {
        return feedingState.contains(application);
    }

    private static Map<String, List<Node>> byTopic(List<Node> nodes, Function<Node, List<String>> topics) {
        Map<String, List<Node>> byTopic = new HashMap<>();
        nodes.forEach(node -> topics.apply(node)
                .forEach(topic -> byTopic.computeIfAbsent(topic, first -> new ArrayList<>())
                        .add(node)));
        return byTopic;
    }

    /**
     * Returns the applications that can be reached from the starts, each with the last topic on the way. A topic that an
     * application both writes and reads does not lead from it to itself.
     *
     * @param unreached the applications at the other end of each topic. They are removed as they are reached, so that each is
     *     only looked at once.
     */
    private static Map<String, String> reach(
            Collection<Node> starts, Function<Node, List<String>> topics, Map<String, List<Node>> unreached) {
        Map<String, String> reached = new HashMap<>();
        Deque<Node> queue = new ArrayDeque<>(starts);
        while (!queue.isEmpty()) {
            Node from = queue.remove();
            for (String topic : topics.apply(from)) {
                List<Node> others = unreached.getOrDefault(topic, List.of());
                unreached.put(topic, others.stream().filter(from::equals).toList());
                others.stream()
                        .filter(next -> !next.equals(from) && reached.putIfAbsent(next.name, topic) == null)
                        .forEach(queue::add);
            }
        }
        return reached;
    }
}
