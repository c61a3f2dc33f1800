package dev.topoxy.monitor.model.topic;

import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.EarlierTopics;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells which topics and state stores the applications of a cluster use, and which topics their earlier versions have
 * used. The API, the lineage, the risks and the diagnosis all ask here, so that they agree.
 *
 * <p>A directory serves one request, or one round of the diagnosis. For a request, methods may block while topology
 * descriptions are read. A description that cannot be read is counted as skipped, and does not fail the request. Not
 * thread-safe.
 */
public final class TopicDirectory {

    /** What the monitor knows about the applications that one caller may see. No method blocks. */
    public interface Sources {

        GroupCatalog groups();

        /** Returns the sorted ids of all known groups. */
        List<String> names();

        /** Unpacks the snapshot of an application's last diagnosis. */
        Optional<Application> lastSnapshot(String name);

        /** Returns the topics of which the last diagnosis of an application has found a use. Unpacks nothing. */
        Set<String> seenTopics(String name);

        /** Returns the internal topics of a streams group, if the brokers have named them since the given time. */
        Optional<RequestedTopics> requestedTopics(String name, Instant since);

        /** Throws if nobody waits for the result any more. */
        default void stopIfCancelled() {}
    }

    /**
     * The topics that link an application to others.
     *
     * @param writes the outputs, and the internal topics that an application has as an input
     */
    public record Links(String application, boolean isDescribed, List<String> reads, List<String> writes) {

        private static Links of(ApplicationTopics topics, Set<String> inputs) {
            return new Links(topics.application(), topics.isDescribed(), topics.reads(), topics.writes(inputs));
        }
    }

    private final Sources sources;
    private final GroupCatalog groups;
    private final boolean mayRead;
    private final Set<String> skipped = new HashSet<>();

    /** Creates a directory for one request. */
    public TopicDirectory(Sources sources) {
        this(sources, true);
    }

    private TopicDirectory(Sources sources, boolean mayRead) {
        this.sources = sources;
        this.groups = sources.groups();
        this.mayRead = mayRead;
    }

    /** Returns a directory that never blocks, because it only uses the descriptions that have been read before. */
    public static TopicDirectory inMemory(Sources sources) {
        return new TopicDirectory(sources, false);
    }

    /** Returns the topics of an application where there is no description store, as in an audit. */
    public static ApplicationTopics withoutStore(Application snapshot, Optional<RequestedTopics> requested) {
        TopicCollector collector = new TopicCollector(snapshot.name());
        snapshot.partialTopology().ifPresent(topology -> collector.observed(topology, snapshot.topology()));
        return complete(collector, requested, Optional.of(snapshot), EarlierTopics.NONE);
    }

    /** Returns the topics of an application. The lists are empty if nothing is known. */
    public ApplicationTopics of(String name) {
        return complete(topologyOf(name), sources.lastSnapshot(name));
    }

    /** Returns the topics of an application that is being diagnosed. */
    public ApplicationTopics of(Application snapshot) {
        return complete(
                topologyOf(snapshot.name(), snapshot::partialTopology, snapshot::topology), Optional.of(snapshot));
    }

    /** Returns the topics of all applications, sorted by name. They are read one at a time. */
    public Stream<ApplicationTopics> all() {
        return sources.names().stream().map(this::of);
    }

    /** Returns the applications that use or have used a topic, sorted by name. Only unpacks their snapshots. */
    public Stream<ApplicationTopics> usersOf(String topic) {
        return sources.names().stream()
                .map(this::topologyOf)
                .filter(known -> known.collector.has(topic)
                        || known.earlier.contains(topic)
                        || sources.seenTopics(known.name).contains(topic))
                .map(known -> complete(known, sources.lastSnapshot(known.name)))
                .filter(each -> !each.usesOf(topic).isEmpty());
    }

    /** Returns the applications that may read each topic. Unpacks no snapshot, so some only use it in another way. */
    Map<String, List<String>> possibleReaders() {
        Map<String, List<String>> readers = new HashMap<>();
        for (String name : sources.names()) {
            Set<String> topics = new HashSet<>(sources.seenTopics(name));
            topologyOf(name).collector.reads().forEach(topics::add);
            topics.forEach(topic ->
                    readers.computeIfAbsent(topic, first -> new ArrayList<>(1)).add(name));
        }
        return readers;
    }

    /**
     * Returns the links of the applications that have a description or any external topic, sorted by name.
     *
     * @param fits is asked once for each application, whether there is memory for it. If not, it is left out.
     */
    public List<Links> links(Predicate<Links> fits) {
        List<Links> links = all().map(each -> Links.of(each, Set.of()))
                .filter(each -> each.isDescribed || !each.reads.isEmpty() || !each.writes.isEmpty())
                .filter(fits)
                .toList();
        Set<String> borrowed = links.stream()
                .flatMap(each -> each.reads.stream())
                .filter(InternalTopics::mayBelongToApplication)
                .collect(Collectors.toSet());
        return links.stream()
                .map(each -> borrowed.stream().anyMatch(topic -> topic.startsWith(each.application))
                        ? Links.of(of(each.application), borrowed)
                        : each)
                .toList();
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
     * dead-letter topic. Sorted. Returns none while the history cannot show which of them are former outputs.
     */
    public List<String> undescribedOutputs(String name) {
        List<Use> writes = of(name).undescribedWrites();
        return skipped.contains(name)
                ? List.of()
                : writes.stream().map(Use::topic).toList();
    }

    /** Returns whether the description of an application has a source that subscribes to a pattern. */
    public boolean hasPattern(String name) {
        return description(name).filter(summary -> summary.flow().hasPattern()).isPresent();
    }

    /** Returns the number of groups whose descriptions could not be read. */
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

    /** Returns the topics of each subtopology of an application that is being diagnosed, if they are known. */
    public Optional<TopicFlow> flowOf(Application snapshot) {
        return description(snapshot.name())
                .map(TopologySummary::flow)
                .or(() -> snapshot.partialTopology().map(known -> TopicFlow.of(snapshot.name(), known)));
    }

    /**
     * What the topologies of an application say, without its traffic.
     *
     * @param since when the description was stored; {@link Instant#MIN} without a description
     */
    private record Topologies(String name, TopicCollector collector, Instant since, EarlierTopics earlier) {}

    private Topologies topologyOf(String name) {
        return topologyOf(name, () -> partialTopology(name), () -> groups.topologyState(name));
    }

    /**
     * Starts with the best topology that is known of a group.
     *
     * @param running returns the topology that the traffic shows. It is not called for a pushed description.
     */
    private Topologies topologyOf(
            String name, Supplier<Optional<PartialTopology>> running, Supplier<ObservedTopologyState> state) {
        Optional<TopologySummary> description = description(name);
        TopicCollector collector = new TopicCollector(name);
        if (description.isPresent()) {
            collector.described(description.get());
            groups.current(name)
                    .filter(version -> version.origin() == Origin.PUBLISHED)
                    .flatMap(any -> running.get())
                    .ifPresent(collector::published);
        } else {
            running.get()
                    .ifPresentOrElse(
                            topology -> collector.observed(topology, state.get()),
                            () -> groups.seenTopics(name).ifPresent(collector::assigned));
        }
        Instant since = description.map(TopologySummary::storedAt).orElse(Instant.MIN);
        return new Topologies(name, collector, since, earlierTopics(name));
    }

    private ApplicationTopics complete(Topologies known, Optional<Application> snapshot) {
        return complete(known.collector, sources.requestedTopics(known.name, known.since), snapshot, known.earlier);
    }

    private static ApplicationTopics complete(
            TopicCollector collector,
            Optional<RequestedTopics> requested,
            Optional<Application> snapshot,
            EarlierTopics earlier) {
        requested.ifPresent(topics -> collector.requested(
                topics, snapshot.map(Application::membership).orElse(Membership.NONE)));
        snapshot.ifPresent(collector::traffic);
        return collector.history(earlier).collect();
    }

    private Optional<TopologySummary> description(String name) {
        return mayRead ? read(name, () -> groups.topology(name)) : groups.cachedTopology(name);
    }

    private Optional<PartialTopology> partialTopology(String name) {
        return mayReadMore(name)
                ? read(name, () -> groups.partialTopology(name))
                : groups.topologyState(name).topology();
    }

    private EarlierTopics earlierTopics(String name) {
        return (mayReadMore(name)
                        ? read(name, () -> Optional.of(groups.earlierTopics(name)))
                        : groups.cachedEarlierTopics(name))
                .orElse(EarlierTopics.NONE);
    }

    /** A store that has failed for a group would only make the request wait again. */
    private boolean mayReadMore(String name) {
        return mayRead && !skipped.contains(name);
    }

    private <T> Optional<T> read(String name, Supplier<Optional<T>> fromStore) {
        sources.stopIfCancelled();
        try {
            return fromStore.get();
        } catch (DescriptionUnavailableException e) {
            skipped.add(name);
            return Optional.empty();
        }
    }
}
