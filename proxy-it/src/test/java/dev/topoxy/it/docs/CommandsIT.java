package dev.topoxy.it.docs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the documented commands with the distribution, a broker and a Streams application. No other test may use Topoxy's
 * default ports, because this one does.
 */
class CommandsIT {

    private static final String PLAINTEXT_LISTENER = "OPEN";
    private static final Topologies.Topics TOPICS = Topologies.Topics.withPrefix("");

    private static KafkaCluster cluster;
    private static SelfSigned certificate;

    private Shell shell;

    @BeforeAll
    static void startBroker(@TempDir Path keys) {
        certificate = SelfSigned.make(keys, "topoxy", "CN=topoxy", "dns:localhost,dns:*.kafka.example.com");
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withNodes(1)
                .withListener(PLAINTEXT_LISTENER)
                .withSasl(new BrokerSasl(Map.of(), Map.of("me", "..."), Set.of("me"))));
        cluster.createTopics(1, TOPICS.all().toArray(String[]::new));
    }

    @AfterAll
    static void stopBroker() {
        cluster.close();
    }

    /** Creates the files that a reader would have. */
    @BeforeEach
    void install(@TempDir Path home) throws IOException {
        shell = new Shell(home);
        shell.assumeInstalled("curl", "openssl");
        shell.export("ROOT", Example.ROOT.toString());
        shell.export("DISTRIBUTION", Workspace.distribution().toString());
        shell.export("KEY", certificate.pem().toString());
        shell.export("TOPOXY_ADMIN_LISTEN", "127.0.0.1:9190");
        shell.export("TOPOXY_TOPOLOGY_PLUGIN", "");
        shell.export(
                "TOPOXY_JVM_OPTS",
                "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=hosts"
                        + " -Djavax.net.ssl.trustStore=" + certificate.truststore()
                        + " -Djavax.net.ssl.trustStorePassword=" + SelfSigned.PASSWORD);
        shell.write("hosts", "127.0.0.1 localhost broker-1.kafka.example.com\n");
        shell.write(".curlrc", "fail\nshow-error\n");
        shell.write("target/topology.txt", Topologies.orders(TOPICS).describe().toString());
        installKafkaTool("kafka-features.sh", "org.apache.kafka.tools.FeatureCommand");
        installKafkaTool("kafka-streams-groups.sh", KafkaTools.STREAMS_GROUPS);
        installKafkaTool("kafka-consumer-groups.sh", KafkaTools.CONSUMER_GROUPS);
        shell.run("""
            chmod +x bin/*
            mkdir orders tls
            cp -Rp "$DISTRIBUTION" topoxy
            ln -s ../topoxy/bin/topoxy bin
            cp -r "$ROOT/examples" .
            openssl x509 -in "$KEY" | tee ca.pem > tls/tls.crt
            openssl pkey -in "$KEY" | tee old.key > tls/tls.key
            """);

        shell.replace("proxy-app/target", "\"$ROOT\"/proxy-app/target");
        shell.replace("/etc/topoxy", home.toString());
        shell.replace("/etc/prometheus", home.toString());
        shell.replace("/opt/topoxy", home.toString());
        shell.replace("0.0.0.0", "127.0.0.1");
        shell.replace(",broker2:9092", "");
        shell.replace("broker1:9092", cluster.bootstrap(PLAINTEXT_LISTENER));
        shell.write("topoxy.yaml", Example.find("docs/configuration.md", "clusters:"));
    }

    private void installKafkaTool(String name, String mainClass) throws IOException {
        shell.export("KAFKA_LIBS", KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_4));
        shell.write(
                "bin/" + name,
                "#!/bin/sh\nexec java -XX:TieredStopAtLevel=1 -cp \"$KAFKA_LIBS\" " + mainClass + " \"$@\"\n");
    }

    @AfterEach
    void stopCommands() {
        shell.close();
    }

    private ChildJvm startProxy(String command) {
        if (FreePorts.preferred(9190, 1) != 9190 || FreePorts.preferred(19092, ProxyProcess.PORTS) != 19092) {
            Shell.skip("Topoxy's default ports are in use");
        }
        return shell.startServer(command, "Ready. Set bootstrap.servers=");
    }

    private static StreamsApp startApplication(String bootstrap, String id, Map<String, String> settings) {
        return StreamsApp.start(
                StreamsApp.Setup.of(bootstrap, id).withTopics(TOPICS).withSettings(settings));
    }

    @Test
    void the_installation_commands_succeed() {
        ExampleKind.INSTALLATION.examples().stream()
                .collect(groupingBy(Example::document, mapping(Example::text, joining("\n"))))
                .values()
                .forEach(shell::run);

        String commit = shell.run("git -c safe.directory='*' -C '" + Workspace.module()
                + "' rev-parse HEAD 2> /dev/null || echo unknown");
        assertThat(shell.run("topoxy-*/bin/topoxy --version"))
                .startsWith("topoxy ")
                .contains(" (commit " + commit.strip() + ")");
    }

    @Test
    void the_configuration_checks_pass() {
        for (String command : ExampleKind.CONFIGURATION_CHECK.texts()) {
            assertThat(shell.run(command)).endsWith("The configuration is valid.\n");
        }
    }

    @Test
    void the_start_commands_start_a_proxy() {
        ExampleKind.START.texts().forEach(this::assertStartsAndStops);
    }

    @Test
    void three_commands_lead_to_a_description_that_the_tool_of_kafka_reads_back() {
        shell.export("KAFKA_HOME", ".");
        // Kafka's archive has the libraries of the broker, the tools and Streams in one directory.
        shell.export("STREAMS_LIBS", KafkaArtifacts.streamsClassPath(KafkaArtifacts.V4_4));
        shell.run("mkdir libs; IFS=:; ln -s $KAFKA_LIBS libs; ln -sf $STREAMS_LIBS libs");
        List<Example> steps = ExampleKind.FIRST_DESCRIPTION.examples();
        assertThat(steps).hasSize(2);
        Example application = steps.get(0);
        Example tool = steps.get(1);

        startProxy(Example.find("docs/kip-1331.md", "bin/topoxy --"));
        ChildJvm hello =
                shell.startServer(application.text(), application.output().strip());

        shell.expect(tool.text(), tool.outputPattern());

        // Other tests would discover the group.
        hello.stop();
        shell.expect(
                "kafka-streams-groups.sh --bootstrap-server broker1:9092 --delete --group topoxy-hello || true",
                "was successful");
    }

    @Test
    void the_viewer_starts_without_a_listener() {
        for (String command : ExampleKind.VIEWER.texts()) {
            ChildJvm viewer = shell.startServer(command, "Ready. Applications appear");
            shell.expect("bin/topoxy top --once", "main: ");
            viewer.terminate();
            assertThat(viewer.exitCode(Shell.TIMEOUT.toSeconds())).isZero();
        }
    }

    @Test
    void the_systemd_unit_is_valid_and_starts_a_proxy() throws IOException {
        shell.assumeInstalled("systemd-analyze");
        for (String unit : ExampleKind.SYSTEMD_UNIT.texts()) {
            shell.write("topoxy.service", unit);
            // Unknown keys and invalid values only cause warnings, which name the line.
            assertThat(shell.run("systemd-analyze verify ./topoxy.service"))
                    .doesNotContainPattern("topoxy.service:\\d");
            assertStartsAndStops(shell.run("sed -n 's/^ExecStart=//p' topoxy.service"));
        }
    }

    private void assertStartsAndStops(String command) {
        ChildJvm proxy = startProxy(command);
        shell.expect("bin/topoxy ping", "with topology descriptions");
        proxy.terminate();
        assertThat(proxy.exitCode(Shell.TIMEOUT.toSeconds())).isZero();
    }

    @Test
    void queries_succeed_and_print_what_the_documents_show() {
        startProxy(Example.find("docs/quickstart.md", "bin/topoxy --bootstrap-servers"));
        Map<String, String> settings = Example.properties(Example.find("docs/quickstart.md", "group.protocol="));
        String proxy = Objects.requireNonNull(settings.get("bootstrap.servers"));
        try (StreamsApp orders = startApplication(proxy, "orders", settings)) {
            orders.produce(100);
            NativeTopology.awaitAvailable(proxy, "orders");
            ExampleKind.QUERY.examples().stream()
                    .filter(example -> !example.output().isEmpty())
                    .forEach(example -> shell.expect(example.text(), example.outputPattern()));

            // The applications of other tests have stopped, which is a risk.
            assertThat(ExampleKind.AUDIT.texts())
                    .isNotEmpty()
                    .allSatisfy(command -> assertThat(shell.run(command + " || [ $? = 4 ]"))
                            .containsPattern("\norders +1 .* none found\n"));

            // The application has state, so the change is not safe without the steps.
            assertThat(ExampleKind.TOPIC_CHANGE.texts())
                    .isNotEmpty()
                    .allSatisfy(command -> assertThat(shell.run("! " + command)).startsWith("Do not add partitions"));

            try (StreamsApp next = startApplication(proxy, "orders-next", settings)) {
                NativeTopology.awaitAvailable(proxy, next.setup().applicationId());
                ExampleKind.QUERY.texts().forEach(shell::run);
            }
        }
        assertThat(shell.run("cat orders.mmd")).startsWith("flowchart");
        assertThat(shell.run("cat orders/topology.svg")).startsWith("<svg");
        assertThat(shell.run("cat orders/topology.md")).startsWith("```mermaid\nflowchart");
    }

    @Test
    void queries_and_the_workflow_step_succeed_with_tls_and_logins() throws IOException {
        String proxy = "localhost:19092";
        shell.replace("broker1:9092", cluster.bootstrap());
        shell.replace("127.0.0.1:9093", "127.0.0.1:19092");
        shell.replace("kafka.example.com:9093", proxy);

        shell.replace("topoxy.example.com", "localhost");
        shell.export("TOPOXY_ADMIN_TOKEN", shell.run("openssl rand -hex 32").strip());
        shell.write(
                "topoxy.yaml",
                Example.find("docs/security.md", "admin:") + Example.find("docs/security.md", "clusters:"));
        String client = Example.find("docs/security.md", "# client.properties");
        shell.write("client.properties", client);
        startProxy("bin/topoxy --config topoxy.yaml");

        try (StreamsApp orders = startApplication(proxy, "orders", Example.properties(shell.resolve(client)))) {
            shell.expect(Example.find("docs/security.md", "topoxy groups"), "orders +stored");
            assertThat(ExampleKind.TLS_QUERY.texts().stream().map(shell::run).collect(joining()))
                    .contains("totals-sink");
            for (String workflow : ExampleKind.WORKFLOW.texts()) {
                // The image passes its arguments to Topoxy.
                shell.run(workflow.replaceFirst("(?s).*topoxy:latest\\s+", "bin/topoxy ")
                        .replace("/target", "target"));
            }
            assertThat(orders.failure()).isEmpty();
        }
    }

    @Test
    void a_broker_is_reachable_by_its_host_name() throws IOException {
        shell.replace(":9093", ":19092");
        shell.write("topoxy.yaml", Example.find("docs/installing.md", "$(nodeId)"));
        startProxy("bin/topoxy --config topoxy.yaml");

        ExampleKind.SNI_QUERY.texts().forEach(command -> shell.expect(command, "responded"));
    }

    @Test
    void the_workflows_are_valid() throws IOException {
        shell.assumeInstalled("actionlint");
        for (String workflow : ExampleKind.WORKFLOW.texts()) {
            shell.write("workflow.yaml", workflow);
            shell.run("actionlint workflow.yaml");
        }
        shell.run("actionlint -shellcheck= \"$ROOT\"/.github/workflows/*");
    }

    @Test
    void prometheus_accepts_the_configurations_and_alerts() throws IOException {
        shell.assumeInstalled("prometheus");
        shell.write("topoxy-token", "secret");
        shell.run("cp \"$ROOT\"/docs/monitoring/prometheus-alerts.yaml .");
        for (String configuration : ExampleKind.PROMETHEUS.texts()) {
            shell.write("prometheus.yml", configuration.replaceAll("[\\w.-]+:\\d{4}", "127.0.0.1:" + FreePorts.one()));
            shell.startServer("prometheus --web.listen-address 127.0.0.1:" + FreePorts.one(), "Server is ready")
                    .stop();
        }
    }
}
