package dev.topoxy.monitor.observe.telemetry;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The decoded metrics of one PushTelemetry request (KIP-714).
 *
 * @param processId process id of a Streams application; empty unless the sender is the application's admin client
 * @param values the reported values, except those that are NaN or infinite
 * @param ageNanos time since the client started to count the records of its first topic, or its failed threads;
 *     {@link Long#MAX_VALUE} if unknown
 * @param hasIncreases whether counters hold the increase since the previous request (delta temporality). Brokers that
 *     collect metrics ask clients for this form.
 */
record PushedMetrics(String processId, Map<SeriesKey, Double> values, long ageNanos, boolean hasIncreases) {

    /** Returns the time that the increases cover, or 0 if the values are not increases or the time is unknown. */
    long periodNanos() {
        return hasIncreases && ageNanos != Long.MAX_VALUE ? ageNanos : 0;
    }

    /**
     * Returns this push with totals instead of increases.
     *
     * @param before returns the total of a series before this push
     */
    PushedMetrics addedTo(ToDoubleFunction<SeriesKey> before) {
        if (!hasIncreases) {
            return this;
        }
        Map<SeriesKey, Double> totals = new LinkedHashMap<>(values);
        totals.replaceAll((series, value) -> {
            ClientMetric metric = series.metric();
            if (metric.isTotal() || metric == ClientMetric.FAILED_THREADS) {
                return before.applyAsDouble(series) + Math.max(0, value);
            }
            // Clients send this gauge as a counter, and its increase does not reveal its value.
            return metric == ClientMetric.RESTORE_REMAINING ? 0 : value;
        });
        return new PushedMetrics(processId, totals, ageNanos, true);
    }

    /**
     * Returns these metrics with the real names of topics. Consumers before 4.0 replace the dots in topic names with
     * underscores. The real name is unambiguous, because Kafka forbids two topics whose names differ only in this way.
     *
     * @param topics returns the topics that the sender's group uses
     */
    PushedMetrics withTrueNames(Supplier<? extends Collection<String>> topics) {
        if (values.keySet().stream().noneMatch(series -> series.topic().indexOf('_') >= 0)) {
            return this;
        }
        Map<String, String> trueNames = new HashMap<>();
        topics.get().forEach(topic -> trueNames.put(topic.replace('.', '_'), topic));
        Map<SeriesKey, Double> renamed = new LinkedHashMap<>();
        values.forEach((series, value) ->
                renamed.put(series.withTopic(trueNames.getOrDefault(series.topic(), series.topic())), value));
        return new PushedMetrics(processId, renamed, ageNanos, hasIncreases);
    }

    /**
     * The member or process that sent a push.
     *
     * @param groupId consumer group, which has the application's id if the client belongs to a Streams application
     * @param memberId member id; empty for the admin client of a Streams application
     */
    record Sender(String groupId, String memberId) {

        /** A client that belongs to no group, such as a producer. */
        static final Sender OTHER = new Sender("", "");

        boolean isMember() {
            return !memberId.isEmpty();
        }
    }
}
