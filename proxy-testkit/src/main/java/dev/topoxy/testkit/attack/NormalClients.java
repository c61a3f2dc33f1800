package dev.topoxy.testkit.attack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.client.NumberedReader;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.streams.RunningSums;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The usual clients of a proxy: an idempotent producer, a consumer, an exactly-once application, applications that
 * start and stop, clients that describe them, and liveness probes. Measures how long each of them waits, and finally
 * checks all records.
 */
final class NormalClients implements AutoCloseable {

    private static final int PARTITIONS = 2;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration LONG_PAUSE = Duration.ofMillis(500);
    private static final byte AVAILABLE = 3;
    private static final String[] TOPICS =
            IntStream.range(0, 500).mapToObj(i -> "topic-" + i).toArray(String[]::new);

    private final String bootstrap;
    private final String numbers;
    private final String sums;
    private final StreamsApp app;
    private final NumberedProducer producer;
    private final NumberedReader reader;
    private final KafkaProducer<byte[], byte[]> probeProducer;
    private final Admin direct;
    private final List<Probe> probes;

    private NormalClients(KafkaCluster cluster, String bootstrap, String admin, String name) {
        this.bootstrap = bootstrap;
        this.numbers = name + "-numbers";
        this.sums = name + "-sums";
        String probeTopic = name + "-pulses";
        cluster.createTopics(PARTITIONS, numbers, sums);
        cluster.createTopics(1, probeTopic);
        direct = cluster.admin();
        app = RunningSums.start(bootstrap, name + "-app", numbers, sums);
        producer = NumberedProducer.idempotent(bootstrap, numbers, PARTITIONS);
        reader = NumberedReader.group(bootstrap, numbers, 1).get(0);
        probeProducer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
        probes = List.of(
                Probe.start(
                        "produce",
                        PAUSE,
                        () -> probeProducer
                                .send(new ProducerRecord<>(probeTopic, new byte[100]))
                                .get()),
                Probe.start("consume", PAUSE, this::awaitSentRecords),
                Probe.start("exactly-once sums", PAUSE, this::awaitNextSums),
                Probe.start("start application", LONG_PAUSE, () -> startApplication(name + "-started")),
                Probe.start("describe topology", LONG_PAUSE, () -> describe(name + "-app")),
                Probe.start("/livez", LONG_PAUSE, () -> checkLiveness(admin)));
    }

    /**
     * Starts the clients and waits until all of them are working.
     *
     * @param bootstrap address of the proxy
     * @param admin address of its admin port
     * @param name prefix for topics and groups
     */
    static NormalClients start(KafkaCluster cluster, String bootstrap, String admin, String name) {
        NormalClients clients = new NormalClients(cluster, bootstrap, admin, name);
        clients.producer.awaitProgress(2_000);
        clients.statistics();
        return clients;
    }

    /** Waits until the consumer has received everything that the producer has sent until now. */
    private void awaitSentRecords() throws InterruptedException {
        long sent = producer.sent();
        while (reader.count() < sent) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private void awaitNextSums() throws Exception {
        long before = countSums();
        do {
            TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
        } while (countSums() == before);
    }

    private long countSums() throws Exception {
        TopicPartition partition = new TopicPartition(sums, 0);
        return direct.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /** Joins a group, pushes a description of normal size, and leaves the group. */
    private void startApplication(String group) throws IOException {
        try (RawClient client = RawClient.connect(bootstrap, "normal")) {
            client.apiVersions(3);
            RawMember member = RawMember.of(client, group, "member");
            check(member.join(TOPICS).errorCode());
            check(member.push(TOPICS).errorCode());
            check(member.leave().errorCode());
        }
    }

    private void describe(String group) throws IOException {
        try (RawClient client = RawClient.connect(bootstrap, "normal")) {
            client.apiVersions(3);
            StreamsGroupDescribeRequestData request = new StreamsGroupDescribeRequestData()
                    .setGroupIds(List.of(group))
                    .setIncludeTopologyDescription(true);
            DescribedGroup described = client.call(request, 1)
                    .as(StreamsGroupDescribeResponseData.class)
                    .groups()
                    .get(0);
            check(described.errorCode());
            if (described.topologyDescriptionStatus() != AVAILABLE) {
                throw new IOException("topology description status " + described.topologyDescriptionStatus());
            }
        }
    }

    private static void check(short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException(Errors.forCode(errorCode).name());
        }
    }

    /** Checks the liveness on a new connection, as Kubernetes does. */
    private static void checkLiveness(String admin) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) new URL("http://" + admin + "/livez").openConnection();
        connection.setRequestProperty("Connection", "close");
        connection.setConnectTimeout(3_000);
        connection.setReadTimeout(3_000);
        if (connection.getResponseCode() != 200) {
            throw new IOException("status " + connection.getResponseCode());
        }
    }

    /** Returns the waiting times since the last call. */
    List<Probe.Statistics> statistics() {
        return probes.stream().map(Probe::statistics).toList();
    }

    /** Stops the producer, and checks that no record is lost, duplicated or out of order. */
    void assertComplete() throws Exception {
        int written = producer.stop();
        reader.awaitAll(PARTITIONS, written);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(NumberedReader.read(bootstrap, numbers, partition))
                    .isEqualTo(IntStream.range(0, written).boxed().toList());
            RunningSums.assertComplete(bootstrap, List.of(app), sums, partition, written);
        }
    }

    @Override
    public void close() {
        probes.forEach(Probe::close);
        probeProducer.close(Duration.ofSeconds(1));
        producer.close();
        reader.close();
        app.close();
        direct.close();
    }
}
