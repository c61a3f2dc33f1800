package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Gives each kind of description store or plugin the same interface. Only {@link TopologyDescriptionService} calls it.
 * No method blocks, regardless of the plugin's behavior. Every future completes within the plugin timeout, on any
 * thread, and fails with the plugin's own exception.
 *
 * <p>{@code KipPluginAdapter} calls a plugin with the KIP's interface, {@code KafkaPluginAdapter} one with Kafka 4.4's,
 * and {@code BuiltInStoreAdapter} a built-in store. {@code PluginCalls} has the threads and the timeout of the calls.
 */
public interface PluginAdapter extends AutoCloseable {

    PluginKind kind();

    /** Records that the broker accepted a heartbeat of a member, so the group is alive. */
    void groupSeen(String groupId);

    /**
     * Returns whether the description is needed. Called for the heartbeats of members that run the topology. The future
     * never fails, and completes within {@link PushDecisions#MAX_WAIT}.
     */
    CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology);

    /**
     * Stores a description.
     *
     * @param isRefresh whether the plugin may have a description already, and is only to be called if that must change
     */
    CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean isRefresh);

    /** Reads the description of a topology. */
    CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
            AuthorizableRequestContext context, TopologyVersion topology);

    /** Deletes all descriptions of a group. The plugin may not know the group. */
    CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId);

    /** Like {@link #delete}, but a built-in store keeps the descriptions in the group's history. */
    default CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        return delete(context, groupId);
    }

    /** Returns the history that a built-in store keeps. */
    default Optional<TopologyHistory> history() {
        return Optional.empty();
    }

    /** Returns whether anything may be stored about the group. Returns true if only a call to a plugin could tell. */
    default boolean remembers(String groupId) {
        return true;
    }

    /** Returns a sentence for the operator that says why the store or plugin is unavailable, if that is known. */
    default Optional<String> outage() {
        return history().flatMap(TopologyHistory::outage);
    }

    /** Returns the timeout and backoff that apply when the proxy, not the plugin, decides to ask for a description. */
    default StoreSettings pushSettings() {
        return StoreSettings.DEFAULTS;
    }

    /** Returns the id under which a plugin has the newest description of a topology. */
    default Uuid descriptionId(TopologyVersion topology) {
        return topology.id();
    }

    /** Closes the plugin and fails all pending calls. */
    @Override
    void close();
}
