package dev.topoxy.monitor.observe.broker;

import static dev.topoxy.filters.testkit.TestConnection.brokerWithId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.ProcessPauseDetector;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.testkit.TrafficScene;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerTrackerTest {

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-03-01T12:00:00Z"));
    private final TrafficTracker traffic = new TrafficTracker(HeapShare.unlimited(), time::nanoTime, time);
    private final ProcessPauseDetector pauses = new GroupRegistry(HeapShare.unlimited(), time::nanoTime, time).pauses();
    private final BrokerTracker tracker = new BrokerTracker(traffic, pauses::lateness, HeapShare.unlimited(), time);

    /** Members whose connections lead to broker 1. */
    private final RelayedConnection shop = join("shop");

    private final RelayedConnection billing = join("billing");

    @Test
    void a_broker_with_offline_replicas_is_down_until_it_is_listed_again() {
        metadata(shop, List.of(2, 3), -1, 1, 4);
        assertThat(obstacles("billing").outages())
                .extracting(Outage::broker, Outage::address, Outage::down)
                .containsExactly(tuple(1, "kafka-1:9092", true), tuple(4, "", true));

        pass(600);
        metadata(shop, List.of(1, 2, 3, 4), 1);
        assertThat(obstacles("billing").outages()).isEmpty();
        assertThat(obstacles("billing").lastReturn()).contains(time.instant());
    }

    @Test
    void the_last_attempt_decides_whether_an_outage_is_a_failed_authentication() {
        refuse(2);
        tracker.proxyLoginFailed(brokerWithId(2), "wrong password");
        tracker.referred("shop", 2);
        assertThat(obstacles("shop").outages()).extracting(Outage::loginFailed).containsExactly(true);

        refuse(2);
        assertThat(obstacles("shop").outages()).extracting(Outage::loginFailed).containsExactly(false);
    }

    @Test
    void a_listed_broker_that_has_lost_a_disk_is_not_down() {
        metadata(shop, List.of(1, 2), 1, 2);

        assertThat(tracker.obstacles("shop")).isEmpty();
    }

    @Test
    void a_broker_that_has_left_the_cluster_is_forgotten() {
        refuse(2);
        metadata(shop, List.of(1), 1);
        assertThat(tracker.hasDown()).isTrue();

        pass(901);
        metadata(shop, List.of(1), 1);
        assertThat(tracker.obstacles("shop")).isEmpty();
    }

    @Test
    void an_unreachable_broker_only_concerns_the_applications_that_are_referred_to_it() {
        refuse(2);
        metadata(shop, List.of(1, 2), 2);
        metadata(billing, List.of(1, 2), 1);

        assertThat(obstacles("shop").outages())
                .extracting(Outage::address, Outage::down, Outage::error)
                .containsExactly(tuple("kafka-2:9092", false, "Connection refused"));
        assertThat(obstacles("billing").outages()).isEmpty();

        billing.pass(
                new FindCoordinatorRequestData().setCoordinatorKeys(List.of("billing")),
                new FindCoordinatorResponseData()
                        .setCoordinators(
                                List.of(new Coordinator().setKey("billing").setNodeId(2))));
        assertThat(obstacles("billing").outages()).hasSize(1);
    }

    @Test
    void the_loss_of_all_brokers_concerns_the_applications_that_ran_until_a_client_connects_again() {
        metadata(billing, List.of(1), 1);
        pass(300);
        metadata(shop, List.of(1), 1);
        refuse(1);
        for (int i = 0; i < 10; i++) {
            pass(30);
            refuse(Broker.BOOTSTRAP);
        }
        assertThat(obstacles("shop").outages()).extracting(Outage::last).containsExactly(time.instant());
        assertThat(obstacles("billing").outages()).isEmpty();

        join("shop");
        assertThat(obstacles("shop").outages()).isEmpty();
    }

    @Test
    void an_outage_of_all_brokers_goes_on_while_clients_try_one_after_the_other() {
        metadata(shop, List.of(1, 2, 3, 4, 5), 1);
        for (int broker = 1; broker <= 4; broker++) {
            pass(40);
            refuse(broker);
        }

        assertThat(obstacles("shop").outages()).extracting(Outage::broker).containsExactly(1, 2, 3, 4);
    }

    @Test
    void a_lost_broker_is_unreachable_if_clients_only_try_their_bootstrap_address() {
        metadata(shop, List.of(1), 1);
        refuse(Broker.BOOTSTRAP);
        assertThat(obstacles("shop").outages()).isEmpty();

        shop.disconnect();
        refuse(Broker.BOOTSTRAP);
        assertThat(obstacles("shop").outages()).extracting(Outage::address).containsExactly("kafka-1:9092");
    }

    @Test
    void an_application_that_gets_responses_does_not_suffer_from_the_failed_attempts_of_another() {
        metadata(shop, List.of(1, 2), 1);
        metadata(billing, List.of(1, 2), 2);
        refuse(2);
        pass(1);
        shop.pass(new FetchRequestData(), TrafficScene.fetched("orders", 5, Errors.NONE));

        assertThat(obstacles("shop").outages()).isEmpty();
        assertThat(obstacles("billing").outages()).hasSize(1);
    }

    @Test
    void a_last_response_that_is_read_after_the_first_failed_attempt_does_not_hide_the_outage() {
        metadata(shop, List.of(1), 1);
        refuse(1);
        pass(1);
        shop.pass(new FetchRequestData(), TrafficScene.fetched("orders", 5, Errors.NONE));

        pass(15);
        refuse(1);

        assertThat(obstacles("shop").outages()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"7, true", "15, true", "15, false"})
    void a_later_response_only_belongs_before_the_outage_if_it_has_waited_for_a_stall(int seconds, boolean hasStalled) {
        metadata(shop, List.of(1), 1);
        refuse(1);
        pass(seconds);
        shop.pass(new FetchRequestData(), TrafficScene.fetched("orders", 5, Errors.NONE));
        if (hasStalled) {
            pauses.stalled(Duration.ofSeconds(seconds));
        }

        pass(15);
        refuse(1);

        assertThat(obstacles("shop").outages()).hasSize(hasStalled ? 1 : 0);
    }

    @Test
    void brokers_have_returned_when_the_bootstrap_address_responds_again() {
        refuse(Broker.BOOTSTRAP);
        pass(300);
        join("shop");

        assertThat(obstacles("billing").lastReturn()).contains(time.instant());
    }

    @Test
    void a_broker_that_nobody_tries_to_reach_any_more_is_not_known_to_be_unreachable() {
        metadata(shop, List.of(1), 1);
        refuse(1);
        pass(61);
        assertThat(obstacles("shop").outages()).isEmpty();
    }

    @Test
    void a_pause_of_all_event_loops_is_one_stall_and_only_concerns_applications_that_run() {
        pass(120);
        for (int seconds = 2; seconds <= 4; seconds++) {
            pass(seconds + 1);
            tracker.relayStalled(Duration.ofSeconds(seconds - 1));
            tracker.relayStalled(Duration.ofSeconds(seconds));
        }
        metadata(shop, List.of(1), 1);
        assertThat(obstacles("shop").stalls())
                .isEqualTo(new ProxyStalls(3, Duration.ofSeconds(9), Duration.ofSeconds(4)));
        assertThat(tracker.obstacles("billing")).isEmpty();

        pass(59);
        assertThat(obstacles("shop").stalls().total()).isEqualTo(Duration.ofSeconds(1));
    }

    private RelayedConnection join(String group) {
        RelayedConnection member = new RelayedConnection(
                Feature.inOrder(List.of(tracker, traffic)), group + "-StreamThread-1-consumer", "alice", "192.0.2.1");
        TrafficScene.join(traffic, group, member, "orders");
        return member;
    }

    private static void metadata(RelayedConnection client, List<Integer> listed, int leader, Integer... offline) {
        MetadataResponseData response = TrafficScene.metadata("orders", 1, Errors.NONE);
        listed.forEach(id -> response.brokers().add(new MetadataResponseBroker().setNodeId(id)));
        response.topics()
                .forEach(topic -> topic.partitions().get(0).setLeaderId(leader).setOfflineReplicas(List.of(offline)));
        client.pass(new MetadataRequestData(), response);
    }

    private void refuse(int broker) {
        tracker.connectFailed(brokerWithId(broker), "Connection refused");
    }

    private void pass(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    private BrokerObstacles obstacles(String group) {
        return tracker.obstacles(group).orElse(BrokerObstacles.NONE);
    }
}
