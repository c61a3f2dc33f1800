package dev.topoxy.security;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.RawClient;
import dev.topoxy.testkit.RawMember;
import dev.topoxy.testkit.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which permissions an application needs to replace a running version with another topology. */
class DeploymentPermissionsIT {

    private static final String NEW_INPUT = "input-of-new-version";
    private static final AclCase ALLOWED = AclCase.TOPICS_ONLY;
    private static final AclCase DENIED = AclCase.NOTHING;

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
                "clusters: [{bootstrap.servers: %s, listen: %s, topology.changes: allow-safe}]"
                        .formatted(cluster.bootstrap(), listen));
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
            assertThat(old.join(AclCase.INPUT).errorCode()).isZero();

            assertThat(RawMember.older(denied, group, "denied").join(NEW_INPUT).errorMessage())
                    .contains("cannot be compared", "describe all topics");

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
