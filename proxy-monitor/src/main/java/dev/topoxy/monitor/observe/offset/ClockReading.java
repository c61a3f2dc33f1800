package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Optional;

/**
 * The same moment on the monotonic clock and on the wall clock. This pair is used to convert times between the two
 * clocks. Offsets are tracked with times in milliseconds of the monotonic clock, and these times are only converted for
 * a snapshot. So a jump of the wall clock does not change any duration.
 *
 * @param millis the time on the monotonic clock
 */
public record ClockReading(long millis, Instant wall) {

    /**
     * Stands for the time of an event that has not happened. It is so far in the past that every timeout has expired.
     */
    public static final long NEVER = -1_000_000_000_000L;

    public Instant toInstant(long time) {
        return wall.minusMillis(millis - time);
    }

    /** Returns a time on the wall clock, or empty for {@link #NEVER}. */
    public Optional<Instant> toOptional(long time) {
        return time == NEVER ? Optional.empty() : Optional.of(toInstant(time));
    }

    /** Returns a time on the monotonic clock, or {@link #NEVER} if there is none. */
    public long toMillis(Optional<Instant> time) {
        return time.isPresent() ? toMillis(time.get()) : NEVER;
    }

    public long toMillis(Instant time) {
        return Math.max(NEVER, millis - Math.max(0, wall.toEpochMilli() - time.toEpochMilli()));
    }
}
