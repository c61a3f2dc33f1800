package dev.topoxy.it.relay;

import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.client.NumberedProducer;
import dev.topoxy.testkit.proxy.CheckedProxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Adds a broker to the cluster while the proxy is running. */
class NewBrokerIT {

    private final KafkaCluster cluster = ThreeBrokers.cluster();

    @AfterAll
    static void restore() {
        ThreeBrokers.restoreAll();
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
}
