package dev.topoxy.app.config;

import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.config.admin.AdminSection;
import dev.topoxy.app.config.admin.ServedApplications;
import dev.topoxy.app.config.alert.NormalSection;
import dev.topoxy.app.config.alert.WebhookSection;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.config.cluster.ClusterSection;
import dev.topoxy.app.config.cluster.ClusterSection.Cluster;
import dev.topoxy.app.config.cluster.MonitorWarnings;
import dev.topoxy.app.config.cluster.PortSet;
import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.Origin;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.server.DrainSettings;
import dev.topoxy.core.server.RelaySettings;
import dev.topoxy.core.server.TcpTimeouts;
import dev.topoxy.filters.description.plugin.StartPolicy;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.report.alert.AlertSettings;
import dev.topoxy.monitor.share.fleet.Mode;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Defines and reads the top level of the configuration file, and its sections {@code limits} and {@code tcp}. Delegates
 * the other sections to their classes.
 */
final class ProxySection {

    private static final ConfigKey<Integer> MAX_REQUEST_BYTES = ConfigKey.of(
            "socket.request.max.bytes",
            ValueTypes.bytes(1024, Integer.MAX_VALUE),
            "104857600",
            "Largest request that a client may send, in bytes. A larger request closes the connection.");
    private static final ConfigKey<Duration> CONNECT_TIMEOUT = ConfigKey.of(
            "connect.timeout.ms",
            ValueTypes.millis(1, ValueTypes.HOUR_MS),
            "10000",
            "Time limit for resolving the name of a broker, and for connecting to one of its addresses.");
    private static final ConfigKey<Duration> HANDSHAKE_TIMEOUT = ConfigKey.of(
            "handshake.timeout.ms",
            ValueTypes.millis(1, ValueTypes.HOUR_MS),
            "10000",
            "Time limit for each of these steps: a client's PROXY header and TLS handshake, a client's first "
                    + "complete request, and the TLS handshake and authentication with a broker.");
    private static final ConfigKey<Integer> EVENT_LOOP_THREADS = ConfigKey.of(
            "event.loop.threads",
            ValueTypes.integer("a number of threads", 0, 1024),
            "0",
            "Number of threads that relay data. `0` means one per CPU core, or two in total with"
                    + " `--profile sidecar`.");

    private static final ConfigKey<Duration> SHUTDOWN_DELAY = ConfigKey.of(
            "shutdown.delay.ms",
            ValueTypes.millis(0, ValueTypes.HOUR_MS),
            "0",
            "Time between SIGTERM and the start of the shutdown. During this time the proxy reports that it is not"
                    + " ready, but still accepts connections. In Kubernetes, set 10000 so that endpoints are updated "
                    + "first.");
    private static final ConfigKey<Duration> SHUTDOWN_DEADLINE = ConfigKey.of(
            "shutdown.deadline.ms",
            ValueTypes.millis(0, ValueTypes.HOUR_MS),
            "20000",
            "Time that pending requests have to finish during a shutdown. A sidecar keeps forwarding new"
                    + " requests for this long, unless its application disconnects sooner. Remaining connections are"
                    + " then closed. See [Stopping](operations.md#stopping).");

    private static final ConfigKey<Integer> MAX_CONNECTIONS = ConfigKey.of(
            "max.connections",
            ValueTypes.integer("a number of connections", 0, Integer.MAX_VALUE),
            "0",
            "Maximum number of open client connections. Further connections are closed immediately. With `0`, only "
                    + "the [heap](operations.md#heap) limits them. Each connection needs two file descriptors.");
    private static final ConfigKey<Integer> MAX_CONNECTIONS_PER_IP = ConfigKey.of(
            "max.connections.per.ip",
            ValueTypes.integer("a number of connections", 0, Integer.MAX_VALUE),
            "0",
            "Maximum number of open connections per client IP address. `0` means no limit.");
    private static final ConfigKey<Integer> MAX_IN_FLIGHT_REQUESTS = ConfigKey.of(
            "max.in.flight.requests.per.connection",
            ValueTypes.integer("a number of requests", 1, 1_000_000),
            "1000",
            "Maximum number of pending requests per connection. At the limit, the proxy stops reading from the "
                    + "client until half of the responses have been sent.");
    private static final ConfigKey<Integer> QUEUED_MAX_REQUEST_BYTES = ConfigKey.of(
            "queued.max.request.bytes",
            ValueTypes.bytes(1, Integer.MAX_VALUE),
            "67108864",
            "Memory for buffering requests that the proxy must receive in full before it can inspect them,"
                    + " shared by all connections. At the limit, the proxy stops reading from connections that need"
                    + " more, and closes those that send less than 16 KiB per second. The default is capped at a"
                    + " quarter of the direct memory.");
    private static final ConfigKey<Duration> REQUEST_STALL_TIMEOUT = ConfigKey.of(
            "request.stall.timeout.ms",
            ValueTypes.millis(1, ValueTypes.HOUR_MS),
            "30000",
            "Time that a client may pause in the middle of a request before the connection is closed. It"
                    + " also limits how long a closing connection waits for a client or broker that makes no"
                    + " progress.");
    private static final ConfigKey<Duration> MAX_IDLE = ConfigKey.of(
            "connections.max.idle.ms",
            ValueTypes.millis(0, Integer.MAX_VALUE),
            "0",
            "Time after which an idle connection is closed. `0` leaves this to the brokers.");
    private static final ConfigKey<Duration> GC_PAUSE = ConfigKey.of(
            "gc.pause.ms.per.minute",
            ValueTypes.millis(0, 60_000),
            "100",
            "Budget for long garbage collection pauses, per minute. When it is exceeded, clients that keep"
                    + " sending very large requests are throttled. `0` disables this.");

    private static final ConfigKey<Duration> KEEPALIVE_IDLE = ConfigKey.of(
            "keepalive.idle.ms",
            ValueTypes.millis(1000, ValueTypes.HOUR_MS),
            "60000",
            "Idle time after which the kernel sends the first keep-alive probe.");
    private static final ConfigKey<Duration> KEEPALIVE_INTERVAL = ConfigKey.of(
            "keepalive.interval.ms",
            ValueTypes.millis(1000, ValueTypes.HOUR_MS),
            "10000",
            "Time between two keep-alive probes.");
    private static final ConfigKey<Integer> KEEPALIVE_COUNT = ConfigKey.of(
            "keepalive.count",
            ValueTypes.integer("a number of probes", 1, 127),
            "3",
            "Number of unanswered keep-alive probes after which the connection is closed.");
    private static final ConfigKey<Duration> BROKER_USER_TIMEOUT = ConfigKey.of(
            "broker.user.timeout.ms",
            ValueTypes.millis(0, ValueTypes.HOUR_MS),
            "60000",
            "Time that data sent to a broker may remain unacknowledged before the connection is closed "
                    + "(`TCP_USER_TIMEOUT`). `0` means the kernel's default of about 15 minutes. On Linux this value "
                    + "replaces `keepalive.count` for broker connections.");
    private static final ConfigKey<Duration> CLIENT_USER_TIMEOUT = ConfigKey.of(
            "client.user.timeout.ms",
            ValueTypes.millis(0, ValueTypes.HOUR_MS),
            "0",
            "Time that data sent to a client may remain unacknowledged before the connection is closed. `0` means the"
                    + " kernel's default. Consumers that pause between polls also stop acknowledging data, so set this"
                    + " higher than their `max.poll.interval.ms`.");

    private static final Section LIMITS = new Section(
            "limits",
            "Limits for clients. See [Limits](operations.md#limits).",
            List.of(
                    MAX_CONNECTIONS,
                    MAX_CONNECTIONS_PER_IP,
                    MAX_IN_FLIGHT_REQUESTS,
                    QUEUED_MAX_REQUEST_BYTES,
                    REQUEST_STALL_TIMEOUT,
                    MAX_IDLE,
                    GC_PAUSE),
            List.of());
    private static final Section TCP = new Section(
            "tcp",
            "Detection of clients and brokers that disappeared without closing their connections (Linux only). "
                    + "See [Limits](operations.md#limits).",
            List.of(KEEPALIVE_IDLE, KEEPALIVE_INTERVAL, KEEPALIVE_COUNT, BROKER_USER_TIMEOUT, CLIENT_USER_TIMEOUT),
            List.of());

    /**
     * The environment variable with the default of {@code mode}. The start script sets it for
     * {@code --profile sidecar}.
     */
    private static final String MODE_VARIABLE = "TOPOXY_MODE";

    /**
     * The environment variable with further warnings to log, one per line. A tool such as Helm sets it, because it can
     * see mistakes in the installation that this process cannot.
     */
    private static final String WARNINGS_VARIABLE = "TOPOXY_STARTUP_WARNINGS";

    static final ConfigKey<Mode> MODE = ConfigKey.of(
            "mode",
            ValueTypes.oneOf(Mode.class),
            "gateway",
            "`gateway`, `sidecar` or `viewer`. See [Several proxies](concepts.md#several-proxies). The environment"
                    + " variable `"
                    + MODE_VARIABLE + "` changes the default, and so does `--profile sidecar`.");

    private static final ConfigKey<Boolean> FAIL_FAST = ConfigKey.optional(
            "startup.fail.fast",
            ValueTypes.BOOLEAN,
            "`false` for a sidecar, otherwise `true`",
            "Whether the proxy exits if the brokers reject requests of the `kafka` store, or if a plugin does not start. With `false`, it"
                    + " relays traffic and retries. See [Failures](stores.md#failures).");

    private static final ConfigKey<Duration> TLS_CHECK_TIMEOUT = ConfigKey.of(
            "startup.tls.check.timeout.ms",
            ValueTypes.millis(0, ValueTypes.HOUR_MS),
            "4000",
            "Timeout of the TLS check that a sidecar runs at startup. The sidecar exits if its TLS settings cannot work, but starts if no broker responds. `0` skips the check. See [Mistakes in the Secret](sidecars.md#mistakes-in-the-secret).");

    /** The schema of the whole file. */
    static final Section SECTION = new Section(
            "",
            "Settings of the proxy.",
            List.of(
                    MODE,
                    FAIL_FAST,
                    TLS_CHECK_TIMEOUT,
                    MAX_REQUEST_BYTES,
                    CONNECT_TIMEOUT,
                    HANDSHAKE_TIMEOUT,
                    EVENT_LOOP_THREADS,
                    SHUTDOWN_DELAY,
                    SHUTDOWN_DEADLINE),
            List.of(
                    AdminSection.SECTION,
                    LIMITS,
                    TCP,
                    ClusterSection.SECTION,
                    NormalSection.SECTION,
                    WebhookSection.SECTION));

    private ProxySection() {}

    /**
     * Reads the whole configuration.
     *
     * @param environment provides the defaults of some settings, such as {@code mode}, and further warnings
     * @param errors collects the errors and warnings that {@code root} reports
     * @throws InvalidConfigException with all errors, including those that were already found
     */
    static ProxyConfig read(SectionReader root, Map<String, String> environment, ConfigErrors errors)
            throws InvalidConfigException {
        Mode mode = readMode(root, environment);
        boolean failsFast = root.get(FAIL_FAST).orElse(mode != Mode.SIDECAR);
        Duration tlsCheckTimeout = root.getOrDefault(TLS_CHECK_TIMEOUT);
        List<Cluster> clusters = readClusters(root, mode, environment);
        RelaySettings relay = new RelaySettings(
                root.getOrDefault(CONNECT_TIMEOUT),
                root.getOrDefault(HANDSHAKE_TIMEOUT),
                root.getOrDefault(EVENT_LOOP_THREADS),
                readTcp(root.section(TCP)),
                readLimits(root.getOrDefault(MAX_REQUEST_BYTES), root.section(LIMITS)));
        DrainSettings drain = new DrainSettings(
                root.getOrDefault(SHUTDOWN_DELAY), root.getOrDefault(SHUTDOWN_DEADLINE), mode != Mode.SIDECAR);
        SectionReader adminSection = root.section(AdminSection.SECTION);
        AdminConfig admin = AdminSection.read(adminSection, environment);
        List<ClusterConfig> configs =
                clusters.stream().flatMap(cluster -> cluster.config().stream()).toList();
        if (mode == Mode.VIEWER && admin.listen().isEmpty()) {
            root.error(MODE, "viewer requires the admin port, which is all that it serves: set admin.listen");
        }
        ServedApplications served = AdminSection.readApplications(adminSection, admin, mode, configs);
        checkConflicts(clusters, admin);
        SectionReader webhook = root.section(WebhookSection.SECTION);
        AlertSettings alerts = new AlertSettings(
                AdminSection.readPage(adminSection, admin, configs), WebhookSection.read(webhook, environment));
        if (mode == Mode.SIDECAR
                && !alerts.routes().isEmpty()
                && configs.stream().anyMatch(ClusterConfig::hasSharedStore)) {
            webhook.warn(
                    "each sidecar of an application sends the same messages, and none does after they have all stopped: set the webhook only in a viewer");
        }
        clusters.forEach(cluster ->
                cluster.config().ifPresent(config -> MonitorWarnings.check(cluster.reader(), config, alerts)));
        environment
                .getOrDefault(WARNINGS_VARIABLE, "")
                .lines()
                .filter(line -> !line.isBlank())
                .forEach(line -> errors.warn(Origin.of(WARNINGS_VARIABLE), "", line.strip()));
        if (!errors.isEmpty()) {
            throw new InvalidConfigException(
                    errors, root.isMap() ? Optional.of(admin.access()) : Optional.empty(), Optional.of(mode));
        }
        return new ProxyConfig(
                mode,
                failsFast ? StartPolicy.FAIL_FAST : StartPolicy.RETRY,
                mode == Mode.SIDECAR ? tlsCheckTimeout : Duration.ZERO,
                configs,
                relay,
                root.section(LIMITS).getOrDefault(GC_PAUSE),
                drain,
                admin,
                served,
                alerts,
                errors.warnings());
    }

    private static ClientLimits readLimits(int maxRequestBytes, SectionReader limits) {
        return new ClientLimits(
                maxRequestBytes,
                limits.getOrDefault(MAX_CONNECTIONS),
                limits.getOrDefault(MAX_CONNECTIONS_PER_IP),
                queuedMaxRequestBytes(limits),
                limits.getOrDefault(MAX_IN_FLIGHT_REQUESTS),
                limits.getOrDefault(REQUEST_STALL_TIMEOUT),
                limits.getOrDefault(MAX_IDLE));
    }

    private static TcpTimeouts readTcp(SectionReader tcp) {
        return new TcpTimeouts(
                tcp.getOrDefault(KEEPALIVE_IDLE),
                tcp.getOrDefault(KEEPALIVE_INTERVAL),
                tcp.getOrDefault(KEEPALIVE_COUNT),
                tcp.getOrDefault(CLIENT_USER_TIMEOUT),
                tcp.getOrDefault(BROKER_USER_TIMEOUT));
    }

    private static Mode readMode(SectionReader root, Map<String, String> environment) {
        String variable = environment.getOrDefault(MODE_VARIABLE, "");
        return root.has(MODE) || variable.isBlank()
                ? root.getOrDefault(MODE)
                : root.parse(MODE, MODE_VARIABLE, variable).orElse(Mode.GATEWAY);
    }

    private static List<Cluster> readClusters(SectionReader root, Mode mode, Map<String, String> environment) {
        List<SectionReader> clusters = root.sections(ClusterSection.SECTION);
        Optional<ConfigNode> written = root.node("clusters");
        if (written.isEmpty()) {
            root.error("clusters: is missing: list at least one cluster");
        } else if (clusters.isEmpty()) {
            root.error(
                    written.get().origin(),
                    "clusters",
                    "is not a list of clusters: begin each cluster with a dash, like '- bootstrap.servers:"
                            + " broker1:9092'");
        } else if (clusters.size() > 1) {
            clusters.stream()
                    .filter(cluster -> !cluster.has(ClusterSection.NAME))
                    .forEach(cluster -> cluster.error("name is missing: it is required if there are several clusters"));
        }
        List<String> names = clusters.stream()
                .map(cluster -> cluster.getOrDefault(ClusterSection.NAME))
                .toList();
        Map<String, DeclaredLimitsByPattern> declaredLimits = NormalSection.read(root, names);
        List<Cluster> read = IntStream.range(0, clusters.size())
                .mapToObj(i -> ClusterSection.read(
                        clusters.get(i),
                        names.get(i),
                        mode,
                        declaredLimits.getOrDefault(names.get(i), DeclaredLimitsByPattern.NONE),
                        environment))
                .toList();
        if (mode != Mode.VIEWER) {
            read.forEach(cluster -> cluster.config().ifPresent(config -> {
                ExposedListenerCheck.check(cluster.reader(), config);
                SharedLoginWarnings.check(cluster.reader(), config);
            }));
        }
        return read;
    }

    /** Finds settings that are valid individually but conflict with each other. */
    private static void checkConflicts(List<Cluster> clusters, AdminConfig admin) {
        for (int i = 0; i < clusters.size(); i++) {
            Cluster cluster = clusters.get(i);
            admin.listen()
                    .filter(listen -> cluster.ports().overlaps(PortSet.of(listen)))
                    .ifPresent(listen -> cluster.reader()
                            .error(
                                    ClusterSection.LISTEN,
                                    "uses " + cluster.ports() + ", which includes the address of the admin server, "
                                            + listen + ": change one of them, or set admin.listen: none"));
            clusters.subList(0, i).forEach(earlier -> checkConflicts(earlier, cluster));
        }
    }

    private static void checkConflicts(Cluster earlier, Cluster cluster) {
        SectionReader reader = cluster.reader();
        if (earlier.name().equals(cluster.name()) && reader.has(ClusterSection.NAME)) {
            reader.error(
                    ClusterSection.NAME,
                    "'" + cluster.name() + "' is already the name of "
                            + earlier.reader().path() + ": choose another name");
        }
        if (earlier.ports().overlaps(cluster.ports())) {
            reader.error(
                    ClusterSection.LISTEN,
                    "cluster '" + cluster.name() + "' uses " + cluster.ports() + ", which overlaps cluster '"
                            + earlier.name() + "' on " + earlier.ports() + ": change the ports of one of them");
        }
    }

    /**
     * Returns {@code queued.max.request.bytes}. The default is capped at a quarter of the direct memory, so that
     * incomplete requests leave enough for other clients.
     */
    private static int queuedMaxRequestBytes(SectionReader limits) {
        int bytes = limits.getOrDefault(QUEUED_MAX_REQUEST_BYTES);
        return limits.get(QUEUED_MAX_REQUEST_BYTES).isPresent()
                ? bytes
                : (int) Math.min(bytes, PlatformDependent.maxDirectMemory() / 4);
    }
}
