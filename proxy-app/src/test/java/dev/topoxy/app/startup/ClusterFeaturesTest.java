package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.monitor.model.member.MemberHistory;
import dev.topoxy.monitor.report.alert.AlertSettings;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ClusterFeaturesTest {

    @TempDir
    private Path home;

    @Test
    void applications_keep_their_past_if_all_features_are_off_for_a_while() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ProxyConfig config = config(broker, true);
            ClusterConfig on = config.clusters().get(0);
            var summaries = new TopologySummaryCache(HeapShare.unlimited(), new Throttle());
            try (var cluster = new ClusterFeatures(on, config, Heap.of(256 << 20, config.mode()), false, summaries)) {
                apply(cluster, on, config.alerts());
                join(cluster.relaySettings(on).features());
                MemberHistory before = memberHistory(cluster);
                assertThat(before.runs()).hasSize(1);

                apply(cluster, config(broker, false).clusters().get(0), config.alerts());
                assertThat(cluster.applications()).isEmpty();
                apply(cluster, on, config.alerts());

                assertThat(memberHistory(cluster)).isEqualTo(before);
            }
        }
    }

    @Test
    void applications_are_observed_without_a_store_and_without_telemetry() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ProxyConfig config = config(broker, false);
            ClusterConfig off = config.clusters().get(0);
            var summaries = new TopologySummaryCache(HeapShare.unlimited(), new Throttle());
            try (var cluster = new ClusterFeatures(off, config, Heap.of(256 << 20), true, summaries)) {
                apply(cluster, off, config.alerts());

                join(cluster.relaySettings(off).features());

                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(
                                        cluster.applications().orElseThrow().list())
                                .extracting(Verdict::name)
                                .containsExactly("shop"));
            }
        }
    }

    @Test
    void only_a_member_or_a_commit_that_the_brokers_accept_makes_an_application_one_of_its_own() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ProxyConfig config = config(broker, true, "own");
            ClusterConfig on = config.clusters().get(0);
            var summaries = new TopologySummaryCache(HeapShare.unlimited(), new Throttle());
            try (var cluster = new ClusterFeatures(on, config, Heap.of(256 << 20), false, summaries)) {
                apply(cluster, on, config.alerts());
                Feature features = cluster.relaySettings(on).features();
                join(features);
                join(features, "denied", Errors.GROUP_AUTHORIZATION_FAILED);
                join(features, "asked", Errors.MEMBER_ID_REQUIRED);
                commit(features, "denied-job", Errors.GROUP_AUTHORIZATION_FAILED);
                commit(features, "job", Errors.NONE);
                // The monitor reads the exchanges later, in their order.
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                cluster.applications().orElseThrow().groups().shows("job"));

                assertThat(Stream.of("shop", "denied", "asked", "job", "denied-job")
                                .filter(cluster.applications().orElseThrow().groups()::shows))
                        .containsExactly("shop", "job");
            }
        }
    }

    private static void commit(Feature features, String group, Errors error) {
        new ScriptedConnection(StubBroker.kafka43(), features)
                .relay(
                        new OffsetCommitRequestData()
                                .setGroupId(group)
                                .setTopics(List.of(new OffsetCommitRequestTopic()
                                        .setName("orders")
                                        .setPartitions(List.of(new OffsetCommitRequestPartition())))),
                        8)
                .accept(new OffsetCommitResponseData()
                        .setTopics(List.of(new OffsetCommitResponseTopic()
                                .setName("orders")
                                .setPartitions(
                                        List.of(new OffsetCommitResponsePartition().setErrorCode(error.code()))))));
    }

    private ProxyConfig config(ServerSocket broker, boolean telemetry) throws Exception {
        return config(broker, telemetry, "all");
    }

    private ProxyConfig config(ServerSocket broker, boolean telemetry, String applications) throws Exception {
        return new ConfigLoader(home, Map.of())
                .fromText("test.yaml", """
            admin: {applications: %s}
            clusters:
              - bootstrap.servers: 127.0.0.1:%d
                topology.description: {group.streams.topology.description.class: none}
                telemetry: {enabled: %b}
            """.formatted(applications, broker.getLocalPort(), telemetry));
    }

    private static void join(Feature features) {
        join(features, "shop", Errors.NONE);
    }

    private static void join(Feature features, String group, Errors error) {
        new ScriptedConnection(StubBroker.kafka43(), features)
                .relay(
                        new JoinGroupRequestData()
                                .setGroupId(group)
                                .setProtocolType("consumer")
                                .setSessionTimeoutMs(1_800_000),
                        9)
                .accept(new JoinGroupResponseData()
                        .setErrorCode(error.code())
                        .setGenerationId(1)
                        .setProtocolName("stream")
                        .setMemberId("member"));
    }

    /** Returns the history that the next diagnosis finds. */
    private static MemberHistory memberHistory(ClusterFeatures cluster) {
        Applications applications = cluster.applications().orElseThrow();
        Optional<Instant> last = applications.verdictOn("shop").diagnosedAt();
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> applications.verdictOn("shop"),
                        verdict -> !verdict.diagnosedAt().equals(last))
                .application()
                .memberHistory();
    }

    private static void apply(ClusterFeatures features, ClusterConfig config, AlertSettings alerts) {
        features.configure(config);
        features.settle(alerts);
    }
}
