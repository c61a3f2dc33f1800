package dev.topoxy.filters.description.store;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The ids and times of a group's stored topology descriptions, without the descriptions themselves. A description store
 * keeps a summary of each group in memory, so that it can tell at each heartbeat, without I/O, whether a description is
 * missing. The size of a summary does not depend on the size of the descriptions.
 *
 * @param groupId the group
 * @param lastSeen the last time at which the group is known to have been alive
 * @param id the id of the newest version
 * @param baseId the id of the topology that the newest version describes
 * @param digest the digest of the newest version
 * @param storedAt the time at which the newest version was stored
 * @param versions the number of versions that members have sent ("pushed"). The ids, the digest and {@code storedAt}
 *     refer to the newest of these versions.
 * @param numbering the numbering of the newest pushed version
 * @param observed the summary of the versions that no member has pushed, if there are any
 * @param lastNumber the highest number that a version has had
 */
public record GroupSummary(
        String groupId,
        Instant lastSeen,
        Uuid id,
        Uuid baseId,
        String digest,
        Instant storedAt,
        int versions,
        Numbering numbering,
        Optional<Observed> observed,
        int lastNumber) {

    /**
     * The number of a version, and where its latest deployment came from. All numbers are 0 where there is no version.
     *
     * @param from the number of the version that it replaced
     * @param firstStoredAt the time at which it entered the history
     * @param place its place among the stored versions by their first runs, which releases up to 0.10.0 take for its number
     */
    public record Numbering(int number, int from, Instant firstStoredAt, int place) {

        /** Returns the numbering of the newest of some versions that were deployed one after the other, once each. */
        public static Numbering ofNewest(int versions, Instant storedAt) {
            return new Numbering(versions, Math.max(0, versions - 1), storedAt, versions);
        }

        static Numbering of(DescriptionVersion version, List<DescriptionVersion> byFirstRun) {
            return new Numbering(
                    version.number(),
                    version.deploymentAt(version.storedAt())
                            .flatMap(StoredDeployment::from)
                            .orElse(VersionNumbers.NONE),
                    version.firstStoredAt(),
                    byFirstRun.indexOf(version) + 1);
        }
    }

    /**
     * The summary of an {@link ObservedHistory}.
     *
     * @param versions the number of versions that were seen running
     * @param storedAt the time at which the newest observed version became current
     * @param published whether a published description matches the newest observed version
     * @param numbering the numbering of the newest observed version
     */
    public record Observed(Instant changedAt, int versions, Instant storedAt, boolean published, Numbering numbering) {

        static Optional<Observed> of(ObservedHistory history, List<DescriptionVersion> byFirstRun) {
            Optional<DescriptionVersion> newest = history.newest();
            return history.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Observed(
                            history.changedAt(),
                            history.versions().size(),
                            newest.map(DescriptionVersion::storedAt).orElse(Instant.EPOCH),
                            newest.filter(version -> version.origin() == DescriptionVersion.Origin.PUBLISHED)
                                    .isPresent(),
                            Numbering.of(newest.orElse(DescriptionVersion.PLACEHOLDER), byFirstRun)));
        }

        public Observed with(Numbering newNumbering) {
            return new Observed(changedAt, versions, storedAt, published, newNumbering);
        }
    }

    /** Creates the summary of a group that only has pushed versions, each deployed once. */
    public GroupSummary(
            String groupId, Instant lastSeen, Uuid id, Uuid baseId, String digest, Instant storedAt, int versions) {
        this(
                groupId,
                lastSeen,
                id,
                baseId,
                digest,
                storedAt,
                versions,
                Numbering.ofNewest(versions, storedAt),
                Optional.empty(),
                versions);
    }

    /**
     * Returns whether a member has pushed a description, or a user has published a description that matches the newest
     * observed version.
     */
    public boolean hasDescription() {
        return versions > 0 || observed.filter(Observed::published).isPresent();
    }

    /** Returns the number of versions that have run, whether they were pushed or observed. */
    public int allVersions() {
        return versions + observed.map(Observed::versions).orElse(0);
    }

    /**
     * Returns whether the newest version may be served as the group's current description. This is false if the group
     * that pushed the version no longer exists, or if the description is damaged.
     */
    public boolean hasCurrent() {
        return !baseId.equals(Uuid.ZERO_UUID);
    }

    /** Returns the summary of a group whose newest description cannot be read. */
    GroupSummary withoutId() {
        return new GroupSummary(
                groupId,
                lastSeen,
                Uuid.ZERO_UUID,
                Uuid.ZERO_UUID,
                digest,
                storedAt,
                versions,
                numbering,
                observed,
                lastNumber);
    }

    /** Returns a summary with the same ids and times of the pushed versions. */
    public GroupSummary with(Numbering newNumbering, Optional<Observed> newObserved, int newLastNumber) {
        return new GroupSummary(
                groupId, lastSeen, id, baseId, digest, storedAt, versions, newNumbering, newObserved, newLastNumber);
    }

    GroupSummary seen(Instant when) {
        return when.isAfter(lastSeen)
                ? new GroupSummary(
                        groupId, when, id, baseId, digest, storedAt, versions, numbering, observed, lastNumber)
                : this;
    }
}
