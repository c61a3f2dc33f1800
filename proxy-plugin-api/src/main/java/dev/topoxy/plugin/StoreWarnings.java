package dev.topoxy.plugin;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each problem of a {@link TopologyDescriptionStore} at most once a minute. Thread-safe. */
final class StoreWarnings {

    private static final Logger log = LoggerFactory.getLogger(TopologyDescriptionStore.class);

    private final String store;
    private final LongSupplier clock;
    private final ConcurrentHashMap<String, Long> warnedAtMs = new ConcurrentHashMap<>();

    StoreWarnings(Class<?> store, LongSupplier clock) {
        this.store = store.getName();
        this.clock = clock;
    }

    void warn(String problem, Throwable failure) {
        long now = clock.getAsLong();
        Long last = warnedAtMs.get(problem);
        if (last == null || now - last >= TimeUnit.MINUTES.toMillis(1)) {
            warnedAtMs.put(problem, now);
            log.warn("{} {}", store, problem, failure);
        }
    }
}
