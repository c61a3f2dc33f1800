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
 * The topology versions of a group whose clients push no description: the versions that Topoxy has seen running, and
 * the descriptions that users have published through the API.
 *
 * <p>They are kept apart from pushed versions, so they affect neither KIP-1331 nor the review of deployments, and
 * earlier releases write them back unchanged.
 *
 * @param changedAt the time of the last change, with millisecond precision
 * @param versions the versions that were seen running, newest first
 * @param published the published descriptions that have not been seen running since, newest first
 */
public record ObservedHistory(
        Instant changedAt, List<DescriptionVersion> versions, List<DescriptionVersion> published) {

    public static final ObservedHistory NONE = new ObservedHistory(Instant.EPOCH, List.of(), List.of());

    /** Merges consecutive versions with the same id, and removes the running description from the published ones. */
    public ObservedHistory {
        List<DescriptionVersion> distinct = new ArrayList<>();
        for (DescriptionVersion version : versions) {
            if (!distinct.isEmpty() && distinct.get(distinct.size() - 1).id().equals(version.id())) {
                DescriptionVersion newer = distinct.remove(distinct.size() - 1);
                distinct.add(newer.replacing(version));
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

    /** Returns the history after another version has started. */
    public ObservedHistory withNext(DescriptionVersion version) {
        return new ObservedHistory(changedAt, prepend(version, versions), published);
    }

    /** Returns the history after more was learned about the newest version. That keeps its time. */
    public ObservedHistory withNewest(DescriptionVersion version) {
        List<DescriptionVersion> after = new ArrayList<>(versions);
        after.set(0, version.replacing(versions.get(0)));
        return new ObservedHistory(changedAt, after, published);
    }

    private static List<DescriptionVersion> prepend(DescriptionVersion first, List<DescriptionVersion> rest) {
        return Stream.concat(Stream.of(first), rest.stream()).toList();
    }

    /** Returns the history with a time of change that is later than its present one, whatever the clock says. */
    ObservedHistory changed(Instant now) {
        return new ObservedHistory(now.isAfter(changedAt) ? now : changedAt.plusMillis(1), versions, published);
    }

    /** Returns this history with the versions that only another one has, whose writer did not know this one. */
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
                        .toList());
        return merged.equals(this) ? this : merged.changed(other.changedAt.plusMillis(1));
    }

    /** Returns the history with at most this number of versions, and as many waiting descriptions. */
    ObservedHistory limited(int count) {
        return new ObservedHistory(
                changedAt,
                versions.stream().limit(count).toList(),
                published.stream().limit(count).toList());
    }

    /** Returns the number of entries in the longer list. */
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
