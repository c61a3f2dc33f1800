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
 * The decision whether a new version of a topology can safely replace the running one, by the table in
 * {@link ChangeRule}. The proxy's review of deployments and the command {@code check-topology} both use this class, so
 * they cannot disagree.
 *
 * <p>If a description comes from a file and may contain topic patterns, pass it through
 * {@link TopicPatterns#withMatches} first.
 *
 * @param diff the changes, with the consequences of this verdict
 * @param isRollback whether the next version has run before, and is not the running one
 */
public record ChangeVerdict(TopologyDiff diff, boolean isRollback) {

    /**
     * Decides whether the next version is safe. A rollback is judged less strictly: it may lose the state that the
     * running version has added, and may reuse the topics from its own earlier run.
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
        // A version that only changes topic settings has the same description as the running version. It is therefore
        // in the history too, but is not a rollback.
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
     * Returns the consequence for a store that a rollback brings back. The caller uses it in place of the consequence
     * "this store starts empty".
     */
    private static Consequence continues(String store) {
        return new Consequence(
                        Severity.INFO,
                        Consequence.name(store) + " comes back",
                        "It continues with what its changelog topic still contains. This is accepted in a rollback.")
                .withStores(List.of(store));
    }

    /**
     * Downgrades a consequence to information if its rule is accepted in a rollback. A consequence that skips records
     * in one of the {@code needed} topics is never downgraded.
     */
    private static Consequence inRollback(Consequence consequence, Set<String> needed) {
        boolean accepted =
                consequence.rule().filter(ChangeRule::isAcceptedInRollback).isPresent()
                        && consequence.topics().stream().noneMatch(needed::contains);
        return accepted ? consequence.acceptedInRollback() : consequence;
    }

    /**
     * Applies the exceptions for rollbacks to a consequence that was found elsewhere, such as records in a leftover
     * topic.
     */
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

    /**
     * Returns whether {@code topology.changes=allow-safe} allows the version, judging by descriptions and topic
     * settings.
     */
    public boolean isSafe() {
        return severity().isSafe();
    }
}
