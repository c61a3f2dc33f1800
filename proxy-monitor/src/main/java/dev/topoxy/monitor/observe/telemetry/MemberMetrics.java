package dev.topoxy.monitor.observe.telemetry;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The metrics in the last push (PushTelemetry request, KIP-714) of one group member. Also holds the rates and the
 * restore progress, which are calculated by comparing that push with earlier pushes.
 *
 * @param restores the records that each restoring task has left to restore, by task id
 * @param drops the tasks that have dropped records recently; only known to the proxy that received the reports
 * @param produced the records that sinks have written recently; only known to the proxy that received the reports
 */
public record MemberMetrics(
        Uuid proxy,
        String clientId,
        long reportedNanos,
        Map<SeriesKey, Series> series,
        Map<String, Long> restores,
        Map<SeriesKey, RecentDrops> drops,
        Map<SeriesKey, RecentTotals> produced)
        implements MetricsReport {

    /** The ordinal of {@code StreamThread.State.RUNNING}. */
    static final int RUNNING = 4;

    private static final double NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();

    /** Creates the report of a member of another proxy. */
    public MemberMetrics(
            Uuid proxy,
            String clientId,
            long reportedNanos,
            Map<SeriesKey, Series> series,
            Map<String, Long> restores) {
        this(proxy, clientId, reportedNanos, series, restores, Map.of(), Map.of());
    }

    /**
     * One reported value.
     *
     * @param rate increase of a total per second; for dropped records, their number during the last minute;
     *     {@link Float#NaN} if it is unknown or the value is not a total
     */
    public record Series(double value, float rate) {}

    /**
     * Returns the state of a member after a push to this proxy.
     *
     * @param previous state before the push, or null if the member was unknown
     * @param isNew whether an unknown member has just started, so that all its drops are recent
     * @param followsSilence whether the reports have just resumed, so that no rate can be calculated yet
     */
    static MemberMetrics of(
            String clientId,
            PushedMetrics pushed,
            @Nullable MemberMetrics previous,
            boolean isNew,
            boolean followsSilence,
            long now) {
        Map<SeriesKey, Series> series = new LinkedHashMap<>();
        Map<SeriesKey, RecentDrops> drops = new HashMap<>();
        Map<SeriesKey, RecentTotals> produced = new HashMap<>();
        pushed.values().forEach((key, value) -> {
            double rate = Double.NaN;
            if ((previous != null || isNew) && key.metric() == ClientMetric.RECORDS_DROPPED) {
                RecentDrops recent = previous == null
                        ? RecentDrops.NONE.with(new RecentDrops.Period(now, now, value))
                        : previous.dropsUntil(key, value, now);
                rate = recent.count(now);
                if (rate > 0) {
                    drops.put(key, recent);
                }
            } else if (followsSilence) {
                rate = Double.NaN;
            } else if (key.metric().direction().isPresent() && pushed.periodNanos() > 0) {
                // The previous push may have gone to another proxy.
                double increase = previous == null ? value : previous.increaseUntil(key, value);
                rate = increase * NANOS_PER_SECOND / pushed.periodNanos();
            } else if (previous != null && key.metric() == ClientMetric.RECORDS_PRODUCED) {
                RecentTotals recent = previous.totalsUntil(key, value, now);
                rate = recent.rate(now, value);
                produced.put(key, recent);
            } else if (previous != null && key.metric().isTotal()) {
                rate = previous.rateUntil(key, value, now);
            }
            series.put(key, new Series(value, (float) rate));
        });
        return new MemberMetrics(
                HERE, clientId, now, series, restores(pushed, previous), Map.copyOf(drops), Map.copyOf(produced));
    }

    private static Map<String, Long> restores(PushedMetrics pushed, @Nullable MemberMetrics previous) {
        // Kafka Streams 4.3.1 never counts some changelogs down to 0. A thread is only RUNNING when all its tasks are
        // restored, so ignore the counts in that state. If the thread later restores another task, the leftover counts
        // do not change, so an unchanged count does not start a restore.
        boolean isRunning =
                Double.valueOf(RUNNING).equals(pushed.values().get(SeriesKey.of(ClientMetric.THREAD_STATE)));
        Map<String, Long> restores = new HashMap<>();
        pushed.values().forEach((key, value) -> {
            long remaining = value.longValue();
            if (key.metric() != ClientMetric.RESTORE_REMAINING || isRunning || remaining <= 0) {
                return;
            }
            if (previous == null
                    || previous.restores.containsKey(key.task())
                    || !previous.value(key).equals(OptionalDouble.of(value))) {
                restores.put(key.task(), remaining);
            }
        });
        return restores;
    }

    OptionalDouble value(SeriesKey key) {
        Series known = series.get(key);
        return known == null ? OptionalDouble.empty() : OptionalDouble.of(known.value);
    }

    OptionalDouble rate(SeriesKey key) {
        Series known = series.get(key);
        return known == null || Float.isNaN(known.rate) ? OptionalDouble.empty() : OptionalDouble.of(known.rate);
    }

    /**
     * Returns how much a total has grown since this report. If the total is new or has decreased, its task has just
     * started, so the whole total counts as growth.
     */
    double increaseUntil(SeriesKey key, double total) {
        double before = value(key).orElse(0);
        return before > total ? total : total - before;
    }

    private double rateUntil(SeriesKey key, double total, long now) {
        return increaseUntil(key, total) * NANOS_PER_SECOND / Math.max(1, now - reportedNanos);
    }

    private RecentTotals totalsUntil(SeriesKey key, double total, long now) {
        RecentTotals recent = value(key).orElse(0) > total ? null : produced.get(key);
        return (recent == null ? RecentTotals.startingAt(reportedNanos, total - increaseUntil(key, total)) : recent)
                .with(now, total);
    }

    private RecentDrops dropsUntil(SeriesKey key, double total, long now) {
        return drops.getOrDefault(key, RecentDrops.NONE)
                .with(new RecentDrops.Period(reportedNanos, now, increaseUntil(key, total)));
    }
}
