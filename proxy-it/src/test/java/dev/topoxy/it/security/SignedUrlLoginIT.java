package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.RecordingPluginProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests logins with signed URLs as tokens, like those of Amazon MSK with IAM. The broker verifies the signature. */
class SignedUrlLoginIT {

    private static final String TOPIC = "by-signed-url";
    private static final String APPLICATION = "signed-url-application";
    private static final String ALLOWED_KEY = "AKIAIOSFODNN7EXAMPLE";
    private static final String OTHER_KEY = "AKIAI44QH8DHBEXAMPLE";
    private static final String HANDLER = "dev.topoxy.testplugin.SignedUrlLogin";
    private static final String MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";

    @TempDir
    static Path directory;

    private static Path jar;
    private static KafkaCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        jar = TestPluginJar.built(
                HANDLER,
                Workspace.cache().resolve("signed-url-login.jar"),
                KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_3));
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withJar(jar)
                .withSasl(new BrokerSasl(Map.of(), Map.of(), Set.of()))
                .withProperty("sasl.enabled.mechanisms", "OAUTHBEARER")
                .withProperty("listener.name.client.oauthbearer.sasl.jaas.config", MODULE + " required;")
                .withProperty("listener.name.client.oauthbearer.sasl.server.callback.handler.class", HANDLER));
        cluster.createTopics(1, TOPIC);
        AccessControlEntry all =
                new AccessControlEntry("User:" + ALLOWED_KEY, "*", AclOperation.ALL, AclPermissionType.ALLOW);
        try (Admin admin = cluster.admin()) {
            admin.createAcls(List.of(
                            new AclBinding(new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL), all),
                            new AclBinding(
                                    new ResourcePattern(ResourceType.TOPIC, APPLICATION, PatternType.PREFIXED), all),
                            new AclBinding(
                                    new ResourcePattern(ResourceType.GROUP, APPLICATION, PatternType.LITERAL), all)))
                    .all()
                    .get(30, TimeUnit.SECONDS);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String options(String user) {
        return MODULE + " required user=\"" + user + "\";";
    }

    private static void produce(Map<String, String> settings) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(new HashMap<>(settings), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "value")).get(30, TimeUnit.SECONDS);
        }
    }

    private static Map<String, String> login(String bootstrap, String user) {
        Map<String, String> settings =
                new HashMap<>(Example.properties(Example.find("docs/installing.md", "sasl.mechanism=")));
        settings.put("bootstrap.servers", bootstrap);
        settings.put("enable.idempotence", "false");
        settings.replace("sasl.login.callback.handler.class", HANDLER);
        settings.replace("sasl.client.callback.handler.class", HANDLER);
        settings.replace("sasl.jaas.config", MODULE + " required;", options(user));
        return settings;
    }

    @Test
    void a_token_reaches_the_broker_unchanged_and_its_access_key_is_the_principal() throws Exception {
        Thread test = Thread.currentThread();
        ClassLoader before = test.getContextClassLoader();
        try (URLClassLoader withHandler =
                        new URLClassLoader(new URL[] {jar.toUri().toURL()}, before);
                RecordingPluginProxy proxy = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of())) {
            test.setContextClassLoader(withHandler);
            produce(login(proxy.bootstrap(), ALLOWED_KEY));
            assertThatThrownBy(() -> produce(login(proxy.bootstrap(), OTHER_KEY)))
                    .hasRootCauseInstanceOf(TopicAuthorizationException.class);

            StreamsApp.Setup application = StreamsApp.Setup.of(proxy.bootstrap(), APPLICATION)
                    .withSettings(login(proxy.bootstrap(), ALLOWED_KEY));
            cluster.createTopics(1, application.topics().all().toArray(String[]::new));
            try (StreamsApp running = StreamsApp.start(application)) {
                await().until(() -> !proxy.record("set", APPLICATION).isEmpty());
                assertThat(running.failure()).isEmpty();
            }
            assertThat(proxy.record("set", APPLICATION).get(0))
                    .contains(" principal=User:" + ALLOWED_KEY + " ", " protocol=SASL_PLAINTEXT ");
        } finally {
            test.setContextClassLoader(before);
        }
    }

    @Test
    void the_proxy_logs_in_with_a_class_from_the_directory_of_plugins() throws Exception {
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        Files.copy(jar, plugins.resolve("login.jar"));
        int port = FreePorts.consecutive(2);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
            clusters:
              - name: iam
                bootstrap.servers: %s
                listen: 127.0.0.1:%d
                brokers: {ports: %d-%d}
                upstream:
                  sasl:
                    sasl.mechanism: OAUTHBEARER
                    sasl.login.callback.handler.class: %s
                    sasl.jaas.config: '%s'
                topology.description:
                  plugins.directory: %s
            """.formatted(
                        cluster.bootstrap(), port, port + 1, port + 1, HANDLER, options(ALLOWED_KEY), plugins));
        Path log = Workspace.target("logs").resolve("signed-url-proxy.log");
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, "127.0.0.1:" + port, log)) {
            produce(Map.of("bootstrap.servers", proxy.bootstrap(), "enable.idempotence", "false"));
        }
    }
}
