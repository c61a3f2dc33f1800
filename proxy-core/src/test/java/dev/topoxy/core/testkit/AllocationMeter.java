package dev.topoxy.core.testkit;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Limits how many bytes a test may allocate on the heap, including garbage. */
public final class AllocationMeter {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int TRIES = 3;

    private AllocationMeter() {}

    /**
     * Fails if the task allocates more than the limit, whether it succeeds or throws an exception of the expected type.
     * A task that exceeds the limit is repeated, because loading a class for the first time also allocates memory.
     */
    public static void assertTakesAtMost(long limit, Class<? extends RuntimeException> expected, Runnable work) {
        long taken = bytesOf(expected, work);
        for (int i = 1; i < TRIES && taken > limit; i++) {
            taken = bytesOf(expected, work);
        }
        if (taken > limit) {
            throw new AssertionError("Allocated " + taken + " bytes, but at most " + limit + " are allowed");
        }
    }

    private static long bytesOf(Class<? extends RuntimeException> expected, Runnable work) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            work.run();
        } catch (RuntimeException e) {
            if (!expected.isInstance(e)) {
                throw e;
            }
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
