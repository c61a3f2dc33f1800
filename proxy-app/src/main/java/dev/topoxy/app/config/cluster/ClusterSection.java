package dev.topoxy.app.config.cluster;

import dev.topoxy.app.config.connection.BootstrapServers;
import dev.topoxy.app.config.connection.TlsSection;
import dev.topoxy.app.config.connection.UpstreamSection;
import dev.topoxy.app.config.schema.ApplicationPatterns;
import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.schema.ValueType.ListOf;
import dev.topoxy.app.config.schema.ValueType.MapOf;
import dev.topoxy.app.config.schema.ValueType.Single;
import dev.topoxy.app.config.schema.ValueTypes;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodeNames;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.handshake.ProxyProtocolPolicy;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.core.tls.ServerTlsSettings;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.deploy.KafkaRelease;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.share.fleet.Mode;
import io.netty.util.NetUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Defines and reads an entry of {@code clusters} in the configuration file: the brokers of one Kafka cluster, the
 * listener for its clients, and its features.
 */
public final class ClusterSection {

    private static final int MAX_PORT = 65535;

    public static final ConfigKey<String> NAME = ConfigKey.of(
            "name",
            ValueTypes.matching(
                    "a name",
                    Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}"),
                    "is not a name: specify up to 100 letters, digits, '.', '_' or '-'"),
            "main",
            "Name of the cluster in logs, metrics and the API. Required if there are several clusters.");
    public static final ConfigKey<BootstrapServers> BOOTSTRAP_SERVERS = ConfigKey.optional(
            "bootstrap.servers",
            BootstrapServers.TYPE,
            "from `upstream.command.config`",
            "Addresses of one or more brokers of the cluster. `SSL://` or `SASL_SSL://` before them enables TLS.");
    public static final ConfigKey<HostPort> LISTEN = ConfigKey.of(
            "listen",
            ValueTypes.HOST_PORT,
            "127.0.0.1:19092",
            "Address that clients use as `bootstrap.servers`. The ports of the brokers are opened on the same "
                    + "host.");
    public static final ConfigKey<HostPort> ADVERTISED = ConfigKey.optional(
            "advertised",
            ValueTypes.HOST_PORT,
            "as `listen`",
            "Address that clients connect to, if it differs from `listen`. Required if `listen` is a"
                    + " wildcard address. If its port differs from that of `listen`, the brokers' advertised ports"
                    + " are shifted by the same amount.");
    public static final ConfigKey<Boolean> ALLOW_PLAINTEXT = ConfigKey.of(
            "allow.plaintext",
            ValueTypes.BOOLEAN,
            "false",
            "Whether other machines may connect without TLS although the brokers use it, and whether an OAuth token"
                    + " endpoint on another machine may use plain HTTP. Set it only if something else protects this"
                    + " traffic, such as a service mesh.");
    public static final ConfigKey<Boolean> ALLOW_HIDDEN_ADDRESSES = ConfigKey.of(
            "allow.hidden.addresses",
            ValueTypes.BOOLEAN,
            "false",
            "Whether other machines may connect, although the brokers then see Topoxy's"
                    + " [address](security.md#client-ip-addresses) instead of theirs. Set it only if no ACL names a host.");
    private static final ConfigKey<Integer> MAX_CONNECTIONS = ConfigKey.of(
            "max.connections",
            ValueTypes.integer("a number of connections", 0, Integer.MAX_VALUE),
            "0",
            "Maximum number of open client connections to this cluster. `0` means no limit.");

    private static final ConfigKey<Boolean> REPAIRS = ConfigKey.of(
            "streams.repairs",
            ValueTypes.BOOLEAN,
            "true",
            "Whether Topoxy [repairs](operations.md#repairs-of-the-streams-protocol) faults that a broken connection"
                    + " causes with `group.protocol=streams`, such as a lost assignment.");
    public static final ConfigKey<Boolean> MONITOR = ConfigKey.of(
            "monitor.applications",
            ValueTypes.BOOLEAN,
            "true",
            "Whether Topoxy watches applications for lag, problems and risks. Topology descriptions and deployments"
                    + " also work [without monitoring](operations.md#without-monitoring).");
    static final ConfigKey<Boolean> QUERIES = ConfigKey.of(
            "broker.queries",
            ValueTypes.BOOLEAN,
            "true",
            "Whether Topoxy queries the brokers for the [lag](applications.md#lag) of stopped and blocked applications, and for the settings and sizes that reveal [risks](risks.md).");

    public static final ConfigKey<Boolean> DISCOVER = ConfigKey.of(
            "discover",
            ValueTypes.BOOLEAN,
            "false",
            "Whether Topoxy also [lists](applications.md#discovery) the Streams applications that do not connect"
                    + " through it.");

    public static final ConfigKey<Boolean> EXPORT_DISCOVERED = ConfigKey.of(
            "export.discovered",
            ValueTypes.BOOLEAN,
            "false",
            "Whether Prometheus also gets the lag of discovered applications. Set it in one process only.");

    private static final Single<TopologyChanges> ALLOWED_CHANGES = ValueTypes.oneOf(TopologyChanges.class);

    private static final ConfigKey<TopologyChanges> CHANGES = ConfigKey.of(
            TopologyChangeSettings.CHANGES_NAME,
            ALLOWED_CHANGES,
            "reject",
            "Which topology changes may be deployed under the same application id with"
                    + " `group.protocol=streams`. `reject` leaves the decision to the broker, which rejects changed"
                    + " topics and accepts other changes without a review. `allow-safe` accepts a change unless the"
                    + " topologies show that it loses state or skips records. It cannot see changed code, and needs a"
                    + " lasting description store. `allow` also accepts changes that lose state or skip records,"
                    + " provided that the new version can run. See [deploying.md](deploying.md).");
    private static final ConfigKey<Map<String, TopologyChanges>> CHANGES_GROUPS = ConfigKey.optional(
            TopologyChangeSettings.CHANGES_NAME + ".groups",
            new MapOf<>(ALLOWED_CHANGES.description(), ALLOWED_CHANGES),
            "empty",
            "Values of `topology.changes` for some applications, such as `{\"test-*\": allow, payments: reject}`. `*`"
                    + " stands for any text. If several patterns match, the most specific one applies.");
    private static final ConfigKey<Duration> CHANGES_TIMEOUT = ConfigKey.of(
            TopologyChangeSettings.TIMEOUT_NAME,
            ValueTypes.millis(1, Integer.MAX_VALUE),
            String.valueOf(TopologyChangeSettings.DEFAULT_TIMEOUT.toMillis()),
            "Time that new instances with a changed topology wait for the last old instance to stop. After that, they"
                    + " are rejected.");
    private static final ConfigKey<KafkaRelease> CHANGES_MIN_BROKER_VERSION = ConfigKey.optional(
            TopologyChangeSettings.MIN_BROKER_VERSION_NAME,
            new Single<>("a release such as 4.2.1", KafkaRelease::parse),
            "unknown",
            "Oldest release of Kafka that any broker of the cluster runs. A deployment that changes topics can break the group coordinator of 4.2.0 (KAFKA-20254), and Topoxy cannot tell 4.2.0 from later releases. With `metadata.version` 4.2 or older, such a deployment is rejected unless you set this to `4.2.1` or later.");
    private static final ConfigKey<ProxyProtocolPolicy.Mode> PROXY_PROTOCOL = ConfigKey.of(
            "proxy.protocol",
            ValueTypes.oneOf(ProxyProtocolPolicy.Mode.class),
            "off",
            "Whether load balancers in front of the proxy send a PROXY protocol header (version 1 or 2) with the "
                    + "client's address: `off`, `allowed` or `required`.");
    public static final ConfigKey<List<ProxyProtocolPolicy.Subnet>> PROXY_PROTOCOL_TRUSTED = ConfigKey.optional(
            "proxy.protocol.trusted",
            new ListOf<>(new Single<>("subnets like 10.0.0.0/8", ProxyProtocolPolicy.Subnet::parse)),
            "all addresses",
            "Addresses of the load balancers whose PROXY headers are accepted. Other peers are treated as "
                    + "clients. Required with `proxy.protocol`, unless `listen` is a loopback address.");

    public static final ConfigKey<NodePorts> PORTS = ConfigKey.optional(
            "ports",
            new BrokerPortsType(),
            "the " + NodePorts.Automatic.COUNT + " ports after `listen`",
            "Ports on which clients reach the brokers: a range, or a map of node ids to ports such as `{1: 19093, 5:"
                    + " 19094}`. In a range, the first port belongs to node `node.id.first`. Without this setting, the"
                    + " port is chosen by the node id modulo " + NodePorts.Automatic.COUNT
                    + ". If two brokers map to the same port, the second broker only gets it once the first has stopped.");
    private static final ConfigKey<Integer> FIRST_NODE_ID = ConfigKey.of(
            "node.id.first",
            ValueTypes.integer("a node id", 0, Integer.MAX_VALUE),
            "0",
            "Node id of the first port in the range `ports`.");
    private static final ConfigKey<NodeNames> HOSTS = ConfigKey.optional(
            "hosts",
            new Single<>("a host name with $(nodeId)", NodeNames::of),
            "none",
            "Host names by which clients reach the brokers, instead of one port per broker. Example: "
                    + "`broker-$(nodeId).example.com`. All of them use the port of `listen`. Requires `tls` with a "
                    + "certificate that is valid for these names and for the host of `advertised`.");

    public static final Section BROKERS = new Section(
            "clusters[].brokers",
            "How clients reach individual brokers.",
            List.of(PORTS, FIRST_NODE_ID, HOSTS),
            List.of());

    public static final Section SECTION = new Section(
            "clusters[]",
            "List of the clusters behind the proxy.",
            List.of(
                    NAME,
                    BOOTSTRAP_SERVERS,
                    LISTEN,
                    ADVERTISED,
                    ALLOW_PLAINTEXT,
                    ALLOW_HIDDEN_ADDRESSES,
                    MAX_CONNECTIONS,
                    REPAIRS,
                    MONITOR,
                    QUERIES,
                    DISCOVER,
                    EXPORT_DISCOVERED,
                    CHANGES,
                    CHANGES_GROUPS,
                    CHANGES_TIMEOUT,
                    CHANGES_MIN_BROKER_VERSION,
                    PROXY_PROTOCOL,
                    PROXY_PROTOCOL_TRUSTED),
            List.of(
                    BROKERS,
                    TlsSection.CLIENTS,
                    UpstreamSection.SECTION,
                    TopologySection.SECTION,
                    TelemetrySection.SECTION));

    /**
     * A parsed entry of {@code clusters}, with the data needed to check it for conflicts with other entries.
     *
     * @param ports the ports that the proxy opens for the cluster
     * @param config the cluster's settings; empty if its listener settings are unusable
     */
    public record Cluster(SectionReader reader, String name, PortSet ports, Optional<ClusterConfig> config) {}

    private ClusterSection() {}

    public static Cluster read(
            SectionReader cluster,
            String name,
            Mode mode,
            DeclaredLimitsByPattern declaredLimits,
            Map<String, String> environment) {
        SectionReader topology = cluster.section(TopologySection.SECTION);
        StoreChoice store = StoreChoice.read(topology, mode, environment);
        Optional<Path> pluginsDirectory = TopologySection.pluginsDirectory(topology, store);
        UpstreamSection.Upstream brokers = UpstreamSection.read(cluster, BOOTSTRAP_SERVERS, pluginsDirectory);
        UpstreamSettings upstream = brokers.relay();
        KafkaAccess access = brokers.access();
        List<HostPort> servers = upstream.bootstrapServers();
        HostPort listen = cluster.getOrDefault(LISTEN);
        HostPort advertised = cluster.get(ADVERTISED).orElse(listen);
        if (mode != Mode.VIEWER) {
            checkAddresses(cluster, servers, listen, advertised);
        }
        Optional<ListenSettings> listener = readListener(cluster, listen, advertised);
        int maxConnections = cluster.getOrDefault(MAX_CONNECTIONS);
        boolean repairs = cluster.getOrDefault(REPAIRS);
        boolean monitors = cluster.getOrDefault(MONITOR);
        boolean queries = monitors && cluster.getOrDefault(QUERIES);
        boolean discover = monitors && cluster.getOrDefault(DISCOVER);
        if (discover && !queries) {
            cluster.error(DISCOVER, "needs Topoxy's own queries: remove broker.queries, or set it to true");
        }
        boolean exportDiscovered = monitors && cluster.getOrDefault(EXPORT_DISCOVERED);
        if (exportDiscovered && !discover) {
            cluster.error(EXPORT_DISCOVERED, "needs discovered applications: add --discover, or set discover to true");
        }
        Optional<TopologyDescriptionSettings> descriptions =
                TopologySection.read(topology, store, mode, name, access, pluginsDirectory);
        if (upstream.tls().isPresent()) {
            descriptions.ifPresent(settings -> TopologySection.checkEncryption(topology, settings, access));
        }
        var storeConfig = descriptions.flatMap(TopologyDescriptionSettings::kafkaStore);
        if (brokers.hasPlaintextTokenEndpoint(storeConfig.orElse(Map.of())) && !cluster.getOrDefault(ALLOW_PLAINTEXT)) {
            cluster.error(
                    "sasl.oauthbearer.token.endpoint.url would get the OAuth credentials unencrypted: use an https"
                            + " URL. If something else protects this traffic, set 'allow.plaintext: true' in this cluster, or"
                            + " without --config pass --allow-plaintext");
        }
        TopologyChangeSettings changes = readChanges(cluster, mode, descriptions.isPresent());
        if (changes.hasAllowSafe() && mode != Mode.VIEWER) {
            descriptions.ifPresent(settings -> ReviewRequirements.check(topology, settings, store, mode));
        }
        Optional<OpenLineageSettings> openLineage = TopologySection.readOpenLineage(topology, store, servers);
        Optional<TelemetrySettings> telemetry = TelemetrySection.read(cluster.section(TelemetrySection.SECTION));
        Optional<ClusterConfig> config = listener.map(settings -> new ClusterConfig(
                name,
                settings,
                upstream,
                access,
                maxConnections,
                repairs,
                descriptions,
                store.isDefault(),
                StoreConfig.isDefaultFileStore(topology, TopologySection.PLUGIN_CONFIG, store),
                changes,
                openLineage,
                monitors,
                monitors ? telemetry : Optional.empty(),
                queries,
                discover,
                exportDiscovered,
                declaredLimits));
        config.ifPresent(read -> warnIfReviewsLackHistory(cluster, read));
        return new Cluster(
                cluster,
                name,
                mode == Mode.VIEWER
                        ? PortSet.NONE
                        : PortSet.of(
                                listen,
                                listener.map(settings -> settings.access().ports())
                                        .orElse(List.of())),
                config);
    }

    private static void checkAddresses(
            SectionReader cluster, List<HostPort> servers, HostPort listen, HostPort advertised) {
        if (PortSet.isWildcard(listen.host()) && !cluster.has(ADVERTISED)) {
            cluster.error(
                    LISTEN,
                    "'" + listen + "' is a wildcard address, which clients cannot connect to: set advertised to the"
                            + " host:port that clients connect to");
        }
        if (PortSet.isWildcard(advertised.host()) && cluster.get(ADVERTISED).isPresent()) {
            cluster.error(
                    ADVERTISED,
                    "'" + advertised + "' is a wildcard address, which clients cannot connect to: set the host:port"
                            + " that clients connect to");
        }
        for (HostPort server : servers) {
            boolean isLocal =
                    PortSet.isLoopback(server.host()) && PortSet.of(server).overlaps(PortSet.of(listen));
            if (isLocal || server.sameAs(listen) || server.sameAs(advertised)) {
                cluster.error(
                        BOOTSTRAP_SERVERS,
                        "'" + server + "' is the address of the proxy: set the addresses of the brokers, or change"
                                + " listen");
            }
        }
    }

    /** Reads the settings of the listener for clients. Returns empty and reports an error if they are unusable. */
    private static Optional<ListenSettings> readListener(SectionReader cluster, HostPort listen, HostPort advertised) {
        SectionReader brokers = cluster.section(BROKERS);
        Optional<NodeNames> names = brokers.get(HOSTS);
        List<String> hosts = Stream.concat(
                        Stream.of(advertised.host()), names.stream().map(pattern -> pattern.hostOf(0)))
                .toList();
        Optional<SectionReader> tlsSection = cluster.optionalSection(TlsSection.CLIENTS);
        Optional<ServerTlsSettings> tls = tlsSection.flatMap(section -> TlsSection.readServer(section, hosts));
        ProxyProtocolPolicy proxyHeaders = readProxyProtocol(cluster);
        if (names.isEmpty()) {
            return atPorts(cluster, brokers, listen, advertised)
                    .map(access -> new ListenSettings(listen, access, tls, proxyHeaders));
        }
        if (brokers.has(PORTS) || brokers.has(FIRST_NODE_ID)) {
            brokers.error(HOSTS, "cannot be combined with ports or node.id.first: remove one of them");
        }
        if (tlsSection.isEmpty()) {
            brokers.error(
                    HOSTS,
                    "requires TLS, because clients send the host name only with TLS: add the section tls, or set"
                            + " ports instead");
        }
        checkAdvertisedName(cluster, advertised, names.get());
        BrokerAddressing access = new BrokerAddressing.ByName(names.get(), advertised);
        return tls.map(settings -> new ListenSettings(listen, access, tls, proxyHeaders));
    }

    private static void checkAdvertisedName(SectionReader cluster, HostPort advertised, NodeNames names) {
        ConfigKey<HostPort> key = cluster.has(ADVERTISED) ? ADVERTISED : LISTEN;
        if (NetUtil.createByteArrayFromIpAddressString(advertised.host()) != null) {
            cluster.error(
                    key,
                    "'" + advertised + "' is an IP address, but brokers.hosts requires a host name: set advertised to"
                            + " a name such as kafka.example.com:" + advertised.port());
        } else if (names.nodeOf(advertised.host()).isPresent()) {
            cluster.error(
                    key,
                    "'" + advertised + "' is also the host name of a broker in brokers.hosts: choose another name");
        }
    }

    private static Optional<BrokerAddressing> atPorts(
            SectionReader cluster, SectionReader brokers, HostPort listen, HostPort advertised) {
        Optional<NodePorts> configured = readPorts(brokers);
        if (configured.isEmpty() && listen.port() + NodePorts.Automatic.COUNT > MAX_PORT) {
            cluster.error(
                    LISTEN,
                    "the " + NodePorts.Automatic.COUNT + " ports after " + listen.port() + " exceed " + MAX_PORT
                            + ": choose a lower port, or set brokers.ports");
            return Optional.empty();
        }
        NodePorts ports = configured.orElseGet(() -> new NodePorts.Automatic(listen.port()));
        if (ports.ports().contains(listen.port())) {
            brokers.error(PORTS, "contain port " + listen.port() + ", which listen uses: choose other ports");
        }
        int offset = advertised.port() - listen.port();
        int first = Collections.min(ports.ports()) + offset;
        int last = Collections.max(ports.ports()) + offset;
        if (first < 1 || last > MAX_PORT) {
            cluster.error(
                    ADVERTISED,
                    "shifts the ports of the brokers by " + offset + ", like the port of listen, to " + first + "-"
                            + last + ": choose ports so that all stay within 1-" + MAX_PORT);
            return Optional.empty();
        }
        return Optional.of(new BrokerAddressing.AtPorts(ports, advertised.host(), offset));
    }

    private static Optional<NodePorts> readPorts(SectionReader brokers) {
        Optional<NodePorts> ports = brokers.get(PORTS);
        int firstNodeId = brokers.getOrDefault(FIRST_NODE_ID);
        if (ports.orElse(null) instanceof NodePorts.Range range) {
            return Optional.of(new NodePorts.Range(range.firstPort(), range.lastPort(), firstNodeId));
        }
        if (brokers.has(FIRST_NODE_ID) && (ports.isPresent() || !brokers.has(PORTS))) {
            brokers.error(
                    FIRST_NODE_ID,
                    "requires a range of ports: set ports to a range such as 19093-19153, or remove this setting");
        }
        return ports;
    }

    private static ProxyProtocolPolicy readProxyProtocol(SectionReader cluster) {
        ProxyProtocolPolicy.Mode mode = cluster.getOrDefault(PROXY_PROTOCOL);
        if (mode == ProxyProtocolPolicy.Mode.OFF && cluster.has(PROXY_PROTOCOL_TRUSTED)) {
            cluster.error(
                    PROXY_PROTOCOL_TRUSTED,
                    "requires proxy.protocol: set that to allowed or required, or remove this setting");
        }
        return new ProxyProtocolPolicy(mode, cluster.get(PROXY_PROTOCOL_TRUSTED).orElse(List.of()));
    }

    private static void warnIfReviewsLackHistory(SectionReader cluster, ClusterConfig config) {
        TopologyChangeSettings settings = config.topologyChanges();
        if (config.hasPlugin() && !config.hasSharedStore() && settings.hasAllowSafe()) {
            cluster.warn(
                    settings.changes() == TopologyChanges.ALLOW_SAFE ? CHANGES : CHANGES_GROUPS,
                    "allow-safe can reject a rollback, because a plugin keeps no earlier versions: add `kafka.copy: {}`"
                            + " to topology.description, and make sure that the plugin returns descriptions unchanged");
        }
    }

    private static TopologyChangeSettings readChanges(SectionReader cluster, Mode mode, boolean hasStore) {
        TopologyChangeSettings settings = new TopologyChangeSettings(
                cluster.getOrDefault(CHANGES),
                cluster.get(CHANGES_GROUPS).orElse(Map.of()),
                cluster.getOrDefault(CHANGES_TIMEOUT),
                cluster.get(CHANGES_MIN_BROKER_VERSION));
        ApplicationPatterns.warnings(
                        cluster.get(CHANGES_GROUPS).orElse(Map.of()).keySet())
                .forEach(warning -> cluster.warn(CHANGES_GROUPS, warning));
        if (settings.isEnabled() && !hasStore) {
            cluster.error(
                    CHANGES,
                    "requires a store for topology descriptions, with which changes are compared: set "
                            + TopologySection.PLUGIN.name() + " to " + ReviewRequirements.suitableStores(mode)
                            + ", or set this to reject");
        }
        return settings;
    }
}
