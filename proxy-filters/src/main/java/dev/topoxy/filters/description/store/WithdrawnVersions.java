package dev.topoxy.filters.description.store;

import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Removes a published description from the versions that have run, because its publisher says that it never ran. What the
 * traffic has shown stays. The first of these rules that applies decides what becomes of the description's entry:
 *
 * <ol>
 *   <li>If the application was never seen with its topics, the entry is dropped.
 *   <li>If it has only interrupted a version with the same topics, that version has never been replaced.
 *   <li>If the version before it has the same topics, that version has gone on.
 *   <li>If the version after it has the same topics, that version is its correction, and has started in its place.
 *   <li>Otherwise the entry stays, as a version of which only the topics are known.
 * </ol>
 *
 * <p>A description can have run several times. If only a new publication can have brought it back the last time, the earlier
 * runs stay. If it has come back with its topics, as in a rollback, one publication is behind all runs, and they all go.
 */
final class WithdrawnVersions {

    private WithdrawnVersions() {}

    /** Returns versions in the order of {@link VersionLists} without the last publication of the description with a digest. */
    static List<DescriptionVersion> without(String digest, List<DescriptionVersion> versions) {
        Predicate<DescriptionVersion> isWrong =
                each -> each.origin() == Origin.PUBLISHED && each.digest().equals(digest);
        List<DescriptionVersion> rest = new ArrayList<>(versions);
        versions.stream().filter(isWrong.and(DescriptionVersion::hasReturned)).forEach(each -> split(each, rest));
        int last = (int) rest.stream().takeWhile(isWrong.negate()).count();
        if (last < rest.size() && isOwnPublication(last, rest)) {
            withdraw(last, rest);
            return rest;
        }
        for (int i = rest.size() - 1; i >= 0; i--) {
            if (isWrong.test(rest.get(i))) {
                withdraw(i, rest);
            }
        }
        return rest;
    }

    /**
     * Returns whether the traffic cannot have chosen the description at an index. Either nothing was seen of that run, or
     * it has displaced another description with the same topics.
     */
    private static boolean isOwnPublication(int index, List<DescriptionVersion> versions) {
        DescriptionVersion run = versions.get(index);
        return seenTopology(run)
                .map(seen -> versions.stream()
                        .skip(index + 1L)
                        .limit(1)
                        .anyMatch(before -> before.origin() == Origin.PUBLISHED
                                && !before.digest().equals(run.digest())
                                && has(seen, before)))
                .orElse(true);
    }

    /** Gives the first run of a version that has returned an entry of its own, because it has other neighbors. */
    private static void split(DescriptionVersion returned, List<DescriptionVersion> versions) {
        Instant first = returned.firstStoredAt();
        versions.set(versions.indexOf(returned), returned.withTimes(returned.storedAt(), returned.storedAt()));
        int later = (int) versions.stream()
                .takeWhile(each -> each.storedAt().isAfter(first))
                .count();
        versions.add(later, returned.withTimes(first, first));
    }

    private static void withdraw(int index, List<DescriptionVersion> versions) {
        DescriptionVersion wrong = versions.remove(index);
        Optional<PartialTopology> seen = seenTopology(wrong);
        if (seen.isEmpty()) {
            return;
        }
        Optional<DescriptionVersion> before = versions.stream().skip(index).findFirst();
        Optional<DescriptionVersion> after = index == 0
                ? Optional.empty()
                : Optional.of(versions.get(index - 1)).filter(each -> has(seen.get(), each));
        if (after.filter(each -> wasInterrupted(each, wrong, before)).isPresent()) {
            Instant start = after.get().firstStoredAt();
            versions.set(index - 1, after.get().withTimes(start, start));
        } else if (before.filter(each -> has(seen.get(), each)).isEmpty()) {
            after.ifPresentOrElse(
                    correction -> versions.set(index - 1, inPlaceOf(wrong, correction)),
                    () -> versions.add(index, withoutDescription(wrong, seen.get())));
        }
    }

    /**
     * Returns the topics that the traffic has shown of a version. If a description is published as running while no proxy
     * sees the application, its entry gets the topics of the description instead.
     */
    private static Optional<PartialTopology> seenTopology(DescriptionVersion version) {
        PartialTopology described = PartialTopologies.of(version.description());
        Set<String> globalTopics = Set.copyOf(described.globalTopics());
        return version.partialTopology()
                .filter(topology -> topology.changelogsComplete()
                        || !topology.subtopologies().equals(described.subtopologies()))
                .map(topology -> PartialTopologies.withOutputsOf(topology, topology))
                .map(topology -> new PartialTopology(
                        topology.subtopologies(),
                        topology.changelogs(),
                        topology.changelogsComplete(),
                        topology.outputs(),
                        topology.globalTopics().stream()
                                .filter(topic -> !globalTopics.contains(topic))
                                .toList(),
                        topology.classic()));
    }

    private static boolean has(PartialTopology topics, DescriptionVersion version) {
        return version.partialTopology()
                .filter(own -> PartialTopologies.mayBeSame(own, topics))
                .isPresent();
    }

    /** Returns whether a version had first started right before the wrong entry. */
    private static boolean wasInterrupted(
            DescriptionVersion version, DescriptionVersion wrong, Optional<DescriptionVersion> before) {
        return version.firstStoredAt().isBefore(wrong.storedAt())
                && before.filter(each -> each.storedAt().isAfter(version.firstStoredAt()))
                        .isEmpty();
    }

    private static DescriptionVersion inPlaceOf(DescriptionVersion wrong, DescriptionVersion correction) {
        return correction.withTimes(
                wrong.storedAt(), Collections.min(List.of(wrong.firstStoredAt(), correction.firstStoredAt())));
    }

    private static DescriptionVersion withoutDescription(DescriptionVersion wrong, PartialTopology seen) {
        return DescriptionVersion.observed(seen, Optional.empty(), wrong.memberId(), wrong.storedAt())
                .replacing(wrong);
    }
}
