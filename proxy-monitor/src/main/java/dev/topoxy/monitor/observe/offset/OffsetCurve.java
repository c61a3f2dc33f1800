package dev.topoxy.monitor.observe.offset;

import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/**
 * The growth of an offset over time, approximated by straight segments between a fixed number of points. When all
 * points are in use, the point that affects the shape least is dropped. So the curve can cover any length of time, and
 * still shows where bursts began and ended. Times are in milliseconds. Not thread-safe.
 */
public final class OffsetCurve {

    /** No rate is calculated for a shorter period, because it would depend too much on when the points were taken. */
    private static final long MIN_SPAN_MS = 4_000;

    private final long[] times;
    private final long[] offsets;
    private int size;

    /** One point of a line. */
    public record Point(long time, long offset) {}

    /** Creates a curve that keeps this many points, at least three. */
    public OffsetCurve(int points) {
        times = new long[points];
        offsets = new long[points];
    }

    /** Adds a point, unless it is older than the last point. Removes all points that have a higher offset. */
    public void add(long time, long offset) {
        if (size > 0 && time < times[size - 1]) {
            return;
        }
        while (size > 0 && (offsets[size - 1] > offset || times[size - 1] == time)) {
            size--;
        }
        if (size == times.length) {
            remove(flattest(time));
        }
        times[size] = time;
        offsets[size++] = offset;
    }

    /** Returns the points, the earliest first. */
    public List<Point> points() {
        return IntStream.range(0, size)
                .mapToObj(i -> new Point(times[i], offsets[i]))
                .toList();
    }

    /**
     * Extends the line into the past. Only adds points that are earlier than the first point, and have no higher
     * offset.
     */
    public void prepend(List<Point> earlier) {
        List<Point> known = points();
        clear();
        earlier.stream()
                .filter(point ->
                        known.isEmpty() || (point.time < known.get(0).time && point.offset <= known.get(0).offset))
                .forEach(point -> add(point.time, point.offset));
        known.forEach(point -> add(point.time, point.offset));
    }

    /** Returns the inner point that is closest to the line between its neighbors. Old points matter less. */
    private int flattest(long now) {
        int flattest = 1;
        double least = Double.MAX_VALUE;
        for (int i = 1; i < size - 1; i++) {
            double area = Math.abs((double) (times[i] - times[i - 1]) * (offsets[i + 1] - offsets[i - 1])
                    - (double) (times[i + 1] - times[i - 1]) * (offsets[i] - offsets[i - 1]));
            double weight = area / Math.pow((double) (now - times[i]), 2);
            if (weight < least) {
                least = weight;
                flattest = i;
            }
        }
        return flattest;
    }

    private void remove(int index) {
        size--;
        System.arraycopy(times, index + 1, times, index, size - index);
        System.arraycopy(offsets, index + 1, offsets, index, size - index);
    }

    /** Drops the points that are only needed for earlier times. */
    public void forgetBefore(long time) {
        while (size > 1 && times[1] <= time) {
            remove(0);
        }
    }

    public void clear() {
        size = 0;
    }

    /** Returns the time of the last point, or {@link ClockReading#NEVER}. */
    public long lastTime() {
        return timeOfPoint(0);
    }

    /** Returns the time of the point this many steps before the last one, or of the first point if there are fewer. */
    public long timeOfPoint(int stepsBack) {
        return size == 0 ? ClockReading.NEVER : times[Math.max(0, size - 1 - stepsBack)];
    }

    /**
     * Returns the offset at a time, or 0 without points. The offset is constant before the first point and after the
     * last point.
     */
    public double at(long time) {
        for (int i = 0; i < size; i++) {
            if (times[i] >= time) {
                return i == 0 ? offsets[0] : between(time, times[i - 1], times[i], offsets[i - 1], offsets[i]);
            }
        }
        return size == 0 ? 0 : offsets[size - 1];
    }

    /**
     * Returns when the line rose above an offset, or {@code now} if it has not. The result is never before the first
     * point.
     */
    public long timeAbove(long offset, long now) {
        for (int i = 0; i < size; i++) {
            if (offsets[i] > offset) {
                return i == 0
                        ? times[0]
                        : Math.round(between(offset + 1, offsets[i - 1], offsets[i], times[i - 1], times[i]));
            }
        }
        return now;
    }

    private static double between(long x, long x0, long x1, long y0, long y1) {
        return y0 + (double) (y1 - y0) * (x - x0) / (x1 - x0);
    }

    /** Returns the average growth per second during the window that ends at a time, as far as the line reaches back. */
    public OptionalDouble perSecond(long window, long until) {
        long from = size == 0 ? until : Math.max(times[0], until - window);
        return until - from < MIN_SPAN_MS
                ? OptionalDouble.empty()
                : OptionalDouble.of((at(until) - at(from)) * 1_000 / (until - from));
    }
}
