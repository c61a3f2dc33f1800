package dev.topoxy.monitor.model.topic;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Follows some topics through stateless applications, to the first applications that may keep state. */
public final class Downstream {

    private record Reader(String application, boolean mayHaveState, List<String> writes) {}

    private final Map<String, List<Reader>> readers = new HashMap<>();

    /** Finds the readers of the topics, and those of their outputs. Searches the directory once for each hop. */
    public Downstream(TopicDirectory directory, Set<String> topics) {
        for (Set<String> hop = topics; !hop.isEmpty(); ) {
            hop = addReaders(directory, hop);
        }
    }

    /** Returns the topics of the next hop. */
    private Set<String> addReaders(TopicDirectory directory, Set<String> topics) {
        Set<String> next = new HashSet<>();
        topics.forEach(topic -> readers.put(topic, new ArrayList<>()));
        directory.usersOf(topics).forEach(user -> {
            var reader = new Reader(
                    user.application(), !user.isDescribed() || !user.stores().isEmpty(), user.writes());
            user.reads().stream().filter(topics::contains).forEach(topic -> {
                readersOf(topic).add(reader);
                next.addAll(reader.mayHaveState ? List.of() : reader.writes);
            });
        });
        next.removeAll(readers.keySet());
        return next;
    }

    private List<Reader> readersOf(String topic) {
        return readers.getOrDefault(topic, List.of());
    }

    /** Returns the other applications that may keep state, and that an application's output reaches. Sorted. */
    public List<String> withState(ApplicationTopics first) {
        SortedSet<String> found = new TreeSet<>();
        Set<String> visited = new HashSet<>(Set.of(first.application()));
        Deque<String> written = new ArrayDeque<>(first.writes());
        while (!written.isEmpty()) {
            for (Reader reader : readersOf(written.remove())) {
                if (!visited.add(reader.application)) {
                    continue;
                }
                if (reader.mayHaveState) {
                    found.add(reader.application);
                } else {
                    written.addAll(reader.writes);
                }
            }
        }
        return List.copyOf(found);
    }
}
