package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.PluginHistory;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.push.PushRequests;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.topology.TopologyVersion;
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
 * Adds the filters for topology descriptions (KIP-1331) to each client connection of one cluster. It also holds the
 * objects that these filters share, such as the description store or plugin, the settings and the known groups.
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

    /**
     * Creates the filters for a store or plugin that is already running. The caller closes that.
     *
     * @param groups the groups, whose observers must be attached to the same connections
     * @param share the heap share for the state of groups
     * @param nanoTime the clock of the model, like {@link System#nanoTime}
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
    }

    /** Returns the feature that notices groups that were deleted or changed elsewhere. It must see a join before anything holds it back. */
    public Feature restarts() {
        return connection -> List.of(new RestartDetector(this));
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        NativeSupport nativeSupport = nativeSupport();
        DescriptionUpdateFilter updates = new DescriptionUpdateFilter(this, connection, nativeSupport);
        return List.of(
                new PushRequestFilter(this, nativeSupport),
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
     * Handles a push that must not be stored, because its sender is not a member yet.
     *
     * @param inspector gets the description, which fails if the push is invalid or not permitted
     * @return the response, which has an error if the future of the inspector fails
     */
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> inspect(
            StreamsGroupTopologyDescriptionUpdateRequestData request,
            Call call,
            Function<CompletableFuture<StreamsGroupTopologyDescription>, CompletableFuture<Void>> inspector) {
        PushHeader push = PushHeader.of(request);
        return inspector
                .apply(new PushChecks(this)
                        .checkRequest(push, call)
                        .thenApply(allowed -> DescriptionUpdateFilter.detachDescription(request)))
                .handle((inspected, failure) -> failure == null
                        ? new StreamsGroupTopologyDescriptionUpdateResponseData()
                        : PushErrorMapping.respond(push, failure, call, listener));
    }

    /** Returns whether this proxy or the plugin may hold state about the group, which must be deleted with it. */
    boolean remembers(String groupId) {
        return groups.knows(groupId) || service.remembers(groupId);
    }

    /** Forgets a group that a client has deleted, and starts to delete its descriptions. */
    void deleted(String groupId, Call call) {
        forget(groupId, id -> service.deleteTopology(call.context(), id));
    }

    /** Forgets a group that a client wanted to delete, but the broker did not have. The KIP calls no plugin for it. */
    void notFound(String groupId, Call call) {
        forget(groupId, id -> service.deleteHistory(call.context(), id));
    }

    /** Forgets a group that the broker no longer has. Brokers remove empty groups by themselves, so its history stays. */
    void disappeared(String groupId, Call call) {
        forget(groupId, id -> service.retireTopology(call.context(), id));
    }

    private void forget(String groupId, Consumer<String> inService) {
        groups.forget(groupId);
        pushRequests.forget(groupId);
        ofPlugin.ifPresent(history -> history.forget(groupId));
        CompletableFuture<Void> unused =
                CompletableFuture.completedFuture(groupId).thenAccept(inService);
    }

    /** Returns the member that a push names, if the broker has accepted it on the same connection. */
    Optional<AcceptedMembers.MemberOnConnection> member(PushHeader push, Call call) {
        return groups.accepted().find(call.connection().id(), push.groupId(), push.memberId());
    }

    /** Passes a pushed description that has passed all checks to the store or plugin. */
    CompletableFuture<Void> store(
            PushHeader push, TopologyVersion topology, StreamsGroupTopologyDescription description, Call call) {
        var context = new MemberContext(call.context(), push.memberId(), topology);
        return pushRequests
                .store(context, topology, push.memberId(), description)
                .thenRun(() -> ofPlugin.ifPresent(history -> history.stored(topology, description)));
    }

    /**
     * Returns whether a review may take the stored description for that of the running version. A plugin that only has the
     * KIP's interface keeps the first description of a topology, unless it is told otherwise.
     */
    public boolean allowsReviewOfDescriptions() {
        return !service.decidesPushes() || service.refreshes(RefreshMode.AUTO) || service.refreshes(settings.refresh());
    }

    /** Returns the stored descriptions. A custom plugin only has the current one of each group. */
    public TopologyHistory history() {
        return service.history().orElseGet(ofPlugin::orElseThrow);
    }

    public TopologyDescriptionService service() {
        return service;
    }

    public StreamsGroups groups() {
        return groups;
    }

    PushRequests pushRequests() {
        return pushRequests;
    }

    TopologyDescriptionSettings settings() {
        return settings;
    }

    PushListener listener() {
        return listener;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public void clusterIdReported(String clusterId) {
        service.history().ifPresent(history -> history.learnClusterId(clusterId));
    }
}
