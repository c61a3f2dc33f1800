package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.client.LeaderQuery;
import dev.topoxy.filters.description.store.DefaultFileStore;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.Monitor;
import dev.topoxy.monitor.observe.offset.OffsetFeature;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.process.LiveObjects;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the unpacked distribution with {@code monitor.applications: false}, and a real application. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitoringOffIT {

    private static final String APPLICATION = "unmonitored";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final KafkaCluster brokers = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private final Path directory = Workspace.target("monitoring-off");
    private ProxyProcess proxy;
    private StreamsApp app;

    @BeforeAll
    void start() throws IOException {
        proxy = ProxyProcess.withConfig(configure(false), listen, directory.resolve("proxy.log"));
        app = startApplication(APPLICATION);
    }

    @AfterAll
    void stop() {
        try (ProxyProcess running = proxy) {
            app.close();
        }
    }

    private Path configure(boolean monitors) throws IOException {
        return Files.writeString(
                directory.resolve("topoxy.yaml"), """
                admin.listen: %s
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.changes: allow
                    monitor.applications: %s
                """.formatted(admin, brokers.bootstrap(), listen, monitors));
    }

    private StreamsApp startApplication(String name) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(listen, name);
        brokers.createTopics(2, setup.topics().all().toArray(String[]::new));
        StreamsApp started = StreamsApp.start(setup);
        started.produce(10);
        NativeTopology.awaitAvailable(listen, name);
        return started;
    }

    private String run(String command, String... arguments) throws CommandException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--admin", "http://" + admin));
        return Command.named(command).orElseThrow().run(all, Map.of());
    }

    private void awaitExplanation(String application, String text) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(CommandException.class)
                .untilAsserted(() -> assertThat(run("explain", application)).contains(text));
    }

    /** Counts what would observe records, run the monitor's tasks, and send its queries. */
    private List<Long> partsOfTheMonitor() throws IOException {
        LiveObjects objects = LiveObjects.count(proxy.jvm());
        String offsets = OffsetFeature.class.getPackageName();
        return List.of(
                objects.of(Monitor.class.getName()),
                objects.of(offsets + ".FetchObserver"),
                objects.of(offsets + ".ProduceObserver"),
                // These parts of the coordinator have one queue each.
                objects.of(TaskQueue.class.getName())
                        - objects.of(LeaderQuery.class.getName())
                        - objects.of(DefaultFileStore.class.getName()),
                objects.of(KafkaAdminClient.class.getName()));
    }

    @Test
    void the_tool_of_kafka_reads_the_pushed_topology_back() {
        assertThat(new KafkaTools(KafkaArtifacts.V4_4)
                        .describeTopology(listen, APPLICATION)
                        .outOrThrow())
                .contains(APPLICATION + "-orders", Topologies.TOTALS_STORE);
    }

    @Test
    void commands_and_metrics_show_what_remains() throws Exception {
        assertThat(run("groups")).containsPattern("(?m)^" + APPLICATION + " +stored$");
        assertThat(run("top", "--once")).contains("Monitoring is off", APPLICATION);
        assertThat(run("explain", APPLICATION)).contains("Status: unknown", "Monitoring is off", "Topology: version 1");
        Scrape metrics = Scrape.of(admin);
        assertThat(metrics.sum("topoxy_groups", "stored")).isPositive();
        assertThat(metrics.lines()).noneMatch(line -> line.startsWith("topoxy_application_problems"));
    }

    @Test
    void the_page_says_that_monitoring_is_off_and_draws_the_topology(@TempDir Path profile) throws IOException {
        Optional<Browser> started = Browser.start(profile);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        try (Browser browser = started.get()) {
            browser.emulateScreen(1440, 900, false);
            browser.open("http://" + admin + "/");
            String link = ".application-table a[href$=" + APPLICATION + "]";
            browser.await("document.querySelector('" + link + "')");
            browser.screenshot(directory.resolve("overview.png"));
            browser.click(link);
            browser.await("document.querySelector('.topology .store')");
            browser.screenshot(directory.resolve("topology.png"));

            assertThat(browser.evaluate("document.body.textContent").textValue())
                    .contains("Monitoring is off", "Versions")
                    .doesNotContain("Timeline", "Healthy");
            browser.evaluate("location.hash = '#/'");
            browser.await("document.querySelector('.summary .button')");
            browser.click(".summary .button");
            browser.await("document.querySelector('.publish[open] #publish-name')");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void a_changed_topology_waits_for_the_old_one_and_is_deployed() throws Exception {
        String name = "deployed-without-monitor";
        try (StreamsApp old = startApplication(name);
                StreamsApp next =
                        StreamsApp.startWithoutWaiting(old.setup().withTopology(MonitoringOffIT::onlyReads))) {
            awaitExplanation(name, "Deployment of a new version: waiting");

            old.close();

            next.awaitRunning();
            awaitExplanation(name, "Topology: version 2");
        }
    }

    private static Topology onlyReads(Topologies.Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .foreach((key, value) -> {});
        return builder.build();
    }

    @Test
    void a_reload_starts_the_monitor_and_another_one_leaves_nothing_of_it() throws Exception {
        assertThat(partsOfTheMonitor()).containsOnly(0L);

        configure(true);
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(3)).untilAsserted(() -> {
            app.produce(1);
            assertThat(run("explain", APPLICATION)).contains("Status: healthy");
            assertThat(partsOfTheMonitor()).doesNotContain(0L);
        });

        configure(false);
        awaitExplanation(APPLICATION, "Monitoring is off");
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(partsOfTheMonitor()).containsOnly(0L));
        assertThat(app.failure()).isEmpty();
    }
}
