package dev.topoxy.filters.description.store;

import java.time.Instant;
import org.apache.kafka.common.Uuid;

/**
 * The part of a group's document that a store keeps in memory. Its size does not depend on the size of the document.
 *
 * @param groupId the group
 * @param lastSeen the last time at which the group is known to have been alive
 * @param id the id of the newest version
 * @param baseId the base id of the newest version
 * @param digest the digest of the newest version
 * @param storedAt the time at which the newest version was stored
 * @param versions the number of versions
 */
public record GroupSummary(
        String groupId, Instant lastSeen, Uuid id, Uuid baseId, String digest, Instant storedAt, int versions) {

    /** Returns whether the newest version can be that of a running group: it is neither retired nor damaged. */
    public boolean hasCurrent() {
        return !baseId.equals(Uuid.ZERO_UUID);
    }

    /** Returns the summary of a group whose newest description cannot be read. */
    GroupSummary withoutId() {
        return new GroupSummary(groupId, lastSeen, Uuid.ZERO_UUID, Uuid.ZERO_UUID, digest, storedAt, versions);
    }

    GroupSummary seen(Instant when) {
        return when.isAfter(lastSeen) ? new GroupSummary(groupId, when, id, baseId, digest, storedAt, versions) : this;
    }
}
