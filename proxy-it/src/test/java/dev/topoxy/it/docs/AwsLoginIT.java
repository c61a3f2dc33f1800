package dev.topoxy.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the proxy's login with Amazon's own library, for OAUTHBEARER and for AWS_MSK_IAM. */
class AwsLoginIT {

    private static final String VALIDATOR = "dev.topoxy.testplugin.ShortAwsSessions";
    private static final String ACCESS_KEY = "AKIAIOSFODNN7EXAMPLE";

    /** With these, the library signs its tokens without asking any service. */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "AWS_ACCESS_KEY_ID",
            ACCESS_KEY,
            "AWS_SECRET_ACCESS_KEY",
            IamStandIn.SECRET_KEY,
            "AWS_REGION",
            "eu-central-1",
            "AWS_EC2_METADATA_DISABLED",
            "true");

    @TempDir
    Path directory;

    @Test
    void connections_and_the_store_outlive_the_credentials_that_they_started_with() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(withShortSessions());
                ProxyProcess proxy = start(cluster);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> topics(client).contains("__topoxy_topologies"));

            await().pollInSameThread()
                    .pollInterval(Duration.ofSeconds(2))
                    .during(Duration.ofSeconds(20))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !topics(client).isEmpty());

            assertThat(Files.readString(proxy.jvm().log()))
                    .doesNotContainIgnoringCase("authentication")
                    .doesNotContain("login failed");
        }
    }

    @Test
    void aws_msk_iam_signs_the_host_of_each_broker_and_doctor_knows_that_clients_cannot() throws Exception {
        int port = FreePorts.consecutive(2);
        int bootstrapPort = FreePorts.one();
        var node = new MetadataResponseBroker().setHost("b-1.msk.test").setPort(FreePorts.one());
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost boot.msk.test b-1.msk.test");
        Map<String, String> environment = new HashMap<>(ENVIRONMENT);
        environment.put("TOPOXY_JVM_OPTS", "-Djdk.net.hosts.file=" + hosts);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            clusters:
              - bootstrap.servers: boot.msk.test:%d
                listen: 127.0.0.1:%d
                brokers: {ports: %d-%d}
                monitor.applications: false
                upstream:
                  client.login: shared
                  security.protocol: SASL_PLAINTEXT
                  sasl.mechanism: AWS_MSK_IAM
                  sasl.jaas.config: software.amazon.msk.auth.iam.IAMLoginModule required;
                  sasl.client.callback.handler.class: software.amazon.msk.auth.iam.IAMClientCallbackHandler
                topology.description.plugins.directory: %s
            """.formatted(
                        bootstrapPort, port, port + 1, port + 1, installLibrary()));
        List<String> options = List.of("--config", config.toString());
        Path log = directory.resolve("proxy.log");

        try (IamStandIn bootstrap = new IamStandIn("boot.msk.test", bootstrapPort, node);
                IamStandIn broker = new IamStandIn(node.host(), node.port(), node)) {
            try (ProxyProcess proxy = ImageRuntime.start(options, environment, "127.0.0.1:" + port, log)) {
                assertServed(port, bootstrap);
                assertServed(port + 1, broker);
            }
            assertThat(log).content().doesNotContain(IamStandIn.SECRET_KEY, "x-amz-signature");

            Files.writeString(config, Files.readString(config).replace("login: shared", "login: own"));
            assertThat(ImageRuntime.run("doctor", options, environment))
                    .containsPattern("yes +login +accepted with AWS_MSK_IAM")
                    .containsPattern("no +client login .*the brokers reject");
        }
    }

    private static void assertServed(int port, IamStandIn endpoint) throws IOException {
        try (RawClient client = RawClient.connect("127.0.0.1:" + port)) {
            assertThat(topics(client)).isEmpty();
            await().until(endpoint::hasReauthenticated);
            assertThat(topics(client)).isEmpty();
        }
    }

    private static List<String> topics(RawClient client) throws IOException {
        return client
                .call(new MetadataRequestData().setTopics(null), 12)
                .as(MetadataResponseData.class)
                .topics()
                .stream()
                .map(MetadataResponseData.MetadataResponseTopic::name)
                .toList();
    }

    /** Returns a broker whose sessions last 8 seconds. */
    private static ClusterSpec withShortSessions() {
        Path jar = TestPluginJar.built(
                VALIDATOR,
                Workspace.cache().resolve("short-aws-sessions.jar"),
                KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_3));
        return ClusterSpec.of(KafkaArtifacts.V4_3)
                .withJar(jar)
                .withSasl(new BrokerSasl(Map.of(), Map.of(), Set.of(ACCESS_KEY)))
                .withProperty("sasl.enabled.mechanisms", "OAUTHBEARER")
                .withProperty("connections.max.reauth.ms", "3600000")
                .withProperty(
                        "listener.name.client.oauthbearer.sasl.jaas.config",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;")
                .withProperty("listener.name.client.oauthbearer.sasl.server.callback.handler.class", VALIDATOR);
    }

    private Path installLibrary() throws IOException {
        Path plugin = Files.createDirectories(directory.resolve("plugins/aws"));
        for (String jar : KafkaArtifacts.awsLoginClassPath().split(File.pathSeparator, -1)) {
            Files.copy(Path.of(jar), plugin.resolve(Path.of(jar).getFileName()));
        }
        return directory.resolve("plugins");
    }

    private ProxyProcess start(KafkaCluster cluster) throws IOException {
        int port = FreePorts.consecutive(2);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            clusters:
              - bootstrap.servers: %s
                listen: 127.0.0.1:%d
                brokers: {ports: %d-%d}
                upstream:
                  sasl:
                    sasl.mechanism: OAUTHBEARER
                    sasl.login.callback.handler.class: software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugins.directory: %s
            """.formatted(
                        cluster.bootstrap(), port, port + 1, port + 1, installLibrary()));
        return ProxyProcess.start(
                List.of("--config", config.toString()),
                ENVIRONMENT,
                "127.0.0.1:" + port,
                directory.resolve("proxy.log"));
    }
}
