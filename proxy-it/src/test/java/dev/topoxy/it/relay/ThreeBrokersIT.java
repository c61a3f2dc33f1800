package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.client.NumberedReader;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests clients of a cluster while partition leaders change, and while a broker joins. */
class ThreeBrokersIT {

    private static final int PARTITIONS = 3;
    private static final int BATCH = 300;
    private static final String STREAM = "numbers";
    private static final String TRANSACTIONS = "transactions";

    private final KafkaCluster cluster = ThreeBrokers.cluster();

    @AfterEach
    void restore() {
        ThreeBrokers.restoreAll();
    }

    @Test
    void no_record_is_lost_and_no_client_connects_directly_to_a_broker_while_leaders_change() throws Exception {
        cluster.createTopics(PARTITIONS, STREAM, TRANSACTIONS);
        try (ClientSockets sockets = ClientSockets.watch();
                CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "three-brokers");
                NumberedProducer stream = NumberedProducer.idempotent(proxy.bootstrap(), STREAM, PARTITIONS);
                NumberedProducer transactions =
                        NumberedProducer.transactional(proxy.bootstrap(), TRANSACTIONS, PARTITIONS)) {
            List<NumberedReader> group = NumberedReader.group(proxy.bootstrap(), STREAM, 2);
            try {
                moveAndKillLeaders(proxy, () -> {
                    stream.awaitProgress(BATCH);
                    transactions.awaitProgress(BATCH);
                });
                int streamed = stream.stop();
                int committed = transactions.stop();

                group.get(0).awaitAll(PARTITIONS, streamed);
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    assertThat(NumberedReader.read(proxy.bootstrap(), STREAM, partition))
                            .isEqualTo(numbersBelow(streamed));
                    assertThat(NumberedReader.read(proxy.bootstrap(), TRANSACTIONS, partition))
                            .isEqualTo(numbersBelow(committed));
                }
            } finally {
                group.forEach(NumberedReader::close);
            }
            assertThat(sockets.remotePorts())
                    .containsAll(proxyPorts(proxy))
                    .doesNotContain(-1)
                    .doesNotContainAnyElementsOf(brokerPorts());
            assertDirectConnectionsAreDetected(sockets);
        }
    }

    @Test
    void a_new_broker_is_reachable_without_restarting_the_proxy() throws Exception {
        try (Admin direct = cluster.admin()) {
            cluster.broker(4711).stop();
            awaitNodes(direct, Set.of(1, 5));
            try (CheckedProxy proxy = CheckedProxy.inFrontOf(cluster.bootstrap(), "new-broker");
                    Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
                awaitNodes(admin, Set.of(1, 5));

                cluster.restart(cluster.broker(4711));

                awaitNodes(admin, Set.of(1, 5, 4711));
                admin.createTopics(List.of(new NewTopic("joined", Map.of(0, List.of(4711)))))
                        .all()
                        .get(30, TimeUnit.SECONDS);
                try (ClientSockets sockets = ClientSockets.watch();
                        NumberedProducer producer = NumberedProducer.idempotent(proxy.bootstrap(), "joined", 1)) {
                    producer.awaitProgress(10);
                    int port = Integer.parseInt(proxy.nodeAddress(4711).split(":", -1)[1]);
                    Awaitility.await().until(() -> sockets.remotePorts().contains(port));
                    producer.stop();
                }
            }
        }
    }

    private static void awaitNodes(Admin admin, Set<Integer> expected) {
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get(10, TimeUnit.SECONDS).stream()
                        .map(Node::id)
                        .collect(Collectors.toSet())
                        .equals(expected));
    }

    private void moveAndKillLeaders(CheckedProxy proxy, Runnable progress) throws Exception {
        progress.run();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            for (String topic : List.of(STREAM, TRANSACTIONS)) {
                TopicPartition partition = new TopicPartition(topic, 0);
                int next = ThreeBrokers.leader(admin, partition) == 1 ? 4711 : 1;
                List<Integer> replicas = next == 1 ? List.of(1, 5, 4711) : List.of(4711, 5, 1);
                ThreeBrokers.moveLeader(admin, partition, replicas);
            }
            progress.run();
            KafkaBroker victim = cluster.broker(ThreeBrokers.leader(admin, new TopicPartition(STREAM, 0)));
            victim.kill9();
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> ThreeBrokers.leader(admin, new TopicPartition(STREAM, 0)) != victim.nodeId());
            progress.run();
            cluster.restart(victim);
            ThreeBrokers.awaitInSync(admin, new TopicPartition(STREAM, 0));
            progress.run();
        }
    }

    private static List<Integer> numbersBelow(int end) {
        return IntStream.range(0, end).boxed().toList();
    }

    private static Set<Integer> proxyPorts(CheckedProxy proxy) {
        return Stream.concat(
                        Stream.of(proxy.bootstrap()), ThreeBrokers.IDS.stream().map(proxy::nodeAddress))
                .map(address -> Integer.valueOf(address.substring(address.indexOf(':') + 1)))
                .collect(Collectors.toSet());
    }

    private Set<Integer> brokerPorts() {
        return cluster.brokers().stream()
                .map(broker -> broker.port(KafkaBroker.CLIENT))
                .collect(Collectors.toSet());
    }

    private void assertDirectConnectionsAreDetected(ClientSockets sockets) throws Exception {
        KafkaBroker broker = cluster.broker();
        try (RawClient direct = RawClient.connect(broker.address())) {
            Awaitility.await()
                    .until(() -> direct.socket().isConnected()
                            && sockets.remotePorts().contains(broker.port(KafkaBroker.CLIENT)));
        }
    }
}
