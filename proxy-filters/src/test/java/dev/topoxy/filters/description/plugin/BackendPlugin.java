package dev.topoxy.filters.description.plugin;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;

/** A plugin that connects to a backend when it starts. The setting {@code backend} names it. */
public final class BackendPlugin implements StreamsGroupTopologyDescriptionPlugin {

    private static final Map<String, Backend> BACKENDS = new ConcurrentHashMap<>();

    static final class Backend {
        final String name = UUID.randomUUID().toString();
        final Map<String, StreamsGroupTopologyDescription> descriptions = new ConcurrentHashMap<>();
        final AtomicInteger closed = new AtomicInteger();

        /** The result of connecting and of storing. */
        volatile CompletableFuture<Void> response = CompletableFuture.completedFuture(null);

        Backend() {
            BACKENDS.put(name, this);
        }
    }

    private Backend backend = new Backend();

    @Override
    public void configure(Map<String, ?> configs) {
        backend = Optional.ofNullable(BACKENDS.get(String.valueOf(configs.get("backend"))))
                .orElseThrow(() -> new ConfigException("backend is missing"));
        backend.response.join();
    }

    @Override
    public CompletableFuture<Void> setTopology(String groupId, int epoch, StreamsGroupTopologyDescription description) {
        return backend.response.thenRun(() -> backend.descriptions.put(groupId, description));
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String groupId, int epoch) {
        return CompletableFuture.completedFuture(backend.descriptions.get(groupId));
    }

    @Override
    public CompletableFuture<Void> deleteTopology(String groupId) {
        return backend.response.thenRun(() -> backend.descriptions.remove(groupId));
    }

    @Override
    public void close() {
        backend.closed.incrementAndGet();
    }
}
