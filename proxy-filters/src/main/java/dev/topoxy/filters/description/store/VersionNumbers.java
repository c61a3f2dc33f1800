package dev.topoxy.filters.description.store;

import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Gives each version of a group's history its number. A version gets the next number when it first runs, and the number
 * is stored with it. No number is given twice, also after its version was dropped or withdrawn.
 *
 * <p>Two proxies can give the same number to two versions at once. The version of the record that is first in the topic
 * keeps it, because every proxy reads that record first. The other version gets the next number.
 *
 * <p>Releases up to 0.10.0 store no numbers, but write back those that they find. The versions that they add are numbered
 * whenever the history is read, and the next write of this release stores the result. A history that only they have ever
 * written is renumbered when they drop a version, as it is in those releases themselves.
 */
final class VersionNumbers {

    /** The number of a version that has not run. */
    static final int NONE = 0;

    /** A higher number counts as missing, so that an edited document cannot make the next numbers overflow. */
    static final int MAX = 1_000_000_000;

    private VersionNumbers() {}

    /**
     * Returns the versions, each with a number of its own.
     *
     * @param versions in the order of {@link VersionLists}
     * @param lastNumber the highest number that is known to have been given
     */
    static List<DescriptionVersion> assigned(List<DescriptionVersion> versions, int lastNumber) {
        var numbers = new IdentityHashMap<DescriptionVersion, Integer>();
        Set<Integer> taken = new HashSet<>(Set.of(NONE));
        // A merge by 0.10.0 can leave one number on two versions. It lists the version of the earlier record last.
        for (int i = versions.size() - 1; i >= 0; i--) {
            DescriptionVersion version = versions.get(i);
            if (taken.add(version.number())) {
                numbers.put(version, version.number());
            }
        }
        int last = Math.max(lastNumber, highest(versions));
        for (DescriptionVersion version : VersionLists.inOrderOfFirstRuns(versions)) {
            if (!numbers.containsKey(version)) {
                numbers.put(version, ++last);
            }
        }
        return versions.stream()
                .map(version -> version.withNumber(numbers.getOrDefault(version, NONE)))
                .toList();
    }

    static int highest(List<DescriptionVersion> versions) {
        return versions.stream().mapToInt(DescriptionVersion::number).max().orElse(NONE);
    }

    /**
     * Returns a version with the number that it has in an earlier document, which its writer had not seen. Returns it
     * without a number if that document has given its number to another version.
     *
     * @param lastNumber the highest number in the version's own document
     * @param earlier the versions of the earlier document
     */
    static DescriptionVersion yielding(
            DescriptionVersion version, int lastNumber, List<DescriptionVersion> earlier, int earlierLastNumber) {
        Optional<DescriptionVersion> known =
                earlier.stream().filter(version::isSameEntry).reduce((newer, older) -> older);
        boolean isTaken = earlier.stream().anyMatch(other -> other.number() == version.number())
                // The other version may be gone already.
                || (version.number() == lastNumber && lastNumber <= earlierLastNumber);
        return version.withNumber(known.map(DescriptionVersion::number).orElse(isTaken ? NONE : version.number()));
    }
}
