package dev.topoxy.filters.traffic;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When an instance of an application has been alive, according to the heartbeats that the coordinator has accepted. It
 * shows whether the instance has survived an error.
 *
 * @param clientId the client id of one of its members
 * @param name its name in the list of members. That of its source only identifies it.
 * @param joined when one of its members last joined
 * @param seen its last heartbeat
 * @param steady its latest run of at least {@link #STEADY} without a join
 */
public record InstanceHeartbeats(
        Failure.Source source, String clientId, String name, Instant joined, Instant seen, Optional<Run> steady) {

    /** Longer than an application needs to shut down after an error. */
    public static final Duration STEADY = Duration.ofSeconds(12);

    /** The time from a join to a later heartbeat. */
    public record Run(Instant from, Instant to) {}

    public String instance() {
        return source.instance();
    }

    InstanceHeartbeats seenAt(Instant now, boolean joining) {
        Instant start = joining || now.isBefore(joined) ? now : joined;
        boolean isSteady = !now.isBefore(start.plus(STEADY));
        return new InstanceHeartbeats(source, clientId, name, start, now, isSteady ? Optional.of(new Run(start, now)) : steady);
    }

    InstanceHeartbeats named(String other) {
        return new InstanceHeartbeats(source, clientId, other, joined, seen, steady);
    }

    /** Returns whether this instance was running steadily at the given time, or later. */
    boolean ranUntil(Instant time) {
        return steady.filter(run -> !run.to.isBefore(time)).isPresent();
    }

    /** Returns whether this instance has joined after the given time, and has then run steadily. */
    boolean ranAfter(Instant time) {
        return steady.filter(run -> run.from.isAfter(time)).isPresent();
    }
}
