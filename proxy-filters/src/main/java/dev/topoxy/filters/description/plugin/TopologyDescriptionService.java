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
 *
 * <p>A push is the request in which a member of a streams group sends its description (KIP-1331).
 */
public interface TopologyDescriptionService extends AutoCloseable {

    /** Records that the broker accepted a heartbeat of a member, so the group is alive. */
    void groupSeen(String groupId);

    /**
     * Returns whether the description of this topology is needed. Called for the heartbeats of members that run the
     * topology.
     */
    PushNeed pushNeed(AuthorizableRequestContext context, TopologyVersion topology);

    /**
     * Returns whether the plugin implements the interface of KIP-1331, and so decides about pushes with its own
     * backoff. If true, {@link #pushNeed} must be called for every heartbeat, and each NEEDED result requests one push.
     */
    default boolean decidesPushes() {
        return false;
    }

    /** Returns the timeout and backoff that apply when the proxy, not the plugin, decides to ask for a description. */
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

    /**
     * Returns whether each new application instance is asked for its description, so that the stored description
     * follows all changes of the application.
     */
    default boolean refreshes(RefreshMode mode) {
        return mode != RefreshMode.NEVER;
    }

    /**
     * Stores a description that the proxy, not the plugin, has requested from a new application instance. Does nothing
     * if the same description is already stored.
     *
     * @return a future that fails like that of {@link #setTopology}
     */
    CompletableFuture<Void> refreshTopology(
            AuthorizableRequestContext context, TopologyVersion topology, StreamsGroupTopologyDescription description);

    /** Returns the id under which a plugin has the newest description of a topology. */
    default Uuid descriptionId(TopologyVersion topology) {
        return topology.id();
    }

    /**
     * Returns whether the plugin has started, or the description store has read its existing data. Until then, the
     * proxy does not know which descriptions are stored.
     */
    default boolean isLoaded() {
        return true;
    }

    /**
     * Returns a sentence for the operator that says why the description store or plugin is unavailable. Returns empty
     * if no outage is known.
     */
    default Optional<String> outage() {
        return Optional.empty();
    }

    /**
     * Returns the history of each group's descriptions, for display to users. The history may lag behind a plugin, so
     * use {@link #getTopology} or {@link #storedDigest} to find out what is stored.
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
     * Returns the {@link DescriptionDigest} of the description that is stored for that version. The built-in
     * description stores know the digest without reading the description. The future fails like that of
     * {@link #getTopology}.
     */
    default CompletableFuture<Optional<String>> storedDigest(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return getTopology(context, topology).thenApply(stored -> stored.map(DescriptionDigest::of));
    }

    /**
     * Like {@link #storedDigest}, but used to decide whether to ask a member for its description. If the future fails,
     * the caller repeats the lookup later.
     */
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

    /**
     * Deletes the history of a group for which DeleteGroups returned GROUP_ID_NOT_FOUND. Only the built-in description
     * stores do this. Plugins are not called.
     */
    default void deleteHistory(AuthorizableRequestContext context, String groupId) {}

    /**
     * Stops serving the description of a group that has disappeared from the broker without a DeleteGroups request
     * through this proxy. Plugins delete the description. The built-in description stores keep it in the group's
     * history.
     */
    default CompletableFuture<Void> retireTopology(AuthorizableRequestContext context, String groupId) {
        return deleteTopology(context, groupId);
    }

    /** Closes the plugin and fails all pending calls. */
    @Override
    void close();
}
