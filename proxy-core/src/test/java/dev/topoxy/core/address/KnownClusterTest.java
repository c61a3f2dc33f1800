package dev.topoxy.core.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.testkit.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when clients stay with cluster "old", and when they move to cluster "new". Both have the nodes 1 and 2. */
class KnownClusterTest {

    private static final HostPort BOOTSTRAP = HostPort.parse("kafka:9092");
    private static final HostPort OLD_1 = HostPort.parse("old1:9092");
    private static final HostPort OLD_2 = HostPort.parse("old2:9092");
    private static final HostPort NEW_1 = HostPort.parse("new1:9092");
    private static final HostPort NEW_2 = HostPort.parse("new2:9092");
    private static final ListenerEndpoint ANY_NODE = ListenerEndpoint.atPort(19092);
    private static final ListenerEndpoint NODE_1 = ListenerEndpoint.atPort(19094);

    private long nanos;
    private final AddressBook book = newBook();
    private final List<String> reportedIds = new ArrayList<>();
    private final AtomicInteger replaced = new AtomicInteger();

    private AddressBook newBook() {
        BrokerAddressing ports = new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0);
        return new AddressBook("prod", List.of(BOOTSTRAP), ports, () -> ++nanos);
    }

    @BeforeEach
    void learnOldCluster() {
        book.onClusterId(reportedIds::add);
        book.onReplaced(replaced::incrementAndGet);
        oldRespondsAt(BOOTSTRAP).close();
    }

    private ConnectionAddresses oldRespondsAt(HostPort server) {
        return respond(book, server, "old", OLD_1, OLD_2);
    }

    private void newRespondsAt(HostPort server) {
        respond(book, server, "new", NEW_1, NEW_2).close();
    }

    private static ConnectionAddresses respond(AddressBook to, HostPort server, String id, HostPort... brokers) {
        MetadataResponseData metadata = new MetadataResponseData().setClusterId(id);
        for (int i = 0; i < brokers.length; i++) {
            metadata.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(i + 1)
                            .setHost(brokers[i].host())
                            .setPort(brokers[i].port()));
        }
        ConnectionAddresses connection = new ConnectionAddresses(to, server);
        connection.learn(metadata);
        return connection;
    }

    private void assertNewIsRejectedAt(HostPort server) {
        assertThatThrownBy(() -> newRespondsAt(server)).isInstanceOf(OtherClusterException.class);
        assertThat(book.knownClusterId()).contains("old");
        assertThat(book.brokers()).containsExactly(OLD_1, OLD_2);
        assertThat(reportedIds).containsOnly("old");
    }

    private void assertNewTakesOverAt(HostPort server) {
        newRespondsAt(server);
        assertThat(book.candidates(NODE_1)).containsExactly(NEW_1);
        assertThat(reportedIds).endsWith("new");
        assertThat(replaced).hasValue(1);
        assertThat(book.problems()).isEmpty();
    }

    @Test
    void another_cluster_is_reported_once_and_new_clients_go_to_the_known_brokers() {
        try (LogCapture log = LogCapture.of(AddressBook.class)) {
            for (int i = 0; i < 3; i++) {
                assertNewIsRejectedAt(BOOTSTRAP);
                assertThat(book.candidates(ANY_NODE)).containsExactly(OLD_1, OLD_2, BOOTSTRAP);
                oldRespondsAt(OLD_1).close();
            }
            assertThat(log.lines()).singleElement().asString().contains("kafka:9092", "ID new", "ID old", "restart");
        }
        assertThat(book.problems()).extracting(BrokerProblem::kind).containsExactly(BrokerProblem.Kind.OTHER_CLUSTER);
    }

    @Test
    void a_corrected_bootstrap_server_is_tried_again_and_ends_the_problem() {
        assertNewIsRejectedAt(BOOTSTRAP);
        oldRespondsAt(OLD_1);
        nanos += Duration.ofSeconds(11).toNanos();

        assertThat(book.candidates(ANY_NODE)).startsWith(BOOTSTRAP);
        oldRespondsAt(BOOTSTRAP);
        assertThat(book.problems()).isEmpty();
    }

    @Test
    void an_address_that_no_client_has_tried_for_minutes_is_not_reported() {
        assertNewIsRejectedAt(BOOTSTRAP);

        nanos += Duration.ofMinutes(6).toNanos();

        assertThat(book.problems()).isEmpty();
    }

    @Test
    void another_cluster_takes_over_when_all_known_brokers_have_failed() {
        assertNewIsRejectedAt(BOOTSTRAP);
        book.failures().failed(OLD_1);
        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(book.candidates(ANY_NODE)).startsWith(OLD_2);
        book.failures().failed(OLD_2);

        assertNewTakesOverAt(BOOTSTRAP);
    }

    @Test
    void brokers_that_fail_after_accepting_a_connection_do_not_hide_the_other_cluster() {
        assertNewIsRejectedAt(BOOTSTRAP);
        book.failures().failed(OLD_1);
        book.failures().failed(OLD_2);

        assertThat(book.candidates(ANY_NODE)).startsWith(BOOTSTRAP);
    }

    @Test
    void failures_before_the_other_cluster_appeared_prove_nothing() {
        book.failures().failed(OLD_1);
        book.failures().failed(OLD_2);

        assertNewIsRejectedAt(BOOTSTRAP);
    }

    @Test
    void an_open_connection_keeps_the_cluster_although_new_ones_fail() {
        ConnectionAddresses open = oldRespondsAt(OLD_1);
        assertNewIsRejectedAt(BOOTSTRAP);
        book.failures().failed(OLD_1);
        book.failures().failed(OLD_2);
        assertNewIsRejectedAt(BOOTSTRAP);

        open.close();
        assertNewIsRejectedAt(BOOTSTRAP);
        book.failures().failed(OLD_1);
        book.failures().failed(OLD_2);
        assertNewTakesOverAt(BOOTSTRAP);
    }

    @Test
    void a_cluster_that_is_replaced_at_the_same_addresses_is_followed_from_the_port_of_one_node() {
        assertNewIsRejectedAt(OLD_1);
        assertThat(book.candidates(NODE_1)).startsWith(OLD_2);

        assertNewTakesOverAt(OLD_2);
    }

    /** As when a broker of another cluster gets the IP address of a pod. */
    @Test
    void the_address_of_a_node_serves_no_requests_while_it_leads_to_another_cluster() {
        assertNewIsRejectedAt(OLD_1);
        oldRespondsAt(OLD_2);
        assertThat(book.leadsTo(NODE_1, OLD_1)).isFalse();

        nanos += Duration.ofSeconds(11).toNanos();
        assertThat(book.candidates(NODE_1)).startsWith(OLD_1);
        assertThat(book.leadsTo(NODE_1, OLD_1)).isFalse();
        oldRespondsAt(OLD_1);
        assertThat(book.leadsTo(NODE_1, OLD_1)).isTrue();
    }

    @Test
    void a_changed_configuration_keeps_the_cluster() {
        AddressBook next = newBook();
        next.inherit(book);

        assertThatThrownBy(() -> respond(next, BOOTSTRAP, "new", NEW_1)).isInstanceOf(OtherClusterException.class);
        assertThat(next.candidates(NODE_1)).containsExactly(OLD_1);
    }
}
