package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.name;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.NameChanges.Renaming;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares two versions of an application for which no topology descriptions exist, so that only their subtopologies
 * and topics are known. The comparison ignores output topics, and which subtopology writes a topic. The proxy only
 * learns those facts gradually from the traffic, so a difference in them does not prove a change.
 */
public final class PartialTopologyComparison {

    private static final NameChanges NO_NAMES = new NameChanges(List.of(), List.of(), List.of());
    private static final NodeChanges NO_NODES =
            new NodeChanges(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
    private static final String RENUMBERING = "A change of operators";

    private final String applicationId;
    private final PartialTopology before;
    private final PartialTopology after;
    private final List<Consequence> consequences = new ArrayList<>();

    private PartialTopologyComparison(String applicationId, PartialTopology before, PartialTopology after) {
        this.applicationId = applicationId;
        this.before = before;
        this.after = after;
    }

    public static TopologyDiff between(String applicationId, PartialTopology before, PartialTopology after) {
        return new PartialTopologyComparison(applicationId, before, after).diff();
    }

    private TopologyDiff diff() {
        var resources = new ResourceChanges(
                stores(),
                changes(before.sourceTopics(), after.sourceTopics()),
                NO_NAMES,
                changes(before.repartitionTopics(), after.repartitionTopics()));
        addStores(resources.stores());
        addTopics(resources);
        addSubtopologies();
        addUnusedTopics();
        consequences.sort(Comparator.comparing(Consequence::severity));
        return new TopologyDiff(subtopologies(), NO_NODES, NO_NAMES, resources, consequences);
    }

    /**
     * Returns the changes of stores. A store only counts as missing in a version if all changelogs of that version are
     * known.
     */
    private NameChanges stores() {
        NameChanges stores = changes(before.loggedStores(applicationId), after.loggedStores(applicationId));
        if (after.changelogsComplete()) {
            return new NameChanges(
                    before.changelogsComplete() ? stores.added() : List.of(), stores.removed(), stores.renamed());
        }
        return NO_NAMES;
    }

    /**
     * Compares two lists of names. Generated names of the same kind of operator are paired in the order of their
     * numbers.
     */
    private static NameChanges changes(List<String> before, List<String> after) {
        Map<String, List<String>> newByRole = byRole(after);
        Map<String, String> matches = new HashMap<>();
        byRole(before).forEach((role, all) -> {
            List<String> old = new ArrayList<>(all);
            List<String> current = new ArrayList<>(newByRole.getOrDefault(role, List.of()));
            if (old.size() != current.size()) {
                old.removeAll(Set.copyOf(current));
                current.removeAll(Set.copyOf(all));
            }
            for (int i = 0; i < Math.min(old.size(), current.size()); i++) {
                matches.put(old.get(i), current.get(i));
            }
        });
        return NameChanges.between(Set.copyOf(before), Set.copyOf(after), matches);
    }

    private static Map<String, List<String>> byRole(List<String> names) {
        return names.stream()
                .sorted()
                .collect(Collectors.groupingBy(name -> GeneratedName.of(name).role()));
    }

    private void addStores(NameChanges stores) {
        Set<String> oldNames = Set.copyOf(before.loggedStores(applicationId));
        for (Renaming store : stores.renamed()) {
            Consequence shifted = oldNames.contains(store.after())
                    ? ChangeRule.STORE_NAME_REUSED.ofStore(
                            store.after(), "The operator that had " + name(store.before()))
                    : ChangeRule.STORE_RENAMED.ofStore(store.after(), name(store.before()));
            consequences.add(
                    shifted.withStores(List.of(store.after(), store.before())).withRenumbering(RENUMBERING));
        }
        stores.removed().forEach(store -> consequences.add(ChangeRule.CHANGELOG_UNUSED.ofStore(store)));
        stores.added()
                .forEach(store -> consequences.add(new Consequence(
                                Severity.INFO,
                                name(store) + " is a new store",
                                "It starts with what its changelog topic contains, which is usually nothing.")
                        .withStores(List.of(store))));
    }

    private void addTopics(ResourceChanges resources) {
        resources
                .internalTopics()
                .removed()
                .forEach(topic -> consequences.add(ChangeRule.REPARTITION_ABANDONED.ofTopic(topic)));
        Set<String> newNames = Set.copyOf(after.repartitionTopics());
        for (Renaming topic : resources.internalTopics().renamed()) {
            ChangeRule rule = newNames.contains(topic.before())
                    ? ChangeRule.REPARTITION_NAME_REUSED
                    : ChangeRule.REPARTITION_ABANDONED;
            consequences.add(rule.ofTopic(topic.before()).withRenumbering(RENUMBERING));
        }
        resources.internalTopics().added().forEach(topic -> addNews(topic, " is a new repartition topic"));
        resources.sourceTopics().removed().forEach(topic -> consequences.add(ChangeRule.INPUT_REMOVED.ofTopic(topic)));
        resources.sourceTopics().added().forEach(topic -> addNews(topic, " is a new input"));
    }

    private void addNews(String topic, String predicate) {
        consequences.add(new Consequence(
                        Severity.INFO,
                        name(topic) + predicate,
                        "Without a committed offset, it is read from where `auto.offset.reset` says.")
                .withTopics(List.of(topic)));
    }

    private void addSubtopologies() {
        Map<String, String> readers = new HashMap<>();
        before.subtopologies().forEach(each -> each.sourceTopics().forEach(topic -> readers.put(topic, each.id())));
        boolean hasMoved = after.subtopologies().stream()
                .anyMatch(each -> each.sourceTopics().stream()
                        .anyMatch(
                                topic -> !readers.getOrDefault(topic, each.id()).equals(each.id())));
        if (hasMoved) {
            consequences.add(new Consequence(
                    Severity.INFO,
                    "Subtopologies have new numbers",
                    "Instances cannot use their state on disk. They restore it from Kafka, which takes time."));
        }
    }

    private void addUnusedTopics() {
        Set<String> unused = new TreeSet<>(before.repartitionTopics());
        if (after.changelogsComplete()) {
            before.loggedStores(applicationId)
                    .forEach(store -> unused.add(InternalTopics.changelog(applicationId, store)));
        }
        // Topics that were taken from a description may include one of the user that only ends like a repartition
        // topic.
        unused.removeIf(topic -> !topic.startsWith(applicationId + "-"));
        after.repartitionTopics().forEach(unused::remove);
        after.changelogs().forEach(unused::remove);
        ConsequenceFinder.leftBehind(unused).ifPresent(consequences::add);
    }

    private List<SubtopologyDiff> subtopologies() {
        return Stream.of(after.subtopologies(), before.subtopologies())
                .flatMap(Collection::stream)
                .map(Subtopology::id)
                .distinct()
                .map(id -> compare(before.subtopology(id), after.subtopology(id)))
                .toList();
    }

    private static SubtopologyDiff compare(Optional<Subtopology> before, Optional<Subtopology> after) {
        Subtopology none = Subtopology.reading("", List.of(), List.of());
        return new SubtopologyDiff(
                before.map(Subtopology::id),
                after.map(Subtopology::id),
                NO_NODES,
                new ResourceChanges(
                        NO_NAMES,
                        changes(
                                before.orElse(none).sourceTopics(),
                                after.orElse(none).sourceTopics()),
                        NO_NAMES,
                        changes(
                                before.orElse(none).repartitionSources(),
                                after.orElse(none).repartitionSources())));
    }
}
