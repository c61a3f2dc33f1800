package dev.topoxy.app.config.cluster;

import dev.topoxy.app.config.connection.EndpointSettings;
import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.ValueType.ListOf;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Defines and reads the section {@code telemetry} of a cluster's configuration: which metrics Topoxy requests from
 * clients (KIP-714), and where it exports them.
 */
final class TelemetrySection {

    static final ConfigKey<Boolean> ENABLED = ConfigKey.of(
            "enabled",
            ValueTypes.BOOLEAN,
            "true",
            "Whether Topoxy requests metrics from clients if the brokers do not.");
    private static final ConfigKey<Duration> INTERVAL = ConfigKey.of(
            "interval.ms",
            ValueTypes.millis(1000, ValueTypes.HOUR_MS),
            String.valueOf(TelemetrySettings.DEFAULT_INTERVAL.toMillis()),
            "Interval at which clients push their metrics.");
    private static final ConfigKey<List<String>> METRICS = ConfigKey.optional(
            "metrics",
            new ListOf<>(ValueTypes.matching(
                    "a prefix of metric names",
                    Pattern.compile("[a-z0-9._]{1,200}|\\*"),
                    "is not a prefix of metric names: use a value like org.apache.kafka.consumer., or * for all")),
            "none",
            "Additional metrics that clients send, as prefixes of their names such as "
                    + "`org.apache.kafka.consumer.coordinator.`. `*` requests all metrics.");
    private static final ConfigKey<Boolean> ACCEPT_CRASH_RISK = ConfigKey.of(
            "accept.rocksdb.crash.risk",
            ValueTypes.BOOLEAN,
            "false",
            "Whether Topoxy also requests metrics from the threads of Kafka Streams 4.0 and newer, such as dropped "
                    + "records and latency. Each push then reads RocksDB's gauges, which "
                    + "[can crash the application's JVM](applications.md#metrics-of-stream-threads) (KAFKA-10025).");
    private static final ConfigKey<Boolean> PROMETHEUS = ConfigKey.of(
            "prometheus",
            ValueTypes.BOOLEAN,
            "true",
            "Whether `/metrics/applications` exports the live metrics of this cluster.");

    private static final EndpointSettings OTLP = new EndpointSettings(
            "clusters[].telemetry.otlp",
            "Forwards all client metrics to an OpenTelemetry collector. See "
                    + "[OpenTelemetry](applications.md#opentelemetry).",
            "http://collector:4318/v1/metrics",
            List.of());

    static final Section SECTION = new Section(
            "clusters[].telemetry",
            "Live metrics of applications. See [Live metrics](applications.md#live-metrics).",
            List.of(ENABLED, ACCEPT_CRASH_RISK, INTERVAL, METRICS, PROMETHEUS),
            List.of(OTLP.section()));

    private TelemetrySection() {}

    /** Returns the settings, or empty if Topoxy does not request metrics from clients. */
    static Optional<TelemetrySettings> read(SectionReader telemetry) {
        TelemetrySettings settings = new TelemetrySettings(
                telemetry.getOrDefault(INTERVAL),
                telemetry.get(METRICS).orElse(List.of()),
                telemetry.getOrDefault(ACCEPT_CRASH_RISK),
                telemetry.getOrDefault(PROMETHEUS),
                telemetry.optionalSection(OTLP.section()).flatMap(OTLP::read));
        return telemetry.getOrDefault(ENABLED) ? Optional.of(settings) : Optional.empty();
    }
}
