package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state stores of one application that the records of an input may reach, and what the topology and the changelogs
 * show of their kind. Code can use time in any store, so what shows no windows here may still have them.
 */
final class InputState {

    private static final Pattern GENERATED_AGGREGATE = Pattern.compile("-(AGGREGATE|REDUCE)-STATE-STORE-\\d{10}");

    private final String application;
    private final Map<String, CleanupPolicy> cleanup;

    /** The subtopology that reads the input, if the input's records reach its stores. */
    private final List<Subtopology> direct;

    /** The subtopologies whose stores get the records through other topics. */
    private final List<Subtopology> behindTopics = new ArrayList<>();

    InputState(DescribedTopology topology, Subtopology reader, String source, Map<String, CleanupPolicy> cleanup) {
        this.application = topology.applicationId();
        this.cleanup = cleanup;
        direct = reader.statefulSources().contains(source) ? List.of(reader) : List.of();
        Map<String, Subtopology> unvisited = new HashMap<>();
        topology.flow().subtopologies().forEach(each -> each.sources().forEach(topic -> unvisited.put(topic, each)));
        Deque<String> written = new ArrayDeque<>(reader.sinks());
        while (!written.isEmpty()) {
            String topic = written.remove();
            Subtopology next = unvisited.remove(topic);
            if (next != null) {
                written.addAll(next.sinks());
                if (next.statefulSources().contains(topic)) {
                    behindTopics.add(next);
                }
            }
        }
    }

    boolean isEmpty() {
        return direct.isEmpty() && behindTopics.isEmpty();
    }

    /** Returns the stores that get the records in the tasks that read the input. A key that moves leaves them. */
    List<String> directStores() {
        return storesOf(direct);
    }

    /** Returns the stores that get the records through other topics, and so from several tasks. */
    List<String> storesBehindTopics() {
        return storesOf(behindTopics);
    }

    private static List<String> storesOf(List<Subtopology> subtopologies) {
        return subtopologies.stream()
                .flatMap(each -> each.stores().stream())
                .distinct()
                .sorted()
                .toList();
    }

    boolean hasWindowsOrJoins() {
        return all().anyMatch(each -> joins(each) || each.stores().stream().anyMatch(this::isWindowed));
    }

    /** Returns the ways in which these stores get to a new topic that is not compacted. A store of unknown kind may need both. */
    Set<MoveCase> moveCases() {
        Set<MoveCase> cases = EnumSet.noneOf(MoveCase.class);
        all().forEach(each -> {
            for (String store : each.stores()) {
                if (joins(each) || isWindowed(store) || cleanupOf(store).isEmpty()) {
                    cases.add(MoveCase.WINDOWS_AND_JOINS);
                }
                if (!isWindowed(store)
                        && (!joins(each) || GENERATED_AGGREGATE.matcher(store).find())) {
                    cases.add(MoveCase.COUNTS_AND_SUMS);
                }
            }
        });
        return cases;
    }

    private Stream<Subtopology> all() {
        return Stream.concat(direct.stream(), behindTopics.stream());
    }

    private static boolean joins(Subtopology subtopology) {
        return !subtopology.joins().isEmpty() || subtopology.mayBeJoined().size() > 1;
    }

    /** Kafka Streams lets the changelogs of window and session stores delete old records, and no others. */
    private boolean isWindowed(String store) {
        return store.startsWith("KTABLE-SUPPRESS-")
                || cleanupOf(store).filter(CleanupPolicy::deletes).isPresent();
    }

    private Optional<CleanupPolicy> cleanupOf(String store) {
        return Optional.ofNullable(cleanup.get(InternalTopics.changelog(application, store)));
    }
}
