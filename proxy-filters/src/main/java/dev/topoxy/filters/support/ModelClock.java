package dev.topoxy.filters.support;

import java.time.Instant;
import java.time.InstantSource;

/** The two times of a process. {@link #instant} is for people and for other proxies, and may jump. */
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
