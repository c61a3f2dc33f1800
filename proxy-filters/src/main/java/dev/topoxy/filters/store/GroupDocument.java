package dev.topoxy.filters.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Everything that a store keeps about one group.
 *
 * @param groupId the group
 * @param lastSeen the last time at which the group is known to have been alive; may lag behind
 * @param versions the last distinct descriptions, newest first; at least one
 */
public record GroupDocument(String groupId, Instant lastSeen, List<DescriptionVersion> versions) {

    /** Maximum size of a history as JSON, in bytes. A single description may be larger. */
    static final long MAX_JSON_BYTES = 4 << 20;

    public GroupDocument {
        versions = List.copyOf(versions);
        if (versions.isEmpty()) {
            throw new IllegalArgumentException("a document needs at least one version");
        }
    }

    /** Returns the document of a group with its first description. */
    static GroupDocument of(String groupId, DescriptionVersion first) {
        return new GroupDocument(groupId, first.storedAt(), List.of(first));
    }

    /** Returns the newest version. */
    public DescriptionVersion current() {
        return versions.get(0);
    }

    /** Returns the newest version with the given id. */
    public Optional<DescriptionVersion> at(Uuid id) {
        return versions.stream().filter(version -> version.id().equals(id)).findFirst();
    }

    /**
     * Returns the document after another push. If the newest version has the same description, that version gets the
     * new id and no version is added.
     *
     * @param keep the maximum number of versions in the result, at least 1
     */
    public GroupDocument with(DescriptionVersion version, int keep) {
        List<DescriptionVersion> after = new ArrayList<>(versions);
        if (version.digest().equals(current().digest())) {
            after.set(0, current().withIdsOf(version));
        } else {
            after.add(0, version);
        }
        return new GroupDocument(
                groupId, later(lastSeen, version.storedAt()), after.subList(0, Math.min(keep, after.size())));
    }

    /**
     * Returns this document with the versions that only the earlier one has. For a document whose writer did not know
     * the earlier one. The newest version of this document stays the newest, unless the earlier document had already
     * replaced it with a newer one.
     *
     * @param keep the maximum number of versions in the result; ignored if this document already has more
     */
    public GroupDocument mergedWith(GroupDocument earlier, int keep) {
        boolean outdated = earlier.versions.stream().skip(1).anyMatch(current()::isSameAs);
        List<DescriptionVersion> all = new ArrayList<>(versions);
        all.addAll(earlier.versions);
        all.sort(Comparator.comparing(DescriptionVersion::storedAt).reversed());
        List<DescriptionVersion> merged = new ArrayList<>(List.of(outdated ? earlier.current() : current()));
        for (DescriptionVersion version : all) {
            DescriptionVersion newer = merged.get(merged.size() - 1);
            boolean sameAgain = version.digest().equals(newer.digest());
            if (!sameAgain && merged.stream().noneMatch(version::isSameAs)) {
                merged.add(version);
            }
        }
        int limit = Math.max(keep, versions.size());
        return new GroupDocument(
                groupId, later(lastSeen, earlier.lastSeen), merged.subList(0, Math.min(limit, merged.size())));
    }

    /**
     * Returns the document without the oldest quarter of its versions, at least one. The newest version is always kept.
     */
    public GroupDocument shortened() {
        int rest = versions.size() - Math.max(1, versions.size() / 4);
        return new GroupDocument(groupId, lastSeen, versions.subList(0, Math.max(1, rest)));
    }

    /**
     * Returns the document without the oldest versions that exceed {@link #MAX_JSON_BYTES}. The newest version is
     * always kept.
     */
    GroupDocument trimmed() {
        long bytes = 0;
        int fitting = 0;
        for (DescriptionVersion version : versions) {
            bytes += version.packed().jsonBytes();
            if (fitting > 0 && bytes > MAX_JSON_BYTES) {
                return new GroupDocument(groupId, lastSeen, versions.subList(0, fitting));
            }
            fitting++;
        }
        return this;
    }

    /** Returns the approximate size of the document as JSON, in bytes. */
    public long jsonBytes() {
        return versions.stream()
                .mapToLong(version -> version.packed().jsonBytes() + version.bytes())
                .sum();
    }

    /** Returns the approximate heap size of the document in bytes. */
    long bytes() {
        return versions.stream().mapToLong(DescriptionVersion::bytes).sum();
    }

    /** Returns the document of a group that was alive at the given time. */
    public GroupDocument seen(Instant when) {
        return new GroupDocument(groupId, later(lastSeen, when), versions);
    }

    /** Returns the summary that a store keeps in memory. */
    public GroupSummary summary() {
        return new GroupSummary(
                groupId,
                lastSeen,
                current().id(),
                current().baseId(),
                current().digest(),
                current().storedAt(),
                versions.size());
    }

    private static Instant later(Instant one, Instant other) {
        return other.isAfter(one) ? other : one;
    }
}
