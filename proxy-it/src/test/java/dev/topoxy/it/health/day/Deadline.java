package dev.topoxy.it.health.day;

import java.time.Duration;
import java.time.Instant;

/** The end of the wait for a {@link Claim}. It only keeps a failing day from running forever, and proves no speed. */
final class Deadline {

    private final Instant start = Instant.now();
    private final Duration length;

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
        return elapsed().compareTo(length) > 0;
    }
}
