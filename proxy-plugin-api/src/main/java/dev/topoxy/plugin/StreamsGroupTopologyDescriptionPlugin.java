package dev.topoxy.plugin;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Stores, forwards or displays the topology descriptions that Kafka Streams applications push. This is the plugin
 * interface of KIP-1331. Most plugins should extend {@link TopologyDescriptionStore} instead, which decides when to
 * request a description and from which member.
 *
 * <p>An implementation needs a public constructor without parameters. After the constructor, the proxy calls
 * {@link #configure} once. It then calls the other methods from many threads at the same time. At the end, it calls
 * {@link #close} once. During each call, the context class loader of the thread is the plugin's class loader.
 *
 * <p>Throw Kafka's {@code ConfigException} from {@link #configure} if a setting is invalid. After any exception
 * there, a gateway exits. A sidecar closes the instance, relays traffic, and tries again with a new instance.
 *
 * <p>To report invalid settings earlier, add the method {@code public static void check(Map<String, ?> configs)}. {@code
 * topoxy check} and a reload of the configuration call it without creating the plugin. It must not use the backend.
 *
 * <p>A topology description ID identifies one version of a group's topology. It is opaque. All proxies of a fleet use
 * the same ID for the same version. The ID changes with the topics or the topology epoch. If an application changes
 * without them, the plugin keeps the first description, as with a broker. A {@link TopologyDescriptionStore} gets the new one.
 *
 * <p>If storing fails with {@code InvalidRequestException}, the client gets {@code INVALID_REQUEST}. After any other
 * exception, a timeout or a null result, it gets {@code STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED}. A {@link
 * TopologyDescriptionStore} then asks again after a backoff. If the description was invalid or too large, it only asks
 * after a restart of the application or a change of topics.
 *
 * <p>Calls for the admin port have the principal {@code Topoxy:admin}.
 */
public interface StreamsGroupTopologyDescriptionPlugin extends Configurable, AutoCloseable {

    /**
     * Returns whether a member should push its topology description. The proxy calls this method on each accepted heartbeat,
     * unless the member's topology is stale. If that member is too old to push, the next one that can is asked. A description
     * that exceeded the size limit of the proxy is not requested again until a new instance joins.
     *
     * <p>This method runs on an event loop that serves many clients. It must not block, and it must return within a few
     * microseconds. If you need a lookup to decide, start it in the background and return false until it completes. An
     * exception has the same effect as false.
     *
     * @param requestContext context of the heartbeat, which identifies the client
     * @param groupId ID of the member's group
     * @param topologyDescriptionId ID of the topology version that the group currently runs
     */
    boolean requiresTopologyPush(AuthorizableRequestContext requestContext, String groupId, Uuid topologyDescriptionId);

    /**
     * Stores a description that a member pushed. Several members may push the same description at the same time. The
     * content is equal if the group and the ID are equal: the proxy first calls {@link #getTopology}, and drops a push that
     * differs from the result. Only if two versions push through different proxies at the same moment can both get here.
     *
     * <p>This method may block for up to the configured timeout. It runs on a small pool of threads.
     *
     * <p>The returned future can fail with these exceptions:
     *
     * <ul>
     *   <li>{@link org.apache.kafka.common.errors.InvalidRequestException} if the content is invalid. The client
     *       receives the error {@code INVALID_REQUEST} with the message of the exception.
     *   <li>{@link TopologyDescriptionTooLargeException} if the description is larger than the plugin accepts.
     *   <li>Any other exception is treated as a failure of the plugin.
     * </ul>
     *
     * @param requestContext context of the push, which identifies the client; see {@link PushContext}
     * @param groupId ID of the member's group
     * @param topologyDescriptionId ID of the topology version that is described
     * @param description immutable description that the member pushed
     * @return future that completes when the description is safely stored
     */
    CompletableFuture<Void> setTopology(
            AuthorizableRequestContext requestContext,
            String groupId,
            Uuid topologyDescriptionId,
            StreamsGroupTopologyDescription description);

    /**
     * Deletes the descriptions of a group that no longer exists. This method must also succeed if nothing is stored for
     * the group. The proxy also calls it before it creates a group, because an earlier group with the same name and
     * topics had the same description ID.
     *
     * <p>After a failure, the proxy calls this method again while members of a group with this ID send heartbeats.
     *
     * <p>The proxy does not call this method for groups that end without being deleted. Let their descriptions expire.
     */
    CompletableFuture<Void> deleteTopology(AuthorizableRequestContext requestContext, String groupId);

    /**
     * Reads a description for a client that describes the group.
     *
     * @param requestContext context of the request, which identifies the client
     * @param groupId ID of the group
     * @param topologyDescriptionId ID of the topology version that the group currently runs
     * @return future with the description, or with null if none is stored under that ID; fails if the description
     *     cannot be read
     */
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> getTopology(
            AuthorizableRequestContext requestContext, String groupId, Uuid topologyDescriptionId);
}
