package dev.topoxy.app.startup;

import java.lang.management.ManagementFactory;

/**
 * Makes resident memory follow the heap that is in use. The serial collector of Java 17 collects the old generation
 * whenever that has grown. Newer versions let garbage fill it up to the maximum heap first. Not thread-safe.
 */
final class HeapGrowth {
    /** The size in bytes up to which the heap may always grow. */
    private static final long SMALL = 32 << 20;

    private final Runtime runtime = Runtime.getRuntime();
    private long limit = Math.max(SMALL, runtime.totalMemory());

    /** Collects garbage if the heap has outgrown what the last collection left. Called regularly. */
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
