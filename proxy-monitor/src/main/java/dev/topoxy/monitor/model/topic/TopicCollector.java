package dev.topoxy.monitor.model.topic;

import dev.topoxy.filters.coordinator.version.EarlierTopics;
import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.coordinator.version.SeenTopology;
import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.InternalTopicOwners;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the evidence about the topics of one application into {@link ApplicationTopics}, for the {@link TopicDirectory}.
 * Pass the topology first, then the traffic, and then the history. The traffic dates the uses that the topology has, and adds those that it lacks, such as a write to a
 * dead-letter topic. Not thread-safe.
 *
 * <p>The traffic includes that of earlier versions. An input or internal topic that the topology lacks, and that was last
 * used before this version started, is therefore no longer in use. An output stays, because it may be written rarely,
 * unless the history shows that it belongs to an earlier version.
 */
public final class TopicCollector {

    private final String application;
    private final SortedMap<String, Map<Role, Use>> uses = new TreeMap<>();
    private List<String> stores = List.of();
    private final Set<String> statelessInputs = new HashSet<>();
    private final Set<String> earlierInternal = new HashSet<>();
    private Map<String, String> tableInputs = Map.of();

    /** The changelogs that the stores of the description would have, but that the running version does not list. */
    private Set<String> unlistedChangelogs = Set.of();

    private boolean isDescribed;
    private boolean hasPattern;
    private boolean hasDynamicSink;
    private boolean hasAllChangelogs;

    /** The time until which an instance of an earlier version may have run. */
    private Instant mixedUntil = Instant.MIN;

    /** The roles of which the topology has all topics, each with the time since which that topology runs. */
    private final Map<Role, Instant> completeSince = new EnumMap<>(Role.class);

    public TopicCollector(String application) {
        this.application = application;
    }

    /**
     * Adds a topology description. It does not show whether a store has a changelog, so each is assumed to have one
     * unless {@link #allChangelogs} says otherwise.
     */
    public TopicCollector described(TopologySummary summary) {
        Set<String> global = Set.copyOf(summary.flow().globalTopics());
        for (String topic : summary.reads()) {
            if (summary.matched().contains(topic)) {
                add(topic, Role.PATTERN_INPUT, Source.OBSERVED);
            } else {
                add(topic, global.contains(topic) ? Role.GLOBAL_INPUT : Role.INPUT, Source.DESCRIBED);
            }
        }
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
        mixedUntil = summary.storedAt();
        hasPattern = summary.flow().hasPattern();
        hasDynamicSink = summary.hasDynamicSink();
        hasAll(summary.storedAt(), Role.INPUT, Role.REPARTITION, Role.CHANGELOG);
        return this;
    }

    /** Adds the topology of an application without a description, and what the version before it has left behind. */
    void observed(PartialTopology topology, ObservedTopologyState state) {
        addAll(topology.sourceTopics(), Role.INPUT, Source.OBSERVED);
        addAll(topology.globalTopics(), Role.GLOBAL_INPUT, Source.OBSERVED);
        addAll(topology.outputs(), Role.OUTPUT, Source.OBSERVED);
        addAll(topology.repartitionTopics(), Role.REPARTITION, Source.OBSERVED);
        topology.changelogs().forEach(this::changelog);
        stores = topology.stores(application);
        hasAll(state.since(), Role.INPUT, Role.REPARTITION);
        if (topology.changelogsComplete()) {
            hasAll(state.since(), Role.CHANGELOG);
            hasAllChangelogs = true;
        }
        state.replaced().ifPresent(old -> {
            earlierInternal.addAll(old.changelogs());
            earlierInternal.addAll(old.repartitionTopics());
        });
    }

    /** Adds the internal topics of a streams group. Its topology is at least as old as the tasks of its members. */
    void requested(RequestedTopics topics, Membership membership) {
        if (!isDescribed && !membership.uses(Protocol.STREAMS)) {
            return;
        }
        allChangelogs(topics.changelogs().keySet());
        addAll(topics.repartitionTopics(), Role.REPARTITION, Source.OBSERVED);
        Instant since = membership.members().stream()
                .map(Member::tasksChanged)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        Stream.of(Role.REPARTITION, Role.CHANGELOG).forEach(role -> completeSince.putIfAbsent(role, since));
    }

    /** Adds what the traffic has shown of the version that a published description belongs to. */
    void published(PartialTopology running) {
        running.repartitionTopics().stream()
                .filter(this::isInternal)
                .forEach(topic -> add(topic, Role.REPARTITION, Source.OBSERVED));
        addAll(running.globalTopics(), Role.GLOBAL_INPUT, Source.OBSERVED);
        running.changelogs().forEach(this::changelog);
        running.outputs().forEach(topic -> written(topic, Source.OBSERVED, Optional.empty()));
        if (running.changelogsComplete()) {
            allChangelogs(running.changelogs());
        }
        if (running.classic()) {
            // The classic protocol does not name the inputs that serve as changelogs. Until a restore shows it, a table
            // without a changelog may just as well have no logging.
            tableInputs.forEach((store, input) -> {
                if (unlistedChangelogs.contains(InternalTopics.changelog(application, store))) {
                    add(input, Role.TABLE_INPUT, Source.GUESSED);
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
        hasAllChangelogs = true;
        unlistedChangelogs = stores.stream()
                .filter(store -> isDescribed)
                .map(store -> InternalTopics.changelog(application, store))
                .collect(Collectors.toCollection(HashSet::new));
        topics.forEach(unlistedChangelogs::remove);
    }

    private void changelog(String topic) {
        add(topic, InternalTopics.isChangelog(application, topic) ? Role.CHANGELOG : Role.TABLE_INPUT, Source.OBSERVED);
    }

    /** Adds the topics of a group without any topology, such as plain consumers. */
    void assigned(SeenTopology.Topics topics) {
        addAll(topics.inputs(), Role.INPUT, Source.OBSERVED);
        addAll(topics.outputs(), Role.OUTPUT, Source.OBSERVED);
        hasAll(Instant.MAX, Role.INPUT);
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
        reported(snapshot.metrics());
        snapshot.membership().rebalances().stream()
                .map(Rebalance::time)
                .forEach(time -> mixedUntil = time.isAfter(mixedUntil) ? time : mixedUntil);
        return this;
    }

    /** Adds the topics for which the running clients report metrics. */
    private void reported(ApplicationMetrics metrics) {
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
    }

    /** Adds the topics of earlier versions that the running version is not known to use in the same way. */
    TopicCollector history(EarlierTopics earlier) {
        earlierInternal.addAll(earlier.internal());
        earlierInternal.stream().filter(this::isLeftOver).forEach(topic -> add(topic, Role.LEFTOVER, Source.DESCRIBED));
        for (Map<Role, Use> roles : uses.values()) {
            Use write = roles.get(Role.OUTPUT);
            if (write != null && isFormerWrite(write, earlier)) {
                roles.remove(Role.OUTPUT);
                roles.put(
                        Role.FORMER_OUTPUT,
                        new Use(write.topic(), Role.FORMER_OUTPUT, write.source(), write.lastSeen()));
            }
        }
        earlier.sinks().forEach(topic -> formerOutput(topic, Source.DESCRIBED));
        earlier.seenOutputs().forEach(topic -> formerOutput(topic, Source.OBSERVED));
        return this;
    }

    private boolean isLeftOver(String topic) {
        return isInternal(topic)
                && completeSince.containsKey(internalRole(topic))
                && rolesOf(topic).keySet().stream().allMatch(Role.LEFTOVER::equals);
    }

    /**
     * Returns whether a write that the description lacks is one of an earlier version. In a rolling deployment, the old
     * instances write their sinks until they leave. Any other write of the previous version still counts, because a
     * dead-letter topic may get a record only rarely. So does a write to an old sink since this version has started, if this
     * version has a sink that chooses its topic for each record.
     */
    private boolean isFormerWrite(Use write, EarlierTopics earlier) {
        if (!isDescribed || write.source() == Source.DESCRIBED) {
            return false;
        }
        if (!earlier.sinks().contains(write.topic())) {
            return write.lastSeen().filter(earlier.previousSince()::isAfter).isPresent();
        }
        return hasDynamicSink
                ? isOver(Role.INPUT, write.lastSeen())
                : write.lastSeen().filter(mixedUntil::isBefore).isEmpty();
    }

    private void formerOutput(String topic, Source source) {
        if (rolesOf(topic).keySet().stream().noneMatch(role -> role == Role.OUTPUT || role.isInternal())) {
            add(topic, Role.FORMER_OUTPUT, source);
        }
    }

    /** Returns whether the evidence so far has a topic. */
    boolean has(String topic) {
        return uses.containsKey(topic) || earlierInternal.contains(topic);
    }

    /** Returns the topics that the application reads, by the evidence so far. */
    Stream<String> reads() {
        return uses.entrySet().stream()
                .filter(topic -> topic.getValue().keySet().stream().anyMatch(Role::isRead))
                .map(Map.Entry::getKey);
    }

    public ApplicationTopics collect() {
        return new ApplicationTopics(
                application,
                isDescribed,
                hasAllChangelogs,
                uses.values().stream()
                        .flatMap(roles -> roles.values().stream())
                        .filter(use -> !isRefuted(use))
                        .toList(),
                stores.stream().filter(this::isKnownStore).toList());
    }

    /** A store is not known to exist if only a name suggests it, and that name may be another application's. */
    private boolean isKnownStore(String store) {
        String changelog = InternalTopics.changelog(application, store);
        Use use = uses.getOrDefault(changelog, Map.of()).get(Role.CHANGELOG);
        return use == null
                || use.source() != Source.GUESSED
                || !InternalTopicOwners.mayBelongToLongerId(application, changelog);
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
        Role role = internalRole(topic);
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

    private Role internalRole(String topic) {
        return InternalTopics.isChangelog(application, topic) ? Role.CHANGELOG : Role.REPARTITION;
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
