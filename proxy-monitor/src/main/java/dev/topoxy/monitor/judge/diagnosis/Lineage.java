package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicCollector;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the applications that are downstream of a given application, and that are therefore delayed by its problems.
 * Two applications are linked if one reads a topic that the other writes, according to their topology descriptions,
 * traffic and metrics. The links are collected on first use and then reused, because an outage affects many
 * applications at the same time. Not thread-safe.
 */
public final class Lineage {

    private static final int MAX_AFFECTED = 20;

    /** Limit for the topics of all applications together. With more, some affected applications may be missing. */
    private static final int MAX_TOPICS = 10_000;

    private final GroupCatalog groups;
    private final LiveMetrics metrics;
    private final Collection<String> applications;
    private final Map<String, Set<String>> topicsByWriter = new HashMap<>();
    private final Map<String, Set<String>> readersByTopic = new HashMap<>();
    private int topics;
    private boolean isCollected;

    /** Creates the lineage of the applications with these names. */
    public Lineage(GroupCatalog groups, LiveMetrics metrics, Collection<String> applications) {
        this.groups = groups;
        this.metrics = metrics;
        this.applications = applications;
    }

    /**
     * Returns the applications that read the output of an application, directly or through other applications. The
     * nearest come first, and the list is limited. A topology description is only used if the catalog has already
     * loaded it.
     */
    List<String> affectedBy(String application) {
        if (!isCollected) {
            isCollected = true;
            applications.forEach(name -> collect(name, Set.of()));
            Set<String> borrowed = readersByTopic.keySet().stream()
                    .filter(InternalTopics::mayBelongToApplication)
                    .collect(Collectors.toSet());
            applications.stream()
                    .filter(name -> borrowed.stream().anyMatch(topic -> topic.startsWith(name)))
                    .forEach(name -> collect(name, borrowed));
        }
        Set<String> affected = new LinkedHashSet<>();
        Deque<String> writers = new ArrayDeque<>(List.of(application));
        while (!writers.isEmpty()) {
            for (String topic : topicsByWriter.getOrDefault(writers.remove(), Set.of())) {
                for (String reader : readersByTopic.getOrDefault(topic, Set.of())) {
                    if (affected.size() == MAX_AFFECTED) {
                        return List.copyOf(affected);
                    }
                    if (!reader.equals(application) && affected.add(reader)) {
                        writers.add(reader);
                    }
                }
            }
        }
        return List.copyOf(affected);
    }

    private void collect(String application, Set<String> inputs) {
        TopicCollector known = TopicCollector.ofTopology(
                application,
                groups,
                groups.cachedTopology(application),
                () -> groups.topologyState(application).topology());
        metrics.current(application).ifPresent(known::reported);
        ApplicationTopics used = known.collect();
        used.reads().forEach(topic -> add(application, Direction.CONSUMED, topic));
        used.writes(inputs).forEach(topic -> add(application, Direction.PRODUCED, topic));
    }

    private void add(String application, Direction direction, String topic) {
        if (topics == MAX_TOPICS || !LegalTopicNames.isLegal(topic)) {
            return;
        }
        boolean isWritten = direction == Direction.PRODUCED;
        Set<String> known = isWritten
                ? topicsByWriter.computeIfAbsent(application, first -> new HashSet<>())
                : readersByTopic.computeIfAbsent(topic, first -> new HashSet<>());
        if (known.add(isWritten ? topic : application)) {
            topics++;
        }
    }
}
