package dev.topoxy.filters.description.lineage;

import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Instant;
import java.util.Optional;

/**
 * A topology description that waits in the queue of {@link LineageExporter} to be sent to the data catalog.
 *
 * @param topics stands in for the description of a version that has none
 * @param time when it was stored
 * @param serverErrors how often the catalog has failed on it
 */
record QueuedDescription(
        TopologyVersion version,
        PackedJson description,
        Optional<PartialTopology> topics,
        Instant time,
        int serverErrors) {

    QueuedDescription(TopologyVersion version, PackedJson description, Instant time, int serverErrors) {
        this(version, description, Optional.empty(), time, serverErrors);
    }

    QueuedDescription afterServerError() {
        return new QueuedDescription(version, description, topics, time, serverErrors + 1);
    }

    String groupId() {
        return version.groupId();
    }
}
