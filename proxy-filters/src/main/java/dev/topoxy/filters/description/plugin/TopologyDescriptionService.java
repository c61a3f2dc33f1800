package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The interface through which filters store, read and delete topology descriptions, whichever description store or
 * plugin is configured. No method throws or blocks, regardless of the plugin's behavior. Every future completes within
 * the plugin timeout. Methods are called on event loops, and futures may complete on any thread.
 */
public interface TopologyDescriptionService extends AutoCloseable {

    /** Records that the broker accepted a heartbeat of a member, so the group is alive. */
    void groupSeen(String groupId);

    /** Returns whether a description is needed, at a heartbeat of a member that runs this topology. */
    PushNeed pushNeed(AuthorizableRequestContext context, TopologyVersion topology);

    /**
     * Returns whether the plugin has the KIP's interface, and so has its own backoff. It must then get {@link #pushNeed} for
     * every heartbeat, and each NEEDED is a request for one push.
     */
    default boolean decidesPushes() {
        return false;
    }

    /** Returns the timeout and backoff for the requests that the proxy decides on. */
    default StoreSettings pushSettings() {
        return StoreSettings.DEFAULTS;
    }

    /**
     * Passes a pushed description to the plugin.
     *
     * @return a future that fails with an {@link org.apache.kafka.common.errors.ApiException}, whose error code and
     *     message are returned to the client: INVALID_REQUEST or STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED
     */
    CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description);

    /** Returns whether each new instance is asked, so that the stored description follows all changes of an application. */
    default boolean refreshes(RefreshMode mode) {
        return mode != RefreshMode.NEVER;
    }

    /**
     * Stores the description of a new instance, which the plugin has not asked for. Does nothing if it is already stored.
     *
     * @return a future that fails like that of {@link #setTopology}
     */
    CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description);

    /** Returns the id under which a plugin has the newest description of a topology. */
    default Uuid descriptionId(TopologyVersion topology) {
        return topology.id();
    }

    /** Returns whether the plugin has started, or the store has been read. Until then, nobody knows what is stored. */
    default boolean isLoaded() {
        return true;
    }

    /** Returns why the store or plugin cannot be used, if that is known, as a sentence for the operator. */
    default Optional<String> outage() {
        return Optional.empty();
    }

    /**
     * Returns the versions of the groups, for users to look at. It may lag behind a plugin, so only {@link #getTopology} and
     * {@link #storedDigest} tell what is stored.
     */
    default Optional<TopologyHistory> history() {
        return Optional.empty();
    }

    /**
     * Returns the description that the plugin has stored for that version. The future fails if the plugin fails or
     * returns null instead of a future.
     */
    CompletableFuture<Optional<StreamsGroupTopologyDescription>> getTopology(
            AuthorizableRequestContext context, TopologyVersion topology);

    /**
     * Returns the {@link DescriptionDigest} of the description that is stored for that version. The built-in stores know
     * it without reading the description. The future fails like that of {@link #getTopology}.
     */
    default CompletableFuture<Optional<String>> storedDigest(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return getTopology(context, topology).thenApply(stored -> stored.map(DescriptionDigest::of));
    }

    /** Like {@link #storedDigest}, to decide whether a member is asked. After a failure, the lookup is repeated later. */
    default CompletableFuture<Optional<String>> lookUp(AuthorizableRequestContext context, TopologyVersion topology) {
        return storedDigest(context, topology);
    }

    /**
     * Returns whether the plugin may hold state about the group, such as its description or a rejected push. Returns
     * true if only a call to the plugin could determine that.
     */
    default boolean remembers(String groupId) {
        return true;
    }

    /** Deletes the description of a deleted group. The plugin may not know the group. */
    CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId);

    /** Deletes the history of a group that a client wanted to delete, but the broker no longer had. Calls no plugin. */
    default void deleteHistory(AuthorizableRequestContext context, String groupId) {}

    /**
     * Ends the description of a group that the broker no longer has, although no client was seen to delete it. Plugins
     * delete it. The built-in stores keep it in the group's history.
     */
    default CompletableFuture<Void> retireTopology(AuthorizableRequestContext context, String groupId) {
        return deleteTopology(context, groupId);
    }

    /** Closes the plugin and fails all pending calls. */
    @Override
    void close();
}
