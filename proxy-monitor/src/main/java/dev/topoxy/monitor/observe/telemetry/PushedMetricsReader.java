package dev.topoxy.monitor.observe.telemetry;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the OpenTelemetry {@code MetricsData} message in a client's PushTelemetry request (KIP-714). Keeps only the
 * metrics that are listed in {@link ClientMetric}, so the memory use does not depend on the size of the message.
 */
final class PushedMetricsReader {

    /**
     * The maximum number of bytes that are read to find the sender. A group member names itself at the beginning. An
     * admin client names its application in only one metric. If all metrics are requested, that metric may follow
     * 1.5 KB of other metrics for each broker.
     */
    private static final int MAX_BYTES_TO_SENDER = 128 * 1024;

    /** A consumer with 5,000 partitions sends 1.5 MB. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** A consumer reports up to two values for each partition, and a stream thread about 15 for each task. */
    static final int MAX_VALUES = 20_000;

    /** Maximum length of all distinct names together. */
    private static final int MAX_NAME_CHARS = 250_000;

    private static final int BUFFER_BYTES = 4096;

    /** The {@code AggregationTemporality} of a sum that contains the increase since the previous push. */
    private static final int DELTA = 1;

    private final ProtobufReader in;
    private final boolean stopAtSender;

    private String groupId = "";
    private String memberId = "";
    private String applicationId = "";
    private String processId = "";

    private final Map<SeriesKey, Double> values = new LinkedHashMap<>();
    private final Map<String, String> names = new HashMap<>();
    private int nameChars;
    private long ageNanos;
    private boolean hasIncreases;

    private @Nullable ClientMetric metric;
    private double value;
    private long startNanos;
    private long timeNanos;
    private String attribute = "";
    private String topic = "";
    private String name = "";
    private String task = "";
    private String partition = "";

    private PushedMetricsReader(ProtobufReader in, boolean stopAtSender) {
        this.in = in;
        this.stopAtSender = stopAtSender;
    }

    /** Returns who sent the metrics. Reads only the beginning, which takes a few microseconds for members. */
    static PushedMetrics.Sender readSender(TelemetryPayload payload) throws IOException {
        try (InputStream stream = payload.open()) {
            ProtobufReader in = new ProtobufReader(stream, MAX_BYTES_TO_SENDER, ProtobufReader.MAX_TEXT_BYTES);
            PushedMetricsReader reader = new PushedMetricsReader(in, true);
            try {
                reader.in.readStream(reader::metricsData);
            } catch (PushTooLargeException e) {
                return PushedMetrics.Sender.OTHER;
            }
            if (reader.groupId.isEmpty()) {
                return new PushedMetrics.Sender(reader.applicationId, "");
            }
            // A consumer has no member id until it joins.
            return reader.memberId.isEmpty()
                    ? PushedMetrics.Sender.OTHER
                    : new PushedMetrics.Sender(reader.groupId, reader.memberId);
        }
    }

    /**
     * Reads all metrics.
     *
     * @throws PushTooLargeException if the message or the values are too large
     */
    static PushedMetrics read(TelemetryPayload payload) throws IOException {
        try (InputStream stream = payload.open()) {
            PushedMetricsReader reader =
                    new PushedMetricsReader(new ProtobufReader(stream, MAX_BYTES, BUFFER_BYTES), false);
            reader.in.readStream(reader::metricsData);
            return reader.withoutDuplicates();
        }
    }

    private void metricsData(int field) throws IOException {
        if (field == 1) {
            in.readMessage(this::resourceMetrics);
        }
    }

    private void resourceMetrics(int field) throws IOException {
        // Clients repeat the resource for each metric. It only names the sender.
        if (field == 1 && stopAtSender) {
            in.readMessage(this::resource);
            if (!groupId.isEmpty()) {
                in.stop();
            }
        } else if (field == 2) {
            in.readMessage(this::scopeMetrics);
        }
    }

    private void resource(int field) throws IOException {
        if (field == 1) {
            in.readMessage(this::keyValue);
        }
    }

    private void scopeMetrics(int field) throws IOException {
        if (field == 2) {
            metric = null;
            in.readMessage(this::metric);
        }
    }

    /** Reads a metric, whose name comes before its gauge or sum. */
    private void metric(int field) throws IOException {
        if (field == 1) {
            metric = ClientMetric.find(in.readText());
        } else if (metric != null && (field == 5 || field == 7)) {
            in.readMessage(this::gaugeOrSum);
        }
    }

    private void gaugeOrSum(int field) throws IOException {
        if (field == 1) {
            value = Double.NaN;
            startNanos = 0;
            timeNanos = 0;
            topic = "";
            name = "";
            task = "";
            partition = "";
            in.readMessage(this::dataPoint);
            addValue();
        } else if (field == 2) {
            hasIncreases = in.readVarint() == DELTA;
        }
    }

    private void dataPoint(int field) throws IOException {
        switch (field) {
            case 2 -> startNanos = in.readFixed64();
            case 3 -> timeNanos = in.readFixed64();
            case 4 -> value = in.readDouble();
            case 6 -> value = (double) in.readFixed64();
            case 7 -> in.readMessage(this::keyValue);
            default -> {}
        }
    }

    private void keyValue(int field) throws IOException {
        if (field == 1) {
            attribute = in.readText();
        } else if (field == 2) {
            in.readMessage(this::attributeValue);
        }
    }

    /**
     * Reads the value of an attribute. If a message names several senders, the first sender counts, because only the
     * first sender is authorized.
     */
    private void attributeValue(int field) throws IOException {
        if (field != 1) {
            return;
        }
        switch (attribute) {
            case "group_id" -> groupId = groupId.isEmpty() ? in.readText() : groupId;
            case "group_member_id" -> memberId = memberId.isEmpty() ? in.readText() : memberId;
            case "process_id" -> processId = processId.isEmpty() ? in.readText() : processId;
            case "application_id" -> {
                applicationId = applicationId.isEmpty() ? in.readText() : applicationId;
                if (stopAtSender) {
                    in.stop();
                }
            }
            case "topic" -> topic = in.readText();
            case "partition" -> partition = in.readText();
            case "task_id" -> task = in.readText();
            case "processor_node_id" -> name = in.readText();
            default -> {
                // The attribute's name starts with the type of the state store, as in rocksdb_window_state_id.
                if (attribute.endsWith("_state_id")) {
                    name = in.readText();
                }
            }
        }
    }

    private void addValue() throws IOException {
        // Stores in memory report -1 keys if they cannot count them.
        boolean isUnknown = !Double.isFinite(value) || (metric == ClientMetric.STORE_KEYS && value < 0);
        if (metric == null || isUnknown || stopAtSender) {
            return;
        }
        values.put(new SeriesKey(metric, shared(topic), shared(name), shared(task), partitionNumber()), value);
        boolean isTopicTotal = !topic.isEmpty() && metric != ClientMetric.LAG;
        if (isTopicTotal || metric == ClientMetric.FAILED_THREADS) {
            // A client that changes from increases to totals reports the current time as the start.
            boolean isKnown = startNanos > 0 && startNanos < timeNanos;
            ageNanos = Math.max(ageNanos, isKnown ? timeNanos - startNanos : Long.MAX_VALUE);
        }
        if (values.size() > MAX_VALUES || nameChars > MAX_NAME_CHARS) {
            throw new PushTooLargeException("too many values or names");
        }
    }

    /** Returns one instance for equal names, because most names occur in many series. */
    private String shared(String text) {
        String known = names.putIfAbsent(text, text);
        if (known != null) {
            return known;
        }
        nameChars += text.length();
        return text;
    }

    private int partitionNumber() {
        try {
            return partition.isEmpty() ? -1 : Integer.parseInt(partition);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /**
     * Removes two kinds of duplicates. First, consumers report topic names with underscores instead of dots, and newer
     * consumers also report the same values under the real name. Kafka forbids two topics whose names differ only in
     * this way. Second, a consumer's counts of records and bytes are redundant in a Streams application, which reports
     * these counts for each node.
     */
    private PushedMetrics withoutDuplicates() {
        List<String> dotted = values.keySet().stream()
                .map(SeriesKey::topic)
                .filter(each -> each.contains("."))
                .toList();
        if (values.containsKey(SeriesKey.of(ClientMetric.THREAD_STATE))) {
            values.keySet()
                    .removeIf(series -> series.metric() == ClientMetric.RECORDS_FETCHED
                            || series.metric() == ClientMetric.BYTES_FETCHED);
        }
        PushedMetrics pushed = new PushedMetrics(processId, values, ageNanos, hasIncreases);
        return dotted.isEmpty() ? pushed : pushed.withTrueNames(() -> dotted);
    }
}
