package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.it.monitor.RequestCounter.Counts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what a sidecar with the {@code kafka} store and default settings asks of the brokers. */
class IdleSidecarIT {

    private static final String OWN_CLIENTS = "topoxy";

    @TempDir
    Path directory;

    private final RequestCounter counter = new RequestCounter();

    @Test
    void an_idle_sidecar_sends_few_requests_opens_no_connections_and_backs_off_in_an_outage() throws Exception {
        try (KafkaCluster cluster =
                        KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3).withLinks());
                FaultyLink link = FaultyLink.before(cluster.broker())) {
            link.tap(counter::connected);
            try (ProxyProcess sidecar = sidecar(link.address())) {
                var setup = StreamsApp.Setup.of(sidecar.bootstrap(), "idle");
                cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
                try (StreamsApp unused = StreamsApp.start(setup)) {
                    // Some clients only connect for the first summary or timeline.
                    counter.during(Duration.ofSeconds(20));
                    // On a busy machine, a request can time out, and its client then connects again.
                    Awaitility.await()
                            .atMost(Duration.ofSeconds(200))
                            .pollInSameThread()
                            .untilAsserted(this::assertQuietMinute);
                }

                assertThat(Files.readString(sidecar.jvm().log())).doesNotContain("WARN  ConsumerConfig");

                cluster.broker().kill9();
                Counts early = counter.during(Duration.ofSeconds(15));
                Counts late = counter.during(Duration.ofSeconds(20));
                System.out.printf("Attempts to connect: %d, then %d%n", early.connections(), late.connections());
                assertThat(late.connections()).isBetween(1, 35);
            }
        }
    }

    private void assertQuietMinute() throws InterruptedException {
        Counts idle = counter.during(Duration.ofMinutes(1));
        System.out.printf("Own requests in a minute: %d of %s%n", idle.requestsOf(OWN_CLIENTS), idle);
        assertThat(idle.requestsOf(OWN_CLIENTS)).as(idle.toString()).isBetween(1, 60);
        assertThat(idle.connections()).as(idle.toString()).isZero();
    }

    private ProxyProcess sidecar(String brokers) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("sidecar.yaml"), """
            mode: sidecar
            clusters:
              - bootstrap.servers: %s
                listen: %s
                topology.description: {group.streams.topology.description.class: kafka}
            """.formatted(brokers, listen));
        return ProxyProcess.withConfig(config, listen, directory.resolve("sidecar.log"));
    }
}
