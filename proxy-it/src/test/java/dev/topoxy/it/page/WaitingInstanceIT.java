package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.PluginJar;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users see of an instance that waits for a failed plugin. Skipped on machines without Chromium. */
class WaitingInstanceIT {

    private static final String REASON = "waits for the description store or plugin";
    private static final String PLUGIN = "com.example.Unreliable";

    /** The plugin cannot read while this file exists. */
    private static final String OUTAGE = "outage";

    private static final String SOURCE = """
        package com.example;
        import java.util.concurrent.CompletableFuture;
        import org.apache.kafka.common.Uuid;
        import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
        import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
        public class Unreliable extends dev.topoxy.plugin.TopologyDescriptionStore {
            protected CompletableFuture<Void> store(
                    AuthorizableRequestContext c, String g, Uuid id, StreamsGroupTopologyDescription d) {
                return CompletableFuture.completedFuture(null);
            }
            protected CompletableFuture<StreamsGroupTopologyDescription> load(String g, Uuid id) {
                return new java.io.File("%s").exists()
                        ? CompletableFuture.failedFuture(new IllegalStateException("The database is down."))
                        : CompletableFuture.completedFuture(null);
            }
            protected CompletableFuture<Void> remove(String g) {
                return CompletableFuture.completedFuture(null);
            }
        }
        """;

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String admin = "127.0.0.1:" + FreePorts.one();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commands_metrics_and_the_page_show_the_reason(boolean monitoring) throws Exception {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        String group = "waiting-" + monitoring;
        String input = group + "-in";
        cluster.createTopics(1, input);
        Coordinators.awaitReady(cluster);
        try (Browser browser = started.get();
                ProxyProcess proxy = startProxy(monitoring);
                RawClient direct = RawClient.connect(cluster.bootstrap());
                RawClient proxied = RawClient.connect(proxy.bootstrap())) {
            RawMember running = RawMember.older(direct, group, "running");
            RawMember waiting = RawMember.of(proxied, group, "waiting");
            assertThat(running.join(input).errorCode()).isZero();
            waiting.join(input);
            waiting.push(input);
            Callable<Boolean> heartbeats = () -> {
                running.confirm(List.of());
                return obey(waiting, input).errorCode() == Errors.NONE.code();
            };

            await().pollInSameThread()
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> heartbeats.call() && run("groups").contains(REASON));

            assertThat(run("groups")).contains(group);
            assertThat(run("explain", group)).contains(REASON);
            Scrape metrics = Scrape.of(admin);
            assertThat(metrics.sum("topoxy_waiting_instances", "description_store"))
                    .isOne();
            assertThat(metrics.sum("topoxy_deployments", "waiting")).isOne();
            browser.emulateScreen(1440, 900, false);
            heartbeats.call();
            browser.open("http://" + admin + "/");
            browser.await("document.body?.innerText.includes('is waiting')");
            browser.screenshot(PageCases.PICTURES.resolve(group + "-overview.png"));
            heartbeats.call();
            browser.open("about:blank");
            browser.open("http://" + admin + "/#/main/applications/" + group + "/versions");
            browser.await("document.body?.innerText.includes('" + REASON + "')");
            browser.await("document.body?.innerText.includes('Not compared: code')");
            browser.screenshot(PageCases.PICTURES.resolve(group + ".png"));

            running.leave();
            Files.delete(directory.resolve(OUTAGE));
            await().pollInSameThread().until(() -> obey(waiting, input).memberEpoch() != Integer.MAX_VALUE);
            assertThat(run("groups")).doesNotContain(REASON);
            waiting.leave();
        }
    }

    /** Sends a heartbeat, and the description on request. */
    private static StreamsGroupHeartbeatResponseData obey(RawMember member, String input) throws IOException {
        StreamsGroupHeartbeatResponseData response = member.heartbeat();
        if (response.topologyDescriptionRequired()) {
            member.push(input);
        }
        return response;
    }

    private String run(String command, String... arguments) throws CommandException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--admin", "http://" + admin));
        return Command.named(command).orElseThrow().run(all, Map.of());
    }

    private ProxyProcess startProxy(boolean monitoring) throws IOException {
        Path plugins = directory.resolve("plugins");
        PluginJar.in(directory)
                .with(PLUGIN, SOURCE.formatted(Files.createFile(directory.resolve(OUTAGE))))
                .writeTo(plugins.resolve("unreliable.jar"));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String config = """
                admin: {listen: %s}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    monitor.applications: %s
                    topology.changes: allow-safe
                    topology.description: {%s: %s, plugins.directory: %s}
                """.formatted(
                        admin, cluster.bootstrap(), listen, monitoring, TestPluginJar.BROKER_SETTING, PLUGIN, plugins);
        return ProxyProcess.withConfig(
                Files.writeString(directory.resolve("topoxy.yaml"), config), listen, directory.resolve("proxy.log"));
    }
}
