package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.model.topic.TopicDirectory.Links;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the applications that are downstream of a given application, and that are therefore delayed by its problems.
 * Two applications are linked if one reads a topic that the other writes, according to the {@link TopicDirectory}.
 * The links are collected on first use and then reused, because an outage affects many
 * applications at the same time. Not thread-safe.
 */
public final class Lineage {

    private static final int MAX_AFFECTED = 20;

    /** Limit for the topics of all applications together. With more, some affected applications may be missing. */
    private static final int MAX_TOPICS = 10_000;

    private final Function<Predicate<Links>, List<Links>> links;
    private final Map<String, List<String>> topicsByWriter = new HashMap<>();
    private final Map<String, List<String>> readersByTopic = new HashMap<>();
    private int topics;
    private boolean isCollected;

    /** Creates a lineage that gets its links as from {@link TopicDirectory#links}. */
    public Lineage(Function<Predicate<Links>, List<Links>> links) {
        this.links = links;
    }

    /**
     * Returns the applications that read the output of an application, directly or through other applications. The
     * nearest come first, and the list is limited.
     */
    List<String> affectedBy(String application) {
        if (!isCollected) {
            isCollected = true;
            links.apply(this::reserve).forEach(this::add);
        }
        Set<String> affected = new LinkedHashSet<>();
        Deque<String> writers = new ArrayDeque<>(List.of(application));
        while (!writers.isEmpty()) {
            for (String topic : topicsByWriter.getOrDefault(writers.remove(), List.of())) {
                for (String reader : readersByTopic.getOrDefault(topic, List.of())) {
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

    private boolean reserve(Links application) {
        int total = topics + application.reads().size() + application.writes().size();
        if (total > MAX_TOPICS) {
            return false;
        }
        topics = total;
        return true;
    }

    private void add(Links application) {
        topicsByWriter.put(application.application(), application.writes());
        for (String topic : application.reads()) {
            readersByTopic.computeIfAbsent(topic, first -> new ArrayList<>()).add(application.application());
        }
    }
}
