package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObserverGuard;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What features learn about brokers, and about stalls of the relay. */
@Tag("long")
class ObstaclesTest {

    private static final byte[] API_VERSIONS = Frames.request(0, 1, new ApiVersionsRequestData());
    private static final byte[] METADATA = Frames.opaqueRequest(ApiKeys.METADATA.id, 12, 1, 10);

    private record Failure(Broker broker, String reason) {}

    private final List<Optional<Broker>> brokers = new CopyOnWriteArrayList<>();
    private final List<Failure> failures = new CopyOnWriteArrayList<>();
    private final List<Duration> stalls = new CopyOnWriteArrayList<>();
    private volatile Duration blocking = Duration.ZERO;

    private final Feature feature = new Feature() {
        @Override
        public List<Filter<?, ?>> filters(ClientConnection connection) {
            return List.of();
        }

        @Override
        public List<Observer> observers(ClientConnection connection) {
            brokers.add(connection.broker());
            long end = System.nanoTime() + blocking.toNanos();
            while (end - System.nanoTime() > 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
            return List.of();
        }

        @Override
        public void connectFailed(Broker broker, String reason) {
            failures.add(new Failure(broker, reason));
        }

        @Override
        public void relayStalled(Duration length) {
            stalls.add(length);
        }
    };

    @Test
    void a_connection_knows_its_broker_and_only_a_failed_one_is_reported() throws Exception {
        ScriptedBroker node = ScriptedBroker.responding(request -> BrokerResponses.to(request, Map.of()));
        Broker expected = new Broker(1, node.address());
        try (node;
                ScriptedBroker bootstrap = listing(node);
                TestProxy proxy = TestProxy.of(List.of(bootstrap.address()), feature)) {
            exchange(proxy.connect(), METADATA);
            exchange(proxy.connectToNode(1), API_VERSIONS, METADATA);
            assertThat(brokers).containsExactly(Optional.empty(), Optional.of(expected));

            stop(node);
            fail(proxy.connectToNode(1), API_VERSIONS);
            stop(bootstrap);
            fail(proxy.connect(), API_VERSIONS);
            assertThat(failures)
                    .extracting(Failure::broker)
                    .containsExactly(expected, new Broker(Broker.BOOTSTRAP, bootstrap.address()));
            assertThat(failures.get(0).reason()).contains("Connection refused");
        }
    }

    @Test
    void a_port_mapping_without_a_broker_is_a_failure_but_a_rejected_request_is_none() throws Exception {
        try (ScriptedBroker node = ScriptedBroker.withScript(Wire::read);
                ScriptedBroker bootstrap = listing(node);
                TestProxy proxy = TestProxy.of(List.of(bootstrap.address()), feature)) {
            exchange(proxy.connect(), METADATA);
            fail(proxy.connectToNode(1), METADATA);
            fail(proxy.connectToNode(1), API_VERSIONS);

            assertThat(failures)
                    .containsExactly(
                            new Failure(new Broker(1, node.address()), "the connection was closed without a response"));
        }
    }

    @Test
    void a_broker_that_does_not_respond_is_reported_again_and_again_while_the_client_waits() throws Exception {
        try (ScriptedBroker frozen = ScriptedBroker.withScript(wire -> {
                    wire.read();
                    wire.read();
                });
                ScriptedBroker bootstrap = listing(frozen);
                TestProxy proxy = TestProxy.of(List.of(bootstrap.address()), feature)) {
            exchange(proxy.connect(), METADATA);
            try (Wire client = proxy.connectToNode(1)) {
                client.send(API_VERSIONS);

                await().atMost(Duration.ofSeconds(30)).until(() -> failures.size() >= 2);
                assertThat(failures)
                        .containsOnly(new Failure(new Broker(1, frozen.address()), "there was no response"));
            }
        }
    }

    @Test
    void an_event_loop_reports_that_it_has_stalled() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(request -> BrokerResponses.to(request, Map.of()));
                TestProxy proxy = TestProxy.of(List.of(broker.address()), feature)) {
            blocking = Duration.ofMillis(1_500);
            exchange(proxy.connect(), METADATA);

            await().until(() -> stalls.stream().anyMatch(stall -> stall.toSeconds() >= 1));
        }
    }

    @Test
    void a_feature_that_throws_while_it_watches_fails_neither_connections_nor_other_features() throws Exception {
        Feature broken = new Feature() {
            @Override
            public List<Filter<?, ?>> filters(ClientConnection connection) {
                return List.of();
            }

            @Override
            public List<Observer> observers(ClientConnection connection) {
                throw new NoClassDefFoundError("broken");
            }

            @Override
            public void connectFailed(Broker broker, String reason) {
                throw new IllegalStateException("broken");
            }
        };
        long before = ObserverGuard.failures();
        for (Feature features : List.of(broken, Feature.inOrder(List.of(broken, feature)))) {
            try (ScriptedBroker broker = ScriptedBroker.responding(request -> BrokerResponses.to(request, Map.of()));
                    TestProxy proxy = TestProxy.of(List.of(broker.address()), features)) {
                exchange(proxy.connect(), METADATA);
                stop(broker);
                fail(proxy.connect(), API_VERSIONS);
            }
        }

        assertThat(brokers).hasSize(1);
        assertThat(failures).hasSize(1);
        assertThat(ObserverGuard.failures() - before).isEqualTo(4);
    }

    private static ScriptedBroker listing(ScriptedBroker node) throws IOException {
        return ScriptedBroker.responding(request -> BrokerResponses.to(request, Map.of(1, node.address())));
    }

    private static void stop(ScriptedBroker broker) throws IOException {
        broker.close();
    }

    private static void exchange(Wire client, byte[]... requests) throws IOException {
        try (client) {
            for (byte[] request : requests) {
                client.send(request).read();
            }
        }
    }

    private static void fail(Wire client, byte[] request) throws IOException {
        try (client) {
            assertThat(client.send(request).ended()).isTrue();
        }
    }
}
