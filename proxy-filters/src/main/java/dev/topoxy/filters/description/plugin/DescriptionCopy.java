package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.MemberContext;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Copies the descriptions that a plugin has accepted to a built-in store, from which the page and other proxies read
 * them. Clients never wait for the copy. What it has missed is read from the plugin later. Thread-safe; no method blocks.
 */
final class DescriptionCopy {

    private static final Duration RETRY = Duration.ofSeconds(30);

    private final ServiceSetup setup;
    private final TopologyDescriptionService store;
    private final TopologyDescriptionService plugin;

    /** The topologies for which this process has copied what the plugin has. */
    private final BoundedMap<TopologyVersion, Boolean> copied;

    private final BoundedMap<TopologyVersion, Boolean> triedRecently;

    DescriptionCopy(
            ServiceSetup setup,
            TopologyDescriptionService store,
            TopologyDescriptionService plugin,
            HeapShare share,
            LongSupplier nanoTime) {
        this.setup = setup;
        this.store = store;
        this.plugin = plugin;
        copied = new BoundedMap<>(share, AbstractDescriptionService.FORGET_AFTER, nanoTime);
        triedRecently = new BoundedMap<>(share, RETRY, nanoTime);
    }

    ServiceSetup setup() {
        return setup;
    }

    TopologyDescriptionService store() {
        return store;
    }

    /** Copies a description. The store logs a failure. */
    void add(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description) {
        copied.remove(topology);
        triedRecently.put(topology, true);
        CompletableFuture<Void> unused =
                store.refreshTopology(context, topology, description).thenRun(() -> copied.put(topology, true));
    }

    /** Copies the description of a running topology from the plugin, if the store may not have it. */
    void catchUp(AuthorizableRequestContext context, TopologyVersion topology) {
        if (!store.isLoaded() || triedRecently.get(topology) != null) {
            return;
        }
        if (store.requiresTopologyPush(context, topology, false) || copied.use(topology) == null) {
            triedRecently.put(topology, true);
            CompletableFuture<Void> unused = plugin.getTopology(context, topology)
                    .thenAccept(found -> found.ifPresentOrElse(
                            description -> add(new MemberContext(context, "", topology), topology, description),
                            () -> copied.put(topology, true)));
        }
    }
}
