package dev.topoxy.filters.description.store;

import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The topology versions of a group whose members do not send ("push") a topology description. The history has the
 * versions that Topoxy has seen running, and the descriptions that users have published through Topoxy's API.
 *
 * <p>These versions are stored separately from pushed versions, so they affect neither KIP-1331 nor Topoxy's review of
 * deployments. Earlier Topoxy releases do not know the separate fields, and write them back unchanged.
 *
 * @param changedAt the time of the last change, with millisecond precision
 * @param versions the versions that were seen running, in the order of {@link VersionLists}
 * @param published the published descriptions that have not been seen running since they were published, newest first
 */
public record ObservedHistory(
        Instant changedAt, List<DescriptionVersion> versions, List<DescriptionVersion> published) {

    public static final ObservedHistory NONE = new ObservedHistory(Instant.EPOCH, List.of(), List.of());

    /**
     * Merges consecutive versions with the same id, and removes the running description from the list of published
     * descriptions.
     */
    public ObservedHistory {
        List<DescriptionVersion> distinct = new ArrayList<>();
        for (DescriptionVersion version : versions) {
            if (!distinct.isEmpty() && distinct.get(distinct.size() - 1).id().equals(version.id())) {
                DescriptionVersion newer = distinct.remove(distinct.size() - 1);
                distinct.add(newer.hasReturned() ? newer.asReturnOf(version) : newer.replacing(version));
            } else {
                distinct.add(version);
            }
        }
        versions = List.copyOf(distinct);
        Set<String> digests = new HashSet<>();
        versions.stream().limit(1).forEach(running -> digests.add(running.digest()));
        published =
                published.stream().filter(each -> digests.add(each.digest())).toList();
    }

    public boolean isEmpty() {
        return versions.isEmpty() && published.isEmpty();
    }

    /** Returns the version that was seen last. */
    public Optional<DescriptionVersion> newest() {
        return versions.stream().findFirst();
    }

    /** Returns the history after a description was published. */
    public ObservedHistory withPublished(DescriptionVersion version) {
        return new ObservedHistory(changedAt, versions, prepend(version, published));
    }

    /**
     * Returns the history without the last publication of a description. If that description has not run since, the versions
     * stay as they are, even if an earlier one has the same description. Otherwise {@link WithdrawnVersions} says what
     * becomes of its entry.
     */
    public ObservedHistory withdrawing(String digest) {
        List<DescriptionVersion> waiting =
                published.stream().filter(each -> !each.digest().equals(digest)).toList();
        if (waiting.size() < published.size()) {
            return new ObservedHistory(changedAt, versions, waiting);
        }
        var rest = new ObservedHistory(changedAt, WithdrawnVersions.without(digest, versions), published);
        return rest.equals(this) ? this : rest.withoutRepeats();
    }

    /** Returns the time of the entry that {@link #withdrawing} would remove, if the history has the description. */
    public Optional<Instant> lastPublication(String digest) {
        return Stream.concat(published.stream(), versions.stream())
                .filter(each ->
                        each.origin() == Origin.PUBLISHED && each.digest().equals(digest))
                .map(DescriptionVersion::storedAt)
                .findFirst();
    }

    /** Returns the history after another version has started, or an earlier one has returned. */
    public ObservedHistory withNext(DescriptionVersion version) {
        return new ObservedHistory(changedAt, prepend(version, versions), published).withoutRepeats();
    }

    /**
     * Returns the history with the newest version replaced, after more was learned about that version. The version
     * keeps its original time.
     */
    public ObservedHistory withNewest(DescriptionVersion version) {
        DescriptionVersion newest = versions.get(0);
        DescriptionVersion revised = version.replacing(newest);
        List<DescriptionVersion> rest = new ArrayList<>(versions.subList(1, versions.size()));
        if (version.id().equals(newest.id())) {
            return new ObservedHistory(changedAt, prepend(revised, rest), published);
        }
        if (newest.hasReturned()) {
            // What looked like a return is another version, so the earlier one gets its entry back.
            rest.add(newest.withTimes(newest.firstStoredAt(), newest.firstStoredAt()));
            rest.sort(Comparator.comparing(DescriptionVersion::storedAt).reversed());
            revised = revised.withTimes(newest.storedAt(), newest.storedAt());
        }
        return new ObservedHistory(changedAt, prepend(revised, rest), published).withoutRepeats();
    }

    private ObservedHistory withoutRepeats() {
        return new ObservedHistory(changedAt, VersionLists.distinct(versions, DescriptionVersion::id), published);
    }

    private static List<DescriptionVersion> prepend(DescriptionVersion first, List<DescriptionVersion> rest) {
        return Stream.concat(Stream.of(first), rest.stream()).toList();
    }

    /**
     * Returns the history with a new {@code changedAt}. The new time is always later than the old time, even if the
     * clock has gone back.
     */
    ObservedHistory changed(Instant now) {
        return new ObservedHistory(now.isAfter(changedAt) ? now : changedAt.plusMillis(1), versions, published);
    }

    /**
     * Merges this history with a history that another proxy has written concurrently. The result has the versions of
     * both.
     */
    ObservedHistory mergedWith(ObservedHistory other) {
        Map<Instant, DescriptionVersion> byTime = new TreeMap<>(Comparator.reverseOrder());
        Stream.concat(versions.stream(), other.versions.stream())
                .forEach(each -> byTime.merge(
                        each.storedAt(),
                        each,
                        (own, others) ->
                                own.origin() == Origin.OBSERVED && others.origin() == Origin.PUBLISHED ? others : own));
        var merged = new ObservedHistory(
                        changedAt,
                        List.copyOf(byTime.values()),
                        Stream.concat(published.stream(), other.published.stream())
                                .sorted(Comparator.comparing(DescriptionVersion::storedAt)
                                        .reversed())
                                .toList())
                .withoutRepeats();
        return merged.equals(this) ? this : merged.changed(other.changedAt.plusMillis(1));
    }

    /** Returns the history with at most {@code count} versions and at most {@code count} published descriptions. */
    ObservedHistory limited(int count) {
        return new ObservedHistory(
                changedAt,
                versions.stream().limit(count).toList(),
                published.stream().limit(count).toList());
    }

    /** Returns the number of versions or the number of published descriptions, whichever is larger. */
    public int length() {
        return Math.max(versions.size(), published.size());
    }

    /** Returns the size of all versions as JSON, in bytes. */
    public long jsonBytes() {
        return Stream.concat(versions.stream(), published.stream())
                .mapToLong(each -> each.packed().jsonBytes()
                        + each.topics().map(PackedJson::jsonBytes).orElse(0L))
                .sum();
    }
}
