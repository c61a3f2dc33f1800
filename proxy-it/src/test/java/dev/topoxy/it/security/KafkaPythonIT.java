package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Python;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs in with kafka-python 2.0.2, which only supports the oldest form of SASL. */
class KafkaPythonIT {

    private static final String TOPIC = "python-";

    private static final String SCRIPT = """
            import sys
            from kafka import KafkaConsumer, KafkaProducer

            topic = "python-" + sys.argv[2]
            login = dict(
                bootstrap_servers=sys.argv[1],
                api_version=(2, 5, 0),
                security_protocol="SASL_PLAINTEXT",
                sasl_mechanism=sys.argv[2],
                sasl_plain_username=sys.argv[3],
                sasl_plain_password=sys.argv[4],
            )
            producer = KafkaProducer(**login)
            for i in range(100):
                producer.send(topic, str(i).encode())
            producer.flush(30)
            consumer = KafkaConsumer(topic, auto_offset_reset="earliest", consumer_timeout_ms=20000, **login)
            received = 0
            for message in consumer:
                received += 1
                if received == 100:
                    break
            print("received", received)
            """;

    @BeforeAll
    static void findClient() {
        Python.assumeInstalled("kafka", "python3-kafka");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
    void an_old_python_client_logs_in_with_a_password(String mechanism, @TempDir Path directory) throws Exception {
        KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(BrokerSasl.withAdmin().withScramUser("admin", "admin-secret")));
        cluster.createTopics(1, TOPIC + mechanism);
        try (ProxyProcess proxy = ProxyProcess.inFrontOf(cluster.bootstrap(), directory.resolve("proxy.log"))) {
            Python.Result result = Python.run(SCRIPT, proxy.bootstrap(), mechanism, "admin", "admin-secret");
            assertThat(result.output()).contains("received 100");
        }
    }
}
