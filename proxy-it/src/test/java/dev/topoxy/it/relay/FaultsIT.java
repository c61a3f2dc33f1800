package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.client.NumberedReader;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.link.FaultyLink;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests network failures on both sides of the proxy. Clients must recover, and the proxy must release all resources.
 */
class FaultsIT {

    private static final int BATCH = 100;

    /** Less than the five seconds after which the proxy gives up waiting for a client to close its side. */
    private static final Duration SOON = Duration.ofSeconds(4);

    private static final FaultyLink.Mode CLEAR = new FaultyLink.Clear();

    private static final KafkaCluster cluster = ThreeBrokers.cluster();
    private static FaultyNetwork network;

    /** Kinds of network failures. */
    enum Fault {
        DELAY {
            @Override
            void strike(List<FaultyLink> links) {
                during(links, new FaultyLink.Delayed(Duration.ofMillis(100)));
            }
        },
        BYTE_BY_BYTE {
            @Override
            void strike(List<FaultyLink> links) {
                during(links, new FaultyLink.Trickling(Duration.ZERO));
            }
        },
        SLOW_TRICKLE {
            @Override
            void strike(List<FaultyLink> links) {
                during(links, new FaultyLink.Trickling(Duration.ofMillis(2)));
            }
        },
        RESET {
            @Override
            void strike(List<FaultyLink> links) {
                links.forEach(FaultyLink::reset);
            }
        },
        HALF_CLOSE {
            @Override
            void strike(List<FaultyLink> links) throws IOException {
                for (FaultyLink link : links) {
                    link.halfCloseToClient();
                }
            }
        },
        CUT_WITHIN_REQUEST {
            @Override
            void strike(List<FaultyLink> links) {
                links.forEach(link -> link.setToServer(new FaultyLink.CutAfter(150)));
                links.forEach(FaultyLink::reset);
                waitDuringFault();
            }
        },
        CUT_WITHIN_RESPONSE {
            @Override
            void strike(List<FaultyLink> links) {
                links.forEach(link -> link.setToClient(new FaultyLink.CutAfter(500)));
                links.forEach(FaultyLink::reset);
                waitDuringFault();
            }
        },
        BLACK_HOLE {
            @Override
            void strike(List<FaultyLink> links) {
                during(links, new FaultyLink.Lost());
                // Lost bytes are never sent again, so the connections are unusable.
                links.forEach(FaultyLink::reset);
                links.forEach(link -> link.set(CLEAR));
                // A client that has reconnected before the links were clear has lost bytes too.
                links.forEach(FaultyLink::reset);
            }
        };

        abstract void strike(List<FaultyLink> links) throws IOException;

        private static void during(List<FaultyLink> links, FaultyLink.Mode mode) {
            links.forEach(link -> link.set(mode));
            waitDuringFault();
        }

        private static void waitDuringFault() {
            LockSupport.parkNanos(Duration.ofMillis(1_500).toNanos());
        }
    }

    @BeforeAll
    static void begin() throws Exception {
        network = new FaultyNetwork(cluster);
    }

    @AfterEach
    void assertNothingLeft() {
        network.toBrokers().forEach(link -> link.set(CLEAR));
        network.toProxy().forEach(link -> link.set(CLEAR));
        network.awaitNothingLeft();
    }

    @AfterAll
    static void end() throws IOException {
        network.close();
    }

    static Stream<Arguments> faultsOnBothSides() {
        return Stream.of(Fault.values())
                .flatMap(fault -> Stream.of(Arguments.of(fault, true), Arguments.of(fault, false)));
    }

    @ParameterizedTest(name = "{0}, before brokers: {1}")
    @MethodSource("faultsOnBothSides")
    void clients_recover_without_lost_duplicate_or_reordered_records(Fault fault, boolean beforeBrokers)
            throws Exception {
        String topic = "faults-" + fault + "-" + beforeBrokers;
        cluster.createTopics(1, topic);
        List<FaultyLink> links = beforeBrokers ? network.toBrokers() : network.toProxy();
        List<NumberedReader> group = NumberedReader.group(network.bootstrap(), topic, 1);
        try (NumberedProducer producer = NumberedProducer.idempotent(network.bootstrap(), topic, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", network.bootstrap()))) {
            producer.awaitProgress(BATCH);
            fault.strike(links);
            links.forEach(link -> link.set(CLEAR));
            producer.awaitProgress(BATCH);
            int written = producer.stop();

            group.get(0).awaitAll(1, written);
            assertThat(NumberedReader.read(network.bootstrap(), topic, 0))
                    .isEqualTo(IntStream.range(0, written).boxed().toList());
            assertThat(admin.listTopics().names().get(60, TimeUnit.SECONDS)).contains(topic);
        } finally {
            group.forEach(NumberedReader::close);
        }
    }

    @Test
    void a_reset_by_the_broker_immediately_closes_the_client_connection() throws Exception {
        try (RawClient client = RawClient.connect(network.firstBroker())) {
            client.apiVersions(4);
            client.socket().setSoTimeout((int) SOON.toMillis());
            network.toBrokers().forEach(FaultyLink::reset);
            assertThat(client.isClosedByPeer()).isTrue();
        }
        try (RawClient again = RawClient.connect(network.firstBroker())) {
            again.apiVersions(4);
        }
    }

    @Test
    void a_half_close_by_the_broker_immediately_closes_the_client_connection() throws Exception {
        try (RawClient client = RawClient.connect(network.firstBroker())) {
            client.apiVersions(4);
            client.socket().setSoTimeout((int) SOON.toMillis());
            for (FaultyLink link : network.toBrokers()) {
                link.halfCloseToClient();
            }
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void a_reset_in_the_middle_of_a_request_ends_the_session_and_the_broker_connection() throws Exception {
        byte[] request = RawClient.frame(new ApiVersionsRequestData(), (short) 0, 1, "cut");
        try (RawClient client = RawClient.connect(network.firstBroker())) {
            client.apiVersions(4);
            client.sendBytes(Arrays.copyOf(request, request.length / 2));
            Awaitility.await().until(() -> network.sessions() == 1);
            network.toProxy().forEach(FaultyLink::reset);
            Awaitility.await().atMost(SOON).until(() -> network.sessions() == 0);
            Awaitility.await()
                    .atMost(SOON)
                    .until(() -> network.toBrokers().stream().allMatch(link -> link.connections() == 0));
        }
    }

    @Test
    void a_half_closed_client_receives_its_pending_responses() throws Exception {
        network.toBrokers().forEach(link -> link.setToClient(new FaultyLink.Delayed(Duration.ofMillis(300))));
        try (RawClient client = RawClient.connect(network.firstBroker())) {
            client.send(new ApiVersionsRequestData(), 0);
            client.shutdownOutput();
            assertThat(client.read().version()).isZero();
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void a_response_to_a_slow_client_uses_little_memory_which_is_released_after_a_reset() throws Exception {
        String topic = "faults-large";
        cluster.createTopics(1, topic);
        writeMegabytes(topic, 16);
        int leader = leader(topic);
        int index = IntStream.range(0, ThreeBrokers.IDS.size())
                .filter(i -> ThreeBrokers.IDS.get(i) == leader)
                .findFirst()
                .orElseThrow();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", network.bootstrap()))) {
            // The proxy learns from this response which broker belongs to which port.
            admin.describeCluster().nodes().get(30, TimeUnit.SECONDS);
        }
        try (RawClient client =
                RawClient.connect(network.toProxy().get(1 + index).address())) {
            client.apiVersions(4);
            network.toProxy().forEach(link -> link.setToClient(new FaultyLink.Trickling(Duration.ofMillis(1))));
            client.sendWithoutResponse(fetch(topic), 12);
            Awaitility.await().until(() -> FaultyNetwork.bufferBytes() > 0);
            Awaitility.await()
                    .during(Duration.ofSeconds(2))
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> FaultyNetwork.bufferBytes() < 2 << 20);
            network.toProxy().forEach(FaultyLink::reset);
            Awaitility.await().atMost(SOON).until(() -> network.sessions() == 0);
        }
    }

    private static FetchRequestData fetch(String topic) {
        FetchRequestData.FetchPartition partition =
                new FetchRequestData.FetchPartition().setPartition(0).setPartitionMaxBytes(16 << 20);
        return new FetchRequestData()
                .setMaxWaitMs(100)
                .setMinBytes(1)
                .setMaxBytes(16 << 20)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
    }

    private static void writeMegabytes(String topic, int count) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "batch.size", "1000000");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, 0, null, new byte[1_000_000]))
                        .get(30, TimeUnit.SECONDS);
            }
        }
    }

    private static int leader(String topic) throws Exception {
        try (Admin admin = cluster.admin()) {
            return ThreeBrokers.leader(admin, new TopicPartition(topic, 0));
        }
    }
}
