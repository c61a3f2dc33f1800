package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.description;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.ClusterInUse;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

/**
 * A broker leaves the address that the relay knows, while no application is connected that would find the new one. The
 * old address is a link. The bootstrap server advertises another listener of the same broker.
 */
class MovedBrokersIT {

    private final KafkaCluster cluster =
            SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_4).withLinks().withFastHeartbeats());
    private final String topic = "moved-" + Uuid.randomUuid();

    @Test
    void a_store_that_only_reads_finds_the_new_address_and_can_then_write() throws Exception {
        try (Admin admin = cluster.admin();
                StoreUnderTest store = open(
                        cluster.bootstrap(), admin.describeCluster().clusterId().get());
                StoreUnderTest other = StoreUnderTest.open(cluster.bootstrap(), topic, StoreUnderTest.patient())) {
            try (FaultyLink unused = FaultyLink.before(cluster.broker())) {
                awaitPush(store, "before");
            }

            awaitPush(other, "of-other");

            await().until(() -> store.knows("of-other"));
            awaitPush(store, "after");
        }
    }

    @Test
    void a_store_stays_out_of_another_cluster_and_is_unavailable_until_its_own_returns() throws Exception {
        try (FaultyLink bootstrap =
                        FaultyLink.between(FreePorts.one(), cluster.broker().port(KafkaBroker.CLIENT));
                StoreUnderTest store = open(bootstrap.address(), "not-that-of-the-bootstrap-server")) {
            try (FaultyLink unused = FaultyLink.before(cluster.broker())) {
                awaitPush(store, "before");
            }

            assertPushFails(store);
            await("the search for the brokers").until(() -> bootstrap.bytes() > 0);
            assertPushFails(store);
            assertPushFails(store);

            try (FaultyLink unused = FaultyLink.before(cluster.broker())) {
                await("the end of the outage, without a push")
                        .until(() -> store.outage().isEmpty());
            }
        }
    }

    private void assertPushFails(StoreUnderTest store) {
        assertThatThrownBy(() -> store.push("during", Uuid.ONE_UUID, description("p", 1)))
                .isInstanceOf(ExecutionException.class);
        assertThat(store.outage()).get().asString().contains(topic);
    }

    private static void awaitPush(StoreUnderTest store, String group) {
        await().ignoreExceptions().untilAsserted(() -> {
            store.push(group, Uuid.ONE_UUID, description("p", 1));
            assertThat(store.get(group, Uuid.ONE_UUID)).contains(description("p", 1));
        });
    }

    /** Opens the store of a proxy whose last application has seen this cluster id, and the broker at its link. */
    private StoreUnderTest open(String bootstrap, String clusterId) {
        List<HostPort> servers = List.of(HostPort.parse(bootstrap));
        var relay = new AddressBook(
                "main", servers, new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0));
        var metadata = new MetadataResponseData().setClusterId(clusterId);
        metadata.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setHost("127.0.0.1")
                        .setPort(cluster.broker().linkPort()));
        new ConnectionAddresses(relay, servers.get(0), servers.get(0)).learn(metadata);
        KafkaAccess access =
                KafkaAccess.plain(bootstrap).following(new ClusterInUse(servers, () -> Optional.of(relay)));
        return StoreUnderTest.open(HeapShare.unlimited(), access, topic, "start.timeout.ms", "0");
    }
}
