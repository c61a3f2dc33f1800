package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.sasl.CredentialsOwners;
import dev.topoxy.core.sasl.LoginSettings;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.filters.client.ClusterInUse;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.client.ProxiedClusterId;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

/** Replaces the password of Topoxy's own clients, on a broker that makes them log in again every few seconds. */
class RotatedPasswordIT {

    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final String TOPIC = "rotated";
    private static final String PRODUCER = "rotated-producer";
    private static final Uuid FIRST = new Uuid(1, 1);

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(2));
    }

    @Test
    void idle_clients_stop_trying_the_old_password_and_use_the_new_one(@TempDir Path directory) throws Exception {
        var sasl = new BrokerSasl(Map.of("admin", "admin-secret"), Map.of("topoxy", "old"), Set.of("admin", "topoxy"));
        ClusterSpec spec =
                ClusterSpec.of(KafkaArtifacts.V4_3).withSasl(sasl).withProperty("connections.max.reauth.ms", "8000");
        // The store has no room for a copy of the description, so it needs a consumer to fetch it.
        var description = description("p", 200);
        HeapShare small = HeapShare.ofBytes(2_000);
        String[] settings = patient("producer.metadata.max.age.ms", "1000", "producer.client.id", PRODUCER);
        try (KafkaCluster cluster = KafkaCluster.start(spec);
                Admin admin = cluster.admin();
                LogLines log = new LogLines(NetworkClient.class, Level.ERROR);
                var connection = new AdminConnection("main", System::nanoTime)) {
            Path file = Files.writeString(directory.resolve("password"), "old");
            var owners = new CredentialsOwners();
            KafkaAccess access = KafkaAccess.plain(cluster.bootstrap())
                    .withLogin(new LoginSettings.Password(MECHANISM, "topoxy", Secret.fromFile(file)))
                    .following(new ClusterInUse(
                            List.of(HostPort.parse(cluster.bootstrap())),
                            Optional::empty,
                            Optional.empty(),
                            owners,
                            new ProxiedClusterId()));
            owners.lease("own clients", access.login().orElseThrow());
            connection.configure(Optional.of(access));
            var queries = new AdminQueries(connection);
            Set<TopicPartition> partition = Set.of(new TopicPartition(TOPIC, 0));
            try (StoreUnderTest store = StoreUnderTest.open(small, access, TOPIC, settings)) {
                await().ignoreExceptions().untilAsserted(() -> {
                    store.push("g", FIRST, description);
                    assertThat(store.get("g", FIRST)).isPresent();
                    assertThat(queries.offsets(partition, Bound.LAST_STABLE).values())
                            .isNotEmpty();
                });
                assertThat(isProducerRunning()).isTrue();

                Files.writeString(file, "new");
                var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("topoxy", info, "new")))
                        .all()
                        .get();

                await().until(() -> hasProducerFailed(log));
                await().until(() -> !isProducerRunning());
                await().ignoreExceptions().untilAsserted(() -> {
                    store.push("g", new Uuid(2, 2), description);
                    assertThat(store.get("g", new Uuid(2, 2))).isPresent();
                    assertThat(queries.offsets(partition, Bound.LAST_STABLE).values())
                            .isNotEmpty();
                });
            }
        }
    }

    private static boolean hasProducerFailed(LogLines log) {
        return log.warnings().stream()
                .anyMatch(line -> line.contains("clientId=" + PRODUCER) && line.contains("failed authentication"));
    }

    /** A producer's network thread has the client id in its name, and reconnects for as long as it runs. */
    private static boolean isProducerRunning() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().endsWith(PRODUCER));
    }
}
