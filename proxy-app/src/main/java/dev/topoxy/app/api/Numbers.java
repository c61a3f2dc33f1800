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
     * Returns a rate or duration with one decimal, which is enough and does not change all the time. Very low rates keep
     * more decimals, because they are not 0.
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

    /** Returns the milliseconds of whole seconds, because offsets are not more precise. */
    static @Nullable Long millis(Optional<Duration> time) {
        return time.map(known -> known.truncatedTo(ChronoUnit.SECONDS).toMillis())
                .orElse(null);
    }

    static @Nullable Instant seconds(Optional<Instant> time) {
        return time.map(known -> known.truncatedTo(ChronoUnit.SECONDS)).orElse(null);
    }
}
