package dev.topoxy.tools.demo;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;

/**
 * Runs the Streams applications of {@code examples/shop} behind Topoxy. It first reads the topology of one back. That one
 * is too slow, another crashes, and the third is healthy. Then it offers to deploy a new version of the slow one, and
 * waits for Ctrl-C. With {@code --exit}, it deploys the new version and ends. With {@code --dev}, you can debug the proxy
 * and change the web page.
 */
final class Demo {

    private static final int LISTEN = 19092;
    private static final int ADMIN = 9190;
    private static final int DEBUG = 5005;
    private static final int PARTITIONS = 4;
    private static final String SHOP = "shop";
    private static final String INVOICES = "invoices";
    private static final Path EXAMPLES = Workspace.root().resolve("examples").resolve("shop");

    /** Relative to the root of the repository, in which {@code ./demo} starts this class. */
    private static final String RESOURCES = "proxy-app/src/main/resources";

    private static final String TOPOXY = "proxy-app/target/topoxy/bin/topoxy";

    private final DemoLogs logs;
    private final boolean exit;
    private final boolean dev;

    private Demo(DemoLogs logs, String option) {
        this.logs = logs;
        this.exit = option.equals("--exit");
        this.dev = option.equals("--dev");
    }

    public static void main(String[] args) {
        DemoLogs logs = DemoLogs.create();
        try {
            new Demo(logs, args.length == 0 ? "" : args[0]).run();
        } catch (RuntimeException | InterruptedException | IOException e) {
            logs.keep();
            System.err.println("The demo failed: " + reasons(e));
            System.err.println("Logs: " + logs.directory());
            System.exit(1);
        }
        System.exit(0);
    }

    private void run() throws InterruptedException, IOException {
        say("Downloading a Kafka broker and Kafka's tools, if necessary ...");
        KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_3);
        KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_4);
        say("Downloading Kafka Streams, if necessary ...");
        KafkaArtifacts.streamsClassPath(KafkaArtifacts.V3_9);
        KafkaArtifacts.streamsClassPath(KafkaArtifacts.V4_4);
        say("Starting a Kafka " + KafkaArtifacts.V4_3 + " broker, which lacks KIP-1331 (topology descriptions) ...");
        try (KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3)) {
            String listen = "127.0.0.1:" + FreePorts.preferred(LISTEN, ProxyProcess.PORTS);
            String admin = "127.0.0.1:" + FreePorts.preferred(ADMIN, 1);
            say("Starting Topoxy ...");
            Path file = config(cluster.bootstrap(), listen, admin);
            try (ProxyProcess proxy = start(file, listen)) {
                say("");
                say("    Open http://" + admin);
                say("");
                say(
                        "The demo sets telemetry.accept.rocksdb.crash.risk, to show latency and busy threads. It is off by");
                say("default, because those metrics can crash an application that uses RocksDB (KAFKA-10025).");
                say("");
                if (dev) {
                    say("To debug the proxy, connect your IDE to port " + DEBUG + ".");
                    say("After you edit a file in" + RESOURCES + ", reload the page.");
                    say("");
                }
                showApplications(proxy.bootstrap(), new DemoApi("http://" + admin));
            } catch (RuntimeException e) {
                logs.save(cluster.broker().log());
                throw e;
            }
        }
        say("The demo has stopped.");
    }

    private ProxyProcess start(Path config, String listen) {
        // The proxy finds the files of the page in the source folder first, because it precedes the JAR file.
        Map<String, String> environment = dev
                ? Map.of(
                        "TOPOXY_JVM_OPTS",
                        "-XX:+UseSerialGC -Xmx256m -Xbootclasspath/a:" + RESOURCES
                                + " -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + DEBUG)
                : Map.of();
        return ProxyProcess.start(List.of("--config", config.toString()), environment, listen, logs.file("topoxy.log"));
    }

    private Path config(String brokers, String listen, String admin) throws IOException {
        return Files.writeString(logs.file("topoxy.yaml"), """
            admin:
              listen: %s
            clusters:
              - name: demo
                bootstrap.servers: %s
                listen: %s
                topology.changes: allow-safe
                telemetry.accept.rocksdb.crash.risk: true
                %s
            """.formatted(
                admin, brokers, listen, ProxyConfigFile.fileStore(Cleanup.temporaryDirectory("topoxy-demo-store-"))));
    }

    private void showApplications(String bootstrap, DemoApi api) throws InterruptedException, IOException {
        say("Starting the application \"" + SHOP + "\" with bootstrap.servers=" + bootstrap + " ...");
        // The customers create the topics.
        try (ChildJvm customers = awaitLine(example(KafkaArtifacts.V4_4, bootstrap, "Customers"), "Sending orders.");
                ChildJvm shop = example(KafkaArtifacts.V4_4, bootstrap, "Shop", "1")) {
            awaitLine(shop, "shop, version 1: RUNNING");
            showTopology(bootstrap, api);
            say("Starting two more applications ...");
            // The application that crashes starts alone, so that it does not take long.
            try (ChildJvm invoices =
                            awaitLine(example(KafkaArtifacts.V3_9, bootstrap, "Invoices"), "invoices: RUNNING");
                    ChildJvm dashboard = example(KafkaArtifacts.V4_4, bootstrap, "Dashboard")) {
                showFailure(api);
                awaitLine(dashboard, "dashboard: RUNNING");
                api.awaitHealthy("dashboard");
                say("\"dashboard\" is healthy.");
                showLag(api);
                if (!exit) {
                    say("Press Enter to deploy version 2 of the shop, which has a different topology.");
                    awaitEnter();
                }
                deploy(bootstrap, shop);
            }
        }
    }

    private static void showTopology(String bootstrap, DemoApi api) {
        say("The application pushes its topology, and Kafka's own tool reads it back:");
        say("");
        say("$ kafka-streams-groups.sh --bootstrap-server " + bootstrap + " --describe --topology --group " + SHOP);
        say(awaitTopology(bootstrap, "check-payment").stripTrailing());
        say("");
        say("Topoxy handled both requests, which this broker does not support. For a drawing, open " + api.page(SHOP));
        say("");
    }

    /** Returns the output of Kafka's tool, as soon as the topology of the shop has this node. */
    private static String awaitTopology(String bootstrap, String node) {
        KafkaTools tools = new KafkaTools(KafkaArtifacts.V4_4);
        return Awaitility.await("the node " + node + " in the topology of " + SHOP)
                .atMost(DemoApi.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .until(
                        () -> tools.describeTopology(bootstrap, SHOP),
                        result -> result.out().contains(node))
                .out();
    }

    private void showFailure(DemoApi api) throws IOException {
        say("\"" + INVOICES + "\" runs Kafka Streams " + KafkaArtifacts.V3_9
                + " with the classic protocol. It has a bug, and will crash in a moment ...");
        api.awaitProblem(INVOICES, "record_too_large");
        ChildJvm explain = ChildJvm.startScript(
                "topoxy explain",
                List.of(TOPOXY, "explain", INVOICES, "--admin", api.url()),
                Map.of("JAVA_HOME", System.getProperty("java.home")),
                logs.file("explain.log"));
        if (explain.exitCode(120) != 0) {
            throw new IllegalStateException("topoxy explain failed\n" + explain.logTail());
        }
        say("");
        say("$ " + TOPOXY + " explain " + INVOICES + " --admin " + api.url());
        say(Files.readString(explain.log()));
        say("Topoxy diagnosed this from the Kafka traffic alone. Open " + api.page(INVOICES));
        say("");
    }

    private static void showLag(DemoApi api) {
        Map<Integer, Long> lags = api.lags(SHOP, "orders", PARTITIONS);
        say("\"" + SHOP + "\" cannot keep up with its busiest partition:");
        say("");
        lags.forEach(
                (partition, lag) -> say("    orders, partition %d: %,7d records behind".formatted(partition, lag)));
        say("");
        say("Topoxy ignores short peaks, so it reports this after a minute or two. Open " + api.page(SHOP));
        say("");
    }

    /** Replaces the shop's only instance as a rolling deployment does: the new one starts before the old one stops. */
    private void deploy(String bootstrap, ChildJvm old) throws InterruptedException, IOException {
        say("Starting version 2. It waits until version 1 has stopped ...");
        try (ChildJvm shop = example(KafkaArtifacts.V4_4, bootstrap, "Shop", "2")) {
            awaitLine(shop, "shop, version 2: RUNNING");
            say("Stopping version 1 ...");
            old.stop();
            awaitTopology(bootstrap, "by-country-repartition-filter");
            say("Version 2 continues where version 1 stopped. In a moment, the page shows it catching up.");
            if (!exit) {
                say("");
                say("The demo keeps running. Press Ctrl-C to stop it and clean up.");
                new CountDownLatch(1).await();
            }
        }
    }

    private ChildJvm example(String version, String bootstrap, String name, String... args) {
        Path log = logs.file(String.join("-", name, String.join("", args)) + ".log");
        return ChildJvm.start(new ChildJvm.Command(
                name,
                KafkaArtifacts.streamsClassPath(version),
                List.of(
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + logs.directory(),
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"),
                EXAMPLES.resolve(name + ".java").toString(),
                List.of(args),
                log,
                log,
                Map.of("BOOTSTRAP_SERVERS", bootstrap)));
    }

    private static ChildJvm awaitLine(ChildJvm application, String line) {
        Awaitility.await(line).atMost(DemoApi.TIMEOUT).until(() -> {
            boolean wasAlive = application.isAlive();
            boolean printed = Files.readAllLines(application.log()).contains(line);
            if (!wasAlive && !printed) {
                throw new IllegalStateException("an application exited\n" + application.logTail());
            }
            return printed;
        });
        return application;
    }

    private static void awaitEnter() throws IOException, InterruptedException {
        int read = System.in.read();
        if (read < 0) {
            say("There is no terminal, so version 1 keeps running. Press Ctrl-C to stop everything.");
            new CountDownLatch(1).await();
        }
    }

    private static String reasons(Throwable failure) {
        StringBuilder reasons = new StringBuilder(String.valueOf(failure.getMessage()));
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            reasons.append("\n  because of ").append(cause);
        }
        return reasons.toString();
    }

    private static void say(String line) {
        System.out.println(line);
    }
}
