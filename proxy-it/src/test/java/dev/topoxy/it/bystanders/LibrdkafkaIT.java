package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.Python;
import dev.topoxy.testkit.proxy.CollectingProxy;
import org.junit.jupiter.api.Test;

/**
 * A client that is based on librdkafka, which must never be offered telemetry. Requires the Debian package
 * {@code python3-confluent-kafka}.
 */
class LibrdkafkaIT {

    private static final String SCRIPT = """
            import sys
            from confluent_kafka import Consumer, Producer

            common = {"bootstrap.servers": sys.argv[1], "debug": "feature"}
            producer = Producer(common)
            for i in range(1000):
                producer.produce("librdkafka", str(i))
            assert producer.flush(30) == 0

            consumer = Consumer({**common, "group.id": "librdkafka", "auto.offset.reset": "earliest"})
            consumer.subscribe(["librdkafka"])
            received = set()
            while len(received) < 1000:
                message = consumer.poll(30)
                assert message is not None and message.error() is None, message and message.error()
                received.add(message.value())
            consumer.commit(asynchronous=False)
            consumer.close()
            print("received", len(received))
            """;

    @Test
    void a_librdkafka_client_works_and_is_not_offered_telemetry() throws Exception {
        Python.assumeInstalled("confluent_kafka", "python3-confluent-kafka");
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_4);
        cluster.createTopics(2, "librdkafka");
        try (CollectingProxy proxy = new CollectingProxy(cluster.bootstrap())) {
            Python.Result result = Python.run(SCRIPT, proxy.bootstrap());

            assertThat(result.output()).contains("received 1000");
            assertThat(result.exitCode()).isZero();
            // The client logs the APIs that the proxy offers on each connection.
            assertThat(result.output())
                    .contains("ApiKey Produce (0) Versions")
                    .doesNotContain("(71) Versions")
                    .doesNotContain("(72) Versions");
            assertThat(proxy.stored()).isZero();
        }
    }
}
