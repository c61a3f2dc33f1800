package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.RefreshableTopologyPlugin;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import java.time.Duration;
import org.apache.kafka.common.Uuid;

/**
 * Maps each topology to the id of its newest description. For plugins that do not keep this id, it is kept here for all
 * groups whose description was replaced since the proxy started. Thread-safe.
 */
final class NewestDescriptionIds {

    /** Longer than stores keep the description of a group without heartbeats. */
    private static final Duration EXPIRY = Duration.ofDays(30);

    private static final int BYTES_PER_GROUP = 96;

    private final StreamsGroupTopologyDescriptionPlugin plugin;
    private final BoundedMap<String, Replaced> replaced;

    /**
     * @param share the heap share that is charged for groups whose description changed while their topics stayed the
     *     same
     */
    NewestDescriptionIds(StreamsGroupTopologyDescriptionPlugin plugin, HeapShare share) {
        this.plugin = plugin;
        this.replaced = new BoundedMap<>(
                share, (groupId, ids) -> BYTES_PER_GROUP + HeapSize.of(groupId), EXPIRY, System::nanoTime);
    }

    Uuid of(TopologyVersion topology) {
        if (plugin instanceof RefreshableTopologyPlugin refreshable) {
            return refreshable.newestId(topology.groupId(), topology.id());
        }
        Replaced known = replaced.use(topology.groupId());
        return known != null && known.baseId.equals(topology.id()) ? known.newestId : topology.id();
    }

    /** Records that the plugin has stored a description of the topology with that id. */
    void stored(TopologyVersion topology, Uuid id) {
        if (plugin instanceof RefreshableTopologyPlugin) {
            return;
        }
        if (id.equals(topology.id())) {
            replaced.remove(topology.groupId());
            return;
        }
        replaced.compute(topology.groupId(), known -> new Replaced(topology.id(), id));
    }

    void forget(String groupId) {
        replaced.remove(groupId);
    }

    private record Replaced(Uuid baseId, Uuid newestId) {}
}
