package dev.topoxy.filters.client;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the id of the cluster whose descriptions the proxy stores and shows. The relay reports the id of the cluster that
 * it keeps its clients with. Topoxy's own clients report it too, because a proxy may have no clients. The stores and
 * {@link ClusterInUse} read the id here, or are told. Thread-safe, and never blocks.
 */
public final class ProxiedClusterId {

    private volatile @Nullable String id;
    private final AtomicInteger replacements = new AtomicInteger();
    private Consumer<String> listener = any -> {};

    /** Returns the id. Empty until a broker has reported one. */
    public Optional<String> get() {
        return Optional.ofNullable(id);
    }

    /** Accepts an id from a broker. A different id than before means that the cluster has been replaced. */
    public void report(String reported) {
        if (!reported.equals(id)) {
            change(reported);
        }
    }

    private synchronized void change(String reported) {
        if (reported.equals(id)) {
            return;
        }
        if (id != null) {
            replacements.incrementAndGet();
        }
        // The listener comes first, so that no other thread uses a store that has not heard of the new id.
        listener.accept(reported);
        id = reported;
    }

    /** Replaces the listener, which must not block. It gets the current id at once, and then each new one. */
    public synchronized void tell(Consumer<String> next) {
        listener = next;
        get().ifPresent(next);
    }

    int replacements() {
        return replacements.get();
    }
}
