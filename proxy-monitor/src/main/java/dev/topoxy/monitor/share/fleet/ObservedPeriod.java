package dev.topoxy.monitor.share.fleet;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The period for which this proxy has the observations of all proxies that relay a group. Within this period, a missing
 * heartbeat or commit proves that the application did not send it. Outside of this period, the proxies may just have
 * missed it.
 *
 * @param from when one of these proxies last resumed after a pause
 * @param to the time up to which all running proxies have reported their observations; the current time if there are no
 *     other proxies
 * @param readLateAt when one of these proxies last read responses that had waited for the end of a stall
 * @param whyIncomplete why this proxy may have missed observations, as sentences for the user
 */
public record ObservedPeriod(Instant from, Instant to, Instant readLateAt, Optional<String> whyIncomplete) {

    /** Creates a period in which no response was read late. */
    public ObservedPeriod(Instant from, Instant to, Optional<String> whyIncomplete) {
        this(from, to, Instant.EPOCH, whyIncomplete);
    }

    /** Returns the period of a proxy that has missed nothing. */
    public static ObservedPeriod until(Instant now) {
        return new ObservedPeriod(Instant.EPOCH, now, Optional.empty());
    }

    public boolean isComplete() {
        return whyIncomplete.isEmpty();
    }

    /** Returns whether the observations of all proxies up to a time have arrived. */
    public boolean includes(Instant time) {
        return !time.isAfter(to);
    }

    /** Returns how much of this period lies after a time. */
    public Duration since(Instant time) {
        Duration observed = Duration.between(time.isAfter(from) ? time : from, to);
        return observed.isNegative() ? Duration.ZERO : observed;
    }
}
