package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.GroupHeartbeatListener;
import dev.topoxy.plugin.RefreshableTopologyPlugin;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import dev.topoxy.plugin.TopologyDescriptionStore;
import dev.topoxy.plugin.internal.StoreSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a topology description plugin that implements the interface of KIP-1331. If an application changes its code
 * but keeps its topics, it sends ("pushes") a different description with the same topology id. The kind of plugin
 * decides what happens to that description:
 *
 * <ul>
 *   <li>A {@link TopologyDescriptionStore} can replace descriptions, so it gets the new description under the same id.
 *   <li>Any other plugin may assume that the description for an id never changes. By default, it does not get the new
 *       description, and keeps the first.
 *   <li>With {@code refresh: on-restart}, any other plugin gets the new description under a new id, which is derived
 *       from the content. Only this proxy process knows the new id, unless the plugin is a
 *       {@link RefreshableTopologyPlugin} and so remembers the newest id itself.
 * </ul>
 */
final class KipPluginAdapter implements PluginAdapter {

    /**
     * How long a derived id is remembered without use. This is longer than description stores, by default, keep the
     * description of a group that sends no heartbeats.
     */
    private static final Duration REPLACED_EXPIRY = Duration.ofDays(30);

    private record Replaced(Uuid baseId, Uuid newestId) {}

    /** A push that the plugin is working on. */
    private record Pending(String digest, CompletableFuture<Void> ended) {}

    private final StreamsGroupTopologyDescriptionPlugin plugin;
    private final PluginCalls calls;
    private final PushDecisions decisions;
    private final boolean replacesInPlace;
    private final StoreSettings pushSettings;
    private final ConcurrentMap<String, Pending> pending = new ConcurrentHashMap<>();

    /**
     * The newest id of each group whose description was stored under a derived id since the proxy started. If the
     * plugin remembers the newest ids itself, these are its last answers.
     */
    private final BoundedMap<String, Replaced> replaced;

    KipPluginAdapter(
            StreamsGroupTopologyDescriptionPlugin plugin,
            StoreSettings pushSettings,
            PluginCalls calls,
            HeapShare share,
            LongSupplier nanoTime) {
        this.calls = calls;
        this.plugin = plugin;
        this.decisions = new PushDecisions(calls, share, nanoTime);
        this.replacesInPlace = plugin instanceof TopologyDescriptionStore;
        this.pushSettings = pushSettings;
        this.replaced = new BoundedMap<>(share, REPLACED_EXPIRY, nanoTime);
    }

    @Override
    public PluginKind kind() {
        return replacesInPlace ? PluginKind.BASE_CLASS : PluginKind.KIP_1331;
    }

    @Override
    public void groupSeen(String groupId) {
        if (plugin instanceof GroupHeartbeatListener listening) {
            calls.onHeartbeat(listening, groupId);
        }
    }

    @Override
    public CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        return decisions.decide(
                context, topology, () -> plugin.requiresTopologyPush(context, topology.groupId(), newestId(topology)));
    }

    @Override
    public Optional<String> outage() {
        return calls.outage();
    }

    @Override
    public StoreSettings pushSettings() {
        return pushSettings;
    }

    @Override
    public Uuid descriptionId(TopologyVersion topology) {
        Replaced known = replaced.use(topology.groupId());
        return known != null && known.baseId.equals(topology.id()) ? known.newestId : topology.id();
    }

    /** Like {@link #descriptionId}, but asks a plugin that remembers the newest ids. Runs on a plugin thread. */
    private Uuid newestId(TopologyVersion topology) {
        if (replacesInPlace || !(plugin instanceof RefreshableTopologyPlugin refreshable)) {
            return descriptionId(topology);
        }
        Uuid newest = refreshable.newestId(topology.groupId(), topology.id());
        if (!newest.equals(descriptionId(topology))) {
            replaced.put(topology.groupId(), new Replaced(topology.id(), newest));
        }
        return newest;
    }

    @Override
    public CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean isRefresh) {
        String groupId = topology.groupId();
        var push = new Pending(DescriptionDigest.of(description), new CompletableFuture<>());
        Pending earlier = pending.putIfAbsent(groupId, push);
        if (earlier != null && !earlier.digest.equals(push.digest)) {
            // Pushes of the same description run concurrently, as in a broker. A push of a different description waits,
            // because it must see the result of the earlier push.
            return earlier.ended.thenCompose(ended -> set(context, topology, description, isRefresh));
        }
        return calls.set(kind(), context, groupId, () -> write(context, topology, description, push.digest, isRefresh))
                .whenComplete((stored, failure) -> {
                    decisions.pushed(topology);
                    pending.remove(groupId, push);
                    push.ended.complete(null);
                });
    }

    /**
     * Passes a description to the plugin, under the topology's id or a derived id. Runs on a plugin thread, and may
     * block until the call times out.
     */
    private @Nullable CompletableFuture<Void> write(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            String digest,
            boolean isRefresh) {
        String groupId = topology.groupId();
        Uuid newest = newestId(topology);
        Optional<StreamsGroupTopologyDescription> stored =
                replacesInPlace && !isRefresh ? Optional.empty() : read(context, groupId, newest);
        boolean isEqual = stored.map(DescriptionDigest::of).equals(Optional.of(digest));
        if (isRefresh && isEqual) {
            return CompletableFuture.completedFuture(null);
        }
        if (!isRefresh && stored.isPresent() && !isEqual) {
            // The data of an id must not change. But the plugin has asked for a push, and would ask again without one.
            return plugin.setTopology(context, groupId, newest, stored.get());
        }
        if (replacesInPlace || isEqual || (stored.isEmpty() && newest.equals(topology.id()))) {
            return plugin.setTopology(context, groupId, newest, description);
        }
        Uuid derived = DescriptionDigest.deriveId(topology.id(), digest);
        CompletableFuture<Void> storing = plugin.setTopology(context, groupId, derived, description);
        return storing == null
                ? null
                : storing.thenRun(() -> replaced.put(groupId, new Replaced(topology.id(), derived)));
    }

    /**
     * Returns the description that the plugin has under an id. Returns empty if the read fails, because some plugins
     * only forward descriptions to another system and cannot read them back.
     */
    private Optional<StreamsGroupTopologyDescription> read(
            AuthorizableRequestContext context, String groupId, Uuid id) {
        try {
            return Optional.ofNullable(plugin.getTopology(context, groupId, id).get());
        } catch (InterruptedException timedOut) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        } catch (ExecutionException | RuntimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return calls.call(
                        PluginOperation.GET,
                        context,
                        topology.groupId(),
                        () -> plugin.getTopology(context, topology.groupId(), newestId(topology)))
                .thenApply(Optional::ofNullable);
    }

    @Override
    public CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
        replaced.remove(groupId);
        return calls.call(PluginOperation.DELETE, context, groupId, () -> plugin.deleteTopology(context, groupId));
    }

    @Override
    public void close() {
        calls.close();
    }
}
