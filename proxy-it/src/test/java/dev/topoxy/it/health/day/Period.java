package dev.topoxy.it.health.day;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A time span that begins when it is created, and lasts until it is ended. Thread-safe. */
final class Period {

    private final Instant from = Instant.now();
    private volatile Optional<Instant> until = Optional.empty();

    static Period lasting(Duration length) {
        Period period = new Period();
        period.until = Optional.of(period.from.plus(length));
        return period;
    }

    void end() {
        until = until.or(() -> Optional.of(Instant.now()));
    }

    Instant from() {
        return from;
    }

    Instant until() {
        return until.orElseGet(Instant::now);
    }

    boolean goesOn() {
        return until.isEmpty();
    }

    boolean overlaps(Instant first, Instant last) {
        return !from.isAfter(last) && !until().isBefore(first);
    }
}
