package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the modes for brokers that support topology descriptions. */
class NativeModeIT {

    private static final byte NOT_STORED = 1;
    private static final byte AVAILABLE = 3;

    /**
     * Tests one combination of mode, plugin and client.
     *
     * @param requested whether a push is requested from the member
     * @param pushed expected result of the push
     * @param throughProxy status of a describe through the proxy afterwards: 1 is not stored, 3 is available
     * @param direct status of a describe at the broker afterwards
     */
    @ParameterizedTest
    @CsvSource({
        "auto,         true,  true,  NONE,                3, 3",
        "auto,         false, true,  NONE,                3, 1",
        "never,        true,  true,  NONE,                3, 3",
        "never,        false, false, UNSUPPORTED_VERSION, 1, 1",
        "always-proxy, true,  true,  NONE,                3, 1",
        "always-proxy, false, true,  NONE,                3, 1",
    })
    void the_mode_determines_whether_the_proxy_or_the_broker_handles_descriptions(
            String mode,
            boolean brokerHasPlugin,
            boolean requested,
            Errors pushed,
            byte throughProxy,
            byte direct,
            @TempDir Path directory)
            throws Exception {
        KafkaCluster cluster = FastHeartbeatBroker.prepared(
                brokerHasPlugin ? SharedBrokers.nativeWithPlugin() : SharedBrokers.of(KafkaArtifacts.V4_4));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = ProxyConfigFile.write(directory, "main", cluster.bootstrap(), listen, Map.of("native", mode));
        String group = "mode-" + mode;
        try (ProxyProcess proxy = ProxyProcess.withConfig(
                        config, listen, Workspace.target("logs").resolve("native-mode-proxy.log"));
                RawClient client = RawClient.connect(proxy.bootstrap());
                RawClient atBroker = RawClient.connect(cluster.bootstrap())) {
            client.apiVersions(4);
            RawMember member = RawMember.of(client, group, "member");
            assertThat(member.join(FastHeartbeatBroker.INPUT).topologyDescriptionRequired())
                    .isEqualTo(requested);

            assertThat(Errors.forCode(member.push(FastHeartbeatBroker.INPUT).errorCode()))
                    .isEqualTo(pushed);

            assertThat(status(client, group)).isEqualTo(throughProxy);
            assertThat(status(atBroker, group)).isEqualTo(direct);
        }
    }

    /** Simulates the time after an upgrade, when applications are stopped or have not sent a heartbeat yet. */
    @Test
    void a_stored_description_is_served_until_the_plugin_of_the_broker_has_one(@TempDir Path directory)
            throws Exception {
        KafkaCluster cluster = FastHeartbeatBroker.prepared(SharedBrokers.nativeWithPlugin());
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path log = Workspace.target("logs").resolve("stored-before-upgrade-proxy.log");
        String group = "stored-before-upgrade";
        Map<String, String> before = new HashMap<>(Map.of(
                "native", "always-proxy",
                "group.streams.topology.description.class", "file",
                "plugin.config", "{directory: " + directory.resolve("store") + "}"));
        Path config = ProxyConfigFile.write(directory, "main", cluster.bootstrap(), listen, before);
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, log);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, group, "before");
            member.join(FastHeartbeatBroker.INPUT);
            assertThat(member.push(FastHeartbeatBroker.INPUT).errorCode()).isZero();
            member.leave();
        }
        before.put("native", "auto");
        config = ProxyConfigFile.write(directory, "main", cluster.bootstrap(), listen, before);
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, log);
                RawClient client = RawClient.connect(proxy.bootstrap());
                RawClient atBroker = RawClient.connect(cluster.bootstrap())) {
            assertThat(status(atBroker, group)).isEqualTo(NOT_STORED);
            assertThat(status(client, group)).isEqualTo(AVAILABLE);

            RawMember member = RawMember.of(client, group, "after");
            member.join(FastHeartbeatBroker.INPUT);
            assertThat(status(client, group)).isEqualTo(AVAILABLE);
            // Answers the proxy's request. The broker has asked the earlier member, and is still backing off.
            member.push(FastHeartbeatBroker.INPUT);
            assertThat(member.push(FastHeartbeatBroker.INPUT, FastHeartbeatBroker.OTHER_INPUT)
                            .errorCode())
                    .isZero();
            assertThat(client.describeGroup(group)).isEqualTo(atBroker.describeGroup(group));
            member.leave();

            deleteThrough(client, group);
            RawMember.older(client, group, "of-a-new-group").join(FastHeartbeatBroker.INPUT);
            assertThat(status(client, group)).isEqualTo(NOT_STORED);
        }
    }

    private static void deleteThrough(RawClient client, String group) throws Exception {
        short error = client.call(new DeleteGroupsRequestData().setGroupsNames(List.of(group)), 2)
                .as(DeleteGroupsResponseData.class)
                .results()
                .find(group)
                .errorCode();
        assertThat(Errors.forCode(error)).isEqualTo(Errors.NONE);
    }

    private static byte status(RawClient client, String group) throws Exception {
        return client.describeGroup(group).topologyDescriptionStatus();
    }
}
