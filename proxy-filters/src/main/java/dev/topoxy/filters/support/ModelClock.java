package dev.topoxy.filters.support;

import java.time.Instant;
import java.time.InstantSource;

/**
 * The source of time for the coordinator and the monitor, which tests replace. It has two clocks. {@link #instant} is
 * the wall clock, for people and other proxies, and may jump. {@link #nanoTime} is steady, for measuring durations.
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

    /** Returns the steady time, like {@link System#nanoTime}. Only differences have a meaning. */
    long nanoTime();
}
