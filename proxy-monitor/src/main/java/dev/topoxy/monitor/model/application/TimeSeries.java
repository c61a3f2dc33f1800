package dev.topoxy.monitor.model.application;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A time series of one metric, such as the lag, with values at regular intervals until now. It computes the trend and
 * the values per minute. Unknown values are NaN.
 */
public final class TimeSeries {

    private static final int MAX_TREND_MINUTES = 4;

    private final float[] values;
    private final int perMinute;

    /** Creates a series of these values, which must not change afterwards. */
    public TimeSeries(float[] values, Duration interval) {
        this.values = values;
        this.perMinute = (int) Math.max(1, TimeUnit.MINUTES.toNanos(1) / interval.toNanos());
    }

    /** Returns the index just after the last value of a minute. Minute 0 is the most recent minute. */
    private int end(int minutesAgo) {
        return Math.max(0, values.length - minutesAgo * perMinute);
    }

    private DoubleStream known(int minutesAgo) {
        return IntStream.range(end(minutesAgo + 1), end(minutesAgo))
                .mapToDouble(i -> values[i])
                .filter(value -> !Double.isNaN(value));
    }

    private double average(int minutesAgo) {
        return known(minutesAgo).average().orElse(Double.NaN);
    }

    private @Nullable Long peak(int minutesAgo) {
        OptionalDouble peak = known(minutesAgo).max();
        return peak.isPresent() ? Math.round(peak.getAsDouble()) : null;
    }

    /** Returns the average change per minute during the last minutes, or empty if it is unknown. */
    public OptionalDouble changePerMinute() {
        for (int minutes = MAX_TREND_MINUTES; minutes > 0; minutes--) {
            double change = (average(0) - average(minutes)) / minutes;
            if (!Double.isNaN(change)) {
                return OptionalDouble.of(change);
            }
        }
        return OptionalDouble.empty();
    }

    /** Returns the highest value of each of the last 60 minutes, oldest first. Unknown values are null. */
    public List<@Nullable Long> lastHour() {
        List<@Nullable Long> minutes = new ArrayList<>();
        for (int ago = 59; ago >= 0; ago--) {
            minutes.add(peak(ago));
        }
        return minutes;
    }
}
