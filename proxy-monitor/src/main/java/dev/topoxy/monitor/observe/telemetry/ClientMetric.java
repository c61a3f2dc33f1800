package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The metrics that Topoxy asks Kafka clients to push (KIP-714), and from which it builds the live metrics of an
 * application. Clients record all of them by default.
 */
public enum ClientMetric {
    RECORDS_CONSUMED("stream.topic.records.consumed.total"),
    BYTES_CONSUMED("stream.topic.bytes.consumed.total"),
    RECORDS_PRODUCED("stream.topic.records.produced.total"),
    BYTES_PRODUCED("stream.topic.bytes.produced.total"),
    /** Like {@link #RECORDS_CONSUMED}, for consumers that do not belong to a Streams application. */
    RECORDS_FETCHED("consumer.fetch.manager.records.consumed.total"),
    BYTES_FETCHED("consumer.fetch.manager.bytes.consumed.total"),
    LAG("consumer.fetch.manager.records.lag"),
    /** Clients report this metric even if the polling thread is blocked. */
    SECONDS_SINCE_POLL("consumer.last.poll.seconds.ago"),
    LATENCY_AVERAGE("stream.processor.node.record.e2e.latency.avg"),
    LATENCY_MAX("stream.processor.node.record.e2e.latency.max"),
    /** Clients declare this metric as a total, but it is a gauge. */
    RESTORE_REMAINING("stream.task.restore.remaining.records.total"),
    RECORDS_DROPPED("stream.task.dropped.records.total"),
    /** RocksDB stores report an estimate. In-memory stores report an exact count, from Kafka Streams 4.3 on. */
    STORE_KEYS("stream.state.estimate.num.keys", "stream.state.num.keys"),
    THREAD_STATE("stream.thread.thread.state"),
    THREAD_BUSY("stream.thread.process.ratio"),
    PROCESS_STATE("stream.client.state"),
    ALIVE_THREADS("stream.alive.stream.threads"),
    FAILED_THREADS("stream.failed.stream.threads");

    private static final String PREFIX = "org.apache.kafka.";

    private static final Map<String, ClientMetric> BY_NAME = Arrays.stream(values())
            .flatMap(metric -> Arrays.stream(metric.names).map(name -> Map.entry(PREFIX + name, metric)))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

    @SuppressWarnings("ImmutableEnumChecker") // The array is never changed.
    private final String[] names;

    ClientMetric(String... names) {
        this.names = names;
    }

    /** Returns the name, as clients send it. */
    public String fullName() {
        return PREFIX + names[0];
    }

    /** Returns whether the metric counts up, so that it has a rate. */
    boolean isTotal() {
        return this == RECORDS_DROPPED || direction().isPresent();
    }

    /** Returns the direction of the records or bytes that the metric counts, or empty if it is not about a flow. */
    Optional<Direction> direction() {
        return switch (this) {
            case RECORDS_CONSUMED, BYTES_CONSUMED, RECORDS_FETCHED, BYTES_FETCHED -> Optional.of(Direction.CONSUMED);
            case RECORDS_PRODUCED, BYTES_PRODUCED -> Optional.of(Direction.PRODUCED);
            default -> Optional.empty();
        };
    }

    boolean countsBytes() {
        return this == BYTES_CONSUMED || this == BYTES_FETCHED || this == BYTES_PRODUCED;
    }

    /** Returns the metric with this name, or null if this enum has no such metric. */
    public static @Nullable ClientMetric find(String fullName) {
        return BY_NAME.get(fullName);
    }

    /** Returns the names of all metrics, as clients send them. */
    static List<String> names() {
        return BY_NAME.keySet().stream().sorted().toList();
    }
}
