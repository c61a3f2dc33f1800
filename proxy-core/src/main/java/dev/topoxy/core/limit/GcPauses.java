package dev.topoxy.core.limit;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long the garbage collector has paused the process, for the {@link Throttle}. The value is the total
 * pause time in milliseconds, minus 5 ms for each collection. It therefore grows with long pauses and shrinks with
 * short pauses. Only the difference between two values is meaningful. Not thread-safe.
 */
public final class GcPauses implements LongSupplier {

    /** A collection that finds little live data takes less time than this, and clients do not notice such a pause. */
    private static final int HARMLESS_MS = 5;

    /**
     * The collectors' management beans. They are loaded in the background on first use, because loading takes longer
     * than an event loop may block.
     */
    private @Nullable CompletableFuture<List<GarbageCollectorMXBean>> collectors;

    @Override
    public long getAsLong() {
        if (collectors == null) {
            collectors = CompletableFuture.supplyAsync(GcPauses::pausingCollectors);
        }
        long total = 0;
        for (GarbageCollectorMXBean collector : collectors.getNow(List.of())) {
            total += collector.getCollectionTime() - HARMLESS_MS * collector.getCollectionCount();
        }
        return total;
    }

    /**
     * Returns the collectors that pause the process. Omits the beans whose names end in "Cycles", in which ZGC and
     * Shenandoah report their concurrent work.
     */
    public static List<GarbageCollectorMXBean> pausingCollectors() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .toList();
    }
}
