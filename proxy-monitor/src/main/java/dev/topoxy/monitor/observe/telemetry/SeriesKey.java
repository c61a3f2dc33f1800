package dev.topoxy.monitor.observe.telemetry;

/**
 * Identifies one time series in the metrics that a client sends (KIP-714): the metric and its labels. Labels that do
 * not apply are empty, or -1 for the partition.
 *
 * @param name name of the node or the state store
 */
public record SeriesKey(ClientMetric metric, String topic, String name, String task, int partition) {

    private static final int NO_PARTITION = -1;

    /** Returns the series of a metric that a client has only once. */
    static SeriesKey of(ClientMetric metric) {
        return new SeriesKey(metric, "", "", "", NO_PARTITION);
    }

    /** Returns the series of a metric that a client has once for each task. */
    static SeriesKey ofTask(ClientMetric metric, String task) {
        return new SeriesKey(metric, "", "", task, NO_PARTITION);
    }

    SeriesKey withMetric(ClientMetric other) {
        return new SeriesKey(other, topic, name, task, partition);
    }

    SeriesKey withTopic(String other) {
        return new SeriesKey(metric, other, name, task, partition);
    }
}
