package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.filters.topology.diff.ChangeRule;
import dev.topoxy.filters.topology.diff.ChangeVerdict;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.EarlierRuns;
import dev.topoxy.filters.topology.diff.GeneratedName;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Compares a new version of an application with the running one, and decides whether the settings allow the change. It
 * compares their topology descriptions if both exist, and otherwise their topics. Both versions use the streams
 * protocol.
 *
 * @param allowed the changes that are allowed in the group
 * @param joining the topology in the join requests of the new version
 * @param obstacles reasons why the new version cannot run, or why some of its tasks would stall
 * @param reuse the consequence of using topics that an earlier version has left behind
 * @param emptyTopics the topics of the new version that are known to have no records
 */
record VersionComparison(
        TopologyChanges allowed,
        String groupId,
        StreamsGroupHeartbeatRequestData.Topology joining,
        Running running,
        List<Consequence> obstacles,
        Optional<Consequence> reuse,
        Set<String> emptyTopics) {

    /** Limits the time and the heap for a comparison of topics, which runs on an event loop. */
    private static final int MAX_ELEMENTS = 1_000;

    private static final Set<ChangeRule> ABOUT_STORE_INPUTS =
            Set.of(ChangeRule.STORE_FED_DIFFERENTLY, ChangeRule.STORE_REKEYED, ChangeRule.STORE_MOVED);

    /**
     * The running version.
     *
     * @param topology the running topology; empty if the client may not describe it, or the broker has not initialized
     *     it
     */
    record Running(
            Optional<TopologyVersion> version,
            Optional<StreamsGroupDescribeResponseData.Topology> topology,
            boolean authorized) {

        Optional<Uuid> id() {
            return version.map(TopologyVersion::id);
        }

        /** Returns the settings of the internal topics of this version and a new one. */
        InternalTopicSettings settings(StreamsGroupHeartbeatRequestData.Topology joining) {
            return topology.map(running -> InternalTopicSettings.of(running, joining))
                    .orElse(InternalTopicSettings.UNKNOWN);
        }
    }

    /** Returns a new list of the consequences that are known before the versions are compared. */
    private List<Consequence> withoutComparison() {
        List<Consequence> consequences = new ArrayList<>(obstacles);
        if (running.topology().isEmpty()) {
            consequences.add((running.authorized() ? ChangeRule.NOT_INITIALIZED : ChangeRule.SETTINGS_UNKNOWN).of());
        }
        return consequences;
    }

    /** Compares the descriptions of both versions. */
    Review ofDescriptions(
            StreamsGroupTopologyDescription before, StreamsGroupTopologyDescription after, EarlierRuns earlier) {
        List<Consequence> consequences = withoutComparison();
        ChangeVerdict verdict = ChangeVerdict.of(
                groupId, before, after, running.settings(joining), earlier.withEmptyTopics(emptyTopics));
        reuse.map(verdict::judge).ifPresent(consequences::add);
        consequences.addAll(verdict.consequences());
        return decide(consequences);
    }

    /** Compares what the broker knows about the running version with the join request of the new version. */
    Review ofTopics() {
        List<Consequence> consequences = withoutComparison();
        if (running.topology().isEmpty()) {
            return decide(consequences);
        }
        reuse.ifPresent(consequences::add);
        PartialTopology before = PartialTopology.of(running.topology().get());
        PartialTopology after = PartialTopology.of(joining);
        if (Math.max(before.elements(), after.elements()) > MAX_ELEMENTS) {
            consequences.add(ChangeRule.TOO_LARGE.of(String.valueOf(MAX_ELEMENTS)));
            return decide(consequences);
        }
        // Brokers never describe the patterns of the running version.
        if (after.subtopologies().stream()
                .anyMatch(each -> !each.sourcePatterns().isEmpty())) {
            consequences.add(ChangeRule.PATTERN_UNKNOWN.of());
        }
        InternalTopicSettings settings = running.settings(joining);
        TopologyDiff.between(
                        groupId,
                        TopologyFromTopics.of(groupId, before),
                        TopologyFromTopics.of(groupId, after),
                        settings)
                .consequences()
                .stream()
                .filter(each -> each.severity() != Severity.GOOD)
                .map(VersionComparison::withoutDescriptions)
                .forEach(consequences::add);
        List<String> uncertain = settings.after().keySet().stream()
                .filter(topic -> settings.before().containsKey(topic)
                        && GeneratedName.of(topic).generated())
                .sorted()
                .toList();
        if (!uncertain.isEmpty()) {
            consequences.add(ChangeRule.GENERATED_NAMES_UNCHECKED
                    .of(LogText.quoted(uncertain.get(0)))
                    .withTopics(uncertain.subList(0, 1)));
        }
        return decide(consequences);
    }

    /**
     * Replaces a finding about a store's inputs with "cannot be checked". Without topology descriptions, it is unknown
     * which input topics of a subtopology feed the store.
     */
    private static Consequence withoutDescriptions(Consequence consequence) {
        return consequence.rule().filter(ABOUT_STORE_INPUTS::contains).isPresent()
                ? ChangeRule.STORE_INPUTS_UNCHECKED.ofStore(consequence.stores().get(0))
                : consequence;
    }

    private Review decide(List<Consequence> consequences) {
        return Review.of(allowed, groupId, running.id(), consequences);
    }
}
