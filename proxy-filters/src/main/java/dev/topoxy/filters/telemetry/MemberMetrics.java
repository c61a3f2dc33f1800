package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.BoundedInput;
import dev.topoxy.core.limit.HeapSize;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The latest report of one member, and how it differs from the previous one. Immutable. */
final class MemberMetrics {

    /** Heap size of a series, its value and its rate. */
    static final int BYTES_PER_SERIES = 48;

    /** Heap size of everything that does not depend on the number of series. */
    private static final int BYTES = 300;

    private static final int BYTES_PER_RESTORE = 150;

    /** The ordinal of {@code StreamThread.State.RUNNING}. */
    static final int RUNNING = 4;

    private static final double NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();
    private static final double NANOS_PER_MINUTE = Duration.ofMinutes(1).toNanos();

    /**
     * The progress of a task that restores its state.
     *
     * @param highest highest number of remaining records during this restore
     * @param movedNanos time at which the number last changed
     */
    record Restore(long remaining, long highest, long movedNanos) {

        private static Restore of(long remaining, @Nullable Restore before, long now) {
            if (before == null) {
                return new Restore(remaining, remaining, now);
            }
            return new Restore(
                    remaining,
                    Math.max(remaining, before.highest),
                    remaining == before.remaining ? before.movedNanos : now);
        }
    }

    /** The proxy that received the report; zero if it was this one. */
    private final Uuid proxy;

    private final String clientId;
    private final long reportedNanos;
    private final SeriesKey[] series;
    private final double[] values;
    private final float[] rates;
    private final Map<String, Restore> restores = new HashMap<>(0);
    private final long bytes;

    /**
     * Creates the state of a member from its latest report.
     *
     * @param previous state before the report, or null if the member is new
     * @param increases receives how much each total has grown since the previous report
     */
    MemberMetrics(
            String clientId,
            PushedMetrics report,
            long now,
            @Nullable MemberMetrics previous,
            ObjDoubleConsumer<SeriesKey> increases) {
        int size = report.values().size();
        this.proxy = Uuid.ZERO_UUID;
        this.clientId = clientId;
        this.reportedNanos = now;
        this.series = new SeriesKey[size];
        this.values = new double[size];
        this.rates = new float[size];
        // Kafka Streams 4.3.1 never counts some changelogs down to 0, but a thread only runs when all tasks are
        // restored. While it then restores another task, the numbers of the others remain the same.
        boolean restored = Double.valueOf(RUNNING).equals(report.values().get(SeriesKey.of(ClientMetric.THREAD_STATE)));
        Map<SeriesKey, Integer> known = previous == null ? Map.of() : previous.index();
        int next = 0;
        for (Map.Entry<SeriesKey, Double> reported : report.values().entrySet()) {
            SeriesKey key = reported.getKey();
            double value = reported.getValue();
            Integer before = known.get(key);
            // Keeping the old object leaves less work to the garbage collector.
            series[next] = previous == null || before == null ? key : previous.series[before];
            values[next] = value;
            rates[next] = Float.NaN;
            if (key.metric() == ClientMetric.RESTORE_REMAINING) {
                boolean restoredBefore = previous != null
                        && before != null
                        && previous.values[before] == value
                        && previous.restore(key.task()) == null;
                addRestore(key.task(), restored || restoredBefore ? 0 : (long) value, previous);
            } else if (previous != null && isTotal(key.metric())) {
                // A total that is new or has decreased belongs to a task that started after the previous report.
                double old = before == null || previous.values[before] > value ? 0 : previous.values[before];
                increases.accept(series[next], value - old);
                rates[next] = (float) rate(key.metric(), value - old, previous, before);
            }
            next++;
        }
        bytes = bytes(clientId, report) + (long) BYTES_PER_RESTORE * restores.size();
    }

    /** Reads what another proxy has written with {@link #write}. */
    MemberMetrics(Uuid proxy, BoundedInput in, long now) throws IOException {
        long before = in.heapBytes();
        in.allocate(BYTES);
        this.proxy = proxy;
        this.clientId = in.readText();
        this.reportedNanos = now - Math.max(0, in.readLong());
        List<SeriesKey> readSeries = new ArrayList<>();
        List<Double> readValues = new ArrayList<>();
        List<Float> readRates = new ArrayList<>();
        while (in.readBoolean()) {
            in.allocate(BYTES_PER_SERIES);
            ClientMetric metric = ClientMetric.find(in.readText());
            String topic = in.readText();
            String name = in.readText();
            String task = in.readText();
            int partition = in.readInt();
            double value = in.readDouble();
            float rate = in.readFloat();
            // A newer proxy may send other metrics, too.
            if (metric != null && Double.isFinite(value)) {
                readSeries.add(new SeriesKey(metric, topic, name, task, partition));
                readValues.add(value);
                readRates.add(Float.isFinite(rate) ? rate : Float.NaN);
            }
        }
        this.series = readSeries.toArray(SeriesKey[]::new);
        this.values = new double[series.length];
        this.rates = new float[series.length];
        for (int i = 0; i < series.length; i++) {
            values[i] = readValues.get(i);
            rates[i] = readRates.get(i);
        }
        while (in.readBoolean()) {
            in.allocate(BYTES_PER_RESTORE);
            restores.put(in.readText(), new Restore(in.readLong(), in.readLong(), now - Math.max(0, in.readLong())));
        }
        this.bytes = in.heapBytes() - before;
    }

    /** Writes these metrics for other proxies. Times are relative, because the clocks of proxies differ. */
    void write(DataOutput out, long now) throws IOException {
        out.writeUTF(clientId);
        out.writeLong(now - reportedNanos);
        for (int i = 0; i < series.length; i++) {
            out.writeBoolean(true);
            out.writeUTF(series[i].metric().fullName());
            out.writeUTF(series[i].topic());
            out.writeUTF(series[i].name());
            out.writeUTF(series[i].task());
            out.writeInt(series[i].partition());
            out.writeDouble(values[i]);
            out.writeFloat(rates[i]);
        }
        out.writeBoolean(false);
        for (Map.Entry<String, Restore> restore : restores.entrySet()) {
            out.writeBoolean(true);
            out.writeUTF(restore.getKey());
            out.writeLong(restore.getValue().remaining);
            out.writeLong(restore.getValue().highest);
            out.writeLong(now - restore.getValue().movedNanos);
        }
        out.writeBoolean(false);
    }

    /** Returns whether the member reported to the given proxy; zero means this one. */
    boolean isFrom(Uuid other) {
        return proxy.equals(other);
    }

    /** Returns the heap size of a member with this report, if it does not restore tasks. */
    static long bytes(String clientId, PushedMetrics report) {
        return BYTES
                + HeapSize.of(clientId)
                + report.nameBytes()
                + (long) BYTES_PER_SERIES * report.values().size();
    }

    private static boolean isTotal(ClientMetric metric) {
        return switch (metric) {
            case RECORDS_CONSUMED,
                    BYTES_CONSUMED,
                    RECORDS_PRODUCED,
                    BYTES_PRODUCED,
                    RECORDS_FETCHED,
                    BYTES_FETCHED,
                    RECORDS_DROPPED -> true;
            default -> false;
        };
    }

    /** Returns the increase per second. For dropped records, returns their number during about the last minute. */
    private double rate(ClientMetric metric, double increase, MemberMetrics previous, @Nullable Integer before) {
        double elapsed = Math.max(1, reportedNanos - previous.reportedNanos);
        if (metric != ClientMetric.RECORDS_DROPPED) {
            return increase * NANOS_PER_SECOND / elapsed;
        }
        double recent = before == null || Float.isNaN(previous.rates[before]) ? 0 : previous.rates[before];
        double increaseInMinute = increase * Math.min(1, NANOS_PER_MINUTE / elapsed);
        return recent * Math.exp(-elapsed / NANOS_PER_MINUTE) + increaseInMinute;
    }

    private void addRestore(String task, long remaining, @Nullable MemberMetrics previous) {
        if (remaining > 0) {
            restores.put(
                    task, Restore.of(remaining, previous == null ? null : previous.restores.get(task), reportedNanos));
        }
    }

    /** Returns the position of each series. */
    Map<SeriesKey, Integer> index() {
        Map<SeriesKey, Integer> index = new HashMap<>(series.length * 2);
        for (int i = 0; i < series.length; i++) {
            index.put(series[i], i);
        }
        return index;
    }

    String clientId() {
        return clientId;
    }

    long reportedNanos() {
        return reportedNanos;
    }

    /** Returns the heap size in bytes. */
    long bytes() {
        return bytes;
    }

    /** Returns the number of series. */
    int size() {
        return series.length;
    }

    SeriesKey series(int position) {
        return series[position];
    }

    double value(int position) {
        return values[position];
    }

    /** Returns the rate of a total, or {@link Float#NaN} if it is unknown or the value is not a total. */
    float rate(int position) {
        return rates[position];
    }

    /** Returns the progress of a task, or null if it does not restore its state. */
    @Nullable
    Restore restore(String task) {
        return restores.get(task);
    }
}
