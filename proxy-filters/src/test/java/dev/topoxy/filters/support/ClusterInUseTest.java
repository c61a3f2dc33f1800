package dev.topoxy.filters.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.address.OtherClusterException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

class ClusterInUseTest {

    private static final HostPort BOOTSTRAP = HostPort.parse("kafka:9092");
    private static final HostPort PRIMARY = HostPort.parse("primary:9092");
    private static final HostPort STANDBY = HostPort.parse("standby:9092");

    private final AddressBook relay = new AddressBook(
            "prod", List.of(BOOTSTRAP), new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0));
    private final KafkaAccess access = accessTo(BOOTSTRAP);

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
        new ConnectionAddresses(relay, via).learn(metadata);
    }

    private static String serversOfNewClient(KafkaAccess access, Map<String, ?> settings) {
        return access.create(settings, all -> String.valueOf(all.get("bootstrap.servers")));
    }

    @Test
    void new_clients_use_the_brokers_of_the_applications_and_follow_them_to_another_cluster() {
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo("kafka:9092");
        int atStart = access.generation();
        applicationReaches(PRIMARY, BOOTSTRAP);
        assertThat(access.generation()).isEqualTo(atStart);

        assertThatThrownBy(() -> applicationReaches(STANDBY, BOOTSTRAP)).isInstanceOf(OtherClusterException.class);
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo("primary:9092");

        int beforeFailover = access.generation();
        assertThat(relay.forgetClusterIfGone(relay.admissions(), List.of(BOOTSTRAP)))
                .isTrue();
        applicationReaches(STANDBY, BOOTSTRAP);
        assertThat(serversOfNewClient(access, Map.of())).isEqualTo("standby:9092");
        assertThat(access.generation()).isNotIn(atStart, beforeFailover);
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
    void clients_with_other_bootstrap_servers_are_left_alone() {
        applicationReaches(PRIMARY, BOOTSTRAP);

        assertThat(serversOfNewClient(access, Map.of("bootstrap.servers", "store:9092")))
                .isEqualTo("store:9092");
        assertThat(serversOfNewClient(accessTo(STANDBY), Map.of()))
                .as("after a reload, before the relay has switched")
                .isEqualTo("standby:9092");
    }
}
