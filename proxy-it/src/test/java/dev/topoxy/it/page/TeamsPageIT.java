package dev.topoxy.it.page;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What users see of teams in a viewer. Skipped on machines without Chromium. */
class TeamsPageIT {

    @TempDir
    Path directory;

    private final String brokers = SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();
    private final String admin = "127.0.0.1:" + FreePorts.one();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commands_and_the_page_show_the_team_of_each_application_that_has_one(boolean monitoring) throws Exception {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        String topic = "teams-shown-" + monitoring;
        try (Browser browser = started.get();
                StoreUnderTest shop = StoreUnderTest.open(brokers, topic, patient("team", "shop"));
                StoreUnderTest shared = StoreUnderTest.open(brokers, topic, patient());
                ProxyProcess viewer = startViewer(topic, monitoring)) {
            shop.push("invoices", new Uuid(1, 1), description("invoices", 1));
            shared.push("unmoved", new Uuid(1, 1), description("unmoved", 1));
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(run("top", "--once")).contains("invoices", "unmoved"));

            assertThat(new ObjectMapper()
                            .readTree(run("groups", "--format=json"))
                            .findValuesAsText("team"))
                    .containsExactly("shop");
            assertThat(run("explain", "invoices")).contains("Team: shop");
            assertThat(run("explain", "unmoved")).doesNotContain("Team");

            browser.emulateScreen(1440, 900, false);
            browser.open("http://" + admin + "/");
            browser.await(textOf("tr [href$=invoices]") + "?.includes('team shop')");
            browser.await(textOf("tr [href$=unmoved]") + "?.includes('team') === false");
            browser.screenshot(Workspace.target("page").resolve(topic + ".png"));
            browser.click("tr [href$=invoices]");
            browser.await(textOf(".breadcrumb") + "?.includes('team shop')");
        }
    }

    private static String textOf(String selector) {
        return "document.querySelector('" + selector + "')?.textContent";
    }

    private String run(String command, String argument) throws CommandException {
        return Command.named(command).orElseThrow().run(List.of("--admin", "http://" + admin, argument), Map.of());
    }

    private ProxyProcess startViewer(String topic, boolean monitoring) {
        String config = """
            mode: viewer
            clusters:
              - bootstrap.servers: %s
                monitor.applications: %s
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: {topic: %s, fleet.topic: %s-fleet, fleet.partitions: 1, team: '*'}
            """.formatted(brokers, monitoring, topic, topic);
        return ProxyProcess.start(
                List.of(),
                Map.of("TOPOXY_CONFIG", config, "TOPOXY_ADMIN_LISTEN", admin),
                admin,
                Workspace.target("logs").resolve(topic + ".log"));
    }
}
