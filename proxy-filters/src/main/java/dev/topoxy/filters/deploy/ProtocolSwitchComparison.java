package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.diff.ChangeRule;
import dev.topoxy.filters.topology.diff.ChangeVerdict;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.EarlierRuns;
import dev.topoxy.filters.topology.diff.GeneratedName;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.PartialTopologyComparison;
import dev.topoxy.filters.topology.diff.RequiredTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Lists the consequences of replacing an application that uses the classic group protocol with a version that uses the
 * streams protocol. The broker does not know the topology of a classic group. If a user has published a topology
 * description of the running version, the new version's description is compared with it. Otherwise the new version's
 * topics are compared with the topics that the running version was seen to use.
 */
final class ProtocolSwitchComparison {

    /**
     * What is known about the running version.
     *
     * @param topics empty if the running version's members left before its topics could be learned
     * @param description the published description that matches the running version
     */
    record Running(Optional<PartialTopology> topics, Optional<StreamsGroupTopologyDescription> description) {

        /** Returns the running version's topics, whose names may appear in the text of a consequence. */
        Set<String> topicNames() {
            Set<String> names = new HashSet<>();
            topics.ifPresent(known -> Stream.of(known.sourceTopics(), known.repartitionTopics(), known.changelogs())
                    .forEach(names::addAll));
            description.map(TopologyNames::allTopics).ifPresent(names::addAll);
            return names;
        }
    }

    private final String groupId;
    private final Running running;
    private final Topology joining;
    private final Map<String, Integer> partitions;
    private final PartialTopology before;
    private final PartialTopology after;

    /**
     * Prepares a comparison.
     *
     * @param partitions the partition counts of the new version's topics; 0 if a topic does not exist
     */
    ProtocolSwitchComparison(String groupId, Running running, Topology joining, Map<String, Integer> partitions) {
        this.groupId = groupId;
        this.running = running;
        this.joining = joining;
        this.partitions = partitions;
        after = PartialTopology.of(joining);
        before = running.topics()
                .orElseGet(() -> new PartialTopology(
                        after.subtopologies().stream()
                                .map(each ->
                                        Subtopology.reading(each.id(), each.sourceTopics(), each.repartitionSources()))
                                .toList(),
                        List.of(),
                        false,
                        List.of(),
                        List.of(),
                        true));
    }

    /**
     * Returns the internal topics of both versions. The settings that the running version has requested are unknown.
     */
    InternalTopicSettings settings() {
        Map<String, Map<String, String>> requested = InternalTopicSettings.of(
                        JoinTopologyConverter.asDescribed(joining), joining)
                .after();
        Map<String, Map<String, String>> used = new HashMap<>();
        Stream.of(
                        before.repartitionTopics().stream(),
                        before.changelogs().stream(),
                        after.changelogs().stream().filter(this::mayBeInUse))
                .flatMap(topics -> topics)
                .forEach(topic -> used.put(topic, requested.getOrDefault(topic, Map.of())));
        return new InternalTopicSettings(used, requested);
    }

    /**
     * Returns whether the running version may use a changelog topic of the new version, although it was not seen to.
     * For example, a table can use its input topic as its changelog, and the traffic never shows that topic as a
     * changelog.
     */
    private boolean mayBeInUse(String changelog) {
        return !InternalTopics.isChangelog(groupId, changelog) || (!before.changelogsComplete() && exists(changelog));
    }

    private boolean exists(String topic) {
        return partitions.getOrDefault(topic, 1) > 0;
    }

    /**
     * Returns the consequences of the switch, in no particular order.
     *
     * @param description the description of the new version, if its client has sent one
     * @param reuse the consequence of using topics that an earlier version has left behind
     * @param mayStall whether the tasks of the new version's client may wait for missing partitions
     */
    List<Consequence> consequences(
            Optional<StreamsGroupTopologyDescription> description, Optional<Consequence> reuse, boolean mayStall) {
        RequiredTopics required = new RequiredTopics(joining, partitions);
        List<Consequence> consequences = new ArrayList<>(required.blockers());
        required.blockerOfSomeReleases().ifPresent(consequences::add);
        if (mayStall) {
            consequences.addAll(required.stalls(Optional.empty()));
        }
        reuse.ifPresent(consequences::add);
        consequences.addAll(running.description()
                .flatMap(published -> description.map(
                        pushed -> ChangeVerdict.of(groupId, published, pushed, settings(), EarlierRuns.UNKNOWN)
                                .consequences()))
                .orElseGet(this::ofTopics));
        return consequences;
    }

    private List<Consequence> ofTopics() {
        List<Consequence> consequences = new ArrayList<>(
                PartialTopologyComparison.between(groupId, before, after).consequences());
        Set<Set<String>> inputs = before.subtopologies().stream()
                .map(ProtocolSwitchComparison::inputs)
                .collect(Collectors.toSet());
        Set<String> used = settings().before().keySet();
        for (Subtopology subtopology : after.subtopologies()) {
            for (String changelog : subtopology.changelogs()) {
                String store = InternalTopics.store(groupId, changelog);
                if (!before.changelogsComplete() && !used.contains(changelog)) {
                    consequences.add(ChangeRule.SWITCH_WITH_NEW_STORE.ofStore(store));
                } else if (used.contains(changelog)
                        && !store.equals(changelog)
                        && !inputs.contains(inputs(subtopology))) {
                    consequences.add(ChangeRule.SWITCH_WITH_OTHER_INPUTS.ofStore(store));
                }
            }
        }
        // As in any deployment, two versions with equal topics are assumed to be the same version.
        if (!consequences.isEmpty()) {
            Stream.concat(after.repartitionTopics().stream(), after.changelogs().stream())
                    .filter(topic ->
                            used.contains(topic) && GeneratedName.of(topic).generated())
                    .findFirst()
                    .ifPresent(topic -> consequences.add(ChangeRule.SWITCH_WITH_GENERATED_NAMES
                            .of(LogText.quoted(topic))
                            .withTopics(List.of(topic))));
        }
        return consequences;
    }

    private static Set<String> inputs(Subtopology subtopology) {
        return Stream.concat(subtopology.sourceTopics().stream(), subtopology.repartitionSources().stream())
                .collect(Collectors.toSet());
    }
}
