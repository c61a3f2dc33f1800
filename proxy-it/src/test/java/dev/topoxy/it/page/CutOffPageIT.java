package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The web page of a proxy that cannot hear the others. Skipped on machines without Chromium. */
class CutOffPageIT {

    private static final String STATUS = "document.querySelector('.diagnosis h2')?.textContent";

    @TempDir
    Path directory;

    private final String admin = "127.0.0.1:" + FreePorts.one();

    @Test
    void the_page_says_that_the_proxy_is_cut_off_and_keeps_the_partitions() throws IOException {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        try (Browser browser = started.get();
                KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3);
                ProxyProcess proxy = startProxy(cluster)) {
            cluster.createTopics(2, "orders");
            browser.emulateScreen(1440, 900, false);
            KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", proxy.bootstrap(), "group.id", "mailer"),
                    new StringDeserializer(),
                    new StringDeserializer());
            try {
                consumer.subscribe(List.of("orders"));
                browser.open("http://" + admin + "/#/main/applications/mailer");
                Awaitility.await()
                        .pollInSameThread()
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> {
                            consumer.poll(Duration.ofMillis(200));
                            return browser.evaluate(
                                            STATUS + " === 'Healthy' && !document.querySelector('.shortage-banner')")
                                    .booleanValue();
                        });
                // Partitions without a commit are no longer shown once the consumer's session has ended.
                consumer.commitSync();

                cluster.broker().kill9();

                browser.await("document.querySelector('.shortage-banner')?.textContent.includes('is cut off')");
                browser.await(STATUS + ".includes('is unreachable')");
                browser.await("document.querySelectorAll('.partition .state').length === 2");
                browser.screenshot(PageCases.PICTURES.resolve("cut-off.png"));
                assertThat(browser.evaluate("document.querySelector('.figures').textContent")
                                .textValue())
                        .as("the total, whether or not the consumer counts as silent yet")
                        .containsPattern("Consumers(0 of )?1$");
            } finally {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        }
    }

    private ProxyProcess startProxy(KafkaCluster cluster) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String config = """
            admin: {listen: %s}
            clusters:
              - name: main
                bootstrap.servers: %s
                listen: %s
                telemetry: {interval.ms: 1000}
                topology.description: {group.streams.topology.description.class: kafka}
            """.formatted(admin, cluster.bootstrap(), listen);
        return ProxyProcess.withConfig(
                Files.writeString(directory.resolve("topoxy.yaml"), config), listen, directory.resolve("proxy.log"));
    }
}
