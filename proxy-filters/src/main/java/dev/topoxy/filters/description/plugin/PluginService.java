package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.GroupHeartbeatListener;
import dev.topoxy.plugin.RefreshableTopologyPlugin;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a plugin that implements Topoxy's interface. The plugin is called for every heartbeat and every push. */
final class PluginService extends AbstractDescriptionService {

    private static final Logger log = LoggerFactory.getLogger(PluginService.class);

    /** Longer than stores keep the description of a group without heartbeats. */
    private static final Duration REPLACED_EXPIRY = Duration.ofDays(30);

    private record Replaced(Uuid baseId, Uuid newestId) {}

    private final StreamsGroupTopologyDescriptionPlugin plugin;

    /** The groups whose description was replaced since the proxy started, unless the plugin keeps the newest ids. */
    private final BoundedMap<String, Replaced> replaced;

    PluginService(StreamsGroupTopologyDescriptionPlugin plugin, Parts parts) {
        super(parts);
        this.plugin = plugin;
        this.replaced = new BoundedMap<>(parts.groups(), REPLACED_EXPIRY, parts.nanoTime());
    }

    @Override
    public void groupSeen(String groupId) {
        if (calls.isClosed() || !(plugin instanceof GroupHeartbeatListener listening)) {
            return;
        }
        try {
            listening.onHeartbeat(groupId);
        } catch (Throwable failure) {
            log.debug("Plugin {} failed to process a heartbeat", calls.pluginName(), failure);
        }
    }

    @Override
    boolean isPushDue(AuthorizableRequestContext context, TopologyVersion topology, boolean joined) {
        return calls.requiresPush(
                context,
                topology.groupId(),
                () -> plugin.requiresTopologyPush(context, topology.groupId(), newestId(topology)));
    }

    @Override
    public Uuid descriptionId(TopologyVersion topology) {
        try {
            return Objects.requireNonNull(newestId(topology));
        } catch (Throwable failure) {
            log.debug("Plugin {} failed to return the id of a description", calls.pluginName(), failure);
            return topology.id();
        }
    }

    private Uuid newestId(TopologyVersion topology) {
        if (plugin instanceof RefreshableTopologyPlugin refreshable) {
            return refreshable.newestId(topology.groupId(), topology.id());
        }
        Replaced known = replaced.use(topology.groupId());
        return known != null && known.baseId.equals(topology.id()) ? known.newestId : topology.id();
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        return calls.call(
                        PluginOperation.SET,
                        context,
                        topology.groupId(),
                        () -> refresh
                                ? replace(context, topology, description)
                                : set(
                                        context,
                                        topology,
                                        description,
                                        newestId(topology).equals(topology.id())))
                .exceptionallyCompose(PluginFailures::toClientError);
    }

    private @Nullable CompletableFuture<Void> replace(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        Uuid newest = newestId(topology);
        var reading = plugin.getTopology(context, topology.groupId(), newest);
        if (reading == null) {
            return null;
        }
        // Only the digest is kept, so that the stored description is garbage before the new one is written.
        var storedDigest =
                reading.thenApply(stored -> Optional.ofNullable(stored).map(DescriptionDigest::of));
        return storedDigest.thenCompose(stored -> {
            if (stored.equals(Optional.of(DescriptionDigest.of(description)))) {
                return CompletableFuture.completedFuture(null);
            }
            boolean first = stored.isEmpty() && newest.equals(topology.id());
            return Objects.requireNonNull(set(context, topology, description, first), "the plugin returned null");
        });
    }

    /** Passes the first description of a topology with the id of the topology, and others with a derived id. */
    private @Nullable CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean first) {
        Uuid id = first ? topology.id() : DescriptionDigest.deriveId(topology.id(), DescriptionDigest.of(description));
        CompletableFuture<Void> storing = plugin.setTopology(context, topology.groupId(), id, description);
        if (storing == null || plugin instanceof RefreshableTopologyPlugin) {
            return storing;
        }
        return storing.thenRun(() ->
                replaced.compute(topology.groupId(), known -> first ? null : new Replaced(topology.id(), id)));
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                PluginOperation.GET,
                context,
                topology.groupId(),
                () -> plugin.getTopology(context, topology.groupId(), newestId(topology)));
    }

    @Override
    CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId) {
        replaced.remove(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> plugin.deleteTopology(context, groupId));
    }
}
