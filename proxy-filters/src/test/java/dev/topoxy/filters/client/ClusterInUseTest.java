package dev.topoxy.filters.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.address.OtherClusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

class ClusterInUseTest {

    private static final HostPort BOOTSTRAP = HostPort.parse("kafka:9092");
    private static final HostPort PRIMARY = HostPort.parse("primary:9092");
    private static final HostPort STANDBY = HostPort.parse("standby:9092");

    private final AddressBook relay = new AddressBook(
            "prod", List.of(BOOTSTRAP), new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0));
    private final ClusterInUse cluster = new ClusterInUse(List.of(BOOTSTRAP), () -> Optional.of(relay));
    private final KafkaAccess access = KafkaAccess.plain(BOOTSTRAP.toString()).following(cluster);

    private KafkaAccess accessTo(HostPort server) {
        return KafkaAccess.plain(server.toString())
                .following(new ClusterInUse(List.of(server), () -> Optional.of(relay)));
    }

    private void applicationReaches(HostPort broker, HostPort via) {
        MetadataResponseData metadata = new MetadataResponseData().setClusterId(broker.host());
        metadata.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setHost(broker.host())
                        .setPort(broker.port()));
        new ConnectionAddresses(relay, via, via).learn(metadata);
    }

    /** Lets a known broker list these hosts. The first letter of a host stands for its node id. */
    private void relayLearns(String... hosts) {
        MetadataResponseData metadata = new MetadataResponseData().setClusterId("ours");
        for (String host : hosts) {
            metadata.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(host.charAt(0) - 'a')
                            .setHost(host)
                            .setPort(9092));
        }
        HostPort server = relay.brokers().stream().findFirst().orElse(BOOTSTRAP);
        new ConnectionAddresses(relay, server, server).learn(metadata);
    }

    /** Searches while only these hosts answer. */
    private void search(Map<String, ClusterInUse.Answer> answers) {
        cluster.search(server -> Optional.ofNullable(answers.get(server.host())));
    }

    private static ClusterInUse.Answer answer(String clusterId, String... hosts) {
        return new ClusterInUse.Answer(
                clusterId,
                Stream.of(hosts).map(host -> new HostPort(host, 9092)).toList());
    }

    /** Creates a client that must get these servers, and returns its generation. */
    private int newClientAt(String servers) {
        int generation = access.recovery().generation();
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo(servers);
        return generation;
    }

    private static String serversOfNewClient(KafkaAccess access, Map<String, ?> settings) {
        return access.create(settings, all -> String.valueOf(all.get("bootstrap.servers")));
    }

    @Test
    void new_clients_use_the_brokers_of_the_applications_and_follow_them_to_another_cluster() {
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo("kafka:9092");
        int atStart = access.recovery().generation();
        applicationReaches(PRIMARY, BOOTSTRAP);
        assertThat(access.recovery().generation()).isEqualTo(atStart);

        assertThatThrownBy(() -> applicationReaches(STANDBY, BOOTSTRAP)).isInstanceOf(OtherClusterException.class);
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo("primary:9092");

        int beforeFailover = access.recovery().generation();
        assertThat(relay.forgetClusterIfGone(relay.admissions(), List.of(BOOTSTRAP)))
                .isTrue();
        applicationReaches(STANDBY, BOOTSTRAP);
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo("standby:9092");
        assertThat(access.recovery().generation()).isNotIn(atStart, beforeFailover);
    }

    @Test
    void clients_are_replaced_once_when_all_brokers_have_moved_in_turn() {
        relayLearns("a1", "b1");
        int first = newClientAt("a1:9092,b1:9092");

        relayLearns("b1");
        assertThat(newClientAt("b1:9092")).isEqualTo(first);
        relayLearns("a2", "b1");
        assertThat(newClientAt("a2:9092,b1:9092")).isEqualTo(first);
        relayLearns("a2");
        assertThat(newClientAt("a2:9092")).isEqualTo(first + 1);
        relayLearns("a2", "b2");
        assertThat(newClientAt("a2:9092,b2:9092")).isEqualTo(first + 1);
    }

    @Test
    void a_client_that_gets_no_response_is_replaced_once_although_some_brokers_have_stayed() {
        relayLearns("a1", "b1");
        int first = newClientAt("a1:9092,b1:9092");

        for (int i = 0; i < 3; i++) {
            search(Map.of("b1", answer("ours", "a2", "b1")));
            assertThat(newClientAt("a2:9092,b1:9092")).isEqualTo(first + 1);
        }
    }

    @Test
    void a_search_changes_nothing_in_an_outage_and_leads_to_no_other_cluster() {
        relayLearns("a1");
        int first = newClientAt("a1:9092");

        search(Map.of());
        search(Map.of("a1", answer("theirs", "a1", "b1"), "kafka", answer("theirs", "standby")));
        search(Map.of("a1", answer("ours", "a1"), "kafka", answer("ours", "twin")));

        assertThat(newClientAt("a1:9092")).isEqualTo(first);
    }

    @Test
    void what_a_search_has_found_counts_until_an_application_shows_where_the_cluster_is() {
        relayLearns("a1");
        int first = newClientAt("a1:9092");

        search(Map.of("kafka", answer("ours", "a2")));
        assertThat(newClientAt("a2:9092")).isEqualTo(first + 1);

        relayLearns("a1");
        assertThat(newClientAt("a1:9092")).isEqualTo(first + 2);
    }

    @Test
    void a_broker_that_only_restarts_replaces_no_client() {
        relayLearns("a1", "b1");
        int first = newClientAt("a1:9092,b1:9092");

        search(Map.of("b1", answer("ours", "b1")));

        assertThat(access.recovery().generation()).isEqualTo(first);
    }

    @Test
    void a_client_from_before_the_first_application_is_replaced_once_if_only_its_bootstrap_server_is_down() {
        newClientAt("kafka:9092");
        relayLearns("a1");
        int first = access.recovery().generation();

        search(Map.of());
        search(Map.of("a1", answer("ours", "a1"), "kafka", answer("ours", "a1")));
        assertThat(access.recovery().generation()).isEqualTo(first);

        for (int i = 0; i < 3; i++) {
            search(Map.of("a1", answer("ours", "a1")));
            assertThat(newClientAt("a1:9092")).isEqualTo(first + 1);
        }
    }

    @Test
    void a_search_does_not_ask_a_standby_among_the_bootstrap_servers() {
        List<HostPort> servers = List.of(PRIMARY, STANDBY);
        var book = new AddressBook(
                "prod", servers, new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0));
        List<HostPort> asked = new ArrayList<>();

        new ClusterInUse(servers, () -> Optional.of(book)).search(server -> {
            asked.add(server);
            return Optional.empty();
        });

        assertThat(asked).containsExactly(PRIMARY);
    }

    @Test
    void no_client_is_created_while_all_addresses_lead_to_another_cluster() {
        applicationReaches(PRIMARY, BOOTSTRAP);
        assertThatThrownBy(() -> applicationReaches(STANDBY, PRIMARY)).isInstanceOf(OtherClusterException.class);

        assertThatThrownBy(() -> serversOfNewClient(access, Map.of()))
                .isInstanceOf(KafkaException.class)
                .hasMessageContaining("primary:9092");
    }

    @Test
    void only_a_bootstrap_server_can_show_that_the_cluster_has_a_new_id() {
        relayLearns("a");

        assertThat(cluster.isProxiedCluster("ours", server -> Optional.empty())).isTrue();
        assertThat(cluster.isProxiedCluster("other", server -> Optional.empty()))
                .isFalse();
        assertThat(cluster.isProxiedCluster("other", server -> Optional.of(answer("ours", "b"))))
                .isFalse();
        assertThat(cluster.isProxiedCluster("other", server -> Optional.of(answer("other", "a"))))
                .isTrue();
    }

    @Test
    void a_new_cluster_id_replaces_the_clients_and_a_later_store_is_told_at_once() {
        int before = access.recovery().generation();
        access.clusterId().report("first");
        List<String> told = new ArrayList<>();
        access.clusterId().tell(told::add);
        access.clusterId().report("first");
        assertThat(access.recovery().generation()).isEqualTo(before);

        access.clusterId().report("second");

        assertThat(access.recovery().generation()).isNotEqualTo(before);
        assertThat(told).containsExactly("first", "second");
    }

    @Test
    void clients_with_other_bootstrap_servers_are_left_alone() {
        applicationReaches(PRIMARY, BOOTSTRAP);

        assertThat(serversOfNewClient(access, Map.of("bootstrap.servers", "store:9092")))
                .isEqualTo("store:9092");
        assertThat(serversOfNewClient(accessTo(STANDBY), Map.of()))
                .as("after a reload, before the relay has switched")
                .isEqualTo("standby:9092");
    }
}
