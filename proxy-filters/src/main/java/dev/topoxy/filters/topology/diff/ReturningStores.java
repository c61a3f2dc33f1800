package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.names;

import dev.topoxy.filters.topology.InternalTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds the stores that look new beside the running version, but that an earlier version has filled. Such a store does
 * not start empty. It continues with its changelog, while its inputs continue at the group's offsets.
 *
 * <p>For example, version 2 adds a count of orders, is rolled back, and is deployed again. Version 1 has moved the
 * offsets in between, so the count never gets those orders. It has a gap, although version 2 has run before.
 *
 * @param topics tells which stores have a changelog, unless it is {@link InternalTopicSettings#UNKNOWN}
 */
record ReturningStores(
        String applicationId,
        StoresAndInputs running,
        StoresAndInputs next,
        InternalTopicSettings topics,
        EarlierRuns earlier) {

    /**
     * Returns the consequences of a diff, with the truth about each returning store in place of "it starts empty".
     *
     * @param inputsOf returns the input topics that feed each of some stores of the next version
     */
    List<Consequence> correct(TopologyDiff diff, Function<Set<String>, Map<String, Set<String>>> inputsOf) {
        Set<String> seeminglyNew = seeminglyNew(diff);
        LastRuns lastRuns = lastRuns(seeminglyNew);
        Map<String, Set<String>> readSince = lastRuns.readSince;
        Set<String> unchecked = new TreeSet<>(lastRuns.metUnreadable ? seeminglyNew : Set.of());
        unchecked.removeAll(readSince.keySet());
        Map<String, Consequence> returning = new TreeMap<>(otherGlobalTopics());
        if (!readSince.isEmpty()) {
            Map<String, Set<String>> inputs = inputsOf.apply(readSince.keySet());
            readSince.forEach((store, read) ->
                    returning.put(store, ofReturn(store, inputs.getOrDefault(store, Set.of()), read)));
        }
        List<Consequence> consequences = new ArrayList<>(returning.values());
        unchecked.forEach(store -> consequences.add(ofUnchecked(store)));
        for (Consequence each : diff.consequences()) {
            if (saysThatStoreStartsEmpty(each)
                    && returning.containsKey(each.stores().get(0))) {
                removalOfOldName(each).ifPresent(consequences::add);
            } else if (!announcesStore(each)
                    || !unchecked.contains(each.stores().get(0))) {
                consequences.add(each);
            }
        }
        return consequences;
    }

    private static Consequence ofReturn(String store, Set<String> inputs, Set<String> readSince) {
        Set<String> missed = new TreeSet<>(inputs);
        missed.retainAll(readSince);
        return missed.isEmpty()
                ? ChangeRule.STORE_RETURNS.ofStore(store, names(inputs))
                : ChangeRule.STORE_RETURNS_WITH_GAP.ofStore(store, names(missed));
    }

    /** This is no {@link ChangeRule}, because a damaged version must not hold up all later versions that add a store. */
    private Consequence ofUnchecked(String store) {
        String changelog = InternalTopics.changelog(applicationId, store);
        return new Consequence(
                        Consequence.Severity.WARNING,
                        Consequence.name(store) + " may not start empty",
                        "An earlier version cannot be read. If it had this store, the store continues with its old"
                                + " contents, and has a gap. Check that " + Consequence.name(changelog)
                                + " is empty or does not exist.")
                .withStores(List.of(store));
    }

    private static boolean announcesStore(Consequence consequence) {
        return consequence.rule().isEmpty()
                && consequence.severity() == Consequence.Severity.INFO
                && consequence.stores().size() == 1;
    }

    private static boolean saysThatStoreStartsEmpty(Consequence consequence) {
        return announcesStore(consequence)
                || consequence.breaks(ChangeRule.STORE_RENAMED)
                || consequence.breaks(ChangeRule.CHANGELOG_ADDED);
    }

    /** Returns what remains of a renaming if the new name returns: the contents under the old name are lost. */
    private Optional<Consequence> removalOfOldName(Consequence renaming) {
        return renaming.stores().stream()
                .filter(store ->
                        running.stores().contains(store) && !next.stores().contains(store))
                .findFirst()
                .map(ChangeRule.STORE_REMOVED::ofStore)
                .map(removal ->
                        renaming.renumberedBy().map(removal::withRenumbering).orElse(removal));
    }

    /** Returns the stores whose changelog the running version does not write, and that may have records in it. */
    private Set<String> seeminglyNew(TopologyDiff diff) {
        NameChanges changes = diff.resources().stores();
        Set<String> stores = new TreeSet<>(changes.added());
        changes.renamed().forEach(store -> stores.add(store.after()));
        stores.removeAll(running.stores());
        diff.consequences().stream()
                .filter(each -> each.breaks(ChangeRule.CHANGELOG_ADDED))
                .forEach(each -> stores.addAll(each.stores()));
        stores.removeIf(store -> !mayHaveRecords(InternalTopics.changelog(applicationId, store)));
        return stores;
    }

    private boolean mayHaveRecords(String changelog) {
        boolean isUsed =
                topics.equals(InternalTopicSettings.UNKNOWN) || topics.after().containsKey(changelog);
        return isUsed && !earlier.emptyTopics().contains(changelog);
    }

    /**
     * What the earlier versions say about some stores.
     *
     * @param readSince the topics that may have been read after each store has last run. Omits the stores that no readable
     *     version had.
     */
    private record LastRuns(Map<String, Set<String>> readSince, boolean metUnreadable) {}

    private LastRuns lastRuns(Set<String> stores) {
        boolean metUnreadable = false;
        Map<String, Set<String>> found = new HashMap<>();
        Set<String> read = new HashSet<>(running.inputs());
        Iterator<StoresAndInputs> versions = earlier.versions().iterator();
        while (found.size() < stores.size() && versions.hasNext()) {
            StoresAndInputs version = versions.next();
            Set<String> readSince = Set.copyOf(read);
            version.stores().stream().filter(stores::contains).forEach(store -> found.putIfAbsent(store, readSince));
            read.addAll(version.isKnown() ? version.inputs() : next.inputs());
            metUnreadable |= !version.isKnown();
        }
        return new LastRuns(found, metUnreadable);
    }

    /** Finds the added global stores that were filled from another topic when they last ran. */
    private Map<String, Consequence> otherGlobalTopics() {
        Set<String> added = new HashSet<>(next.globalStores().keySet());
        added.removeAll(running.globalStores().keySet());
        Map<String, Consequence> found = new HashMap<>();
        Iterator<StoresAndInputs> versions = earlier.versions().iterator();
        while (!added.isEmpty() && versions.hasNext()) {
            versions.next().globalStores().forEach((store, before) -> {
                Set<String> after = next.globalStores().getOrDefault(store, before);
                if (added.remove(store) && !after.equals(before)) {
                    found.put(
                            store, ChangeRule.GLOBAL_STORE_FED_DIFFERENTLY.ofStore(store, names(before), names(after)));
                }
            });
        }
        return found;
    }
}
