package dev.topoxy.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Prints the threads of the Kafka clients that a test class has left open. Such clients keep connecting to ports that
 * later tests use.
 */
final class LeftoverClients {

    private static final Pattern CLIENT_THREAD = Pattern.compile(
            "kafka-(admin-client|producer-network|coordinator-heartbeat)-thread|consumer_background|-StreamThread-");

    /** For clients that are being closed. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final Set<Long> SEEN_THREAD_IDS = ConcurrentHashMap.newKeySet();

    private LeftoverClients() {}

    static void report(String testClass) {
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> CLIENT_THREAD.matcher(thread.getName()).find())
                .filter(thread -> SEEN_THREAD_IDS.add(thread.getId()))
                .toList();
        awaitEnd(threads);
        threads.stream()
                .filter(Thread::isAlive)
                .forEach(thread -> System.out.printf("%s left a client open: %s%n", testClass, thread.getName()));
    }

    private static void awaitEnd(List<Thread> threads) {
        long deadline = System.nanoTime() + GRACE.toNanos();
        try {
            for (Thread thread : threads) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
