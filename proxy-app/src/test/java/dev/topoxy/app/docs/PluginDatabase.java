package dev.topoxy.app.docs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.jspecify.annotations.Nullable;

/** Where a plugin keeps the descriptions of one group, by their id or epoch. */
final class PluginDatabase {
    private final Map<Object, StreamsGroupTopologyDescription> rows = new HashMap<>();
    private boolean isDamaged;

    boolean has(Object key) {
        return rows.containsKey(key);
    }

    CompletableFuture<Void> write(Object key, StreamsGroupTopologyDescription description) {
        rows.put(key, description);
        isDamaged = false;
        return completedFuture(null);
    }

    CompletableFuture<@Nullable StreamsGroupTopologyDescription> read(Object key) {
        return isDamaged ? failedFuture(new IOException("damaged")) : completedFuture(rows.get(key));
    }

    CompletableFuture<Void> delete() {
        lose();
        return completedFuture(null);
    }

    void lose() {
        rows.clear();
    }

    /** Makes reads fail until the next write. */
    void damage() {
        isDamaged = true;
    }
}
