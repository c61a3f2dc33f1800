package dev.topoxy.it.health.day;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;

/**
 * The time within which Topoxy must know something. The manual's times are for a proxy that gets the CPU that it needs.
 * So if more than two threads have competed for each core, the time grows with the load, up to twice its length.
 */
final class Deadline {

    private final Instant start = Instant.now();
    private final Duration length;
    private double stretch = 1;

    Deadline(Duration length) {
        this.length = length;
    }

    Instant start() {
        return start;
    }

    Duration elapsed() {
        return Duration.between(start, Instant.now());
    }

    boolean hasPassed() {
        double threadsPerCore = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()
                / Runtime.getRuntime().availableProcessors();
        stretch = Math.max(stretch, Math.min(2, threadsPerCore / 2));
        return elapsed().toMillis() > length.toMillis() * stretch;
    }
}
