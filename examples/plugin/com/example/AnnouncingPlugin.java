package com.example;

import dev.topoxy.plugin.TopologyDescriptionStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Stores topology descriptions in memory, and posts a message about each new one to a web hook. */
public final class AnnouncingPlugin extends TopologyDescriptionStore {

    private record Stored(Uuid id, StreamsGroupTopologyDescription description) {}

    private final Map<String, Stored> stored = new ConcurrentHashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
    private URI hook;

    /** Gets the settings of plugin.config. If this method throws a ConfigException, Topoxy does not start and prints its message. */
    @Override
    public void configure(Map<String, ?> configs) {
        Object url = configs.get("announce.url");
        if (url == null) {
            throw new ConfigException("announce.url is missing: set the URL of the web hook");
        }
        hook = URI.create(url.toString());
        super.configure(configs);
    }

    /** The client gets its response when the returned future completes. After a failure, Topoxy asks for the description again. */
    @Override
    protected CompletableFuture<Void> store(
            AuthorizableRequestContext requestContext,
            String groupId,
            Uuid topologyDescriptionId,
            StreamsGroupTopologyDescription description) {
        String text = groupId + " has a new topology with "
                + description.subtopologies().size() + " sub-topologies, pushed by " + requestContext.principal();
        HttpRequest post = HttpRequest.newBuilder(hook)
                .timeout(Duration.ofSeconds(3))
                .header("Content-Type", "text/plain; charset=utf-8")
                .POST(HttpRequest.BodyPublishers.ofString(text))
                .build();
        return http.sendAsync(post, HttpResponse.BodyHandlers.discarding()).thenAccept(response -> {
            if (response.statusCode() >= 300) {
                throw new IllegalStateException(hook + " returned status " + response.statusCode());
            }
            stored.put(groupId, new Stored(topologyDescriptionId, description));
        });
    }

    /** Returns null if there is no description with this id. Topoxy then asks a client for it. */
    @Override
    protected CompletableFuture<StreamsGroupTopologyDescription> load(String groupId, Uuid topologyDescriptionId) {
        Stored found = stored.get(groupId);
        boolean current = found != null && found.id().equals(topologyDescriptionId);
        return CompletableFuture.completedFuture(current ? found.description() : null);
    }

    /** Called when the group was deleted or has been inactive for expiry.ms. */
    @Override
    protected CompletableFuture<Void> remove(String groupId) {
        stored.remove(groupId);
        return CompletableFuture.completedFuture(null);
    }
}
