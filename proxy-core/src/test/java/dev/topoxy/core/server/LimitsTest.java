package dev.topoxy.core.server;

import static dev.topoxy.core.testkit.RelayAssertions.assertServes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.MemoryPeak;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestFilter;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the limits for clients, with raw clients and a scripted broker. */
@Tag("long")
class LimitsTest {

    private static final int API = Frames.UNKNOWN_API;
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final int BUDGET = 64 << 20;

    private static byte[] echo(Request request) {
        return Frames.opaqueResponse(request.correlationId(), 5);
    }

    private static ClientLimits connections(int max, int perIp) {
        return new ClientLimits(TestProxy.MAX_REQUEST_BYTES, max, perIp, BUDGET, 1000, LONG, Duration.ZERO);
    }

    private static Wire from(String address, int port) throws IOException {
        return Wire.from(InetAddress.getByName(address), port);
    }

    @Test
    void a_connection_above_the_limit_is_closed_with_a_warning() throws Exception {
        try (LogCapture log = LogCapture.of(ClusterProxy.class);
                ScriptedBroker broker = ScriptedBroker.responding(LimitsTest::echo);
                TestProxy proxy = TestProxy.limited(broker, connections(2, 0))) {
            try (Wire first = proxy.connect();
                    Wire second = proxy.connect()) {
                assertServes(first, 1);
                assertServes(second, 2);
                try (Wire third = proxy.connect();
                        Wire fourth = proxy.connect()) {
                    assertThat(third.ended()).isTrue();
                    assertThat(fourth.ended()).isTrue();
                }
                assertServes(first, 3);
            }
            await().until(() -> proxy.server().sessionCount() == 0);
            try (Wire again = proxy.connect()) {
                assertServes(again, 4);
            }
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("a connection from /127.0.0.1:", " because limits.max.connections of 2 is reached");
        }
    }

    @Test
    void the_limit_per_address_does_not_affect_other_addresses() throws Exception {
        try (LogCapture log = LogCapture.of(ClusterProxy.class);
                ScriptedBroker broker = ScriptedBroker.responding(LimitsTest::echo);
                TestProxy proxy = TestProxy.limited(broker, connections(0, 1));
                Wire first = from("127.0.0.1", proxy.port());
                Wire second = from("127.0.0.1", proxy.port());
                Wire other = from("127.0.0.2", proxy.port())) {
            assertServes(first, 1);
            assertThat(second.ended()).isTrue();
            assertServes(other, 2);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("limits.max.connections.per.ip of 1 is reached");
        }
    }

    @Test
    void the_proxy_stops_reading_when_a_client_has_too_many_pending_requests() throws Exception {
        for (int max : new int[] {1, 7}) {
            int count = 500;
            AtomicInteger received = new AtomicInteger();
            CountDownLatch mayRespond = new CountDownLatch(1);
            try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                        List<Request> pending = new ArrayList<>();
                        for (int i = 0; i < max; i++) {
                            pending.add(new Request(c.read()));
                            received.incrementAndGet();
                        }
                        mayRespond.await();
                        for (Request request : pending) {
                            c.send(echo(request));
                        }
                        for (int i = max; i < count; i++) {
                            c.send(echo(new Request(c.read())));
                        }
                        c.ended();
                    });
                    TestProxy proxy = TestProxy.limited(
                            broker,
                            new ClientLimits(TestProxy.MAX_REQUEST_BYTES, 0, 0, BUDGET, max, LONG, Duration.ZERO));
                    Wire client = proxy.connect()) {
                byte[][] requests = new byte[count][];
                for (int i = 0; i < count; i++) {
                    requests[i] = Frames.opaqueRequest(API, 0, i, 3);
                }
                client.send(Frames.concat(requests));
                client.shutdownOutput();
                await().until(() -> received.get() == max);
                mayRespond.countDown();
                for (int i = 0; i < count; i++) {
                    assertThat(Frames.correlationId(client.read())).isEqualTo(i);
                }
                assertThat(client.ended()).isTrue();
            }
        }
    }

    @Test
    void a_client_that_stops_in_the_middle_of_a_request_is_closed_with_a_warning() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                ScriptedBroker broker = ScriptedBroker.responding(LimitsTest::echo);
                TestProxy proxy = TestProxy.limited(
                        broker,
                        new ClientLimits(
                                TestProxy.MAX_REQUEST_BYTES,
                                0,
                                0,
                                BUDGET,
                                1000,
                                Duration.ofMillis(200),
                                Duration.ZERO));
                Wire client = proxy.connect()) {
            client.send(Arrays.copyOf(Frames.opaqueRequest(API, 0, 1, 100), 50));
            assertThat(client.ended()).isTrue();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("the client sent nothing for 200 ms in the middle of a request");
            await().until(() -> broker.open() == 0);
        }
    }

    @Test
    void idle_connections_are_closed_unless_they_wait_for_a_response() throws Exception {
        CountDownLatch idleClosed = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    Request request = new Request(c.read());
                    if (request.correlationId() == 2) {
                        idleClosed.await();
                    }
                    c.send(echo(request));
                    c.ended();
                });
                TestProxy proxy = TestProxy.limited(
                        broker,
                        new ClientLimits(
                                TestProxy.MAX_REQUEST_BYTES, 0, 0, BUDGET, 1000, LONG, Duration.ofSeconds(2)));
                Wire waiting = proxy.connect()) {
            waiting.send(Frames.opaqueRequest(API, 0, 2, 1));
            try (Wire neverUsed = proxy.connect();
                    Wire used = proxy.connect()) {
                assertServes(used, 1);
                assertThat(neverUsed.ended()).isTrue();
                assertThat(used.ended()).isTrue();
            }
            idleClosed.countDown();
            assertThat(Frames.correlationId(waiting.read())).isEqualTo(2);
        }
    }

    private static final int VERSION = 4;

    /** Returns a request that takes many reads to receive, but little memory when it is decoded. */
    private static byte[] largeHeartbeat(int correlationId, int bytes) {
        byte[] padding = new byte[bytes];
        Arrays.fill(padding, (byte) 'x');
        HeartbeatRequestData heartbeat =
                new HeartbeatRequestData().setGroupId("g").setMemberId("m");
        heartbeat.unknownTaggedFields().add(new RawTaggedField(1000, padding));
        return Frames.request(VERSION, correlationId, heartbeat);
    }

    private static TestFilter<HeartbeatRequestData, HeartbeatResponseData> respondingFilter() {
        return new TestFilter<>(
                ApiKeys.HEARTBEAT, (request, call) -> CompletableFuture.completedFuture(new HeartbeatResponseData()));
    }

    @Test
    void many_incomplete_requests_use_limited_memory_and_are_all_completed() throws Exception {
        int clients = 24;
        int size = 1 << 20;
        MemoryPeak peak = MemoryPeak.begin();
        try (LogCapture log = LogCapture.of(Class.forName(
                        "dev.topoxy.core.session.RequestReader",
                        false,
                        getClass().getClassLoader()));
                ScriptedBroker broker = ScriptedBroker.responding(LimitsTest::echo);
                TestProxy proxy = TestProxy.limited(
                        broker,
                        new ClientLimits(TestProxy.MAX_REQUEST_BYTES, 0, 0, 2 << 20, 1000, LONG, Duration.ZERO),
                        respondingFilter())) {
            List<Wire> wires = new ArrayList<>();
            List<CompletableFuture<Void>> sending = new ArrayList<>();
            byte[] request = largeHeartbeat(1, size);
            for (int i = 0; i < clients; i++) {
                Wire wire = proxy.connect();
                wires.add(wire);
                assertServes(wire, 0);
            }
            for (Wire wire : wires) {
                // All clients begin a request before the first one completes it.
                wire.send(Arrays.copyOf(request, 100_000));
            }
            await().until(() -> log.lines().size() == 1);
            for (Wire wire : wires) {
                sending.add(CompletableFuture.runAsync(() -> {
                    try {
                        wire.send(Arrays.copyOfRange(request, 100_000, request.length));
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                }));
            }
            for (Wire wire : wires) {
                peak.sample();
                assertThat(Frames.correlationId(wire.read())).isEqualTo(1);
                wire.close();
            }
            CompletableFuture.allOf(sending.toArray(CompletableFuture[]::new)).join();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains("Raise limits.queued.max.request.bytes");
            assertThat(peak.growth()).isLessThan(16L << 20);
        }
    }

    @Test
    void a_client_that_sends_slowly_cannot_block_the_memory_for_other_clients() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(LimitsTest::echo);
                TestProxy proxy = TestProxy.limited(
                        broker,
                        new ClientLimits(
                                TestProxy.MAX_REQUEST_BYTES, 0, 0, 1, 1000, Duration.ofSeconds(2), Duration.ZERO),
                        respondingFilter());
                Wire slow = proxy.connect();
                Wire normal = proxy.connect()) {
            byte[] request = largeHeartbeat(1, 300_000);
            slow.send(Arrays.copyOf(request, 10_000));
            await().until(() -> proxy.server().aggregationBudget().used() > 0);
            CompletableFuture<Void> trickle = CompletableFuture.runAsync(() -> {
                try {
                    for (int at = 10_000; at < request.length; at++) {
                        slow.send(new byte[] {request[at]});
                        Thread.sleep(10);
                    }
                } catch (IOException | InterruptedException e) {
                    // The proxy has closed the connection, as expected.
                }
            });
            normal.send(request);
            assertThat(Frames.correlationId(normal.read())).isEqualTo(1);
            assertThat(slow.ended()).isTrue();
            trickle.join();
        }
    }

    @Test
    void a_port_check_does_not_open_a_broker_connection() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(LimitsTest::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            for (int i = 0; i < 50; i++) {
                proxy.connect().close();
            }
            try (Wire client = proxy.connect()) {
                assertServes(client, 1);
            }
            assertThat(broker.accepted()).isEqualTo(1);
        }
    }
}
