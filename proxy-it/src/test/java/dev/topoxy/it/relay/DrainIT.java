package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.ClientErrors;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.client.NumberedReader;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Stops the proxy process while clients use it. */
class DrainIT {

    private static final int PARTITIONS = 3;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);

    @Test
    void a_producer_and_a_consumer_switch_to_a_second_proxy_without_errors() throws Exception {
        String topic = "drain-numbers";
        cluster.createTopics(PARTITIONS, topic);
        try (ClientErrors errors = ClientErrors.watch();
                CheckedProxy first = CheckedProxy.inFrontOf(cluster.bootstrap(), "drain-first");
                CheckedProxy second = CheckedProxy.inFrontOf(cluster.bootstrap(), "drain-second")) {
            // Clients choose between both proxies. The second one is down at first, so that they use the first one.
            second.kill9();
            String both = first.bootstrap() + "," + second.bootstrap();
            try (NumberedProducer producer = NumberedProducer.idempotent(both, topic, PARTITIONS)) {
                List<NumberedReader> readers = NumberedReader.group(both, topic, 2);
                try {
                    producer.awaitProgress(100);
                    readers.get(0).awaitAll(PARTITIONS, 100);
                    second.restart();

                    first.terminate();

                    assertThat(first.exitCode()).isZero();
                    assertThat(first.logLines())
                            .anyMatch(line -> line.contains("drained in "))
                            .noneMatch(line -> line.contains("cut ") || line.contains(" WARN "));
                    producer.awaitProgress(100);
                    int written = producer.stop();
                    readers.get(0).awaitAll(PARTITIONS, written);
                    for (int partition = 0; partition < PARTITIONS; partition++) {
                        assertThat(NumberedReader.read(second.bootstrap(), topic, partition))
                                .isEqualTo(IntStream.range(0, written).boxed().toList());
                    }
                } finally {
                    readers.forEach(NumberedReader::close);
                }
            }
            assertThat(errors.seen()).isEmpty();
        }
    }

    @Test
    void an_application_that_stops_after_its_sidecar_was_told_to_still_commits() throws Exception {
        try (CheckedProxy sidecar = CheckedProxy.inFrontOf(cluster.bootstrap(), "drain-sidecar", "--mode", "sidecar");
                Admin admin = cluster.admin()) {
            var setup = StreamsApp.Setup.of(sidecar.bootstrap(), "drain-last-commit");
            cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
            try (StreamsApp app = StreamsApp.start(setup.withSetting("commit.interval.ms", "3600000"))) {
                app.produce(10);
                Awaitility.await().until(() -> processedRecords(app) > 0);
                sidecar.terminate();
                Awaitility.await().until(() -> sidecar.logLines().stream().anyMatch(line -> line.contains("draining")));
            }

            assertThat(sidecar.exitCode()).isZero();
            assertThat(sidecar.logLines()).noneMatch(line -> line.contains("cut "));
            assertThat(admin.listConsumerGroupOffsets(setup.applicationId())
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .anyMatch(committed -> committed.offset() > 0);
        }
    }

    private static double processedRecords(StreamsApp app) {
        return app.streams().metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("process-total"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }

    @Test
    void a_second_signal_stops_the_process_immediately() throws Exception {
        String topic = "drain-waiting";
        cluster.createTopics(1, topic);
        try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "drain-twice");
                RawClient client = connectToNode(proxy)) {
            leaveFetchPending(client, topic);
            proxy.terminate();
            Awaitility.await().until(() -> proxy.logLines().stream().anyMatch(line -> line.contains("1 request left")));
            proxy.terminate();
            assertThat(proxy.exitCode()).isEqualTo(128 + 15);
            assertThat(proxy.logLines()).last().asString().contains("Received SIGTERM again");
        }
    }

    @Test
    void a_connection_with_a_pending_request_is_closed_gracefully_at_the_deadline() throws Exception {
        String topic = "drain-deadline";
        cluster.createTopics(1, topic);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String yaml =
                "admin: {listen: none}\nshutdown.deadline.ms: 2000\nclusters:\n  - bootstrap.servers: %s\n    listen: %s\n"
                        .formatted(cluster.bootstrap(), listen);
        try (CheckedProxy proxy = CheckedProxy.withConfig(yaml, listen, "drain-deadline");
                RawClient client = connectToNode(proxy)) {
            leaveFetchPending(client, topic);
            long begin = System.nanoTime();
            proxy.terminate();
            assertThat(client.isClosedByPeer()).isTrue();
            assertThat(proxy.exitCode()).isZero();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(20));
            assertThat(proxy.logLines()).anyMatch(line -> line.contains("cut 1 connection with 1 unanswered request"));
        }
    }

    /** Connects to the port of node 0. It accepts Fetch requests when the proxy knows the address of the node. */
    private static RawClient connectToNode(CheckedProxy proxy) throws IOException {
        try (RawClient bootstrap = RawClient.connect(proxy.bootstrap())) {
            bootstrap.apiVersions(3);
            bootstrap.call(new MetadataRequestData().setTopics(List.of()), 12);
        }
        RawClient client = RawClient.connect(proxy.nodeAddress(0));
        client.apiVersions(3);
        return client;
    }

    /**
     * Returns when the proxy has read a fetch that waits. It arrives in one packet with another fetch, which the broker
     * answers at once.
     */
    private static void leaveFetchPending(RawClient client, String topic) throws IOException {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.write(RawClient.frame(waitingFetch(topic).setMaxWaitMs(0), (short) 12, 100, "raw-client"));
        both.write(RawClient.frame(waitingFetch(topic), (short) 12, 101, "raw-client"));
        client.sendBytes(both.toByteArray());
        client.readFrame();
    }

    private static FetchRequestData waitingFetch(String topic) {
        return new FetchRequestData()
                .setMaxWaitMs(30_000)
                .setMinBytes(1)
                .setMaxBytes(1000)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(0)
                                .setFetchOffset(0)
                                .setPartitionMaxBytes(1000)))));
    }
}
