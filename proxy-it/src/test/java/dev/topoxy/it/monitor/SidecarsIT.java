package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sidecars and a viewer with a {@code kafka} store. */
class SidecarsIT {

    private static final String SHOP = "sidecars-shop";
    private static final String BILLING = "sidecars-billing";
    private static final String FLEET = "sidecars-fleet";

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int firstAdmin = FreePorts.one();
    private final int viewerAdmin = FreePorts.one();
    private final List<RawMember> running = new ArrayList<>();

    private ProxyProcess start(String mode, int admin, String listen, String awaited) throws IOException {
        return start(mode, "applications: all", admin, listen, awaited);
    }

    private ProxyProcess start(String mode, String adminSettings, int admin, String listen, String awaited)
            throws IOException {
        Path config = Files.writeString(directory.resolve(admin + ".yaml"), """
                    mode: %s
                    admin: {listen: 127.0.0.1:%d, %s}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description:
                          group.streams.topology.description.class: kafka
                          plugin.config: {topic: sidecars-topologies, fleet.topic: %s}
                        telemetry: {interval.ms: 2000}
                    """.formatted(
                        mode, admin, adminSettings, cluster.bootstrap(), listen, FLEET));
        return ProxyProcess.withConfig(config, awaited, directory.resolve(admin + ".log"));
    }

    private ProxyProcess sidecar(int admin) throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        return start("sidecar", admin, listen, listen);
    }

    /** Its {@code listen} is the address of the broker, which it could not bind. */
    private ProxyProcess viewer() throws IOException {
        return start("viewer", viewerAdmin, cluster.bootstrap(), "127.0.0.1:" + viewerAdmin);
    }

    private void join(RawClient client, String group, String id) throws IOException {
        RawMember member = RawMember.of(client, group, id);
        assertThat(member.join("sidecars-missing").errorCode()).isZero();
        running.add(member);
    }

    private void await(String what, ThrowingRunnable condition) {
        Awaitility.await(what)
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    for (RawMember member : running) {
                        member.heartbeat();
                    }
                    condition.run();
                });
    }

    private static Set<String> members(int admin, String application) throws Exception {
        return new ShownApplication(admin, application).members().keySet();
    }

    private static void assertComplete(int admin) throws Exception {
        JsonNode list = new ShownApplication(admin, SHOP).list();
        assertThat(list.path("complete").asBoolean()).as(list.toString()).isTrue();
        assertThat(list.path("total").asInt()).isEqualTo(2);
    }

    @Test
    void a_sidecar_reads_its_own_application_and_others_on_demand_and_a_viewer_shows_all() throws Exception {
        Coordinators.awaitReady(cluster);
        try (ProxyProcess first = sidecar(firstAdmin);
                ProxyProcess second = sidecar(FreePorts.one());
                ProxyProcess unused = viewer();
                RawClient atFirst = RawClient.connect(first.bootstrap());
                RawClient atSecond = RawClient.connect(second.bootstrap());
                RawClient billing = RawClient.connect(second.bootstrap());
                Admin kafka = cluster.admin()) {
            join(atFirst, SHOP, "one");
            join(atSecond, SHOP, "two");
            join(billing, BILLING, "three");
            await("viewer", () -> {
                assertThat(members(viewerAdmin, SHOP)).containsOnly("one", "two");
                assertThat(members(viewerAdmin, BILLING)).containsOnly("three");
                assertComplete(viewerAdmin);
            });
            assertThat(kafka.describeTopics(List.of(FLEET))
                            .allTopicNames()
                            .get()
                            .values())
                    .singleElement()
                    .matches(topic -> topic.partitions().size() == 50);
            await("own application", () -> assertThat(members(firstAdmin, SHOP)).containsOnly("one", "two"));

            JsonNode partial = new ShownApplication(firstAdmin, SHOP).list();
            assertThat(partial.path("complete").asBoolean()).isFalse();
            assertThat(partial.path("total").asInt()).isEqualTo(1);
            await("all on demand", () -> assertComplete(firstAdmin));
            assertThat(members(firstAdmin, BILLING)).containsOnly("three");
            assertThatByDefaultASidecarServesOnlyItsOwnApplication();

            running.subList(1, 3).clear();
            second.kill9();
            await("crash", () -> assertThat(members(viewerAdmin, BILLING)).isEmpty());
            assertThat(new ShownApplication(viewerAdmin, BILLING).details().path("rebalances"))
                    .isNotEmpty();
            await("crashed application", () -> assertComplete(viewerAdmin));
        }
    }

    private void assertThatByDefaultASidecarServesOnlyItsOwnApplication() throws Exception {
        int admin = FreePorts.one();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        try (ProxyProcess sidecar = start("sidecar", "", admin, listen, listen);
                RawClient client = RawClient.connect(sidecar.bootstrap())) {
            join(client, SHOP, "four");
            var billing = new ShownApplication(admin, BILLING);
            await("only its own", () -> {
                assertThat(RawMember.of(client, BILLING, "intruder").heartbeat().errorCode())
                        .isNotZero();
                assertThat(members(admin, SHOP)).contains("one", "two", "four");
                assertThat(billing.list().path("complete").asBoolean()).isTrue();
            });

            assertThat(billing.list().findValuesAsText("application")).containsExactly(SHOP);
            assertThat(billing.details().path("status").asInt()).isEqualTo(404);
            assertThat(billing.exported()).contains(SHOP).doesNotContain(BILLING);
            running.remove(running.size() - 1);
        }
    }
}
