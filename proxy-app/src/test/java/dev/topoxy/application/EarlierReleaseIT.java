package dev.topoxy.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.Coordinators;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.KafkaArtifacts;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.SharedBrokers;
import dev.topoxy.testkit.StreamsApp;
import dev.topoxy.testkit.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * A proxy of an earlier release and one of this build share a {@code kafka} store, as they do during an upgrade. It only
 * runs if {@value #EARLIER} is the absolute path of the unpacked distribution of that release, 0.2.0 or newer.
 */
@Tag("long")
@EnabledIfSystemProperty(named = EarlierReleaseIT.EARLIER, matches = ".+")
class EarlierReleaseIT {

    static final String EARLIER = "topoxy.earlier.distribution";

    /** An application, as shown by the proxy that it uses and by the other one. */
    private record Running(StreamsApp app, ShownApplication atOwnProxy, ShownApplication atOtherProxy) {

        String name() {
            return app.setup().applicationId();
        }
    }

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int earlierAdmin = FreePorts.one();
    private final int currentAdmin = FreePorts.one();
    private final List<Running> applications = new ArrayList<>();

    @Test
    void each_proxy_shows_the_applications_of_the_other() throws Exception {
        Coordinators.awaitReady(cluster);
        try (ProxyProcess earlier = startProxy(Optional.of(Path.of(System.getProperty(EARLIER))), earlierAdmin);
                ProxyProcess current = startProxy(Optional.empty(), currentAdmin)) {
            try {
                for (String protocol : List.of("streams", "classic")) {
                    startApplication("upgrade-earlier-" + protocol, protocol, earlier, earlierAdmin, currentAdmin);
                    startApplication("upgrade-current-" + protocol, protocol, current, currentAdmin, earlierAdmin);
                }
                for (Running each : applications) {
                    each.app.awaitRunning();
                    each.app.produce(10);
                }
                for (Running each : applications) {
                    await(each.name(), () -> assertShownAlike(each));
                }
            } finally {
                applications.forEach(each -> each.app.close());
            }
            for (ProxyProcess proxy : List.of(earlier, current)) {
                proxy.stop();
            }
            for (int admin : List.of(earlierAdmin, currentAdmin)) {
                assertThat(Files.readAllLines(log(admin)))
                        .noneMatch(line -> line.contains(" ERROR ") || line.contains("Ignored "));
            }
        }
    }

    private static void assertShownAlike(Running application) throws Exception {
        ShownApplication own = application.atOwnProxy;
        ShownApplication other = application.atOtherProxy;
        JsonNode details = other.details();

        assertThat(details.path("status").asText()).as(details.toString()).isEqualTo("healthy");
        assertThat(details.path("protocol")).isEqualTo(own.details().path("protocol"));
        assertThat(details.path("lag").asLong(-1)).isZero();
        assertThat(details.path("topics").findValuesAsText("topic"))
                .contains(application.app.setup().topics().orders());
        assertThat(details.path("noMetrics").asText()).isEmpty();
        assertThat(details.has("recordsInPerSecond")).isTrue();
        assertThat(other.members()).isEqualTo(own.members());
        assertThat(other.members().values())
                .singleElement()
                .satisfies(tasks -> assertThat(tasks).containsExactly("0_0"));
        assertThat(other.group("/history").path("versions"))
                .isNotEmpty()
                .isEqualTo(own.group("/history").path("versions"));
        assertThat(other.cluster("/applications/" + application.name() + "/timeline")
                        .findValuesAsText("type"))
                .contains("joined", "version");
    }

    private ProxyProcess startProxy(Optional<Path> build, int admin) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve(admin + ".yaml"), """
                admin: {listen: 127.0.0.1:%d}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {topic: upgrade-topologies, fleet.topic: upgrade-fleet}
                    telemetry: {interval.ms: 5000}
                """.formatted(admin, cluster.bootstrap(), listen));
        Files.deleteIfExists(log(admin));
        return ProxyProcess.start(build, List.of("--config", config.toString()), Map.of(), listen, log(admin));
    }

    private static Path log(int admin) {
        return Workspace.target("logs").resolve("earlier-release-" + admin + ".log");
    }

    private void startApplication(String name, String protocol, ProxyProcess proxy, int ownAdmin, int otherAdmin) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), name)
                .withSetting("group.protocol", protocol)
                .withSetting("commit.interval.ms", "1000")
                .withTopology(topics -> {
                    var builder = new StreamsBuilder();
                    builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                            .to(name + "-copies", Produced.with(Serdes.String(), Serdes.String()));
                    return builder.build();
                });
        cluster.createTopics(1, setup.topics().orders(), name + "-copies");
        applications.add(new Running(
                StreamsApp.startWithoutWaiting(setup),
                new ShownApplication(ownAdmin, name),
                new ShownApplication(otherAdmin, name)));
    }

    private static void await(String what, ThrowingRunnable assertion) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }
}
