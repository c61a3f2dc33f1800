package dev.topoxy.monitor.share.fleet;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time for which this proxy has the facts of all proxies that carry a group. Only within it does the absence of a
 * heartbeat or a commit mean anything.
 *
 * @param from when one of these proxies last resumed after a pause
 * @param to the time of the oldest summary that is still to be followed by another; the present without other proxies
 * @param whyIncomplete why this proxy may have missed facts, as sentences for the user
 */
public record ObservedPeriod(Instant from, Instant to, Optional<String> whyIncomplete) {

    /** Returns the period of a proxy that has missed nothing. */
    public static ObservedPeriod until(Instant now) {
        return new ObservedPeriod(Instant.EPOCH, now, Optional.empty());
    }

    public boolean isComplete() {
        return whyIncomplete.isEmpty();
    }

    /** Returns whether the facts of all proxies up to a time have arrived. */
    public boolean includes(Instant time) {
        return !time.isAfter(to);
    }

    /** Returns how much of this period lies after a time. */
    public Duration since(Instant time) {
        Duration observed = Duration.between(time.isAfter(from) ? time : from, to);
        return observed.isNegative() ? Duration.ZERO : observed;
    }
}
