package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a proxy that logs in to the broker, so that applications need no password. */
class UpstreamLoginIT {

    private static final String TOPIC = "without-a-password";
    private static final String SECRET = "alice-secret";

    /** The proxy may log in again as late as at 95 % of this. The rest must cover a pause of a busy machine. */
    private static final int LOGIN_LIFETIME_MS = 20_000;

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = SharedBrokers.of(
                IdentityIT.spec().withProperty("connections.max.reauth.ms", Integer.toString(LOGIN_LIFETIME_MS)));
        cluster.createTopics(1, TOPIC);
    }

    private static ProxyProcess proxy(String mechanism) throws IOException {
        int port = FreePorts.consecutive(2);
        String yaml = """
                clusters:
                  - name: login
                    bootstrap.servers: %s
                    listen: 127.0.0.1:%d
                    brokers: {ports: %d-%d}
                    upstream: {sasl: {sasl.mechanism: %s, sasl.username: alice, sasl.password: '${ALICE}'}}
                """.formatted(cluster.bootstrap(), port, port + 1, port + 1, mechanism);
        Path config = Files.writeString(directory.resolve(mechanism + ".yaml"), yaml);
        return ProxyProcess.start(
                List.of("--config", config.toString()),
                Map.of("ALICE", SECRET, "TOPOXY_LOG_LEVEL", "TRACE"),
                "127.0.0.1:" + port,
                Workspace.target("logs").resolve("login-" + mechanism.toLowerCase(Locale.ROOT) + ".log"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void an_application_without_a_password_keeps_running_while_the_proxy_reauthenticates(String mechanism)
            throws Exception {
        try (ProxyProcess proxy = proxy(mechanism)) {
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", proxy.bootstrap(), "retries", "0"),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.send(new ProducerRecord<>(TOPIC, "first")).get(30, TimeUnit.SECONDS);
                double connections = created(producer);
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOGIN_LIFETIME_MS + 1_000);
                while (System.nanoTime() < end) {
                    sent.add(producer.send(new ProducerRecord<>(TOPIC, "next")));
                    TimeUnit.MILLISECONDS.sleep(2);
                }
                for (Future<RecordMetadata> each : sent) {
                    each.get(30, TimeUnit.SECONDS);
                }
                assertThat(created(producer)).isEqualTo(connections);
            }
            assertThat(Files.readString(proxy.jvm().log()))
                    .contains("logged in to the broker again")
                    .doesNotContain(SECRET);
        }
    }

    private static double created(KafkaProducer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("connection-creation-total")
                        && metric.getKey().group().equals("producer-metrics"))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    @Test
    void a_client_that_tries_to_log_in_gets_an_error_with_the_reason() throws Exception {
        try (ProxyProcess proxy = proxy("PLAIN")) {
            Map<String, Object> settings = new HashMap<>(BrokerSasl.plainClient("alice", "her-own-secret"));
            settings.put("bootstrap.servers", proxy.bootstrap());
            try (Admin admin = Admin.create(settings)) {
                assertThatThrownBy(() -> admin.listTopics().names().get(30, TimeUnit.SECONDS))
                        .hasCauseInstanceOf(UnsupportedSaslMechanismException.class)
                        .hasMessageContaining("the proxy logs in to the brokers itself")
                        .hasMessageContaining("set security.protocol to PLAINTEXT or SSL");
            }
            assertThat(Files.readString(proxy.jvm().log())).doesNotContain("her-own-secret");
        }
    }
}
