package dev.topoxy.filters.support;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/**
 * Exponential backoff with jitter. The delay doubles with each attempt, up to a maximum.
 *
 * @param initialMs the delay after the first attempt, in milliseconds
 * @param maxMs the longest delay including jitter, in milliseconds
 * @param jitter the random part of a delay; 0.2 gives 80 to 120 percent of the delay
 * @param random the source of random numbers from 0 to 1
 */
public record Backoff(long initialMs, long maxMs, double jitter, DoubleSupplier random) {

    private static final int MAX_DOUBLINGS = 40;

    public Backoff {
        if (initialMs <= 0 || maxMs < initialMs || !(jitter >= 0 && jitter < 1)) {
            throw new IllegalArgumentException("Invalid backoff: initial " + initialMs + " ms, maximum " + maxMs
                    + " ms, jitter " + jitter + ". Expected 0 < initial <= maximum and 0 <= jitter < 1.");
        }
    }

    public static Backoff of(long initialMs, long maxMs, double jitter) {
        return new Backoff(
                initialMs, maxMs, jitter, () -> ThreadLocalRandom.current().nextDouble());
    }

    /**
     * Returns the delay after an attempt, in milliseconds.
     *
     * @param attempt the number of the attempt; 0 for the first
     */
    public long delayMs(int attempt) {
        double grown = Math.min((double) maxMs, initialMs * Math.pow(2, Math.min(attempt, MAX_DOUBLINGS)));
        double spread = 1 - jitter + 2 * jitter * random.getAsDouble();
        return Math.min(maxMs, (long) (grown * spread));
    }
}
