package dev.topoxy.filters.description.lineage;

import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Instant;

/**
 * A description to be exported.
 *
 * @param time when it was stored
 */
record StoredDescription(TopologyVersion version, PackedJson description, Instant time) {

    private static final int OVERHEAD_BYTES = 300;

    String groupId() {
        return version.groupId();
    }

    /** Returns the estimated heap usage. */
    long bytes() {
        return OVERHEAD_BYTES + (long) Character.BYTES * groupId().length() + description.bytes();
    }
}
