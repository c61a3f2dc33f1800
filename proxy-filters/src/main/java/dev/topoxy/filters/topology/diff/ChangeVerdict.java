package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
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
     * running version has added, and may reuse the topics from its own earlier run. It may not bring back a store with a
     * gap.
     *
     * @param topics {@link InternalTopicSettings#UNKNOWN} if only the descriptions are known
     */
    public static ChangeVerdict of(
            String applicationId,
            StreamsGroupTopologyDescription running,
            StreamsGroupTopologyDescription next,
            InternalTopicSettings topics,
            EarlierRuns earlier) {
        ChangeVerdict verdict = ignoringPatterns(applicationId, running, next, topics, earlier);
        List<Consequence> consequences = new ArrayList<>(verdict.consequences());
        if (Stream.of(running, next).flatMap(TopologyNames::allNodes).anyMatch(TopologyNames::isPatternSource)) {
            consequences.add(ChangeRule.PATTERN_UNKNOWN.of());
        }
        return new ChangeVerdict(verdict.diff.with(consequences), verdict.isRollback);
    }

    /** Like {@link #of}, but does not object to a topic pattern that a description lacks. Only use it for display. */
    public static ChangeVerdict ignoringPatterns(
            String applicationId,
            StreamsGroupTopologyDescription running,
            StreamsGroupTopologyDescription next,
            InternalTopicSettings topics,
            EarlierRuns earlier) {
        TopologyDiff diff = TopologyDiff.between(applicationId, running, next, topics);
        List<Consequence> consequences = new ReturningStores(
                        applicationId, StoresAndInputs.of(running), StoresAndInputs.of(next), topics, earlier)
                .correct(diff, stores -> inputsOf(applicationId, stores, next));
        // A version that only changes topic settings has the same description as the running version. It is therefore
        // in the history too, but is not a rollback.
        boolean isRollback =
                earlier.includeNext() && !DescriptionDigest.of(running).equals(DescriptionDigest.of(next));
        if (isRollback) {
            Set<String> needed = AbandonedTopics.feedingResultsOf(next, running);
            consequences.replaceAll(each -> inRollback(each, needed));
        }
        return new ChangeVerdict(diff.with(consequences), isRollback);
    }

    /** Judges two versions of which only the topics are known, so that any input may feed any store. */
    public static ChangeVerdict ofTopics(
            String applicationId, PartialTopology running, PartialTopology next, EarlierRuns earlier) {
        TopologyDiff diff = PartialTopologyComparison.between(applicationId, running, next);
        Set<String> inputs = new TreeSet<>(next.sourceTopics());
        List<Consequence> consequences = new ReturningStores(
                        applicationId,
                        StoresAndInputs.of(applicationId, running),
                        StoresAndInputs.of(applicationId, next),
                        InternalTopicSettings.UNKNOWN,
                        earlier)
                .correct(diff, stores -> stores.stream().collect(Collectors.toMap(store -> store, any -> inputs)));
        if (earlier.includeNext()) {
            consequences.replaceAll(each -> inRollback(each, Set.of()));
        }
        return new ChangeVerdict(diff.with(consequences), earlier.includeNext());
    }

    /** Returns the input topics that feed each store. */
    private static Map<String, Set<String>> inputsOf(
            String applicationId, Set<String> stores, StreamsGroupTopologyDescription description) {
        TopologyGraph graph = new TopologyGraph(applicationId, description);
        Map<String, Set<String>> inputs = new HashMap<>();
        for (List<String> batch : Feeders.batches(stores)) {
            Feeders.Names feeding = new Feeders(graph, batch, graph::possibleWriters).inputs();
            for (int number = 0; number < batch.size(); number++) {
                inputs.put(batch.get(number), feeding.of(number));
            }
        }
        return inputs;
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
