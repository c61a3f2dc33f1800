package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.description.store.GroupSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Adds up the sizes in bytes of the newest stored topology descriptions of all groups in a cluster. Description stores
 * do not know these sizes, so this class reads each description once and remembers its size. Thread-safe.
 */
public final class DescriptionSizes {

    /** The most descriptions that one update reads. Keeps the update short when a large store has just been loaded. */
    private static final int MAX_READS = 200;

    private final GroupCatalog groups;

    /** Sizes in bytes, by description digest. The map is bounded, because it has at most one entry per stored group. */
    private final Map<String, Integer> byDigest = new HashMap<>();

    private volatile OptionalLong total = OptionalLong.empty();

    public DescriptionSizes(GroupCatalog groups) {
        this.groups = groups;
    }

    /** Returns the total in bytes. Empty until {@link #update} has measured all descriptions. Does not block. */
    public OptionalLong total() {
        return groups.isLoaded() && groups.storedCount() == 0 ? OptionalLong.of(0) : total;
    }

    /** Measures the descriptions whose size is not known yet. Unreadable descriptions count as 0 bytes. May block. */
    public synchronized void update() {
        if (!groups.isLoaded() || !groups.allowsBackgroundReads()) {
            return;
        }
        List<GroupSummary> stored = groups.ids().stream()
                .flatMap(id -> groups.summary(id).stream())
                .filter(GroupSummary::hasCurrent)
                .toList();
        byDigest.keySet().retainAll(stored.stream().map(GroupSummary::digest).collect(Collectors.toSet()));
        int reads = 0;
        long sum = 0;
        for (GroupSummary group : stored) {
            Optional<Integer> size = Optional.ofNullable(byDigest.get(group.digest()));
            if (size.isEmpty() && reads++ < MAX_READS) {
                size = measure(group);
            }
            if (size.isEmpty()) {
                total = OptionalLong.empty();
                return;
            }
            sum += size.get();
        }
        total = OptionalLong.of(sum);
    }

    /** Returns the size of the group's newest description, or empty if the store is busy. */
    private Optional<Integer> measure(GroupSummary group) {
        try {
            Optional<TopologySummary> newest = groups.topology(group.groupId());
            newest.ifPresent(topology -> byDigest.put(topology.digest(), topology.bytes()));
            return Optional.of(newest.map(TopologySummary::bytes).orElse(0));
        } catch (DescriptionUnavailableException e) {
            if (e.isTemporary()) {
                return Optional.empty();
            }
            byDigest.put(group.digest(), 0);
            return Optional.of(0);
        }
    }
}
