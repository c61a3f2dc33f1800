package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.PluginHistory;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.push.PushReason;
import dev.topoxy.filters.description.push.PushRequests;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroups;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Adds the filters for topology descriptions (KIP-1331) to each client connection of one cluster. This class also holds
 * the objects that these filters share, such as the description store or plugin, the settings and the known groups.
 * Thread-safe.
 */
public final class TopologyDescriptionFilters implements Feature {
    private final TopologyDescriptionService service;
    private final TopologyDescriptionSettings settings;
    private final StreamsGroups groups;
    private final PushListener listener;
    private final LongSupplier nanoTime;
    private final PushRequests pushRequests;
    private final Optional<PluginHistory> ofPlugin;
    private final PushDispatcher dispatcher;
    private final NewTopologyDetector newTopologies;
    private final AbortedCanaries canaries;

    /**
     * Creates the filters for a description store or plugin that is already running. The caller remains responsible for
     * closing the service.
     *
     * @param groups the known streams groups. The caller must attach the observers that update these groups to the same
     *     connections as the filters.
     * @param share the bounded part of the heap that holds the state of groups
     * @param nanoTime a monotonic clock like {@link System#nanoTime}
     */
    public TopologyDescriptionFilters(
            TopologyDescriptionService service,
            TopologyDescriptionSettings settings,
            StreamsGroups groups,
            PushListener listener,
            HeapShare share,
            LongSupplier nanoTime) {
        this.service = service;
        this.settings = settings;
        this.groups = groups;
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.pushRequests = new PushRequests(service, groups, settings.refresh(), share, nanoTime);
        this.ofPlugin = service.history().isPresent()
                ? Optional.empty()
                : Optional.of(new PluginHistory(service, groups, share, nanoTime));
        this.canaries = new AbortedCanaries(service, pushRequests, share, nanoTime);
        this.dispatcher = new PushDispatcher(service, settings, groups, pushRequests, canaries, listener, ofPlugin);
        this.newTopologies = new NewTopologyDetector(this, share);
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        NativeSupport nativeSupport = nativeSupport();
        OpenPushRequests open = new OpenPushRequests();
        DescriptionUpdateFilter updates = new DescriptionUpdateFilter(dispatcher, connection, nativeSupport, open);
        return List.of(
                new PushRequestFilter(this, nativeSupport, open),
                newTopologies,
                new HeartbeatFilter(),
                updates,
                new DescribeFilter(this, nativeSupport, updates),
                new DeleteGroupsFilter(this));
    }

    /** Returns a new object that finds out for one connection whether its broker serves descriptions. */
    public NativeSupport nativeSupport() {
        return new NativeSupport(settings.nativeMode(), nanoTime);
    }

    /**
     * Returns whether the proxy leaves descriptions to the broker alone. A plugin for Kafka 4.4 gets no copies, because
     * the brokers may run the same plugin with the same database.
     */
    public boolean staysOut(NativeSupport.Server server) {
        return server == NativeSupport.Server.ONLY_BROKER
                || (server == NativeSupport.Server.BROKER && service.kind() == PluginKind.KAFKA_4_4);
    }

    /** Counts and logs that the response to a heartbeat asks a member for its description. */
    public void pushRequested(PushReason reason, String groupId, Call call) {
        listener.pushRequested();
        PushRequestLog.log(reason, groupId, call);
    }

    /**
     * Checks a pushed description and passes it to the inspector instead of storing it. Used when the sender is not a
     * member of the group yet.
     *
     * @param inspector receives a future with the description. That future fails if the push is invalid or not
     *     authorized.
     * @return the response for the client. It has an error if the future that the inspector returns fails.
     */
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> inspect(
            StreamsGroupTopologyDescriptionUpdateRequestData request,
            Call call,
            Function<CompletableFuture<StreamsGroupTopologyDescription>, CompletableFuture<Void>> inspector) {
        return dispatcher.inspect(request, call, inspector);
    }

    /**
     * Returns whether this proxy or the plugin may hold state about the group. That state must be deleted when the
     * group is deleted.
     */
    boolean remembers(String groupId) {
        return groups.knows(groupId) || service.remembers(groupId);
    }

    /** Forgets a group that a client has deleted, and starts to delete its descriptions. */
    void deleted(String groupId, Call call) {
        forget(groupId, id -> service.deleteTopology(call.context(), id));
    }

    /**
     * Forgets a group for which DeleteGroups returned GROUP_ID_NOT_FOUND. A built-in description store deletes the
     * group's history. A plugin is not called, because KIP-1331 has no call for this case.
     */
    void notFound(String groupId, Call call) {
        forget(groupId, id -> service.deleteHistory(call.context(), id));
    }

    /**
     * Forgets the members and the topology of a group that the broker no longer has. The store or plugin is not called.
     */
    void disappeared(String groupId) {
        groups.forget(groupId);
        ofPlugin.ifPresent(history -> history.forget(groupId));
    }

    private void forget(String groupId, Consumer<String> inService) {
        disappeared(groupId);
        pushRequests.forget(groupId);
        CompletableFuture<Void> unused =
                CompletableFuture.completedFuture(groupId).thenAccept(inService);
    }

    /** Returns whether the stored description changes with a new version that keeps the topics. */
    public boolean followsVersions() {
        return service.kind().followsVersions(settings.refresh());
    }

    /**
     * Returns the stored descriptions. For a custom plugin, the history has only the current description of each group.
     */
    public TopologyHistory history() {
        return service.history().orElseGet(ofPlugin::orElseThrow);
    }

    public TopologyDescriptionService service() {
        return service;
    }

    public StreamsGroups groups() {
        return groups;
    }

    AbortedCanaries canaries() {
        return canaries;
    }

    PushRequests pushRequests() {
        return pushRequests;
    }

    TopologyDescriptionSettings settings() {
        return settings;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }
}
