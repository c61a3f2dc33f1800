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

    String groupId() {
        return version.groupId();
    }
}
