package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * The decision whether a new version of a topology can safely replace the running one, by the table in {@link ChangeRule}.
 * The proxy's review of deployments and the command {@code check-topology} both use this class, so they cannot
 * disagree.
 *
 * <p>If a description comes from a file and may contain topic patterns, pass it through
 * {@link TopicPatterns#withMatches} first.
 *
 * @param diff the changes, with the consequences of this verdict
 * @param isRollback whether the next version has run before, and is not the running one
 */
public record ChangeVerdict(TopologyDiff diff, boolean isRollback) {

    /**
     * Judges a version. A rollback may lose what the running version has added, and continues with its own old topics.
     *
     * @param topics {@link InternalTopicSettings#UNKNOWN} if only the descriptions are known
     * @param hasRun whether the history of the application contains the description of the next version
     */
    public static ChangeVerdict of(
            String applicationId,
            StreamsGroupTopologyDescription running,
            StreamsGroupTopologyDescription next,
            InternalTopicSettings topics,
            boolean hasRun) {
        TopologyDiff diff = TopologyDiff.between(applicationId, running, next, topics);
        // A version that only changes settings has the running description, and so it is in the history, too.
        boolean isRollback = hasRun && !DescriptionDigest.of(running).equals(DescriptionDigest.of(next));
        List<Consequence> consequences = new ArrayList<>(diff.consequences());
        if (isRollback) {
            Set<String> needed = AbandonedTopics.feedingResultsOf(next, running);
            Set<String> returning = Set.copyOf(diff.resources().stores().added());
            consequences.replaceAll(each ->
                    isAboutOneOf(each, returning) ? continues(each.stores().get(0)) : inRollback(each, needed));
        }
        if (Stream.of(running, next).flatMap(TopologyNames::allNodes).anyMatch(TopologyNames::isPatternSource)) {
            consequences.add(ChangeRule.PATTERN_UNKNOWN.of());
        }
        consequences.sort(Comparator.comparing(Consequence::severity));
        return new ChangeVerdict(
                new TopologyDiff(
                        diff.subtopologies(), diff.globalNodes(), diff.globalStores(), diff.resources(), consequences),
                isRollback);
    }

    private static boolean isAboutOneOf(Consequence consequence, Set<String> stores) {
        return consequence.rule().isEmpty() && consequence.stores().stream().anyMatch(stores::contains);
    }

    /**
     * Returns the consequence for a store that a rollback brings back. It replaces the one that says that the store
     * starts empty.
     */
    private static Consequence continues(String store) {
        return new Consequence(
                        Severity.INFO,
                        Consequence.name(store) + " comes back",
                        "It continues with what its changelog topic still contains. This is accepted in a rollback.")
                .withStores(List.of(store));
    }

    /** Accepts a consequence if its rule allows that, unless it skips records in one of the needed topics. */
    private static Consequence inRollback(Consequence consequence, Set<String> needed) {
        boolean accepted =
                consequence.rule().filter(ChangeRule::isAcceptedInRollback).isPresent()
                        && consequence.topics().stream().noneMatch(needed::contains);
        return accepted ? consequence.acceptedInRollback() : consequence;
    }

    /** Applies this verdict to a consequence that was found elsewhere, such as records in a leftover topic. */
    public Consequence judge(Consequence other) {
        return isRollback ? inRollback(other, Set.of()) : other;
    }

    /** Returns the consequences, the most serious first. Those that a rollback accepts are {@link Severity#INFO}. */
    public List<Consequence> consequences() {
        return diff.consequences();
    }

    /** Returns the severity of the most serious consequence. */
    public Severity severity() {
        return diff.severity();
    }

    /** Returns whether {@code allow-safe} lets the version in, as far as descriptions and settings can tell. */
    public boolean isSafe() {
        return severity().isSafe();
    }
}
