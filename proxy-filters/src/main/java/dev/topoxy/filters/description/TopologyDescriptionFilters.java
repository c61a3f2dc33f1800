package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.ChangedTopologyHandler;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.plugin.DescriptionServices;
import dev.topoxy.filters.description.plugin.PluginListener;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.group.HeartbeatListener;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Creates the filters that serve topology descriptions for one cluster. Owns the plugin and the state of the groups,
 * which the filters of all connections share. Thread-safe.
 */
public final class TopologyDescriptionFilters implements Feature, AutoCloseable {

    private final TopologyDescriptionService plugin;
    private final TopologyDescriptionSettings settings;
    private final TopologyListener listener;
    private final LongSupplier nanoTime;
    private final GroupRegistry groups;
    private final RollingDeployments deployments;
    private final ChangedTopologyHandler changes;
    private final DescriptionMemory responseMemory;

    /** Creates the filters for a plugin that is already running, without deployments of changed topologies. */
    public TopologyDescriptionFilters(TopologyDescriptionService plugin, TopologyDescriptionSettings settings) {
        this(
                plugin,
                settings,
                TopologyChangeSettings.OFF,
                TopologyListener.NONE,
                HeapShare.of(HeapOwner.RESPONSES),
                System::nanoTime,
                InstantSource.system());
    }

    /**
     * Creates the filters for a plugin that is already running.
     *
     * @param plugin service that calls the plugin; closed with this object
     * @param settings settings for the filters; those for the plugin are ignored
     * @param changes settings for deploying changed topologies
     * @param listener listener for pushes
     * @param responses heap share for descriptions in responses, and for responses to waiting members
     * @param nanoTime clock like {@link System#nanoTime}
     * @param clock clock for times that are displayed
     */
    public TopologyDescriptionFilters(
            TopologyDescriptionService plugin,
            TopologyDescriptionSettings settings,
            TopologyChangeSettings changes,
            TopologyListener listener,
            HeapShare responses,
            LongSupplier nanoTime,
            InstantSource clock) {
        HeapShare groupShare = HeapShare.of(HeapOwner.GROUPS);
        this.plugin = plugin;
        this.settings = settings;
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.groups = new GroupRegistry(groupShare, nanoTime, clock);
        this.deployments = new RollingDeployments(changes, groupShare, nanoTime, clock);
        this.changes = new ChangedTopologyHandler(deployments, groups, plugin, responses);
        this.responseMemory = new DescriptionMemory(responses);
    }

    /**
     * Loads and starts the configured plugin. Optionally also sends the stored descriptions to a data
     * catalog.
     *
     * @param clusterName name of the cluster in the configuration
     * @param bootstrapServers bootstrap servers of the cluster as comma-separated {@code host:port} pairs, for stores
     *     that keep their data in the cluster
     * @param changes settings for deploying changed topologies
     * @param openLineage settings for the data catalog; empty if there is none
     * @param pluginCalls listener for calls to the plugin
     * @param pushes listener for pushes
     * @throws PluginLoadException if the plugin does not exist or cannot be started with these settings
     */
    public static TopologyDescriptionFilters create(
            String clusterName,
            String bootstrapServers,
            TopologyDescriptionSettings settings,
            TopologyChangeSettings changes,
            Optional<OpenLineageSettings> openLineage,
            PluginListener pluginCalls,
            TopologyListener pushes,
            HeapShare storeShare,
            HeapShare groupShare)
            throws PluginLoadException {
        TopologyDescriptionService plugin = DescriptionServices.open(
                clusterName, bootstrapServers, settings, openLineage, pluginCalls, storeShare, groupShare);
        return new TopologyDescriptionFilters(
                plugin,
                settings,
                changes,
                pushes,
                HeapShare.of(HeapOwner.RESPONSES),
                System::nanoTime,
                InstantSource.system());
    }

    /** Returns the filters for one connection. They share what they learn about the connection and its broker. */
    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return filters(connection, HeartbeatListener.NONE);
    }

    /** Returns a factory for the same filters, which also pass the heartbeats of streams groups to a listener. */
    public Feature withListener(HeartbeatListener heartbeats) {
        return connection -> filters(connection, heartbeats);
    }

    private List<Filter<?, ?>> filters(ClientConnection connection, HeartbeatListener heartbeats) {
        NativeSupport broker = new NativeSupport(settings.nativeMode(), nanoTime);
        AcceptedMembers members = groups.newConnection();
        DescriptionUpdateFilter updates = new DescriptionUpdateFilter(this, connection, broker, members, changes);
        return List.of(
                new HeartbeatFilter(this, broker, members, changes, heartbeats),
                updates,
                new DescribeFilter(this, broker, updates),
                new DeleteGroupsFilter(this));
    }

    /**
     * Returns whether this proxy or the plugin may hold state about the group. That state must be deleted with the
     * group.
     */
    boolean remembers(String groupId) {
        return groups.knows(groupId) || plugin.remembers(groupId);
    }

    /**
     * Forgets a group that the broker no longer has, and starts to delete its description. Does not wait for the
     * deletion.
     */
    void forget(String groupId, Call call) {
        groups.forget(groupId);
        CompletableFuture<Void> unused =
                CompletableFuture.completedFuture(groupId).thenCompose(id -> plugin.deleteTopology(call.context(), id));
    }

    /** Returns whether the settings and the plugin allow replacing the stored description of a topology. */
    boolean refreshesDescriptions() {
        return settings.refresh() == RefreshMode.ON_RESTART && plugin.canRefresh();
    }

    /** Returns whether the plugin knows its descriptions. After startup, a store may still be reading them. */
    boolean isLoaded() {
        return plugin.history().map(TopologyHistory::isLoaded).orElse(true);
    }

    /** Returns the stored history of the groups, if the plugin is a store that provides it. */
    public Optional<TopologyHistory> history() {
        return plugin.history();
    }

    /** Returns the state of the groups as learned from the requests of their members. */
    public GroupRegistry groups() {
        return groups;
    }

    /** Returns the deployments of changed topologies that are in progress or have failed. */
    public RollingDeployments deployments() {
        return deployments;
    }

    TopologyDescriptionService plugin() {
        return plugin;
    }

    TopologyDescriptionSettings settings() {
        return settings;
    }

    TopologyListener listener() {
        return listener;
    }

    /** Returns the heap for descriptions in responses. */
    DescriptionMemory responseMemory() {
        return responseMemory;
    }

    /** Returns the time of the clock that {@link #groups()} also uses, as {@link System#nanoTime}. */
    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** Closes the plugin. */
    @Override
    public void close() {
        plugin.close();
    }
}
