package dev.topoxy.app.api;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Rounds numbers and times for API responses. An unknown value becomes null, which leaves its field out of the JSON.
 */
final class Numbers {

    private Numbers() {}

    /**
     * Rounds a rate or duration to one decimal, so that small fluctuations do not change the response. Values below
     * 0.05 keep three decimals, so that they are not shown as 0.
     */
    static @Nullable Double rounded(OptionalDouble value) {
        double exact = value.orElse(Double.NaN);
        double factor = exact < 0.05 ? 1_000 : 10;
        return Double.isFinite(exact) ? Math.round(exact * factor) / factor : null;
    }

    static @Nullable Long whole(OptionalDouble value) {
        return value.isPresent() ? Math.round(value.getAsDouble()) : null;
    }

    static @Nullable Integer boxed(OptionalInt value) {
        return value.isPresent() ? value.getAsInt() : null;
    }

    static @Nullable Long boxed(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }

    /**
     * Returns a duration in milliseconds, rounded down to whole seconds. Times derived from offsets are not more
     * precise than that.
     */
    static @Nullable Long millis(Optional<Duration> time) {
        return time.map(known -> known.truncatedTo(ChronoUnit.SECONDS).toMillis())
                .orElse(null);
    }

    static @Nullable Instant seconds(Optional<Instant> time) {
        return time.map(known -> known.truncatedTo(ChronoUnit.SECONDS)).orElse(null);
    }
}
