package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.name;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicPatterns;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeKind;
import dev.topoxy.filters.topology.diff.TopologyGraph.Vertex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Works out what the deployment of a changed topology would do to state and records, given the differences between the
 * two versions. For example, a state store may start empty, or an input topic may no longer be read. The result lists
 * the most serious consequences first.
 */
final class ConsequenceFinder {

    private final String applicationId;
    private final TopologyGraph before;
    private final TopologyGraph after;
    private final NodeMatcher nodes;
    private final String renumbering;
    private final Map<String, String> matchedStores;
    private final InternalTopicSettings topics;
    private final List<Consequence> consequences = new ArrayList<>();

    /**
     * @param matchedStores map from old store names to new ones
     */
    ConsequenceFinder(
            String applicationId,
            TopologyGraph before,
            TopologyGraph after,
            Map<String, String> matchedStores,
            InternalTopicSettings topics,
            NodeMatcher nodes) {
        this.nodes = nodes;
        renumbering = Renumbering.cause(before, after, nodes);
        this.applicationId = applicationId;
        this.before = before;
        this.after = after;
        this.matchedStores = matchedStores;
        this.topics = topics;
    }

    List<Consequence> find(List<SubtopologyDiff> subtopologies, ResourceChanges resources, NameChanges globalStores) {
        StoreConsequences stores =
                new StoreConsequences(applicationId, before, after, matchedStores, topics, renumbering);
        consequences.addAll(stores.find(resources.stores(), nodes));
        addRepartitionTopics(resources.internalTopics());
        addInputsAndOutputs(resources, stores.refilledTables());
        addGlobalStores(globalStores);
        addRestoredState(subtopologies);
        addUnusedTopics(resources);
        consequences.sort(Comparator.comparing(Consequence::severity));
        return consequences;
    }

    private void add(Severity severity, String title, String text) {
        consequences.add(new Consequence(severity, title, text));
    }

    private void addAbout(String topic, Severity severity, String predicate, String text) {
        consequences.add(new Consequence(severity, name(topic) + predicate, text).withTopics(List.of(topic)));
    }

    private static boolean isPattern(String topic) {
        return TopicPatterns.regexOf(topic).isPresent();
    }

    private void addRepartitionTopics(NameChanges repartitionTopics) {
        Set<String> changed = new TreeSet<>(repartitionTopics.removed());
        repartitionTopics.renamed().forEach(topic -> changed.add(topic.before()));
        List<String> generated = before.internalTopics.all().stream()
                .filter(topic -> GeneratedName.of(topic).generated())
                .toList();
        changed.addAll(Feeders.withOtherInputs(generated, before, before::usersOfTopic, after, after::usersOfTopic));
        Set<String> renumbered = repartitionTopics.renamed().stream()
                .filter(NameChanges.Renaming::renumbered)
                .map(NameChanges.Renaming::before)
                .collect(Collectors.toSet());
        for (String topic : changed) {
            if (after.internalTopics.contains(topic)) {
                consequences.add(
                        ChangeRule.REPARTITION_NAME_REUSED.ofTopic(topic).withRenumbering(renumbering));
            } else {
                Consequence skipped = ChangeRule.REPARTITION_ABANDONED.ofTopic(topic);
                consequences.add(renumbered.contains(topic) ? skipped.withRenumbering(renumbering) : skipped);
            }
        }
    }

    private void addInputsAndOutputs(ResourceChanges resources, Set<Vertex> refilledTables) {
        // Each instance reads the topics of global stores from the beginning, so global stores never skip records.
        Predicate<Vertex> isInput = vertex -> !vertex.isGlobal() && vertex.kind == NodeKind.SOURCE;
        Predicate<Vertex> isOnlyTable = vertex -> refilledTables.contains(vertex) && vertex.successors.isEmpty();
        Set<String> removed = before.names(
                isInput.and(source -> !source.successors.stream().allMatch(isOnlyTable)), source -> source.topics);
        removed.removeAll(before.internalTopics.all());
        Set<String> inputs = after.names(isInput, source -> source.topics);
        removed.removeAll(inputs);
        for (String topic : removed) {
            consequences.add((isPattern(topic) ? ChangeRule.PATTERN_CHANGED : ChangeRule.INPUT_REMOVED).ofTopic(topic));
        }
        for (String topic : resources.sourceTopics().added()) {
            String start = " It starts at the offset that `auto.offset.reset` selects.";
            if (isPattern(topic)) {
                add(
                        Severity.INFO,
                        "The pattern " + name(topic) + " is new",
                        "The new version reads each topic that matches it." + start);
            } else {
                addAbout(
                        topic,
                        Severity.WARNING,
                        " is a new input topic",
                        "It must exist before the new version starts." + (inputs.contains(topic) ? start : ""));
            }
        }
        for (String topic : resources.sinkTopics().added()) {
            addAbout(
                    topic,
                    Severity.WARNING,
                    " is a new output topic",
                    "It must exist, because Kafka Streams does not create output topics.");
        }
        for (String topic : resources.sinkTopics().removed()) {
            addAbout(
                    topic,
                    Severity.INFO,
                    " will no longer be written",
                    "Consumers of the topic receive no new records.");
        }
    }

    private void addGlobalStores(NameChanges stores) {
        for (String store : stores.added()) {
            addAboutGlobal(
                    store, " is a new global store", "Each instance reads the complete input topic before it starts.");
        }
        for (String store : stores.removed()) {
            addAboutGlobal(
                    store,
                    " will be removed",
                    "Nothing is lost, because the input topic of a global store has the same contents.");
        }
        for (NameChanges.Renaming store : stores.renamed()) {
            addAboutGlobal(
                    store.after(),
                    " will be read again",
                    "The global store has a new name. Each instance reads the complete topic before it starts.");
        }
        for (String store : after.names(Vertex::isGlobal, vertex -> vertex.stores)) {
            Set<String> oldTopics = topicsOfGlobal(store, before);
            Set<String> newTopics = topicsOfGlobal(store, after);
            if (!oldTopics.isEmpty() && !oldTopics.equals(newTopics)) {
                consequences.add(
                        ChangeRule.GLOBAL_STORE_FED_DIFFERENTLY.ofStore(store, names(oldTopics), names(newTopics)));
            }
        }
    }

    /** Returns the topics of a global store; none if the version has no such store. */
    private static Set<String> topicsOfGlobal(String store, TopologyGraph graph) {
        List<Vertex> sources = graph.users(store).stream()
                .filter(Vertex::isGlobal)
                .flatMap(processor -> processor.predecessors.stream())
                .toList();
        return TopologyGraph.names(sources, source -> source.topics);
    }

    private void addAboutGlobal(String store, String predicate, String text) {
        consequences.add(new Consequence(Severity.INFO, name(store) + predicate, text).withStores(List.of(store)));
    }

    private void addRestoredState(List<SubtopologyDiff> subtopologies) {
        Set<String> stateful = after.names(
                vertex -> !vertex.isGlobal() && !vertex.stores.isEmpty(),
                vertex -> Set.of(after.subtopologyId(vertex)));
        for (SubtopologyDiff subtopology : subtopologies) {
            String oldId = subtopology.before().orElse("");
            String newId = subtopology.after().orElse("");
            if (subtopology.before().isPresent() && !oldId.equals(newId) && stateful.contains(newId)) {
                add(
                        Severity.INFO,
                        "Subtopology %s becomes subtopology %s"
                                .formatted(LogText.escapeName(oldId), LogText.escapeName(newId)),
                        "Instances cannot use the state on their disks. They restore it from Kafka, which takes time.");
            }
        }
    }

    private void addUnusedTopics(ResourceChanges resources) {
        Set<String> stores = new TreeSet<>(resources.stores().removed());
        resources.stores().renamed().forEach(store -> stores.add(store.before()));
        stores.removeAll(after.localStores());
        Set<String> unused = new TreeSet<>();
        stores.forEach(store -> unused.add(InternalTopics.changelog(applicationId, store)));
        if (!topics.equals(InternalTopicSettings.UNKNOWN)) {
            // Not every store has a changelog topic.
            unused.retainAll(topics.before().keySet());
        }
        unused.addAll(resources.internalTopics().removed());
        resources.internalTopics().renamed().forEach(topic -> unused.add(topic.before()));
        unused.removeAll(after.internalTopics.all());
        leftBehind(unused).ifPresent(consequences::add);
    }

    /** Returns a note that the new version no longer uses these internal topics, if there are any. */
    static Optional<Consequence> leftBehind(Set<String> unused) {
        if (unused.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Consequence(
                        Severity.INFO,
                        unused.size() == 1 ? "1 topic is left behind" : unused.size() + " topics are left behind",
                        (unused.size() == 1 ? "Keep it" : "Keep them")
                                + " while you may need the old state or a rollback: " + names(unused))
                .withTopics(unused));
    }

    private static String names(Collection<String> names) {
        return names.stream().map(Consequence::name).collect(Collectors.joining(", "));
    }
}
