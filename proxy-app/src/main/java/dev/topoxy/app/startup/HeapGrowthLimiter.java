package dev.topoxy.app.startup;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Optional;

/**
 * Triggers a full garbage collection before garbage fills the old generation, so that the resident memory of the
 * process stays close to the heap in use. The serial collector would wait for too long, for two reasons:
 *
 * <ul>
 *   <li>The default options make the old generation much larger than its content, because Java derives the size of the
 *       young generation from it. The spare part costs no memory while it stays unused.
 *   <li>After Java 17, the collector lets garbage expand the old generation up to the maximum heap.
 * </ul>
 *
 * <p>This class does nothing with other collectors.
 */
final class HeapGrowthLimiter {

    /** The size in bytes up to which the heap may always grow. */
    private static final long SMALL = 32 << 20;

    /** The old generation may hold this multiple of what the last full collection has left, as by Java's default. */
    private static final double GROWTH = 5.0 / 3;

    private final Runtime runtime = Runtime.getRuntime();

    /** A heap that has not grown beyond its size at the start is left alone, because the user may have chosen it. */
    private final long allowedHeap = Math.max(SMALL, runtime.totalMemory());

    /** Collects garbage if the old generation has grown too much. Called regularly. */
    void check() {
        if (runtime.totalMemory() > allowedHeap
                && SerialCollector.OLD_GENERATION
                        .filter(HeapGrowthLimiter::hasGrown)
                        .isPresent()) {
            System.gc();
        }
    }

    private static boolean hasGrown(MemoryPoolMXBean old) {
        return old.getUsage().getUsed() > GROWTH * old.getCollectionUsage().getUsed();
    }

    /** Loads Java's management classes on first use, so that a small proxy does without them. */
    private static final class SerialCollector {
        static final Optional<MemoryPoolMXBean> OLD_GENERATION = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen"))
                .findAny();
    }
}
