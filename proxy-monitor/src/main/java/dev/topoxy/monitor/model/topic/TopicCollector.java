package dev.topoxy.monitor.model.topic;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.coordinator.version.SeenTopology;
import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the evidence about the topics of one application into {@link ApplicationTopics}. Pass the topology first, and
 * then the traffic. The traffic dates the uses that the topology has, and adds those that it lacks, such as a write to a
 * dead-letter topic. Not thread-safe.
 *
 * <p>The traffic includes that of earlier versions. An input or internal topic that the topology lacks, and that was last
 * used before this version started, is therefore no longer in use. An output stays, because it may be written rarely.
 */
public final class TopicCollector {

    private final String application;
    private final SortedMap<String, Map<Role, Use>> uses = new TreeMap<>();
    private List<String> stores = List.of();
    private final Set<String> statelessInputs = new HashSet<>();
    private Map<String, String> tableInputs = Map.of();

    /** The changelogs that the stores of the description would have, but that the running version does not list. */
    private Set<String> unlistedChangelogs = Set.of();

    private boolean isDescribed;
    private boolean hasPattern;

    /** The roles of which the topology has all topics, each with the time since which that topology runs. */
    private final Map<Role, Instant> completeSince = new EnumMap<>(Role.class);

    public TopicCollector(String application) {
        this.application = application;
    }

    /**
     * Starts with the best topology that is known of a group.
     *
     * @param running returns the topology that the traffic shows. It is not called for a pushed description.
     */
    public static TopicCollector ofTopology(
            String name,
            GroupCatalog groups,
            Optional<TopologySummary> description,
            Supplier<Optional<PartialTopology>> running) {
        TopicCollector collector = new TopicCollector(name);
        if (description.isEmpty()) {
            return running.get()
                    .map(topology -> collector.observed(topology, groups.topologyState(name)))
                    .or(() -> groups.seenTopics(name).map(collector::assigned))
                    .orElse(collector);
        }
        collector.described(description.get());
        groups.current(name)
                .filter(version -> version.origin() == Origin.PUBLISHED)
                .flatMap(any -> running.get())
                .ifPresent(collector::published);
        return collector;
    }

    /**
     * Adds a topology description. It does not show whether a store has a changelog, so each is assumed to have one
     * unless {@link #allChangelogs} says otherwise.
     */
    public TopicCollector described(TopologySummary summary) {
        Set<String> global = Set.copyOf(summary.flow().globalTopics());
        summary.reads()
                .forEach(
                        topic -> add(topic, global.contains(topic) ? Role.GLOBAL_INPUT : Role.INPUT, Source.DESCRIBED));
        addAll(summary.writes(), Role.OUTPUT, Source.DESCRIBED);
        addAll(summary.internal(), Role.REPARTITION, Source.DESCRIBED);
        summary.flow().subtopologies().stream()
                .flatMap(each -> each.stores().stream())
                .forEach(store -> add(InternalTopics.changelog(application, store), Role.CHANGELOG, Source.DESCRIBED));
        summary.flow().subtopologies().stream()
                .filter(each -> each.stores().isEmpty())
                .forEach(each -> statelessInputs.addAll(each.sources()));
        stores = summary.stores();
        tableInputs = summary.tableInputs();
        isDescribed = true;
        hasPattern = summary.flow().hasPattern();
        hasAll(summary.storedAt(), Role.INPUT, Role.REPARTITION, Role.CHANGELOG);
        return this;
    }

    /** Adds the topology of an application without a description, and what the version before it has left behind. */
    private TopicCollector observed(PartialTopology topology, ObservedTopologyState state) {
        addAll(topology.sourceTopics(), Role.INPUT, Source.OBSERVED);
        addAll(topology.globalTopics(), Role.GLOBAL_INPUT, Source.OBSERVED);
        addAll(topology.outputs(), Role.OUTPUT, Source.OBSERVED);
        addAll(topology.repartitionTopics(), Role.REPARTITION, Source.OBSERVED);
        topology.changelogs().forEach(this::changelog);
        stores = topology.stores(application);
        hasAll(state.since(), Role.INPUT, Role.REPARTITION);
        if (topology.changelogsComplete()) {
            hasAll(state.since(), Role.CHANGELOG);
        }
        state.replaced().filter(any -> topology.changelogsComplete()).stream()
                .flatMap(old -> Stream.concat(old.changelogs().stream(), old.repartitionTopics().stream()))
                .filter(topic -> isInternal(topic) && !uses.containsKey(topic))
                .forEach(topic -> add(topic, Role.LEFTOVER, Source.OBSERVED));
        return this;
    }

    /** Adds the topology in a snapshot, as the traffic has shown it, or else as the brokers describe it. */
    TopicCollector partialTopologyOf(Application snapshot) {
        snapshot.partialTopology().ifPresent(topology -> observed(topology, snapshot.topology()));
        return this;
    }

    /** Adds the internal topics of a streams group. Its topology is at least as old as the tasks of its members. */
    TopicCollector requested(RequestedTopics topics, Membership membership) {
        topics.changelogs().keySet().forEach(this::changelog);
        addAll(topics.repartitionTopics(), Role.REPARTITION, Source.OBSERVED);
        Instant since = membership.members().stream()
                .map(Member::tasksChanged)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        Stream.of(Role.REPARTITION, Role.CHANGELOG).forEach(role -> completeSince.putIfAbsent(role, since));
        return this;
    }

    /** Adds what the traffic has shown of the version that a published description belongs to. */
    private void published(PartialTopology running) {
        running.outputs().forEach(topic -> written(topic, Source.OBSERVED, Optional.empty()));
        if (running.changelogsComplete()) {
            allChangelogs(running.changelogs());
        }
        if (running.classic()) {
            // The classic protocol does not name the inputs that serve as changelogs.
            tableInputs.forEach((store, input) -> {
                if (unlistedChangelogs.contains(InternalTopics.changelog(application, store))) {
                    add(input, Role.TABLE_INPUT, Source.DESCRIBED);
                }
            });
        }
    }

    /**
     * Adds the complete list of the changelogs of the described version, which may include inputs. Its other stores have no
     * changelog.
     */
    public void allChangelogs(Collection<String> topics) {
        topics.forEach(this::changelog);
        unlistedChangelogs = stores.stream()
                .map(store -> InternalTopics.changelog(application, store))
                .collect(Collectors.toCollection(HashSet::new));
        topics.forEach(unlistedChangelogs::remove);
    }

    private void changelog(String topic) {
        add(topic, InternalTopics.isChangelog(application, topic) ? Role.CHANGELOG : Role.TABLE_INPUT, Source.OBSERVED);
    }

    /** Adds the topics of a group without any topology, such as plain consumers. */
    private TopicCollector assigned(SeenTopology.Topics topics) {
        addAll(topics.inputs(), Role.INPUT, Source.OBSERVED);
        addAll(topics.outputs(), Role.OUTPUT, Source.OBSERVED);
        hasAll(Instant.MAX, Role.INPUT);
        return this;
    }

    /** Adds the requests, metrics and offsets in the snapshot of an application. */
    public TopicCollector traffic(Application snapshot) {
        snapshot.discovered().stream()
                .flatMap(group -> group.changelogs().stream())
                .filter(topic -> !isDescribed)
                .forEach(topic -> rolesOf(topic)
                        .put(Role.CHANGELOG, new Use(topic, Role.CHANGELOG, Source.GUESSED, Optional.empty())));
        snapshot.discovered()
                .ifPresent(group -> group.topics()
                        .forEach(
                                group.topology().isPresent()
                                        ? topic -> read(topic, Optional.empty())
                                        : this::committed));
        // A producer with the client id of a plain consumer may belong to another program.
        Source ofWrites = snapshot.membership().isPlainConsumer() ? Source.GUESSED : Source.OBSERVED;
        for (TopicUse.Use use : snapshot.topicUse().uses()) {
            Optional<Instant> time = Optional.of(use.last());
            switch (use.kind()) {
                case SUBSCRIBED, READ -> read(use.topic(), time);
                case READ_GLOBALLY -> readGlobally(use.topic(), time);
                case WRITTEN -> written(use.topic(), ofWrites, time);
                case RESTORED -> restored(use.topic(), time);
                case PURGED -> {
                    if (isInternal(use.topic())) {
                        internal(use.topic(), time);
                    }
                }
                case DESCRIBED, CREATED -> {}
            }
        }
        snapshot.offsets().outputs().stream()
                .filter(output -> !isInternal(output.topic()))
                .forEach(output -> written(output.topic(), ofWrites, Optional.empty()));
        snapshot.offsets().topics().forEach(this::committed);
        return reported(snapshot.metrics());
    }

    /** Adds the topics for which the running clients report metrics. */
    public TopicCollector reported(ApplicationMetrics metrics) {
        for (ApplicationMetrics.Flow flow : metrics.flows()) {
            if (!LegalTopicNames.isLegal(flow.topic())) {
                continue;
            }
            if (flow.direction() == ApplicationMetrics.Direction.PRODUCED) {
                written(flow.topic(), Source.OBSERVED, Optional.empty());
            } else {
                read(flow.topic(), Optional.empty());
            }
        }
        return this;
    }

    /** Returns whether the evidence so far has a topic. */
    public boolean has(String topic) {
        return uses.containsKey(topic);
    }

    public ApplicationTopics collect() {
        return new ApplicationTopics(
                application,
                isDescribed,
                completeSince.containsKey(Role.CHANGELOG),
                uses.values().stream()
                        .flatMap(roles -> roles.values().stream())
                        .filter(use -> !isRefuted(use))
                        .toList(),
                stores);
    }

    /** Returns whether a changelog was only assumed for a store, and this version neither lists nor uses it. */
    private boolean isRefuted(Use use) {
        return use.role() == Role.CHANGELOG
                && unlistedChangelogs.contains(use.topic())
                && (use.lastSeen().isEmpty() || isOver(Role.CHANGELOG, use.lastSeen()));
    }

    private void read(String topic, Optional<Instant> time) {
        if (confirm(topic, time, Role.INPUT, Role.GLOBAL_INPUT, Role.REPARTITION)) {
            return;
        }
        if (InternalTopics.isRepartitionTopic(application, topic)) {
            internal(topic, time);
        } else if (hasPattern) {
            add(new Use(topic, Role.PATTERN_INPUT, Source.OBSERVED, time));
        } else {
            add(new Use(topic, isOver(Role.INPUT, time) ? Role.OFFSETS : Role.INPUT, Source.OBSERVED, time));
        }
    }

    private void readGlobally(String topic, Optional<Instant> time) {
        if (!confirm(topic, time, Role.GLOBAL_INPUT) && !(isDescribed && isOver(Role.INPUT, time))) {
            add(new Use(topic, Role.GLOBAL_INPUT, Source.OBSERVED, time));
        }
    }

    private void restored(String topic, Optional<Instant> time) {
        if (isInternal(topic)) {
            internal(topic, time);
        } else if (mayFeedStore(topic) || !isOver(Role.INPUT, time)) {
            add(new Use(topic, Role.TABLE_INPUT, Source.OBSERVED, time));
        }
    }

    private boolean mayFeedStore(String topic) {
        return rolesOf(topic).containsKey(Role.INPUT) && !statelessInputs.contains(topic);
    }

    private void written(String topic, Source source, Optional<Instant> time) {
        if (isInternal(topic) && !rolesOf(topic).containsKey(Role.OUTPUT)) {
            internal(topic, time);
        } else if (!confirm(topic, time, Role.REPARTITION)) {
            add(new Use(topic, Role.OUTPUT, source, time));
        }
    }

    private void internal(String topic, Optional<Instant> time) {
        Role role = InternalTopics.isChangelog(application, topic) ? Role.CHANGELOG : Role.REPARTITION;
        if (!confirm(topic, time, role)) {
            add(new Use(topic, isOver(role, time) ? Role.LEFTOVER : role, Source.OBSERVED, time));
        }
    }

    /** Offsets outlast the version that has committed them, so they only count for a topic without another reader. */
    private void committed(String topic) {
        if (rolesOf(topic).keySet().stream().allMatch(Role.OUTPUT::equals)) {
            Role external = hasPattern ? Role.PATTERN_INPUT : Role.OFFSETS;
            Role internal = completeSince.containsKey(Role.REPARTITION) ? Role.LEFTOVER : Role.REPARTITION;
            add(topic, InternalTopics.isRepartitionTopic(application, topic) ? internal : external, Source.OBSERVED);
        }
    }

    /** Dates the first of some roles that the topic has already. Returns false if it has none of them. */
    private boolean confirm(String topic, Optional<Instant> time, Role... roles) {
        Optional<Role> known =
                Stream.of(roles).filter(rolesOf(topic)::containsKey).findFirst();
        known.ifPresent(role -> add(new Use(topic, role, Source.OBSERVED, time)));
        return known.isPresent();
    }

    private boolean isInternal(String topic) {
        return InternalTopics.isChangelog(application, topic) || InternalTopics.isRepartitionTopic(application, topic);
    }

    private void hasAll(Instant since, Role... roles) {
        Stream.of(roles).forEach(role -> completeSince.put(role, since));
    }

    /** Returns whether a use that the topology lacks is one of an earlier version. */
    private boolean isOver(Role role, Optional<Instant> lastSeen) {
        return lastSeen.filter(completeSince.getOrDefault(role, Instant.MIN)::isAfter)
                .isPresent();
    }

    private void addAll(Collection<String> topics, Role role, Source source) {
        topics.forEach(topic -> add(topic, role, source));
    }

    private void add(String topic, Role role, Source source) {
        add(new Use(topic, role, source, Optional.empty()));
    }

    private void add(Use use) {
        Map<Role, Use> roles = rolesOf(use.topic());
        roles.merge(use.role(), use, TopicCollector::merge);
        if (use.role().isRead() || use.role().isInternal()) {
            roles.remove(Role.OFFSETS);
            roles.remove(Role.LEFTOVER);
        }
    }

    private static Use merge(Use one, Use other) {
        return new Use(
                one.topic(),
                one.role(),
                one.source().compareTo(other.source()) <= 0 ? one.source() : other.source(),
                Stream.concat(one.lastSeen().stream(), other.lastSeen().stream())
                        .max(Comparator.naturalOrder()));
    }

    private Map<Role, Use> rolesOf(String topic) {
        return uses.computeIfAbsent(topic, first -> new EnumMap<>(Role.class));
    }
}
