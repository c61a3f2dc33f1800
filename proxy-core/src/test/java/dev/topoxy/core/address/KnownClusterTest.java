package dev.topoxy.core.address;

import static dev.topoxy.core.address.BrokerProblem.Kind.BOOTSTRAP_MOVED;
import static dev.topoxy.core.address.BrokerProblem.Kind.OTHER_CLUSTER;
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
    private final AddressBook book = newBook(BOOTSTRAP);
    private final List<String> reportedIds = new ArrayList<>();
    private final AtomicInteger searches = new AtomicInteger();

    private AddressBook newBook(HostPort... servers) {
        BrokerAddressing ports = new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0);
        return new AddressBook("prod", List.of(servers), ports, () -> ++nanos);
    }

    @BeforeEach
    void learnOldCluster() {
        book.onClusterId(reportedIds::add);
        book.onOtherCluster(searches::incrementAndGet);
        oldRespondsAt(BOOTSTRAP);
    }

    private void oldRespondsAt(HostPort server) {
        respond(book, server, "old", OLD_1, OLD_2);
    }

    private void newRespondsAt(HostPort server) {
        respond(book, server, "new", NEW_1, NEW_2);
    }

    private static void respond(AddressBook to, HostPort server, String id, HostPort... brokers) {
        MetadataResponseData metadata = new MetadataResponseData().setClusterId(id);
        for (int i = 0; i < brokers.length; i++) {
            metadata.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(i + 1)
                            .setHost(brokers[i].host())
                            .setPort(brokers[i].port()));
        }
        new ConnectionAddresses(to, server, ipAddressOf(server)).learn(metadata);
    }

    private static HostPort ipAddressOf(HostPort server) {
        return new HostPort("ip-of-" + server.host(), server.port());
    }

    private void assertNewIsRejectedAt(HostPort server) {
        assertThatThrownBy(() -> newRespondsAt(server)).isInstanceOf(OtherClusterException.class);
        assertThat(book.knownClusterId()).contains("old");
        assertThat(book.brokers()).containsExactly(OLD_1, OLD_2);
        assertThat(reportedIds).containsOnly("old");
    }

    /** Ends a search in which no open connection has responded. */
    private boolean isGoneIfOnlyTheseRespond(HostPort... addresses) {
        return book.forgetClusterIfGone(book.admissions(), List.of(addresses));
    }

    private void assertNewTakesOverAt(HostPort server) {
        int generation = book.generation();
        assertThat(book.candidates(ANY_NODE)).startsWith(server);
        newRespondsAt(server);
        assertThat(book.candidates(NODE_1)).containsExactly(NEW_1);
        assertThat(reportedIds).endsWith("new");
        assertThat(book.generation()).isNotEqualTo(generation);
        assertThat(book.problems()).isEmpty();
    }

    @Test
    void another_cluster_is_reported_once_and_only_connected_clients_reach_the_known_brokers() {
        try (LogCapture log = LogCapture.of(AddressBook.class)) {
            for (int i = 0; i < 3; i++) {
                assertNewIsRejectedAt(BOOTSTRAP);
                assertThat(book.candidates(ANY_NODE)).containsExactly(BOOTSTRAP);
                assertThat(book.candidates(NODE_1)).containsExactly(OLD_1);
                oldRespondsAt(OLD_1);
            }
            assertThat(log.lines()).singleElement().asString().contains("kafka:9092", "ID new", "ID old", "restart");
        }
        assertThat(book.problems()).extracting(BrokerProblem::kind).containsExactly(OTHER_CLUSTER, BOOTSTRAP_MOVED);
    }

    @Test
    void the_known_brokers_stand_in_for_a_bootstrap_server_unless_it_was_last_seen_elsewhere() {
        assertThat(book.candidates(ANY_NODE)).containsExactly(BOOTSTRAP, OLD_1, OLD_2);

        assertNewIsRejectedAt(BOOTSTRAP);
        nanos += Duration.ofHours(1).toNanos();

        assertThat(book.candidates(ANY_NODE)).containsExactly(BOOTSTRAP);
    }

    @Test
    void a_name_is_repointed_if_the_known_cluster_has_responded_at_none_of_its_addresses() {
        oldRespondsAt(OLD_1);
        assertNewIsRejectedAt(NEW_1);
        AddressBook reloaded = newBook(BOOTSTRAP);
        reloaded.inherit(book);

        for (AddressBook each : List.of(book, reloaded)) {
            assertThat(each.isRepointed(BOOTSTRAP, List.of(ipAddressOf(BOOTSTRAP))))
                    .isFalse();
            assertThat(each.isRepointed(BOOTSTRAP, List.of(ipAddressOf(NEW_1), ipAddressOf(OLD_1))))
                    .isFalse();
            assertThat(each.isRepointed(BOOTSTRAP, List.of(ipAddressOf(NEW_1), ipAddressOf(NEW_2))))
                    .isTrue();
        }
    }

    @Test
    void a_bootstrap_server_that_has_never_responded_is_not_repointed() {
        AddressBook withStandby = newBook(BOOTSTRAP, NEW_1);
        respond(withStandby, BOOTSTRAP, "old", OLD_1, OLD_2);

        assertThat(withStandby.isRepointed(NEW_1, List.of(ipAddressOf(NEW_1)))).isFalse();
    }

    @Test
    void the_ip_addresses_of_a_cluster_are_forgotten_with_it() {
        oldRespondsAt(OLD_1);
        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP)).isTrue();
        assertNewTakesOverAt(BOOTSTRAP);

        assertThat(book.isRepointed(BOOTSTRAP, List.of(ipAddressOf(OLD_1)))).isTrue();
    }

    @Test
    void a_cluster_is_gone_if_another_one_lists_all_its_responding_addresses_as_its_own() {
        assertThatThrownBy(() -> respond(book, BOOTSTRAP, "new", OLD_1, NEW_2))
                .isInstanceOf(OtherClusterException.class);
        assertThat(book.candidates(NODE_1)).containsExactly(OLD_1);

        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP, OLD_1, OLD_2)).isFalse();
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP, OLD_1)).isTrue();
    }

    @Test
    void a_standby_among_the_bootstrap_servers_has_not_left_the_cluster() {
        AddressBook two = newBook(BOOTSTRAP, NEW_1);
        respond(two, BOOTSTRAP, "old", OLD_1, OLD_2);
        assertThatThrownBy(() -> respond(two, NEW_1, "new", NEW_1)).isInstanceOf(OtherClusterException.class);

        assertThat(two.candidates(ANY_NODE)).containsExactly(BOOTSTRAP, OLD_1, OLD_2, NEW_1);
        assertThat(two.forgetClusterIfGone(two.admissions(), List.of(OLD_2, NEW_1)))
                .isFalse();
        two.failures().failed(BOOTSTRAP);
        assertThat(two.problems()).extracting(BrokerProblem::kind).containsExactly(OTHER_CLUSTER);
    }

    @Test
    void if_one_bootstrap_server_has_left_only_the_others_lead_new_clients_to_the_cluster() {
        AddressBook switched = newBook(BOOTSTRAP, OLD_1);
        respond(switched, BOOTSTRAP, "old", OLD_1, OLD_2);
        assertThatThrownBy(() -> respond(switched, BOOTSTRAP, "new", NEW_1)).isInstanceOf(OtherClusterException.class);

        assertThat(switched.candidates(ANY_NODE)).containsExactly(OLD_1, BOOTSTRAP);
        assertThat(switched.problems()).extracting(BrokerProblem::kind).containsExactly(OTHER_CLUSTER);

        switched.failures().failed(OLD_1);
        assertThat(switched.problems()).extracting(BrokerProblem::kind).containsExactly(OTHER_CLUSTER, BOOTSTRAP_MOVED);
        assertThat(switched.forgetClusterIfGone(switched.admissions(), List.of(BOOTSTRAP, OLD_2)))
                .isFalse();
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
    void another_cluster_takes_over_when_no_known_broker_responds() {
        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP, OLD_2)).isFalse();
        assertNewIsRejectedAt(BOOTSTRAP);

        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP)).isTrue();
        assertNewTakesOverAt(BOOTSTRAP);
    }

    @Test
    void the_old_cluster_does_not_get_its_clients_back_when_it_returns() {
        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP)).isTrue();
        assertNewTakesOverAt(BOOTSTRAP);

        assertThatThrownBy(() -> oldRespondsAt(BOOTSTRAP)).isInstanceOf(OtherClusterException.class);
        assertThat(book.brokers()).containsExactly(NEW_1, NEW_2);
    }

    @Test
    void each_client_that_is_kept_from_another_cluster_starts_a_search() {
        book.candidates(ANY_NODE);
        assertThat(searches).hasValue(0);

        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(searches).hasValue(1);
        book.candidates(ANY_NODE);
        assertThat(searches).hasValue(2);
    }

    @Test
    void a_cluster_is_kept_through_an_outage_unless_another_one_responds() {
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP)).isFalse();

        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(isGoneIfOnlyTheseRespond()).isFalse();
    }

    @Test
    void a_connection_from_before_a_switch_does_not_show_where_its_address_leads_now() {
        ConnectionAddresses older = new ConnectionAddresses(book, OLD_1, ipAddressOf(OLD_1));
        assertNewIsRejectedAt(OLD_1);

        older.learnClusterId("old", List::of);

        assertThat(book.leadsTo(NODE_1, OLD_1)).isFalse();
    }

    @Test
    void a_client_that_reaches_the_cluster_during_a_search_keeps_it() {
        assertNewIsRejectedAt(BOOTSTRAP);
        long before = book.admissions();
        oldRespondsAt(OLD_1);

        assertThat(book.forgetClusterIfGone(before, List.of(BOOTSTRAP))).isFalse();
    }

    @Test
    void a_cluster_that_is_replaced_at_the_same_addresses_is_followed_from_the_port_of_one_node() {
        assertNewIsRejectedAt(OLD_1);
        assertThat(book.candidates(NODE_1)).startsWith(BOOTSTRAP);
        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP, OLD_1, OLD_2)).isFalse();
        assertThat(book.candidates(NODE_1)).startsWith(OLD_2);
        assertNewIsRejectedAt(OLD_2);

        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP, OLD_1, OLD_2)).isTrue();
        assertNewTakesOverAt(BOOTSTRAP);
    }

    @Test
    void the_same_id_is_accepted_at_once_although_all_brokers_have_new_addresses() {
        respond(book, BOOTSTRAP, "old", NEW_1, NEW_2);

        assertThat(book.brokers()).containsExactly(NEW_1, NEW_2);
        assertThat(book.problems()).isEmpty();
        assertThat(searches).hasValue(0);
    }

    @Test
    void another_cluster_at_the_address_of_a_broker_never_gets_the_clients() {
        assertNewIsRejectedAt(OLD_1);

        assertThat(book.candidates(ANY_NODE)).containsExactly(BOOTSTRAP, OLD_2, OLD_1);
        assertThat(searches).hasValue(0);
        assertThat(isGoneIfOnlyTheseRespond(OLD_1)).isFalse();
        assertThat(book.problems()).singleElement().asString().contains("old1:9092", "advertised.listeners");

        respond(book, BOOTSTRAP, "old", NEW_1, NEW_2);
        assertThat(book.problems()).isEmpty();
    }

    @Test
    void what_another_cluster_lists_at_the_address_of_a_broker_does_not_end_the_known_cluster() {
        assertThatThrownBy(() -> respond(book, OLD_1, "stranger", OLD_1, OLD_2))
                .isInstanceOf(OtherClusterException.class);
        assertNewIsRejectedAt(BOOTSTRAP);

        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP, OLD_1, OLD_2)).isFalse();
    }

    @Test
    void a_late_response_from_the_address_of_a_broker_does_not_choose_the_next_cluster() {
        assertNewIsRejectedAt(BOOTSTRAP);
        assertThat(isGoneIfOnlyTheseRespond(BOOTSTRAP)).isTrue();

        assertThatThrownBy(() -> respond(book, OLD_1, "stranger", OLD_1)).isInstanceOf(OtherClusterException.class);

        assertNewTakesOverAt(BOOTSTRAP);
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
        AddressBook next = newBook(BOOTSTRAP);
        next.inherit(book);

        assertThatThrownBy(() -> respond(next, BOOTSTRAP, "new", NEW_1)).isInstanceOf(OtherClusterException.class);
        assertThat(next.candidates(NODE_1)).containsExactly(OLD_1);
    }
}
