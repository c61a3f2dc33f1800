package dev.topoxy.monitor.observe.offset;

import java.time.Instant;
import java.util.Optional;

/**
 * One moment, read from both the monotonic clock and the wall clock, which converts times between them. Offsets are
 * tracked with milliseconds of the monotonic clock, and converted only for a snapshot. So a change of the wall clock
 * changes no duration.
 *
 * @param millis the time on the steady clock
 */
public record ClockReading(long millis, Instant wall) {

    /** The time of what has not happened. It is far enough in the past to be old by any measure. */
    public static final long NEVER = -1_000_000_000_000L;

    public Instant toInstant(long time) {
        return wall.minusMillis(millis - time);
    }

    /** Returns a time on the wall clock, or empty for {@link #NEVER}. */
    public Optional<Instant> toOptional(long time) {
        return time == NEVER ? Optional.empty() : Optional.of(toInstant(time));
    }

    /** Returns a time on the steady clock, or {@link #NEVER} if there is none. */
    public long toMillis(Optional<Instant> time) {
        return time.isPresent() ? toMillis(time.get()) : NEVER;
    }

    public long toMillis(Instant time) {
        return Math.max(NEVER, millis - Math.max(0, wall.toEpochMilli() - time.toEpochMilli()));
    }
}
