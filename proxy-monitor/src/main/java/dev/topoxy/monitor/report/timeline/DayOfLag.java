package dev.topoxy.monitor.report.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The lag of an application during the last day, as the highest value in each five minutes. Unknown values are NaN.
 * Immutable.
 *
 * <p>The page's chart has a sample every 10 seconds for the last hour. For earlier times, and those before the last
 * restart, it shows the highest lag of each five minutes as dashed steps.
 */
public final class DayOfLag {

    public static final Duration STEP = Duration.ofMinutes(5);

    static final DayOfLag UNKNOWN = new DayOfLag(0, new float[0]);

    private static final int LENGTH = (int) Timeline.LENGTH.dividedBy(STEP);

    private final long lastStep;
    private final float[] values;

    private DayOfLag(long lastStep, float[] values) {
        this.lastStep = lastStep;
        this.values = values;
    }

    /**
     * Creates a series from values that are given oldest first. The last value belongs to the step that contains the
     * given time.
     */
    public static DayOfLag of(Instant end, List<Float> lags) {
        float[] values = new float[lags.size()];
        IntStream.range(0, values.length).forEach(i -> values[i] = lags.get(i));
        return new DayOfLag(step(end), values);
    }

    private static long step(Instant time) {
        return time.getEpochSecond() / STEP.toSeconds();
    }

    /** Returns the start of the step that contains a time. */
    public static Instant startOfStep(Instant time) {
        return Instant.ofEpochSecond(step(time) * STEP.toSeconds());
    }

    /** Merges two series by taking the higher value in each step. The result covers the day before the given time. */
    DayOfLag with(DayOfLag other, Instant now) {
        long last = step(now);
        // A shortcut for the common case: a diagnosis adds a single value, which is not a new peak.
        if (last == lastStep && last == other.lastStep && other.values.length == 1 && other.at(last) <= at(last)) {
            return this;
        }
        float[] merged = new float[LENGTH];
        int first = LENGTH;
        for (int i = LENGTH - 1; i >= 0; i--) {
            long step = last - (LENGTH - 1 - i);
            merged[i] = higher(at(step), other.at(step));
            first = Float.isNaN(merged[i]) ? first : i;
        }
        return new DayOfLag(last, Arrays.copyOfRange(merged, first, LENGTH));
    }

    /** Returns whether another series has a higher value in any step, or one where this series has none. */
    boolean lacks(DayOfLag other) {
        return IntStream.range(0, other.values.length)
                .mapToLong(age -> other.lastStep - age)
                .anyMatch(step -> Float.compare(higher(at(step), other.at(step)), at(step)) != 0);
    }

    private static float higher(float one, float other) {
        return Float.isNaN(one) || other > one ? other : one;
    }

    private float at(long step) {
        long index = values.length - 1 - (lastStep - step);
        return index >= 0 && index < values.length ? values[(int) index] : Float.NaN;
    }

    /** Returns the values from the first known step to the step that contains the given time. */
    public List<Float> until(Instant now) {
        float[] known = with(UNKNOWN, now).values;
        return IntStream.range(0, known.length).mapToObj(i -> known[i]).toList();
    }
}
