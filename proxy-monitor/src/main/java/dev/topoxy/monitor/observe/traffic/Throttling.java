package dev.topoxy.monitor.observe.traffic;

import java.time.Duration;
import java.time.Instant;

/**
 * A period in which brokers have delayed the requests of an application, because it exceeded a quota.
 *
 * @param source the client that was delayed last
 * @param until end of the last delay
 * @param delayed for how long within the period at least one connection had to wait
 */
public record Throttling(Operation operation, Failure.Source source, Instant since, Instant until, Duration delayed) {

    /** A longer time without a delay ends a period. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(12);

    /** Returns this period, continued by a delay that has just started. */
    Throttling then(Throttling next) {
        if (next.since.isAfter(until.plus(MAX_PAUSE)) || next.since.isBefore(since)) {
            return next;
        }
        if (!next.until.isAfter(until)) {
            return this;
        }
        Duration more = Duration.between(next.since.isAfter(until) ? next.since : until, next.until);
        return new Throttling(operation, next.source, since, next.until, delayed.plus(more));
    }
}
