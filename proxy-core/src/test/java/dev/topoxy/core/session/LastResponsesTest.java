package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.server.DrainSettings;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.MemoryPeak;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestFilter;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.TlsFixture;
import dev.topoxy.core.testkit.Wire;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every response that the proxy has received reaches a client that still reads, regardless of how the connection ends.
 * If a response to a Produce request were lost, the producer would send records again that are already stored.
 */
@Tag("long")
class LastResponsesTest {

    private static final int API = Frames.UNKNOWN_API;
    private static final int REQUESTS = 3000;
    private static final int BODY = 10_000;

    /** Counts bytes from the broker, and detects when the proxy stops reading because the client is slow. */
    private static final class Received implements RelayListener {
        private final AtomicLong bytes = new AtomicLong();
        private final CountDownLatch clientFull = new CountDownLatch(1);

        @Override
        public void received(Side side, long count) {
            if (side == Side.BROKER) {
                bytes.addAndGet(count);
            }
        }

        @Override
        public void readingPaused(Side side, PauseReason reason) {
            if (side == Side.BROKER && reason == PauseReason.OTHER_SIDE_FULL) {
                clientFull.countDown();
            }
        }

        long wholeResponses() {
            return bytes.get() / (8 + BODY);
        }
    }

    private final Received received = new Received();

    private static void respond(Wire connection) throws Exception {
        for (Optional<byte[]> next = connection.next(); next.isPresent(); next = connection.next()) {
            connection.send(Frames.opaqueResponse(new Request(next.get()).correlationId(), BODY));
        }
    }

    private static void sendAll(Wire client) throws Exception {
        byte[][] requests = new byte[REQUESTS][];
        Arrays.setAll(requests, i -> Frames.opaqueRequest(API, 0, i, 1));
        client.send(Frames.concat(requests));
    }

    private static long countResponses(Wire client) throws Exception {
        long count = 0;
        try {
            for (Optional<byte[]> next = client.next(); next.isPresent(); next = client.next()) {
                assertThat(Frames.correlationId(next.get())).isEqualTo((int) count);
                count++;
            }
        } catch (EOFException e) {
            // The last response is incomplete.
        }
        return count;
    }

    @Test
    void a_slow_client_receives_all_responses_sent_before_the_broker_reset_the_connection() throws Exception {
        CountDownLatch reset = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    Thread responder = new Thread(() -> {
                        try {
                            respond(c);
                        } catch (Exception e) {
                            // The connection is reset below.
                        }
                    });
                    responder.start();
                    reset.await();
                    c.reset();
                    responder.join();
                });
                TestProxy proxy = TestProxy.of(List.of(broker.address()), Feature.NONE, received);
                Wire client = proxy.connect()) {
            sendAll(client);
            received.clientFull.await();
            long before = received.wholeResponses();
            reset.countDown();
            await().until(() -> broker.open() == 0);
            assertThat(countResponses(client)).isGreaterThanOrEqualTo(before);
        }
    }

    @Test
    void a_slow_client_receives_all_responses_sent_before_the_shutdown_deadline() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.withScript(LastResponsesTest::respond);
                TestProxy proxy = TestProxy.of(List.of(broker.address()), Feature.NONE, received);
                Wire client = proxy.connect()) {
            sendAll(client);
            received.clientFull.await();
            // The proxy no longer reads these requests. Closing a socket with unread bytes would reset the connection.
            client.send(Frames.opaqueRequest(API, 0, REQUESTS, 100_000));
            CompletableFuture<Void> drain = CompletableFuture.runAsync(() -> {
                try {
                    proxy.server().drain(new DrainSettings(Duration.ZERO, Duration.ofMillis(100)));
                    proxy.server().close();
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            });
            await().until(() -> broker.open() == 0);
            long before = received.wholeResponses();
            assertThat(countResponses(client)).isGreaterThanOrEqualTo(before);
            client.close();
            drain.join();
        }
    }

    @Test
    void a_client_that_keeps_sending_receives_a_response_sent_before_a_reset() throws Exception {
        for (int i = 0; i < 300; i++) {
            try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                        Request first = new Request(c.read());
                        c.read();
                        c.send(Frames.opaqueResponse(first.correlationId(), 5));
                        // Closing a socket with unread bytes resets the connection.
                    });
                    TestProxy proxy = TestProxy.of(broker);
                    Wire client = proxy.connect()) {
                client.send(Frames.opaqueRequest(API, 0, 0, 1), Frames.opaqueRequest(API, 0, 1, 1));
                Thread sending = new Thread(() -> {
                    try {
                        for (int id = 2; id < 2000; id++) {
                            client.send(Frames.opaqueRequest(API, 0, id, 1000));
                        }
                    } catch (IOException e) {
                        // The connection was closed.
                    }
                });
                sending.start();
                assertThat(countResponses(client)).as("run %d", i).isEqualTo(1);
                client.close();
                sending.join();
            }
        }
    }

    @Test
    void a_tls_client_that_keeps_sending_does_not_get_a_reset(@TempDir Path directory) throws Exception {
        TlsFixture fixture = new TlsFixture(directory);
        try (ScriptedBroker broker = ScriptedBroker.withScript(
                        c -> c.send(Frames.opaqueResponse(new Request(c.read()).correlationId(), 5)));
                TestProxy proxy = TestProxy.withTls(broker, fixture);
                Wire client = new Wire(TlsFixture.connect(fixture.context(), proxy.port(), ""))) {
            client.send(Frames.opaqueRequest(API, 0, 0, 1));
            await().until(() -> broker.accepted() == 1 && broker.open() == 0);
            client.send(Frames.opaqueRequest(API, 0, 1, 20_000_000));
            assertThat(countResponses(client)).isEqualTo(1);
        }
    }

    @Test
    void bytes_after_the_end_of_a_tls_session_use_no_memory(@TempDir Path directory) throws Exception {
        TlsFixture fixture = new TlsFixture(directory);
        try (ScriptedBroker broker = ScriptedBroker.withScript(
                        c -> c.send(Frames.opaqueResponse(new Request(c.read()).correlationId(), 5)));
                TestProxy proxy = TestProxy.withTls(broker, fixture);
                Wire plain = proxy.connect()) {
            SSLSocketFactory tls = fixture.context().getSocketFactory();
            Wire client = new Wire(tls.createSocket(plain.socket(), "proxy", proxy.port(), false));
            client.send(Frames.opaqueRequest(API, 0, 0, 1));
            assertThat(countResponses(client)).isEqualTo(1);
            client.shutdownOutput();
            MemoryPeak peak = MemoryPeak.begin();
            for (int i = 0; i < 400; i++) {
                plain.send(new byte[100_000]);
                peak.sample();
            }
            assertThat(peak.growth()).isLessThan(8L << 20);
        }
    }

    @Test
    void a_response_queued_behind_a_slow_plugin_is_not_lost_when_the_broker_disconnects() throws Exception {
        CompletableFuture<HeartbeatResponseData> plugin = new CompletableFuture<>();
        TestFilter<HeartbeatRequestData, HeartbeatResponseData> slow =
                new TestFilter<>(ApiKeys.HEARTBEAT, (request, call) -> plugin);
        try (ScriptedBroker broker = ScriptedBroker.withScript(
                        c -> c.send(Frames.opaqueResponse(new Request(c.read()).correlationId(), 5)));
                TestProxy proxy = TestProxy.of(broker, slow);
                Wire client = proxy.connect()) {
            client.send(
                    Frames.request(
                            4, 0, new HeartbeatRequestData().setGroupId("g").setMemberId("m")),
                    Frames.opaqueRequest(API, 0, 1, 1));
            await().until(() -> broker.accepted() == 1 && broker.open() == 0);
            plugin.complete(new HeartbeatResponseData());
            assertThat(countResponses(client)).isEqualTo(2);
        }
    }
}
