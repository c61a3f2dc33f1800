package dev.topoxy.filters.description.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The rules for the order of a history's versions. Each list starts with the version that became current last. So after A,
 * B, C and B, the list is B, C, A.
 */
final class VersionLists {

    private VersionLists() {}

    /** Returns the pushed versions after one has become current. If the list has that version, it moves to the front. */
    static List<DescriptionVersion> withCurrent(DescriptionVersion version, List<DescriptionVersion> before) {
        // A new version has the latest first run even if the clock of this proxy is behind that of another.
        Instant first = before.stream()
                .map(each -> each.firstStoredAt().plusMillis(1))
                .filter(version.storedAt()::isBefore)
                .max(Comparator.naturalOrder())
                .orElse(version.storedAt());
        List<DescriptionVersion> after = new ArrayList<>(before);
        after.add(0, version.withTimes(version.storedAt(), first));
        return distinct(after, DescriptionVersion::digest);
    }

    /** Combines all entries with the same identity into the first of them. */
    static List<DescriptionVersion> distinct(
            List<DescriptionVersion> versions, Function<DescriptionVersion, ?> identity) {
        Map<Object, DescriptionVersion> combined = new LinkedHashMap<>();
        versions.forEach(each -> combined.merge(identity.apply(each), each, DescriptionVersion::asReturnOf));
        return List.copyOf(combined.values());
    }

    /** Returns the versions in the order in which they first ran. */
    static List<DescriptionVersion> inOrderOfFirstRuns(List<DescriptionVersion> versions) {
        List<DescriptionVersion> ordered = new ArrayList<>(versions);
        Collections.reverse(ordered);
        // Without a return, the list itself has the order, whatever the clocks of its writers showed.
        if (mayHaveReturns(versions)) {
            ordered.sort(Comparator.comparing(DescriptionVersion::firstStoredAt));
        }
        return ordered;
    }

    private static boolean mayHaveReturns(List<DescriptionVersion> versions) {
        return versions.stream().anyMatch(each -> !each.firstStoredAt().equals(each.storedAt()));
    }

    /** Returns the version whose first or last start is the latest before a time. */
    static Optional<DescriptionVersion> lastStartedBefore(List<DescriptionVersion> versions, Instant time) {
        return versions.stream()
                .filter(each -> each.firstStoredAt().isBefore(time))
                .max(Comparator.comparing(
                        each -> each.storedAt().isBefore(time) ? each.storedAt() : each.firstStoredAt()));
    }

    /**
     * Returns the version with the last known start before that of the entry at an index. That is the next entry, unless a
     * version that started between the two has moved to the front since.
     */
    static Optional<DescriptionVersion> previous(List<DescriptionVersion> versions, int index) {
        Optional<DescriptionVersion> next = versions.stream().skip(index + 1L).findFirst();
        Instant from = next.map(DescriptionVersion::storedAt).orElse(Instant.MIN);
        Instant to = versions.get(index).storedAt();
        return versions.stream()
                .limit(index)
                .filter(DescriptionVersion::hasReturned)
                .filter(each -> each.firstStoredAt().isAfter(from)
                        && each.firstStoredAt().isBefore(to))
                .max(Comparator.comparing(DescriptionVersion::firstStoredAt))
                .or(() -> next);
    }
}
