package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a Kafka store whose broker is unavailable or rejects requests. */
class KafkaStoreFailuresIT {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    @Test
    void a_push_fails_while_the_broker_is_down_and_succeeds_after_its_restart() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3);
                StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), "t")) {
            pushUntilStored(store, "g");
            Awaitility.await().untilAsserted(() -> {
                assertThat(store.lag().records()).hasValue(0);
                assertThat(store.lag().complete()).isLessThan(Duration.ofSeconds(3));
            });
            cluster.broker().kill9();

            assertThatThrownBy(() -> store.push("g", SECOND, description("q", 3)))
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isNotInstanceOf(TopologyDescriptionTooLargeException.class);
            assertThat(store.get("g", FIRST)).isPresent();
            Awaitility.await()
                    .untilAsserted(() -> assertThat(store.lag().complete()).isGreaterThan(Duration.ofSeconds(10)));

            cluster.restart(cluster.broker());
            Awaitility.await().ignoreExceptions().untilAsserted(() -> {
                store.push("g", SECOND, description("q", 3));
                assertThat(store.get("g", SECOND)).contains(description("q", 3));
            });
            Awaitility.await()
                    .untilAsserted(() -> assertThat(store.lag().complete()).isLessThan(Duration.ofSeconds(3)));
        }
    }

    @Test
    void the_first_push_succeeds_although_connecting_takes_longer_than_a_write_may_wait() throws Exception {
        try (KafkaCluster cluster =
                        KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3).withLinks());
                FaultyLink link = FaultyLink.before(cluster.broker())) {
            link.setToServer(new FaultyLink.Delayed(Duration.ofMillis(Long.getLong("topoxy.slow.ms", 1_500))));
            try (StoreUnderTest store = StoreUnderTest.open(link.address(), "t")) {
                store.pushAsync("g", FIRST, description("p", 3)).get(2, TimeUnit.MINUTES);
                assertThat(store.get("g", FIRST)).isPresent();
            }
        }
    }

    /** New records then have the offsets of lost ones, as after an unclean leader election. */
    @Test
    void new_descriptions_are_available_at_all_proxies_after_the_broker_has_lost_its_records() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3);
                StoreUnderTest one = StoreUnderTest.open(cluster.bootstrap(), "t");
                StoreUnderTest other = StoreUnderTest.open(cluster.bootstrap(), "t")) {
            for (int i = 0; i < 50; i++) {
                pushUntilStored(one, "lost-" + i);
            }
            Awaitility.await().until(() -> other.groups() == 50);
            cluster.broker().kill9();
            Path data = cluster.broker().data();
            Files.move(data.resolve("t-0"), data.resolveSibling("lost"));
            cluster.restart(cluster.broker());

            Awaitility.await().ignoreExceptions().until(() -> {
                one.push("new", FIRST, description("q", 3));
                return true;
            });
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> other.get("new", FIRST).isPresent() && other.groups() == 1);
        }
    }

    /** A proxy provides TLS for the broker. The store is so small that it reads each description from the topic. */
    @Test
    void the_store_trusts_a_renewed_ca_without_a_restart(@TempDir Path directory) throws Exception {
        String brokers = SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        SelfSigned key = SelfSigned.make(directory, "broker", "CN=broker", "ip:127.0.0.1");
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    tls: {ssl.keystore.location: %s, ssl.keystore.password: %s}
                """.formatted(brokers, listen, key.keystore(), SelfSigned.PASSWORD));
        String[] tls = clientSettings(Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.location",
                key.truststore().toString(),
                "ssl.truststore.password",
                SelfSigned.PASSWORD));
        HeapShare smallShare = HeapShare.ofBytes(4_000);
        try (ProxyProcess secured = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
                StoreUnderTest other = StoreUnderTest.open(brokers, "store-renewed", StoreUnderTest.patient());
                StoreUnderTest store = StoreUnderTest.open(smallShare, listen, "store-renewed", tls)) {
            other.push("g", FIRST, description("p", 400));
            Awaitility.await().until(() -> store.knows("g"));
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> store.get("g", FIRST).isPresent());

            SelfSigned.make(directory, "broker", "CN=broker", "ip:127.0.0.1");
            secured.restart();
            other.push("h", FIRST, description("q", 400));
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> store.get("h", FIRST).isPresent());
        }
    }

    @Test
    void a_store_can_start_before_its_broker() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3)) {
            cluster.broker().kill9();
            try (StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), "t", "start.timeout.ms", "500")) {
                assertThat(store.requestsPush("g", FIRST)).isFalse();
                // A restarted broker would first wait for the session of the killed one to expire.
                cluster.replace();
                Awaitility.await().until(() -> store.requestsPush("g", FIRST));
                pushUntilStored(store, "g");
                assertThat(store.get("g", FIRST)).isPresent();
            }
        }
    }

    @Test
    void missing_permissions_are_reported_at_the_start_with_a_suggested_fix() throws Exception {
        BrokerSasl sasl = BrokerSasl.withAdmin().withPlainUser("alice", "alice-secret");
        try (KafkaCluster cluster =
                KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(sasl))) {
            String[] login = StoreUnderTest.patient(clientSettings(BrokerSasl.plainClient("alice", "alice-secret")));

            assertThatThrownBy(() -> StoreUnderTest.open(cluster.bootstrap(), "t", login))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("topic t is not accessible to the proxy's user: grant it Describe,"
                            + " DescribeConfigs, Read and Write on the topic, and Create");

            allow(cluster, AclOperation.DESCRIBE);
            assertThatThrownBy(() -> StoreUnderTest.open(cluster.bootstrap(), "t", login))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("topic t does not exist and the proxy's user may not create it");

            allow(cluster, AclOperation.CREATE);
            Awaitility.await().ignoreExceptions().untilAsserted(() -> {
                assertThatThrownBy(() -> StoreUnderTest.open(cluster.bootstrap(), "t", login)
                                .close())
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining("topic t exists, but the proxy's user lacks [READ, WRITE] on it");
            });

            allow(cluster, AclOperation.READ);
            allow(cluster, AclOperation.WRITE);
            try (StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), "t", login)) {
                store.push("g", FIRST, description("p", 3));
                assertThat(store.get("g", FIRST)).isPresent();
            }

            String[] wrong = StoreUnderTest.patient(clientSettings(BrokerSasl.plainClient("alice", "wrong")));
            assertThatThrownBy(() -> StoreUnderTest.open(cluster.bootstrap(), "t", wrong))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("rejected the login");
        }
    }

    /** For a store with the default timeouts, which a starved broker can exceed. */
    private static void pushUntilStored(StoreUnderTest store, String group) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(() -> store.push(group, FIRST, description("p", 3)));
    }

    private static void allow(KafkaCluster cluster, AclOperation operation) throws Exception {
        var topic = new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL);
        var alice = new AccessControlEntry("User:alice", "*", operation, AclPermissionType.ALLOW);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap(KafkaBroker.INTERNAL)))) {
            var acl = new AclBinding(topic, alice);
            admin.createAcls(List.of(acl)).all().get(30, TimeUnit.SECONDS);
            // The controller answers before the broker has applied the change.
            Awaitility.await()
                    .until(() ->
                            admin.describeAcls(acl.toFilter()).values().get().contains(acl));
        }
    }

    private static String[] clientSettings(Map<String, String> settings) {
        List<String> pairs = new ArrayList<>();
        settings.forEach((name, value) -> pairs.addAll(List.of("client." + name, value)));
        return pairs.toArray(String[]::new);
    }
}
