package dev.topoxy.app.startup;

import java.lang.management.ManagementFactory;

/**
 * Triggers a garbage collection when the heap has grown, so that the resident memory of the process stays close to the
 * heap in use. The serial collector of Java 17 does that by itself. In newer Java versions, the serial collector first
 * lets garbage fill the old generation up to the maximum heap. This class does nothing with other collectors. Not
 * thread-safe.
 */
final class HeapGrowthLimiter {
    /** The size in bytes up to which the heap may always grow. */
    private static final long SMALL = 32 << 20;

    private final Runtime runtime = Runtime.getRuntime();
    private long limit = Math.max(SMALL, runtime.totalMemory());

    /**
     * Collects garbage if the heap has grown beyond its size after the last such collection, and beyond twice the
     * memory that was in use then. Called regularly.
     */
    void check() {
        if (runtime.totalMemory() > limit && Runtime.version().feature() > 17 && isCollectorSerial()) {
            System.gc();
            long size = runtime.totalMemory();
            limit = Math.max(Math.max(SMALL, size), 2 * (size - runtime.freeMemory()));
        }
    }

    private static boolean isCollectorSerial() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().equals("MarkSweepCompact"));
    }
}
