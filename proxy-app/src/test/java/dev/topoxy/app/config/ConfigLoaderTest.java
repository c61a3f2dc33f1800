package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.config.syntax.EnvironmentSubstitution;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.handshake.ProxyProtocolPolicy;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.server.DrainSettings;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.server.TcpTimeouts;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.deploy.KafkaRelease;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.DescribeTopics;
import dev.topoxy.filters.description.NativeMode;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.lineage.EventType;
import dev.topoxy.filters.description.lineage.OpenLineageSettings;
import dev.topoxy.filters.description.plugin.KafkaClientPlugins;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigLoaderTest {
    @TempDir
    Path directory;

    @Test
    void only_the_servers_are_required() throws Exception {
        ProxyConfig config = load(
                "clusters:\n  - bootstrap.servers: b1:9092, b2:9092 ,\n", Map.of("TOPOXY_TOPOLOGY_PLUGIN", "memory"));

        assertThat(config.relay().limits().maxRequestBytes()).isEqualTo(104_857_600);
        assertThat(config.relay().connectTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(config.relay().eventLoopThreads()).isZero();
        assertThat(config.clusters())
                .containsExactly(new ClusterConfig(
                        "main",
                        ListenSettings.plain(
                                new HostPort("127.0.0.1", 19092),
                                new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "127.0.0.1", 0)),
                        UpstreamSettings.plain(List.of(new HostPort("b1", 9092), new HostPort("b2", 9092))),
                        KafkaAccess.plain("b1:9092,b2:9092"),
                        0,
                        true,
                        Optional.of(TopologyDescriptionSettings.memory()),
                        false,
                        false,
                        TopologyChangeSettings.OFF,
                        Optional.empty(),
                        true,
                        Optional.of(TelemetrySettings.DEFAULT),
                        true,
                        false,
                        false,
                        DeclaredLimitsByPattern.NONE));
    }

    @Test
    void every_setting_is_read() throws Exception {
        Files.createDirectory(directory.resolve("jars"));
        ProxyConfig config = load("""
            socket.request.max.bytes: 2048
            connect.timeout.ms: 7
            event.loop.threads: 3
            shutdown.delay.ms: 11
            shutdown.deadline.ms: 12
            limits:
              max.connections: 21
              max.connections.per.ip: 22
              queued.max.request.bytes: 23
              max.in.flight.requests.per.connection: 24
              gc.pause.ms.per.minute: 27
              request.stall.timeout.ms: 25
              connections.max.idle.ms: 26
            tcp:
              keepalive.idle.ms: 3100
              keepalive.interval.ms: 3200
              keepalive.count: 33
              client.user.timeout.ms: 34
              broker.user.timeout.ms: 35
            clusters:
              - name: one
                topology.changes: allow
                topology.changes.groups: {"test-*": reject}
                topology.changes.timeout.ms: 71
                topology.changes.min.broker.version: 4.2.1
                bootstrap.servers: [b1:9092, '[::1]:9093']
                listen: 0.0.0.0:19092
                advertised: proxy.example.com:29092
                allow.hidden.addresses: true
                max.connections: 27
                brokers:
                  ports: 19200 - 19210
                  node.id.first: 1000
                topology.description:
                  group.streams.topology.description.plugin.class: com.example.Plugin
                  group.streams.topology.description.max.bytes: 0
                  native: always-proxy
                  plugins.directory: jars
                  plugin.timeout.ms: 50
                  plugin.threads: 2
                  plugin.queue: 9
                  refresh: never
                  plugin.config: {url: "http://x", retries: 3, empty: ""}
                  openlineage:
                    url: https://catalog.example.com/api/v1/lineage
                    token: ${TOKEN}
                    namespace: shop
                    timeout.ms: 70
                    queue: 4
                telemetry:
                  interval.ms: 5000
                  metrics: [org.apache.kafka.consumer., org.apache.kafka.producer.]
                  accept.rocksdb.crash.risk: true
                  prometheus: false
                  otlp:
                    url: http://collector:4318/v1/metrics
                    token: t0ken
                    allow.plaintext: true
                    timeout.ms: 72
              - name: two
                bootstrap.servers: c:9092
                listen: 127.0.0.1:20000
                brokers: {ports: {5: 20005, 4711: 20006}}
                topology.description: {group.streams.topology.description.class: none}
                telemetry: {enabled: false}
            """, Map.of("TOKEN", "s3cret"));

        assertThat(config.relay().limits().maxRequestBytes()).isEqualTo(2048);
        assertThat(config.relay().connectTimeout()).isEqualTo(Duration.ofMillis(7));
        assertThat(config.relay().eventLoopThreads()).isEqualTo(3);
        assertThat(config.drain()).isEqualTo(new DrainSettings(Duration.ofMillis(11), Duration.ofMillis(12)));
        assertThat(config.relay().limits())
                .isEqualTo(new ClientLimits(2048, 21, 22, 23, 24, Duration.ofMillis(25), Duration.ofMillis(26)));
        assertThat(config.relay().tcp())
                .isEqualTo(new TcpTimeouts(
                        Duration.ofMillis(3100),
                        Duration.ofMillis(3200),
                        33,
                        Duration.ofMillis(34),
                        Duration.ofMillis(35)));
        assertThat(config.clusters())
                .containsExactly(
                        new ClusterConfig(
                                "one",
                                new ListenSettings(
                                        new HostPort("0.0.0.0", 19092),
                                        new BrokerAddressing.AtPorts(
                                                new NodePorts.Range(19200, 19210, 1000), "proxy.example.com", 10_000),
                                        Optional.empty(),
                                        ProxyProtocolPolicy.OFF),
                                UpstreamSettings.plain(List.of(new HostPort("b1", 9092), new HostPort("::1", 9093))),
                                new KafkaAccess(
                                        "b1:9092,[::1]:9093",
                                        Optional.empty(),
                                        Optional.empty(),
                                        new KafkaClientPlugins(directory.resolve("jars"))),
                                27,
                                true,
                                Optional.of(new TopologyDescriptionSettings(
                                        "com.example.Plugin",
                                        Optional.of(directory.resolve("jars")),
                                        Map.of("url", "http://x", "retries", "3", "empty", ""),
                                        0,
                                        NativeMode.ALWAYS_PROXY,
                                        Duration.ofMillis(50),
                                        2,
                                        9,
                                        RefreshMode.NEVER,
                                        DescribeTopics.GROUP,
                                        Optional.empty())),
                                false,
                                false,
                                new TopologyChangeSettings(
                                        TopologyChanges.ALLOW,
                                        Map.of("test-*", TopologyChanges.REJECT),
                                        Duration.ofMillis(71),
                                        Optional.of(new KafkaRelease(4, 2, 1))),
                                Optional.of(new OpenLineageSettings(
                                        HttpEndpoint.of(
                                                URI.create("https://catalog.example.com/api/v1/lineage"),
                                                Map.of("Authorization", "Bearer s3cret"),
                                                Duration.ofMillis(70)),
                                        EventType.JOB,
                                        "shop",
                                        "kafka://b1:9092",
                                        4)),
                                true,
                                Optional.of(new TelemetrySettings(
                                        Duration.ofMillis(5000),
                                        List.of("org.apache.kafka.consumer.", "org.apache.kafka.producer."),
                                        true,
                                        false,
                                        Optional.of(HttpEndpoint.of(
                                                URI.create("http://collector:4318/v1/metrics"),
                                                Map.of("Authorization", "Bearer t0ken"),
                                                Duration.ofMillis(72))))),
                                true,
                                false,
                                false,
                                DeclaredLimitsByPattern.NONE),
                        new ClusterConfig(
                                "two",
                                ListenSettings.plain(
                                        new HostPort("127.0.0.1", 20000),
                                        new BrokerAddressing.AtPorts(
                                                new NodePorts.Explicit(new TreeMap<>(Map.of(5, 20005, 4711, 20006))),
                                                "127.0.0.1",
                                                0)),
                                UpstreamSettings.plain(List.of(new HostPort("c", 9092))),
                                KafkaAccess.plain("c:9092"),
                                0,
                                true,
                                Optional.empty(),
                                false,
                                false,
                                TopologyChangeSettings.OFF,
                                Optional.empty(),
                                true,
                                Optional.empty(),
                                true,
                                false,
                                false,
                                DeclaredLimitsByPattern.NONE));
    }

    @Test
    void both_names_of_the_plugin_setting_may_have_the_same_value() throws Exception {
        ProxyConfig config = load("""
            clusters:
              - bootstrap.servers: b:9092
                topology.description:
                  group.streams.topology.description.class: a.B
                  group.streams.topology.description.plugin.class: a.B
            """, Map.of());
        assertThat(config.clusters().get(0).topologyDescription())
                .map(TopologyDescriptionSettings::plugin)
                .contains("a.B");
    }

    @Test
    void a_section_with_everything_commented_out_has_the_defaults() throws Exception {
        ProxyConfig config =
                load("clusters:\n  - bootstrap.servers: b:9092\n    brokers:\n    topology.description:\n", Map.of());
        assertThat(config.clusters().get(0).listen().access())
                .isEqualTo(new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "127.0.0.1", 0));
    }

    @Test
    void the_environment_is_substituted_in_values() throws Exception {
        ProxyConfig config = load(
                "clusters:\n  - bootstrap.servers: ${HOST}:${PORT:-9092}\n    listen: \"${LISTEN:-localhost:1000}\"\n",
                Map.of("HOST", "kafka", "PORT", ""));
        ClusterConfig cluster = config.clusters().get(0);
        assertThat(cluster.upstream().bootstrapServers()).containsExactly(new HostPort("kafka", 9092));
        assertThat(cluster.listen().address()).isEqualTo(new HostPort("localhost", 1000));
    }

    @Test
    void the_content_of_a_variable_is_never_parsed_as_yaml() throws Exception {
        ProxyConfig config = load("""
            clusters:
              - bootstrap.servers: b:9092
                topology.description:
                  group.streams.topology.description.class: com.example.Plugin
                  plugin.config: {secret: "${SECRET}"}
            """, Map.of("SECRET", "x\nname: [*a] ${HOST} $$"));
        assertThat(config.clusters().get(0).topologyDescription())
                .map(TopologyDescriptionSettings::pluginConfig)
                .contains(Map.of("secret", "x\nname: [*a] ${HOST} $$"));
    }

    @Test
    void the_default_directory_of_the_file_store_is_in_the_installation() throws Exception {
        ProxyConfig byOption = new ConfigLoader(directory, Map.of())
                .fromOptions(Map.of(
                        CommandLineSetting.BOOTSTRAP_SERVERS, "b:9092", CommandLineSetting.TOPOLOGY_PLUGIN, "file"));
        assertThat(filesOf(byOption)).contains(directory.resolve("data/main").toString());
        String yaml = """
            clusters:
              - bootstrap.servers: b:9092
                topology.description:
                  group.streams.topology.description.class: file
                  plugin.config: {directory: "%s"}
            """;
        assertThat(filesOf(load(yaml.formatted("here"), Map.of())))
                .contains(directory.resolve("here").toString());
        assertThat(filesOf(load(yaml.formatted("/var/lib/x"), Map.of()))).contains("/var/lib/x");
    }

    private static Optional<String> filesOf(ProxyConfig config) {
        return config.clusters()
                .get(0)
                .topologyDescription()
                .map(settings -> settings.pluginConfig().get("directory"));
    }

    @Test
    void unknown_settings_of_kafka_clients_are_passed_on() throws Exception {
        ProxyConfig config = load("""
            clusters:
              - bootstrap.servers: b:9092
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: {client.acme.vault.url: "http://x", client.security.protocol: SASL_SSL}
            """, Map.of());
        assertThat(config.clusters().get(0).topologyDescription())
                .map(TopologyDescriptionSettings::pluginConfig)
                .contains(Map.of("client.acme.vault.url", "http://x", "client.security.protocol", "SASL_SSL"));
    }

    @Test
    void dollar_signs_can_be_written() {
        EnvironmentSubstitution substitution = new EnvironmentSubstitution(Map.of("A", "1"));
        assertThat(substitution.apply("$$")).isEqualTo("$");
        assertThat(substitution.apply("$${A}")).isEqualTo("${A}");
        assertThat(substitution.apply("a$b$")).isEqualTo("a$b$");
        assertThat(substitution.apply("$$$${A}${A}")).isEqualTo("$${A}1");
        assertThat(substitution.apply("${B:-}")).isEmpty();
    }

    @Test
    void errors_in_a_password_with_a_dollar_sign_do_not_reveal_it() {
        EnvironmentSubstitution substitution = new EnvironmentSubstitution(Map.of());
        assertThatThrownBy(() -> substitution.apply("se${cret"))
                .hasMessage("'${' has no closing '}': use ${NAME}, or $$ for a dollar sign");
        assertThatThrownBy(() -> substitution.apply("${se-cret}"))
                .hasMessage("'${' is not followed by the name of an environment variable: use ${NAME} or"
                        + " ${NAME:-default}, or $$ for a dollar sign");
    }

    @Test
    void an_unencrypted_token_causes_a_warning_unless_it_is_accepted() throws Exception {
        String yaml = """
            admin: {listen: '0.0.0.0:9190', token: 0123456789abcdef%s}
            clusters:
              - bootstrap.servers: b:9092
            """;
        String tls = ", tls: {ssl.keystore.location: /proc/self/cmdline}";

        assertThat(load(yaml.formatted(""), Map.of()).warnings())
                .singleElement()
                .asString()
                .endsWith(":1:17: admin.listen: '0.0.0.0:9190' can be reached from other machines, and the token is"
                        + " sent without encryption: set admin.tls, listen on 127.0.0.1, or set admin.insecure:"
                        + " true if a reverse proxy provides TLS");
        assertThat(load(yaml.formatted(", insecure: true"), Map.of()).warnings())
                .isEmpty();
        assertThat(load(yaml.formatted(tls), Map.of()).warnings()).isEmpty();
        assertThat(load(yaml.replace("0.0.0.0", "127.0.0.1").formatted(""), Map.of())
                        .warnings())
                .isEmpty();
    }

    @Test
    void a_store_without_tls_for_brokers_with_tls_causes_a_warning() throws Exception {
        String yaml = """
            clusters:
              - bootstrap.servers: b:9092
                upstream: {tls: {}}
                topology.description:
                  group.streams.topology.description.class: %s
                  plugin.config: {%s}
            """;

        assertThat(load(yaml.formatted("kafka", "history: 5"), Map.of()).warnings())
                .isEmpty();
        assertThat(load(yaml.formatted("kafka", "client.sasl.mechanism: PLAIN"), Map.of())
                        .warnings())
                .singleElement()
                .asString()
                .contains(":5:49: clusters[0].topology.description.group.streams.topology.description.class:"
                        + " upstream.tls is set, but the kafka store")
                .endsWith("set client.security.protocol to SSL or SASL_SSL, and the login of the store");
        assertThat(load(yaml.formatted("kafka", "client.security.protocol: SSL"), Map.of())
                        .warnings())
                .isEmpty();
        assertThat(load(yaml.formatted("kafka", "'bootstrap.servers': 'other:9092'"), Map.of())
                        .warnings())
                .isEmpty();
        assertThat(load(yaml.formatted("memory", "history: 5"), Map.of()).warnings())
                .isEmpty();
    }

    @Test
    void client_certificates_can_replace_the_token() throws Exception {
        ProxyConfig config = load("""
            admin:
              listen: 0.0.0.0:9190
              tls:
                ssl.keystore.location: /proc/self/cmdline
                ssl.client.auth: required
                ssl.truststore.location: /proc/self/cmdline
            clusters:
              - bootstrap.servers: b:9092
            """, Map.of());

        assertThat(config.warnings()).isEmpty();
        assertThat(config.admin().access().tokens()).isEmpty();
    }

    @Test
    void clusters_can_use_the_same_port_on_different_hosts() throws Exception {
        ProxyConfig config = load("""
            clusters:
              - {name: a, bootstrap.servers: 'x:1', listen: '127.0.0.1:19092'}
              - {name: b, bootstrap.servers: 'y:1', listen: '127.0.0.2:19092'}
            """, Map.of());
        assertThat(config.clusters()).hasSize(2);
    }

    /** A reload only replaces clusters whose settings differ. */
    @Test
    void loading_the_same_settings_again_returns_an_equal_configuration() throws Exception {
        String yaml = """
            admin:
              tls: {ssl.keystore.location: /proc/self/cmdline, ssl.keystore.password: original}
            clusters:
              - bootstrap.servers: b:9092
                listen: kafka.example.com:9093
                allow.hidden.addresses: true
                proxy.protocol: required
                proxy.protocol.trusted: 10.0.0.0/8
                topology.changes.groups: {"test-*": allow}
                brokers: {hosts: broker-$(nodeId).example.com}
                tls:
                  ssl.certificate.location: /proc/self/cmdline
                  ssl.key.location: /proc/self/cmdline
                  ssl.key.password: original
                  ssl.truststore.location: /proc/self/cmdline
                  ssl.truststore.password.file: /proc/self/cmdline
                upstream:
                  client.login: shared
                  tls: {}
                  sasl: {%s}
                telemetry:
                  otlp: {url: 'https://collector:4318/v1/metrics', token: original}
            """;
        for (String login : List.of(
                "sasl.mechanism: PLAIN, sasl.username: alice, sasl.password: original",
                "sasl.mechanism: OAUTHBEARER, sasl.login.callback.handler.class: com.example.Login,"
                        + " sasl.jaas.config: original",
                "sasl.mechanism: OAUTHBEARER, sasl.oauthbearer.token.endpoint.url: 'https://issuer/token',"
                        + " sasl.oauthbearer.client.credentials.client.id: topoxy,"
                        + " sasl.oauthbearer.client.credentials.client.secret: original")) {
            ProxyConfig first = load(yaml.formatted(login), Map.of());
            assertThat(load(yaml.formatted(login), Map.of())).isEqualTo(first);
            assertThat(load(yaml.formatted(login).replace("original", "changed"), Map.of())
                            .clusters())
                    .isNotEqualTo(first.clusters());
        }
    }

    private ProxyConfig load(String yaml, Map<String, String> environment) throws IOException, InvalidConfigException {
        Path file = Files.writeString(directory.resolve("topoxy.yaml"), yaml);
        return new ConfigLoader(directory, environment).fromFile(file);
    }
}
