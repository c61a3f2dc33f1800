package dev.topoxy.filters.support;

import java.time.Instant;
import java.time.InstantSource;

/**
 * The source of time for Topoxy's features, such as deployment reviews and application monitoring. Tests replace it.
 * {@link #instant} is the wall clock, which may jump. Use it for times that people or other proxies see.
 * {@link #nanoTime} is monotonic. Use it to measure durations.
 */
public interface ModelClock extends InstantSource {

    ModelClock SYSTEM = new ModelClock() {
        @Override
        public Instant instant() {
            return Instant.now();
        }

        @Override
        public long millis() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    };

    /**
     * Returns the monotonic time, like {@link System#nanoTime}. Only the difference between two values has a meaning.
     */
    long nanoTime();
}
