package dev.topoxy.app.cli;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.diff.ChangeVerdict;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.EarlierRuns;
import dev.topoxy.filters.topology.diff.InternalTopicSettings;
import dev.topoxy.filters.topology.diff.StoresAndInputs;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import dev.topoxy.filters.topology.file.TopologyFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * The result of {@code topoxy check-topology}: how a new topology differs from the running one, and whether a
 * deployment would be accepted.
 *
 * @param diff the changes with their consequences, including what the user has to do before a deployment
 * @param forecast whether a deployment would be accepted; empty if the group's {@code topology.changes} is unknown,
 *     if the new version's clients would stop before they join, or if it depends on the contents of changelogs
 * @param isReviewedByTopics whether {@code allow-safe} would see less than this check, because the application's clients
 *     send no description. There is no forecast then.
 * @param isSettingUnknown whether there is no forecast because the proxy cannot tell which setting applies
 */
record TopologyCheck(
        TopologyDiff diff,
        boolean isRollback,
        Optional<Forecast> forecast,
        boolean isReviewedByTopics,
        boolean isSettingUnknown) {

    private static final Consequence PATTERN_UNSUPPORTED = new Consequence(
            Severity.WARNING,
            "A source subscribes to a pattern",
            "Kafka Streams 4.4 does not support that with group.protocol=streams. List the topics instead.");

    /**
     * Whether the new version would be allowed to join its group, given the group's value of {@code topology.changes}.
     */
    record Forecast(TopologyChanges allowed, boolean isAccepted) {}

    static TopologyCheck of(String group, TopologyBaseline baseline, TopologyFile file) {
        Set<String> newTopics = TopologyNames.topics(file.written().subtopologies());
        StreamsGroupTopologyDescription running = baseline.running()
                .description(group, topic -> topic.startsWith(group + "-") && !newTopics.contains(topic));
        Optional<StreamsGroupTopologyDescription> rollback = baseline.earlier().stream()
                .map(TopologyFile::written)
                .filter(earlier ->
                        DescriptionDigest.of(earlier).equals(DescriptionDigest.of(namedLike(earlier, group, file))))
                .findFirst();
        StreamsGroupTopologyDescription next =
                rollback.orElseGet(() -> TopicPatterns.withMatches(namedLike(running, group, file), running));
        EarlierRuns earlier =
                EarlierRuns.of(rollback.isPresent(), baseline.earlier(), each -> StoresAndInputs.of(each.written()));
        ChangeVerdict verdict = ChangeVerdict.of(group, running, next, InternalTopicSettings.UNKNOWN, earlier);
        boolean isReviewedByTopics = baseline.hasClientsWithoutDescription()
                && baseline.allowed().equals(Optional.of(TopologyChanges.ALLOW_SAFE));
        TopologyCheck check = new TopologyCheck(
                verdict.diff(),
                verdict.isRollback(),
                Optional.empty(),
                isReviewedByTopics,
                baseline.isSettingUnknown());
        if (baseline.allowed().isEmpty() || isReviewedByTopics) {
            return check;
        }
        if (TopologyNames.allSourceTopics(next).stream()
                .anyMatch(topic -> TopicPatterns.regexOf(topic).isPresent())) {
            // The client stops before it joins, so there is nothing to forecast.
            return check.with(PATTERN_UNSUPPORTED);
        }
        TopologyChanges allowed = baseline.allowed().get();
        return switch (allowed) {
            case REJECT ->
                rejectionByBroker(running, next, verdict)
                        .map(toDo -> check.with(toDo).with(new Forecast(allowed, false)))
                        .orElseGet(() -> check.with(new Forecast(allowed, true)));
            case ALLOW_SAFE ->
                dependsOnChangelogs(verdict) ? check : check.with(new Forecast(allowed, verdict.isSafe()));
            case ALLOW -> check.with(new Forecast(allowed, verdict.severity() != Severity.IMPOSSIBLE));
        };
    }

    /** Returns whether only returning stores are unsafe. The review accepts them if it finds their changelogs empty. */
    private static boolean dependsOnChangelogs(ChangeVerdict verdict) {
        return !verdict.isSafe()
                && verdict.consequences().stream()
                        .allMatch(each -> each.severity().isSafe()
                                || !each.returningStores().isEmpty());
    }

    private TopologyCheck with(Forecast known) {
        return new TopologyCheck(diff, isRollback, Optional.of(known), isReviewedByTopics, isSettingUnknown);
    }

    private TopologyCheck with(Consequence toDo) {
        List<Consequence> all =
                Stream.concat(Stream.of(toDo), diff.consequences().stream()).toList();
        return new TopologyCheck(diff.with(all), isRollback, forecast, isReviewedByTopics, isSettingUnknown);
    }

    /**
     * Returns the topology in the file as a running client would describe it. {@code Topology#describe()} omits the
     * application id from internal topic names such as "a-repartition", so the id is added as a prefix. A name stays
     * unchanged if the version {@code other} has a topic with exactly that name, and none with the prefixed name.
     */
    private static StreamsGroupTopologyDescription namedLike(
            StreamsGroupTopologyDescription other, String group, TopologyFile file) {
        Set<String> known = TopologyNames.topics(other.subtopologies());
        return file.description(group, topic -> known.contains(topic) && !known.contains(group + "-" + topic));
    }

    /**
     * Returns why the broker would reject the new version, or empty if it would accept it. A broker compares only the
     * input, repartition and changelog topics of each subtopology.
     */
    private static Optional<Consequence> rejectionByBroker(
            StreamsGroupTopologyDescription running, StreamsGroupTopologyDescription next, ChangeVerdict verdict) {
        String reason;
        if (!topics(running).equals(topics(next))) {
            reason = "Its input or repartition topics change";
        } else if (!stores(running).equals(stores(next))) {
            reason = "Its changelog topics change, unless the changed stores have none";
        } else {
            return Optional.empty();
        }
        TopologyChanges needed = verdict.isSafe() ? TopologyChanges.ALLOW_SAFE : TopologyChanges.ALLOW;
        return Optional.of(new Consequence(
                Severity.WARNING,
                "The broker will reject this version",
                reason + ". To deploy it, set topology.changes to " + TopologyBaseline.word(needed) + "."));
    }

    private static Map<String, List<Set<String>>> topics(StreamsGroupTopologyDescription description) {
        InternalTopics internal = InternalTopics.of(description);
        return bySubtopology(
                description,
                each -> List.of(
                        TopologyNames.sourceTopics(each),
                        TopologyNames.sinkTopics(each).stream()
                                .filter(internal::contains)
                                .collect(Collectors.toSet())));
    }

    private static Map<String, Set<String>> stores(StreamsGroupTopologyDescription description) {
        return bySubtopology(description, TopologyNames::stores);
    }

    private static <T> Map<String, T> bySubtopology(
            StreamsGroupTopologyDescription description, Function<List<Subtopology>, T> value) {
        return description.subtopologies().stream()
                .collect(Collectors.groupingBy(
                        Subtopology::id, Collectors.collectingAndThen(Collectors.toList(), value)));
    }
}
