package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users see of a description that a plugin of their own rejects. Skipped on machines without Chromium. */
class RejectedPushIT {

    private static final String PLUGIN = "dev.topoxy.productplugin.RecordingPlugin";
    private static final String REASON = "Name <b>all</b> stores.";

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String admin = "127.0.0.1:" + FreePorts.one();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commands_metrics_and_the_page_show_the_reason(boolean monitoring) throws Exception {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        String group = "invalid-shown-" + monitoring;
        String input = group + "-in";
        try (Browser browser = started.get();
                ProxyProcess proxy = startProxy(monitoring);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            cluster.createTopics(1, input);
            assertThat(Scrape.of(admin).lines())
                    .as("Prometheus only sees the first increase of a counter that it knows")
                    .contains("topoxy_pushes_refused_total{cluster=\"main\",reason=\"invalid_request\"} 0.0");
            RawMember member = RawMember.of(client, group, "member");
            member.join(input);

            assertThat(member.push(input).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());

            assertThat(run("groups")).containsPattern(group + " +refused +" + REASON);
            assertThat(run("top", "--once")).contains("1 failed description", REASON);
            assertThat(run("explain", group)).contains(REASON);
            Scrape metrics = Scrape.of(admin);
            assertThat(metrics.sum("topoxy_pushes_refused_total", "invalid_request"))
                    .isOne();
            assertThat(metrics.sum("topoxy_groups", "refused")).isOne();
            browser.emulateScreen(1440, 900, false);
            browser.open("http://" + admin + "/");
            browser.await("document.querySelector('.failed-descriptions')?.innerText.includes('" + REASON + "')");
            assertThat(browser.evaluate("document.querySelector('h1').textContent")
                            .textValue())
                    .contains("description has failed");
            browser.screenshot(PageCases.PICTURES.resolve(group + "-overview.png"));
            browser.open("about:blank");
            browser.open("http://" + admin + "/#/main/applications/" + group);
            browser.await("document.body?.innerText.includes('" + REASON + "')");
            browser.screenshot(PageCases.PICTURES.resolve(group + ".png"));
            member.leave();
        }
    }

    private String run(String command, String... arguments) throws CommandException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--admin", "http://" + admin));
        return Command.named(command).orElseThrow().run(all, Map.of());
    }

    private ProxyProcess startProxy(boolean monitoring) throws IOException {
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        TestPluginJar.built(
                PLUGIN,
                plugins.resolve("recording.jar"),
                Objects.requireNonNull(System.getProperty("java.class.path")));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String config = """
                admin: {listen: %s}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    monitor.applications: %s
                    topology.description:
                      group.streams.topology.description.class: %s
                      plugins.directory: %s
                      plugin.config: {record.file: %s}
                """.formatted(
                        admin, cluster.bootstrap(), listen, monitoring, PLUGIN, plugins, directory.resolve("calls"));
        return ProxyProcess.withConfig(
                Files.writeString(directory.resolve("topoxy.yaml"), config), listen, directory.resolve("proxy.log"));
    }
}
