package dev.topoxy.monitor.view;

import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.model.topic.TopicCollector;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells which topics and state stores the applications of a view use, for one request. Methods may block while a topology
 * description is read. A description that cannot be read is counted as skipped, and does not fail the request. Not
 * thread-safe.
 */
public final class TopicDirectory {

    private final Applications applications;
    private final GroupCatalog groups;
    private final Set<String> skipped = new HashSet<>();

    public TopicDirectory(Applications applications) {
        this.applications = applications;
        this.groups = applications.groups();
    }

    /** Returns the topics of an application. The lists are empty if nothing is known. */
    public ApplicationTopics of(String name) {
        return withTraffic(name, topologyOf(name));
    }

    /** Returns the topics of all applications, sorted by name. They are read one at a time. */
    public Stream<ApplicationTopics> all() {
        return applications.names().stream().map(this::of);
    }

    /** Returns the applications that use a topic in any way, sorted by name. Only unpacks the snapshots of these. */
    public Stream<ApplicationTopics> usersOf(String topic) {
        return applications.names().stream()
                .flatMap(name -> {
                    TopicCollector topology = topologyOf(name);
                    boolean mayUse = topology.has(topic)
                            || applications
                                    .lastVerdict(name)
                                    .filter(verdict ->
                                            verdict.snapshot().topics().contains(topic))
                                    .isPresent();
                    return mayUse ? Stream.of(withTraffic(name, topology)) : Stream.empty();
                })
                .filter(each -> !each.usesOf(topic).isEmpty());
    }

    /**
     * Returns whether the id of a group, or the name of a topic or state store that the group uses, contains a text.
     *
     * @param part text in lower case
     */
    public boolean matches(String name, String part) {
        return name.toLowerCase(Locale.ROOT).contains(part) || of(name).hasNameWith(part);
    }

    /**
     * Returns the topics that the current version is seen to write although its description lacks them, such as a
     * dead-letter topic. Sorted. The traffic includes that of earlier versions, so their sinks are left out. A write
     * of the previous version still counts, because such a topic may get a record only rarely.
     */
    public List<String> undescribedOutputs(String name) {
        List<Use> writes = of(name).undescribedWrites();
        try {
            Predicate<Use> isOfEarlierVersion = writes.isEmpty() ? any -> false : writesOfEarlierVersions(name);
            return writes.stream()
                    .filter(isOfEarlierVersion.negate())
                    .map(Use::topic)
                    .toList();
        } catch (DescriptionUnavailableException e) {
            skipped.add(name);
            return List.of();
        }
    }

    private Predicate<Use> writesOfEarlierVersions(String name) {
        Optional<DescriptionVersion> previous = groups.document(name)
                .flatMap(document -> groups.current(document).flatMap(document::previous));
        if (previous.isEmpty()) {
            return any -> false;
        }
        Collection<String> sinks = TopologyNames.sinkTopics(
                groups.reader().description(previous.get(), 1).subtopologies());
        Instant since = previous.get().storedAt();
        return use -> sinks.contains(use.topic())
                || use.lastSeen().filter(since::isAfter).isPresent();
    }

    /**
     * Returns whether the history shows that a topic was internal to an earlier version of an application, while the
     * current description has no place for it. Reads the earlier descriptions, so ask only about a likely owner.
     */
    public boolean isLeftOver(String name, String topic) {
        if (description(name).isEmpty() || topologyOf(name).has(topic)) {
            return false;
        }
        try {
            return groups.document(name).stream()
                    .flatMap(document -> groups.current(document).map(document::runBefore).orElse(List.of()).stream())
                    .anyMatch(version -> hasInternalTopic(name, version, topic));
        } catch (DescriptionUnavailableException e) {
            skipped.add(name);
            return false;
        }
    }

    private boolean hasInternalTopic(String name, DescriptionVersion version, String topic) {
        applications.stopIfCancelled();
        var description = groups.reader().description(version, 1);
        return InternalTopics.of(description).contains(topic)
                || TopologyNames.stores(description.subtopologies()).stream()
                        .anyMatch(store -> InternalTopics.changelog(name, store).equals(topic))
                || version.partialTopology().stream()
                        .anyMatch(seen -> seen.changelogs().contains(topic)
                                || seen.repartitionTopics().contains(topic));
    }

    /** Returns whether the description of an application has a source that subscribes to a pattern. */
    public boolean hasPattern(String name) {
        return description(name).filter(summary -> summary.flow().hasPattern()).isPresent();
    }

    /** Returns the number of descriptions that could not be read. */
    public int skipped() {
        return skipped.size();
    }

    /** Returns what decides the tasks and internal topics of an application, if its topology is known. */
    public Optional<DescribedTopology> describedTopologyOf(String name) {
        return description(name)
                .map(summary -> new DescribedTopology(name, summary.flow(), Set.copyOf(summary.internal()), true))
                .or(() -> partialTopology(name)
                        .map(topology -> new DescribedTopology(
                                name, TopicFlow.of(name, topology), Set.copyOf(topology.repartitionTopics()), false)));
    }

    private TopicCollector topologyOf(String name) {
        Optional<TopologySummary> description = description(name);
        TopicCollector collector = TopicCollector.ofTopology(name, groups, description, () -> partialTopology(name));
        description
                .flatMap(summary -> applications.requestedTopics(name, summary.storedAt()))
                .ifPresent(requested ->
                        collector.allChangelogs(requested.changelogs().keySet()));
        return collector;
    }

    private ApplicationTopics withTraffic(String name, TopicCollector collector) {
        applications.lastVerdict(name).ifPresent(verdict -> collector.traffic(verdict.application()));
        return collector.collect();
    }

    private Optional<TopologySummary> description(String name) {
        applications.stopIfCancelled();
        try {
            return groups.topology(name);
        } catch (DescriptionUnavailableException e) {
            skipped.add(name);
            return Optional.empty();
        }
    }

    private Optional<PartialTopology> partialTopology(String name) {
        try {
            return skipped.contains(name) ? groups.topologyState(name).topology() : groups.partialTopology(name);
        } catch (DescriptionUnavailableException e) {
            skipped.add(name);
            return Optional.empty();
        }
    }
}
