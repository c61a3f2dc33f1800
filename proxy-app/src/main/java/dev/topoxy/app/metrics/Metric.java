package dev.topoxy.app.metrics;

import java.util.List;

/**
 * The metrics that Topoxy exports at {@code /metrics}. Micrometer adds metrics of the JVM and Netty. The page
 * {@code docs/metrics.md} is generated from this enum.
 */
public enum Metric {
    BUILD(
            "topoxy_build_info",
            Kind.GAUGE,
            "Always 1. The labels contain the Topoxy and Java versions.",
            "version",
            "java"),
    READY("topoxy_ready", Kind.GAUGE, "1 if `/readyz` returns 200, otherwise 0."),
    SIDECAR_UNUSED(
            "topoxy_sidecar_unused",
            Kind.GAUGE,
            "1 if no client has used this sidecar since it started, otherwise 0. Only sidecars export this metric.",
            "cluster"),
    LOG_DROPPED(
            "topoxy_log_dropped_messages",
            Kind.COUNTER,
            "Log messages that were dropped, because standard output was not read fast enough."),
    RELOAD_SUCCESSFUL(
            "topoxy_config_last_reload_successful",
            Kind.GAUGE,
            "0 if the last change of the configuration file was not applied, otherwise 1. A change that"
                    + " removes a cluster or a security setting is only applied after SIGHUP. The log contains the"
                    + " reason."),
    RELOAD_TIME(
            "topoxy_config_last_reload_success_timestamp_seconds",
            Kind.GAUGE,
            "Time at which the current configuration was applied, in seconds since 1970."),

    CONNECTIONS("topoxy_connections", Kind.GAUGE, "Open client connections.", "cluster"),
    CONNECTIONS_OPENED("topoxy_connections_opened", Kind.COUNTER, "Accepted client connections.", "cluster"),
    CONNECTIONS_CLOSED(
            "topoxy_connections_closed", Kind.COUNTER, "Closed client connections by reason.", "cluster", "reason"),
    CONNECTIONS_REFUSED(
            "topoxy_connections_refused",
            Kind.COUNTER,
            "Connections closed because of a connection limit, or during their PROXY header or TLS handshake. They are"
                    + " not counted as opened.",
            "cluster",
            "reason"),
    TLS_RELOAD_FAILURES(
            "topoxy_tls_reload_failures",
            Kind.COUNTER,
            "Failed attempts to load changed key or certificate files. The previous certificates stay in use.",
            "setting"),
    CREDENTIALS_RENEWAL_FAILURES(
            "topoxy_credentials_renewal_failures",
            Kind.COUNTER,
            "Failed attempts to renew SASL credentials. The previous credentials stay in use.",
            "setting"),
    TLS_EXPIRY(
            "topoxy_tls_certificate_expiry_seconds",
            Kind.GAUGE,
            "Time until the earliest expiry of a certificate. Negative once a certificate has expired.",
            "setting"),
    BROKER_CONNECT(
            "topoxy_broker_connect_seconds",
            Kind.HISTOGRAM,
            "Time from a client's first byte until its broker connection is established. The client's first request"
                    + " waits for this.",
            "cluster"),
    BROKER_CONNECT_FAILURES(
            "topoxy_broker_connect_failures",
            Kind.COUNTER,
            "Failed attempts to connect to an address of a broker. A failure counts even if Topoxy then"
                    + " connects to another address.",
            "cluster"),
    BROKER_PROBLEMS(
            "topoxy_broker_problems",
            Kind.GAUGE,
            "Brokers and bootstrap servers that clients cannot use: `unreachable`, `login_failed` (Topoxy's SASL or TLS authentication fails), `loop` (leads back to Topoxy), `no_port` or `other_cluster`."
                    + " `bootstrap_moved` is 1 while [new clients wait](operations.md#failover-to-another-cluster). `/readyz` and the log have the fix.",
            "cluster",
            "reason"),
    RECEIVED_BYTES(
            "topoxy_received_bytes",
            Kind.COUNTER,
            "Bytes received from clients or brokers, after TLS decryption.",
            "cluster",
            "side"),
    READING_PAUSED(
            "topoxy_reading_paused",
            Kind.GAUGE,
            "Connections on which reading from one side is currently paused, by side and reason.",
            "cluster",
            "side",
            "reason"),
    READING_PAUSES(
            "topoxy_reading_pauses",
            Kind.COUNTER,
            "How often reading from one side of a connection was paused, by side and reason. Pauses are normal"
                    + " back-pressure.",
            "cluster",
            "side",
            "reason"),

    REQUESTS("topoxy_requests", Kind.COUNTER, "Requests received from clients.", "cluster", "api"),
    REQUEST(
            "topoxy_request_seconds",
            Kind.HISTOGRAM,
            "Time from the first byte of a request to the last byte of its response. Includes the time in"
                    + " the broker, such as a fetch waiting for records.",
            "cluster",
            "api"),
    FILTER(
            "topoxy_filter_seconds",
            Kind.HISTOGRAM,
            "Time that requests spent in a filter, which is Topoxy code that inspects, changes or responds"
                    + " to them. Includes calls to the broker and the plugin.",
            "cluster",
            "api"),
    FILTER_FAILURES(
            "topoxy_filter_failures",
            Kind.COUNTER,
            "Requests that failed in a filter. The client received an error response.",
            "cluster",
            "api"),
    TELEMETRY(
            "topoxy_telemetry_push_seconds",
            Kind.HISTOGRAM,
            "Time to decode and store the metrics that a client has pushed.",
            "cluster"),
    TELEMETRY_DROPPED(
            "topoxy_telemetry_dropped",
            Kind.COUNTER,
            "Pushes of client metrics that were ignored. See [Dropped metrics](problems.md#dropped-metrics).",
            "cluster",
            "reason"),
    TELEMETRY_FORWARDED(
            "topoxy_telemetry_forwarded",
            Kind.COUNTER,
            "Pushes of client metrics that the collector in `telemetry.otlp` has accepted.",
            "cluster"),
    TELEMETRY_FORWARDING_FAILED(
            "topoxy_telemetry_forwarding_failed",
            Kind.COUNTER,
            "Pushes of client metrics that could not be forwarded to the collector.",
            "cluster"),
    TELEMETRY_REJECTED_POINTS(
            "topoxy_telemetry_rejected_points",
            Kind.COUNTER,
            "Data points that the collector has rejected in partially successful requests.",
            "cluster"),
    DIRECT_MEMORY("topoxy_direct_memory_bytes", Kind.GAUGE, "Maximum direct memory for network buffers."),
    DIRECT_MEMORY_USED(
            "topoxy_direct_memory_used_bytes",
            Kind.GAUGE,
            "Direct memory that network buffers use. Above three quarters of the maximum, Topoxy closes the slowest"
                    + " readers."),
    HEAP_SHARE(
            "topoxy_heap_share_bytes",
            Kind.GAUGE,
            "Heap that a component of Topoxy may use. The label `owner` names the component: connections,"
                    + " requests, observers, backlog, coordinator, groups, verdicts, store, telemetry or admin.",
            "owner"),
    HEAP_SHARE_USED("topoxy_heap_share_used_bytes", Kind.GAUGE, "Estimated heap that the component uses.", "owner"),
    HEAP_SHARE_REJECTIONS(
            "topoxy_heap_share_rejections",
            Kind.COUNTER,
            "How often the component was denied memory because its share of the heap was full. See"
                    + " [Heap](operations.md#heap).",
            "owner"),
    GC_PAUSES("topoxy_gc_pauses", Kind.COUNTER, "Pauses for garbage collection.", "collector"),
    GC_PAUSE_TIME(
            "topoxy_gc_pause_seconds",
            Kind.COUNTER,
            "Time for which garbage collection has paused all traffic.",
            "collector"),
    EVENT_LOOP_DELAY(
            "topoxy_event_loop_delay_seconds",
            Kind.HISTOGRAM,
            "Delay of a timer that each event loop runs four times a second. The loop's connections are delayed by the same amount."),
    EVENT_LOOP_STUCK(
            "topoxy_event_loop_stuck_seconds",
            Kind.GAUGE,
            "Time since the slowest event loop last ran, not counting time in which the whole process was"
                    + " paused. `/livez` fails at 60 s."),
    THROTTLING(
            "topoxy_throttling",
            Kind.GAUGE,
            "1 while the large requests of a client are throttled, because garbage collection pauses exceed their limit."),
    AGGREGATION_BUDGET(
            "topoxy_aggregation_budget_bytes",
            Kind.GAUGE,
            "Maximum memory for requests that are buffered in full (aggregated), so that a filter can read" + " them."),
    AGGREGATION_USED(
            "topoxy_aggregation_used_bytes",
            Kind.GAUGE,
            "Memory that aggregated requests use. At the maximum, reading from the connections pauses."),
    DECODE_WAITING(
            "topoxy_decode_waiting", Kind.GAUGE, "Requests that are waiting for memory before they can be decoded."),
    DECODE_DELAYED(
            "topoxy_decode_delayed",
            Kind.COUNTER,
            "Requests that had to wait for memory before they could be decoded.",
            "cluster"),
    DECODE_REFUSED("topoxy_decode_refused", Kind.COUNTER, "Requests that are too large to be decoded.", "cluster"),

    PUSHES_REQUESTED(
            "topoxy_pushes_requested",
            Kind.COUNTER,
            "Heartbeat responses that requested a topology description from a member.",
            "cluster"),
    PUSHES_RECEIVED(
            "topoxy_pushes_received",
            Kind.COUNTER,
            "Topology descriptions pushed by members. Includes pushes for a deployment review, which are not stored.",
            "cluster"),
    PUSHES_TAKEN("topoxy_pushes_taken", Kind.COUNTER, "Pushed descriptions that were stored.", "cluster"),
    PUSHES_REFUSED(
            "topoxy_pushes_refused",
            Kind.COUNTER,
            "Pushed descriptions that were rejected, by the error that the client received.",
            "cluster",
            "reason"),
    PUSH_FAILURES(
            "topoxy_push_failures",
            Kind.COUNTER,
            "Descriptions that were not stored, by `reason`: `too_large`, `invalid`, `too_slow` (the store"
                    + " or plugin did not keep up) or `broken` (it failed).",
            "cluster",
            "reason"),
    PLUGIN(
            "topoxy_plugin_seconds",
            Kind.HISTOGRAM,
            "Duration of calls to the plugin. Includes waiting for a thread.",
            "cluster",
            "operation"),
    PLUGIN_FAILURES(
            "topoxy_plugin_failures",
            Kind.COUNTER,
            "Calls to the plugin that failed, timed out or found its queue full. Rejected descriptions do not count.",
            "cluster",
            "operation"),
    GROUPS(
            "topoxy_groups",
            Kind.GAUGE,
            "Streams groups that have used this proxy, by the state of their description.",
            "cluster",
            "state"),
    DEPLOYMENTS(
            "topoxy_deployments",
            Kind.GAUGE,
            "Applications whose new version is waiting, was rejected, or has timed out.",
            "cluster",
            "state"),
    WAITING_INSTANCES(
            "topoxy_waiting_instances",
            Kind.GAUGE,
            "Instances that wait in this proxy to join their group, by what they wait for: `running_version`,"
                    + " `description_store`, `running_description` or `review`.",
            "cluster",
            "reason"),
    DEPLOYMENTS_ENDED(
            "topoxy_deployments_ended",
            Kind.COUNTER,
            "Finished deployments of changed topologies by result: `completed`, `refused` or `expired`.",
            "cluster",
            "result"),
    UNREVIEWED_INSTANCES(
            "topoxy_unreviewed_instances",
            Kind.COUNTER,
            "Instances that joined without the review that `topology.changes` calls for, because a"
                    + " description or the description store was unavailable.",
            "cluster"),
    STREAMS_REPAIRS(
            "topoxy_streams_repairs",
            Kind.COUNTER,
            "Responses that a repair of the streams protocol has changed: `assignment`, `offset_fetch` or"
                    + " `join`. Topoxy resends the assignment after each reconnect, so `assignment` increases even if"
                    + " nothing was lost.",
            "cluster",
            "repair"),
    APPLICATION_PROBLEMS(
            "topoxy_application_problems",
            Kind.GAUGE,
            "Current problems of applications, by kind. See [Problems](problems.md).",
            "cluster",
            "kind"),
    OBSERVER_FAILURES(
            "topoxy_observer_failures",
            Kind.COUNTER,
            "Internal errors while watching traffic. Clients are not affected, but figures may be missing."),
    DIAGNOSIS_DURATION(
            "topoxy_diagnosis_duration_seconds",
            Kind.GAUGE,
            "Duration of the last diagnosis of all applications. The next one starts 5 s later.",
            "cluster"),
    APPLICATIONS_COMPLETE(
            "topoxy_applications_complete",
            Kind.GAUGE,
            "1 if the list of applications is complete. It is 0 after a start, and usually on a sidecar with the `kafka` store.",
            "cluster"),
    DIAGNOSIS_AGE(
            "topoxy_diagnosis_age_seconds",
            Kind.GAUGE,
            "Time since the last complete diagnosis. At 60, all applications become `unknown`.",
            "cluster"),
    DIAGNOSIS_FAILURES(
            "topoxy_diagnosis_failures",
            Kind.COUNTER,
            "Internal errors of the diagnosis. The affected applications are `unknown`.",
            "cluster"),
    BROKER_QUERIES(
            "topoxy_broker_queries",
            Kind.COUNTER,
            "Topoxy's own [queries](applications.md#queries) to the brokers.",
            "cluster"),
    WEBHOOK_MESSAGES(
            "topoxy_webhook_messages",
            Kind.COUNTER,
            "Messages for webhooks that were `sent`, `rejected` by the receiver, or `dropped` from a full queue.",
            "cluster",
            "result"),
    DESCRIPTIONS("topoxy_descriptions", Kind.GAUGE, "Groups with a stored description.", "cluster"),
    DESCRIPTIONS_BYTES(
            "topoxy_descriptions_bytes",
            Kind.GAUGE,
            "Total serialized size of each group's newest description, excluding unreadable descriptions."
                    + " Updated every 10 s. Not exported until every description is measured.",
            "cluster"),
    STORE_AVAILABLE(
            "topoxy_store_available",
            Kind.GAUGE,
            "1 while the description store or plugin works. 0 while it starts or fails, or the brokers reject its requests.",
            "cluster"),
    STORE_LOADED(
            "topoxy_store_loaded",
            Kind.GAUGE,
            "1 after the store has loaded existing descriptions at startup, otherwise 0.",
            "cluster"),
    STORE_LAG_RECORDS(
            "topoxy_store_lag_records",
            Kind.GAUGE,
            "Records in the topic that the `kafka` store has not read yet. Updated every 5 s.",
            "cluster"),
    STORE_LAG(
            "topoxy_store_lag_seconds",
            Kind.GAUGE,
            "Time since the `kafka` store was last up to date with its topic. Up to 7 s is normal.",
            "cluster");

    /** The Prometheus type of a metric. */
    enum Kind {
        COUNTER,
        GAUGE,
        HISTOGRAM;

        String exposedName(String base) {
            return this == COUNTER ? base + "_total" : base;
        }
    }

    private final String base;
    private final Kind kind;
    private final String help;
    private final String labels;

    Metric(String base, Kind kind, String help, String... labels) {
        this.base = base;
        this.kind = kind;
        this.help = help;
        this.labels = String.join(",", labels);
    }

    /** Returns the name in the Prometheus text format, including the suffix of counters. */
    public String exposedName() {
        return kind.exposedName(base);
    }

    /** Returns the name without a suffix. */
    String base() {
        return base;
    }

    Kind kind() {
        return kind;
    }

    String help() {
        return help;
    }

    List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(",", -1));
    }
}
