package dev.topoxy.it.capacity;

import static dev.topoxy.testkit.client.RawReporter.attribute;
import static dev.topoxy.testkit.client.RawReporter.metric;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the size of a fleet that a gateway serves without any setting. */
class DefaultCapacityIT {

    private static final int APPLICATIONS = 300;
    private static final int MEMBERS_EACH = 5;
    private static final int CONNECTIONS = 5_000;
    private static final int PARTITIONS_EACH = 4;
    private static final int LAG_EACH = 10;

    /** The topic does not exist, so the members get no tasks that they would have to hand over. */
    private static final String INPUT = "capacity";

    private record Member(String id, RawMember member, RawReporter reporter, List<Metric> lags) {}

    private final List<RawClient> clients = new ArrayList<>();
    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
    private final String admin = "127.0.0.1:" + FreePorts.one();

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
    }

    @Test
    void a_gateway_shows_300_applications_with_1500_members_among_5000_connections() throws Exception {
        ClusterSpec spec = ClusterSpec.of(KafkaArtifacts.V4_3)
                .withJvmArgs(ChildJvm.shortLived("-Xmx1g"))
                .withProperty("group.coordinator.append.linger.ms", "0")
                .withProperty("group.streams.session.timeout.ms", "600000")
                .withProperty("group.streams.max.session.timeout.ms", "600000");
        try (KafkaCluster cluster = KafkaCluster.start(spec);
                ProxyProcess proxy = ProxyProcess.start(
                        List.of("--bootstrap-servers", cluster.bootstrap(), "--listen", listen),
                        Map.of("TOPOXY_ADMIN_LISTEN", admin),
                        listen,
                        Workspace.target("logs").resolve("default-capacity-proxy.log"))) {

            Coordinators.awaitReady(cluster);
            List<Member> members = new ArrayList<>();
            for (int i = 0; i < APPLICATIONS * MEMBERS_EACH; i++) {
                members.add(join("app-" + i / MEMBERS_EACH, i % MEMBERS_EACH));
            }
            while (clients.size() < CONNECTIONS) {
                connect().apiVersions(3);
            }

            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                for (Member each : members) {
                    assertThat(each.member.heartbeat().errorCode()).isZero();
                    each.reporter.push(RawReporter.encode(each.member.group(), each.id, each.lags));
                }
                assertThat(get("/api/v1/clusters/main/applications?limit=" + APPLICATIONS)
                                .path("applications"))
                        .hasSize(APPLICATIONS)
                        .allSatisfy(application -> {
                            assertThat(application.path("lag").asInt())
                                    .isEqualTo(MEMBERS_EACH * PARTITIONS_EACH * LAG_EACH);
                            assertThat(application.at("/instances/seen").asInt())
                                    .isEqualTo(MEMBERS_EACH);
                            assertThat(application.at("/version/number").asInt())
                                    .isEqualTo(1);
                        });
            });

            assertThat(Scrape.of(admin).sum("topoxy_connections")).isEqualTo(CONNECTIONS);
            assertThat(get("/readyz").path("status").asText()).isEqualTo("ready");
            disconnect();
        }
    }

    private RawClient connect() throws IOException {
        RawClient client = RawClient.connect(listen);
        clients.add(client);
        return client;
    }

    private Member join(String group, int number) throws IOException {
        RawClient client = connect();
        RawReporter reporter = new RawReporter(client);
        String id = group + "-" + number;
        RawMember member = RawMember.of(client, group, id);
        assertThat(member.join(INPUT).errorCode()).isZero();
        if (number == 0) {
            assertThat(member.push(INPUT).errorCode()).isZero();
        }
        List<Metric> lags = IntStream.range(number * PARTITIONS_EACH, (number + 1) * PARTITIONS_EACH)
                .mapToObj(partition -> metric(
                        "consumer.fetch.manager.records.lag",
                        LAG_EACH,
                        List.of(attribute("topic", INPUT), attribute("partition", Integer.toString(partition)))))
                .toList();
        return new Member(id, member, reporter, lags);
    }

    private JsonNode get(String path) throws IOException {
        try (var body = URI.create("http://" + admin + path).toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
