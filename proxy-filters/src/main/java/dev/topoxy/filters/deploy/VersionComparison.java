package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.TopologyChangeSettings;
import dev.topoxy.filters.TopologyChanges;
import dev.topoxy.filters.diff.Consequence;
import dev.topoxy.filters.diff.Consequence.Severity;
import dev.topoxy.filters.diff.InternalTopicSettings;
import dev.topoxy.filters.diff.TopologyDiff;
import dev.topoxy.filters.group.PartialTopology;
import dev.topoxy.filters.plugin.TopologyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * A comparison of a new version with the running one, which decides whether it may replace it.
 *
 * @param allowed the changes that are allowed in the group
 * @param joining the topology in the join requests of the new version
 * @param blockers reasons why the new version cannot run, regardless of the running version
 * @param reuse the consequence of using topics that an earlier version has left behind
 */
record VersionComparison(
        TopologyChanges allowed,
        String groupId,
        StreamsGroupHeartbeatRequestData.Topology joining,
        Running running,
        List<Consequence> blockers,
        Optional<Consequence> reuse) {

    private static final Consequence UNKNOWN_SETTINGS = new Consequence(
            Severity.LOSS,
            "The settings of internal topics cannot be compared",
            "Allow the application to describe all topics of the running version.");

    private static final Consequence UNINITIALIZED = new Consequence(
            Severity.LOSS,
            "The internal topics of both versions cannot be compared",
            "The broker has not initialized the running version, usually because a source topic is missing.");

    /** Limits the time and the heap for a comparison of topics, which runs on an event loop. */
    private static final int MAX_ELEMENTS = 1_000;

    private static final Consequence TOO_LARGE = new Consequence(
            Severity.LOSS,
            "The topologies are too large to compare",
            "Without the descriptions of both versions, each may have at most " + MAX_ELEMENTS
                    + " topics and subtopologies.");

    private static final int MAX_REASONS = 3;

    /**
     * The running version.
     *
     * @param topology the topology, unless the client may not describe it or the broker has not initialized it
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
        List<Consequence> consequences = new ArrayList<>(blockers);
        if (running.topology().isEmpty()) {
            consequences.add(running.authorized() ? UNINITIALIZED : UNKNOWN_SETTINGS);
        }
        return consequences;
    }

    /**
     * Compares the descriptions of both versions.
     *
     * @param hasRun whether the new version has run before
     */
    Review ofDescriptions(
            StreamsGroupTopologyDescription before, StreamsGroupTopologyDescription after, boolean hasRun) {
        List<Consequence> consequences = withoutComparison();
        if (!hasRun) {
            // Otherwise, the new version continues with its own records.
            reuse.ifPresent(consequences::add);
        }
        consequences.addAll(TopologyDiff.between(groupId, before, after, running.settings(joining))
                .consequences());
        return allowed == TopologyChanges.ALLOW_SAFE && blockers.isEmpty() && hasRun && isContained(after, before)
                ? new Review(running.id(), Optional.empty(), consequences)
                : decide(consequences);
    }

    /**
     * Returns whether the running version has everything that the new version needs. If the new version has run before,
     * removing what the running version has added then loses nothing that it needs.
     */
    private boolean isContained(StreamsGroupTopologyDescription next, StreamsGroupTopologyDescription current) {
        InternalTopicSettings reversed = running.settings(joining).reversed();
        return !AbandonedTopics.feedResultsOf(next, current)
                && TopologyDiff.between(groupId, next, current, reversed).consequences().stream()
                        .allMatch(each -> each.severity().isSafe());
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
            consequences.add(TOO_LARGE);
            return decide(consequences);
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
                .forEach(consequences::add);
        List<String> uncertain = settings.after().keySet().stream()
                .filter(topic -> settings.before().containsKey(topic) && isGenerated(topic))
                .sorted()
                .toList();
        if (!uncertain.isEmpty()) {
            consequences.add(new Consequence(
                    Severity.LOSS,
                    "Topics with generated names may have the wrong contents: " + uncertain.size(),
                    "A generated name, such as "
                            + LogText.quoted(uncertain.get(0))
                            + ", can belong to a different operator in the new version. Without the descriptions"
                            + " of both versions, this cannot be checked. Use Kafka Streams 4.4 for both, or name"
                            + " all stores and repartition topics."));
        }
        return decide(consequences);
    }

    private Review decide(List<Consequence> consequences) {
        List<Consequence> reasons = consequences.stream()
                .filter(each -> each.severity() == Severity.IMPOSSIBLE
                        || (allowed == TopologyChanges.ALLOW_SAFE
                                && !each.severity().isSafe()))
                .toList();
        if (reasons.isEmpty()) {
            return new Review(running.id(), Optional.empty(), consequences);
        }
        String text = reasons.stream()
                .limit(MAX_REASONS)
                .map(each -> each.title() + ". " + each.text())
                .collect(Collectors.joining(" "));
        String more = reasons.size() > MAX_REASONS ? " Further reasons: " + (reasons.size() - MAX_REASONS) + "." : "";
        boolean mayBeAllowed = reasons.stream().noneMatch(each -> each.severity() == Severity.IMPOSSIBLE);
        String fix =
                mayBeAllowed ? " To deploy it anyway, set " + TopologyChangeSettings.CHANGES_NAME + " to allow." : "";
        return new Review(running.id(), Optional.of(text + more + fix), consequences);
    }

    /** Returns whether Kafka Streams has numbered the store or operator that the topic is named after. */
    private static boolean isGenerated(String topic) {
        return topic.contains("KSTREAM-") || topic.contains("KTABLE-");
    }
}
