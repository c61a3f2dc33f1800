package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.DirectMemory;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.TlsFixture;
import dev.topoxy.core.testkit.Wire;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LoadSheddingTest {

    private static final int API = Frames.UNKNOWN_API;

    /** More bytes than the buffers of the sockets can hold. */
    private static final int LARGE = 50_000_000;

    private static final int BODY = 5;

    @Test
    void the_slowest_reader_is_closed_with_a_warning_and_other_clients_are_not_affected() throws Exception {
        try (LogCapture log = LogCapture.of(LoadShedding.class);
                ScriptedBroker broker = ScriptedBroker.responding(request ->
                        Frames.opaqueResponse(request.correlationId(), request.version() == 1 ? LARGE : BODY));
                TestProxy proxy = TestProxy.of(broker);
                Wire quick = proxy.connect();
                Wire slow = proxy.connect()) {
            LoadShedding shedding = new LoadShedding(proxy.server()::sessions, new DirectMemory(() -> 90, 100));
            quick.send(Frames.opaqueRequest(API, 0, 1, 1)).read();
            slow.send(Frames.opaqueRequest(API, 1, 1, 1));
            awaitStalled(proxy, 1);

            shedding.shed(1);

            await().until(() -> proxy.server().sessionCount() == 1);
            quick.send(Frames.opaqueRequest(API, 0, 2, 1));
            assertThat(quick.read()).isEqualTo(Frames.opaqueResponse(2, BODY));
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains("Closed the 1 slowest readers", "Raise -XX:MaxDirectMemorySize");
        }
    }

    /** If the memory were not released at once, the next check would close other clients, too. */
    @Test
    void a_slow_tls_client_is_closed_before_it_has_read_its_data(@TempDir Path directory) throws Exception {
        TlsFixture fixture = new TlsFixture(directory);
        try (ScriptedBroker broker =
                        ScriptedBroker.responding(request -> Frames.opaqueResponse(request.correlationId(), LARGE));
                TestProxy proxy = TestProxy.withTls(broker, fixture);
                Wire slow = new Wire(TlsFixture.connect(fixture.context(), proxy.port(), ""))) {
            slow.send(Frames.opaqueRequest(API, 0, 1, 1));
            awaitStalled(proxy, 1);
            EventLoop eventLoop = proxy.server().sessions().get(0).eventLoop();

            new LoadShedding(proxy.server()::sessions, new DirectMemory(() -> 90, 100)).shed(1);

            // One task finds the slowest reader, and a second one closes it.
            eventLoop.submit(() -> {}).sync();
            assertThat(eventLoop.submit(proxy.server()::sessionCount).get()).isZero();
        }
    }

    @Test
    void slow_readers_are_closed_until_enough_memory_is_free_even_if_they_share_an_event_loop() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(request ->
                        Frames.opaqueResponse(request.correlationId(), request.version() == 1 ? LARGE : BODY));
                TestProxy proxy = TestProxy.withEventLoops(2, broker);
                Wire first = proxy.connect();
                Wire second = proxy.connect();
                Wire third = proxy.connect()) {
            LoadShedding shedding = new LoadShedding(proxy.server()::sessions, new DirectMemory(() -> 90, 100));
            second.send(Frames.opaqueRequest(API, 0, 1, 1)).read();
            // Connections are assigned to the event loops in turn.
            first.send(Frames.opaqueRequest(API, 1, 1, 1));
            third.send(Frames.opaqueRequest(API, 1, 1, 1));
            Map<Session, Long> unsent = awaitStalled(proxy, 2);
            assertThat(unsent.keySet().stream().map(Session::eventLoop).distinct())
                    .hasSize(1);

            shedding.shed(Collections.max(unsent.values()) + 1);

            await().until(() -> proxy.server().sessionCount() == 1);
            second.send(Frames.opaqueRequest(API, 0, 2, 1));
            assertThat(second.read()).isEqualTo(Frames.opaqueResponse(2, BODY));
        }
    }

    /**
     * Waits until the sockets of the slow readers take no more data, and returns their unsent bytes. The amount depends
     * on how the kernel has divided the last reads and writes.
     */
    private static Map<Session, Long> awaitStalled(TestProxy proxy, int slowReaders) {
        AtomicReference<Map<Session, Long>> previous = new AtomicReference<>(Map.of());
        return await().during(Duration.ofMillis(300))
                .until(
                        () -> unsentBytes(proxy),
                        unsent -> unsent.equals(previous.getAndSet(unsent)) && unsent.size() == slowReaders);
    }

    private static Map<Session, Long> unsentBytes(TestProxy proxy) throws Exception {
        Map<Session, Long> unsent = new HashMap<>();
        for (Session session : proxy.server().sessions()) {
            long bytes = session.eventLoop().submit(session::unsentBytes).get();
            if (bytes > 100_000) {
                unsent.put(session, bytes);
            }
        }
        return unsent;
    }
}
