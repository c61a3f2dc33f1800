package dev.topoxy.core.server;

import static dev.topoxy.core.testkit.RelayAssertions.assertServes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.FullBacklog;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how client connections end when the proxy shuts down. */
@Tag("long")
class DrainTest {

    private static final int API = Frames.UNKNOWN_API;
    private static final Duration NEVER = Duration.ofHours(1);

    private static CompletableFuture<Void> drain(TestProxy proxy, Duration delay, Duration deadline) {
        return drain(proxy, new DrainSettings(delay, deadline));
    }

    private static CompletableFuture<Void> drain(TestProxy proxy, DrainSettings settings) {
        return CompletableFuture.runAsync(() -> {
            try {
                proxy.server().drain(settings);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private static CompletableFuture<Void> drain(TestProxy proxy, Duration deadline) {
        return drain(proxy, Duration.ZERO, deadline);
    }

    private static void assertEnds(CompletableFuture<Void> drain) throws Exception {
        drain.get(20, TimeUnit.SECONDS);
    }

    /** Checks that the connection was closed and not reset. A reset would throw an exception. */
    private static void assertClosedGracefully(Wire client) throws IOException {
        assertThat(client.socket().getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void idle_connections_are_closed_gracefully_and_new_ones_are_rejected() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            List<Wire> clients = new ArrayList<>();
            for (int i = 0; i < 120; i++) {
                clients.add(proxy.connect());
                assertServes(clients.get(i), i);
            }
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            for (Wire client : clients) {
                assertClosedGracefully(client);
                client.close();
            }
            assertEnds(drain);
            assertThat(proxy.server().sessionCount()).isZero();
            assertThatThrownBy(proxy::connect).isInstanceOf(IOException.class);
            await().until(() -> broker.open() == 0);
        }
    }

    /** Returns a broker that responds to its first request when the second latch opens. */
    private static ScriptedBroker answeringAfter(CountDownLatch received, CountDownLatch response) throws IOException {
        return ScriptedBroker.withScript(c -> {
            Request request = new Request(c.read());
            received.countDown();
            response.await();
            c.send(BrokerResponses.echo(request));
            c.ended();
        });
    }

    @Test
    void a_pending_request_gets_its_response_before_the_connection_is_closed() throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        CountDownLatch response = new CountDownLatch(1);
        try (LogCapture log = LogCapture.of(Drain.class);
                ScriptedBroker broker = answeringAfter(received, response);
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            received.await();
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            await().until(() -> !log.lines().isEmpty());
            assertThat(log.lines().get(0))
                    .startsWith("INFO draining: 1 connection and 1 request left, ")
                    .endsWith(" ms to shutdown.deadline.ms");
            assertThat(drain).isNotDone();
            response.countDown();
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertClosedGracefully(client);
            client.close();
            assertEnds(drain);
            assertThat(log.lines()).last().asString().startsWith("INFO drained in ");
        }
    }

    @Test
    void a_client_that_keeps_sending_requests_receives_a_complete_large_response() throws Exception {
        int large = 20_000_000;
        CountDownLatch received = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    Request request = new Request(c.read());
                    received.countDown();
                    c.send(Frames.opaqueResponse(request.correlationId(), large));
                    while (c.next().isPresent()) {
                        // Requests that the proxy read before the drain began get no response.
                    }
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            received.await();
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            await().until(() -> refusesConnections(proxy));
            byte[] response = client.read();
            client.send(Frames.opaqueRequest(API, 0, 2, 100));
            assertThat(response).isEqualTo(Frames.opaqueResponse(1, large));
            client.close();
            assertEnds(drain);
        }
    }

    private static boolean refusesConnections(TestProxy proxy) {
        try {
            proxy.connect().close();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Test
    void requests_that_arrive_during_the_drain_do_not_cause_a_reset() throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        CountDownLatch response = new CountDownLatch(1);
        try (LogCapture log = LogCapture.of(Drain.class);
                ScriptedBroker broker = answeringAfter(received, response);
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            received.await();
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            await().until(() -> !log.lines().isEmpty());
            byte[] tooLate = Frames.opaqueRequest(API, 0, 2, 1000);
            for (int i = 0; i < 100; i++) {
                client.send(tooLate);
            }
            response.countDown();
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertClosedGracefully(client);
            client.close();
            assertEnds(drain);
        }
    }

    @Test
    void produce_requests_without_acks_are_not_lost_and_do_not_delay_the_drain() throws Exception {
        int count = 2000;
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    int frames = 0;
                    for (Optional<byte[]> next = c.next(); next.isPresent(); next = c.next()) {
                        frames++;
                        if (new Request(next.get()).apiKey() == API) {
                            c.send(BrokerResponses.echo(new Request(next.get())));
                        }
                    }
                    counted.complete(frames);
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            for (int i = 0; i < count; i++) {
                client.send(Frames.request(9, i, new ProduceRequestData().setAcks((short) 0)));
            }
            assertServes(client, count);
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            assertClosedGracefully(client);
            client.close();
            assertEnds(drain);
            assertThat(counted.get(20, TimeUnit.SECONDS)).isEqualTo(count + 1);
        }
    }

    @Test
    void a_connection_with_a_pending_request_is_closed_gracefully_at_the_deadline() throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        try (LogCapture log = LogCapture.of(Drain.class);
                ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.read();
                    received.countDown();
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            received.await();
            CompletableFuture<Void> drain = drain(proxy, Duration.ofMillis(300));
            assertClosedGracefully(client);
            assertEnds(drain);
            assertThat(log.lines())
                    .last()
                    .isEqualTo("WARN draining: shutdown.deadline.ms of 300 has passed: cut 1 connection with 1"
                            + " unanswered request");
        }
    }

    @Test
    void a_pending_request_may_take_until_the_deadline_regardless_of_other_timeouts() throws Exception {
        ClientLimits quick = new ClientLimits(
                TestProxy.MAX_REQUEST_BYTES, 0, 0, 64 << 20, 1000, Duration.ofMillis(50), Duration.ZERO);
        CountDownLatch received = new CountDownLatch(1);
        CountDownLatch response = new CountDownLatch(1);
        try (LogCapture log = LogCapture.of(Drain.class);
                ScriptedBroker broker = answeringAfter(received, response);
                TestProxy proxy = TestProxy.limited(broker, quick);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            received.await();
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            // The second progress line is logged long after the other timeout would have expired.
            await().until(() -> log.lines().size() >= 2);
            response.countDown();
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertClosedGracefully(client);
            client.close();
            assertEnds(drain);
        }
    }

    @Test
    void clients_can_still_connect_during_the_shutdown_delay() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (LogCapture log = LogCapture.of(Drain.class);
                ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            Future<?> drain = thread.submit(() -> {
                proxy.server().drain(new DrainSettings(NEVER, NEVER));
                return null;
            });
            await().until(() -> !log.lines().isEmpty());

            try (Wire client = proxy.connect()) {
                assertServes(client, 1);
                assertThat(drain).isNotDone();
            }
        } finally {
            thread.shutdownNow();
        }
    }

    private static CompletableFuture<Void> drainSidecar(TestProxy proxy, Duration deadline) {
        return drain(proxy, new DrainSettings(Duration.ZERO, deadline, false));
    }

    @Test
    void a_sidecar_serves_old_and_new_connections_until_its_clients_have_gone() throws Exception {
        try (LogCapture log = LogCapture.of(Drain.class);
                ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker);
                Wire first = proxy.connect()) {
            assertServes(first, 1);
            CompletableFuture<Void> drain = drainSidecar(proxy, NEVER);
            await().until(() -> !log.lines().isEmpty());

            try (Wire second = proxy.connect()) {
                assertServes(second, 1);
                assertServes(first, 2);
                first.close();
                assertServes(second, 2);
                assertThat(drain).isNotDone();
            }

            assertEnds(drain);
        }
    }

    @Test
    void a_sidecar_without_clients_stops_at_once() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            assertEnds(drainSidecar(proxy, NEVER));
        }
    }

    @Test
    void a_sidecar_closes_the_connections_that_are_left_at_its_deadline() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            assertServes(client, 1);

            CompletableFuture<Void> drain = drainSidecar(proxy, Duration.ofMillis(100));

            assertClosedGracefully(client);
            client.close();
            assertEnds(drain);
        }
    }

    @Test
    void connections_are_closed_gracefully_after_the_shutdown_delay() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            assertServes(client, 1);

            CompletableFuture<Void> drain = drain(proxy, Duration.ofMillis(100), NEVER);

            assertClosedGracefully(client);
            client.close();
            assertEnds(drain);
        }
    }

    @Test
    void a_client_that_waits_for_a_broker_connection_is_closed() throws Exception {
        try (FullBacklog broker = FullBacklog.open();
                TestProxy proxy = TestProxy.of(List.of(broker.address()), Feature.NONE);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            await().until(() -> proxy.server().sessionCount() == 1);
            CompletableFuture<Void> drain = drain(proxy, NEVER);
            assertThat(client.ended()).isTrue();
            assertEnds(drain);
        }
    }
}
