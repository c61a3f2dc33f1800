package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which permissions an application needs to replace a running version with another topology. */
class DeploymentPermissionsIT {

    private static final String NEW_INPUT = "input-of-new-version";
    private static final AclCase ALLOWED = AclCase.TOPICS_ONLY;
    private static final AclCase DENIED = AclCase.NOTHING;
    private static final AclCase WITHOUT_SINK = AclCase.ANOTHER_GROUP;

    @TempDir
    Path directory;

    @Test
    void read_on_the_group_suffices_if_the_client_may_describe_the_topics_of_the_running_version() throws Exception {
        KafkaCluster cluster = SecuredTargets.upstreamCluster();
        cluster.createTopics(2, NEW_INPUT);
        String group = "deployed-with-read";
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"),
                "clusters: [{bootstrap.servers: %s, listen: %s, topology.changes: allow-safe, %s}]"
                        .formatted(cluster.bootstrap(), listen, ProxyConfigFile.fileStore(directory.resolve("store"))));
        Path log = Workspace.target("logs").resolve("deployment-rights-proxy.log");
        try (Admin direct = cluster.admin();
                ProxyProcess proxy = ProxyProcess.withConfig(config, listen, log);
                RawClient admin = login(proxy, "admin", "admin-secret");
                RawClient allowed = login(proxy, ALLOWED.user(), ALLOWED.password());
                RawClient denied = login(proxy, DENIED.user(), DENIED.password())) {
            for (AclCase user : List.of(ALLOWED, DENIED)) {
                Grant.createAcls(
                        direct, user.user(), List.of(Grant.onGroup(READ, group), Grant.onTopic(DESCRIBE, NEW_INPUT)));
            }
            RawMember old = RawMember.of(admin, group, "old");
            old.join(AclCase.INPUT);
            old.push(AclCase.INPUT);
            assertThat(old.heartbeat().errorCode()).isZero();

            assertThat(RawMember.older(denied, group, "denied").join(NEW_INPUT).errorMessage())
                    .contains("may not describe all topics");

            RawMember changed = RawMember.older(allowed, group, "new");
            StreamsGroupHeartbeatResponseData waiting = changed.join(AclCase.INPUT, NEW_INPUT);
            assertThat(waiting.errorMessage()).isNull();
            assertThat(members(direct, group)).containsExactly("old");
            old.leave();
            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
                assertThat(changed.heartbeat().errorMessage()).isNull();
                return members(direct, group).equals(List.of("new"));
            });
            changed.leave();
        }
    }

    @Test
    void a_rejection_only_names_stores_and_topics_to_clients_that_may_describe_them() throws Exception {
        KafkaCluster cluster = SecuredTargets.upstreamCluster();
        String group = "undisclosed";
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"),
                "clusters: [{bootstrap.servers: %s, listen: %s, topology.changes: allow-safe, %s}]"
                        .formatted(cluster.bootstrap(), listen, ProxyConfigFile.fileStore(directory.resolve("store"))));
        StreamsApp.Setup running =
                StreamsApp.Setup.of(listen, group).withSettings(BrokerSasl.plainClient("admin", "admin-secret"));
        cluster.createTopics(2, running.topics().all().toArray(String[]::new));
        try (Admin direct = cluster.admin();
                ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
                StreamsApp old = StreamsApp.start(running)) {
            NativeTopology.awaitStatus(adminClient(listen), group, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
            Grant.createAcls(direct, DENIED.user(), List.of(Grant.onGroup(READ, group)));
            List<Grant> allTopics = List.of(Grant.onGroup(READ, group), Grant.onTopics(DESCRIBE, group));
            Grant.createAcls(direct, ALLOWED.user(), allTopics);
            Grant.createAcls(direct, WITHOUT_SINK.user(), allTopics);
            Grant.createAcls(
                    direct,
                    WITHOUT_SINK.user(),
                    List.of(Grant.onTopic(DESCRIBE, running.topics().totals()).denied()));

            for (AclCase user : List.of(DENIED, WITHOUT_SINK)) {
                assertThat(rejection(proxy, user, group))
                        .contains("may not describe all topics")
                        .doesNotContain("totals", "orders");
            }
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(proxy.jvm().log()).content().containsPattern("Rejected a new version .*totals"));
            assertThat(rejection(proxy, ALLOWED, group)).contains("totals");
            assertThat(old.failure()).isEmpty();
        }
    }

    /** Returns the error for a version that has nothing in common with the running one. */
    private static String rejection(ProxyProcess proxy, AclCase user, String group) throws IOException {
        try (RawClient client = login(proxy, user.user(), user.password())) {
            RawMember member = RawMember.of(client, group, user.user());
            assertThat(member.join(AclCase.INPUT).topologyDescriptionRequired()).isTrue();
            assertThat(member.push(AclCase.INPUT).errorMessage()).isNull();
            return member.heartbeat().errorMessage();
        }
    }

    private static Map<String, Object> adminClient(String bootstrap) {
        Map<String, Object> settings = new HashMap<>(BrokerSasl.plainClient("admin", "admin-secret"));
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }

    private static List<String> members(Admin admin, String group) throws Exception {
        StreamsGroupDescription described = Objects.requireNonNull(admin.describeStreamsGroups(List.of(group))
                .all()
                .get(30, TimeUnit.SECONDS)
                .get(group));
        return described.members().stream()
                .map(StreamsGroupMemberDescription::memberId)
                .toList();
    }

    private static RawClient login(ProxyProcess proxy, String user, String password) throws IOException {
        RawClient client = RawClient.connect(proxy.bootstrap());
        assertThat(client.login(user, password).errorCode()).isZero();
        return client;
    }
}
