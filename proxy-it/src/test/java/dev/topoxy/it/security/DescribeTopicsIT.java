package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the authorizer of the broker protects the topics in descriptions with
 * {@code describe.topics: authorized}.
 */
class DescribeTopicsIT {

    private static final AclCase APPLICATION = AclCase.READ_AND_TOPICS;
    private static final AclCase READER = AclCase.DESCRIBE_ONLY;
    private static final AclCase WITHOUT_SINK_ACCESS = AclCase.ANOTHER_GROUP;

    @TempDir
    static Path directory;

    @Test
    void a_user_who_may_not_describe_the_topic_of_a_sink_gets_no_description() throws Exception {
        KafkaCluster cluster = SecuredTargets.upstreamCluster();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = ProxyConfigFile.write(
                directory, "authorized", cluster.bootstrap(), listen, Map.of("describe.topics", "authorized"));
        Path log = Workspace.target("logs").resolve("describe-topics-proxy.log");
        String name = "authorized-describe";
        StreamsApp.Setup setup = StreamsApp.Setup.of(listen, name).withSettings(login(APPLICATION));
        cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
        try (Admin admin = cluster.admin()) {
            Grant.createAcls(admin, APPLICATION.user(), List.of(Grant.onGroup(ALL, name), Grant.onTopics(ALL, name)));
            for (AclCase reader : List.of(READER, WITHOUT_SINK_ACCESS)) {
                Grant.createAcls(
                        admin, reader.user(), List.of(Grant.onGroup(DESCRIBE, name), Grant.onTopics(DESCRIBE, name)));
            }
            Grant.createAcls(
                    admin,
                    WITHOUT_SINK_ACCESS.user(),
                    List.of(Grant.onTopic(DESCRIBE, setup.topics().totals()).denied()));
        }
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, log);
                StreamsApp app = StreamsApp.start(setup)) {
            assertThat(NativeTopology.awaitStatus(
                                    client(listen, READER), name, StreamsGroupTopologyDescriptionStatus.AVAILABLE)
                            .topologyDescription())
                    .isPresent();
            try (Admin other = Admin.create(client(listen, WITHOUT_SINK_ACCESS))) {
                assertThat(NativeTopology.describe(other, name).topologyDescriptionStatus())
                        .isEqualTo(StreamsGroupTopologyDescriptionStatus.NOT_STORED);
            }
            assertThat(app.failure()).isEmpty();
            assertThat(Files.readString(proxy.jvm().log()))
                    .contains("describe.topics is authorized and the client may not describe 1 of its topics, such as '"
                            + setup.topics().totals());
        }
    }

    private static Map<String, String> login(AclCase user) {
        return BrokerSasl.plainClient(user.user(), user.password());
    }

    private static Map<String, Object> client(String bootstrap, AclCase user) {
        Map<String, Object> all = new HashMap<>(login(user));
        all.put("bootstrap.servers", bootstrap);
        return all;
    }
}
