package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.DirectMemory;
import dev.topoxy.core.session.Session;
import dev.topoxy.core.support.Frames;
import dev.topoxy.core.support.LogCapture;
import dev.topoxy.core.support.ScriptedBroker;
import dev.topoxy.core.support.TestProxy;
import dev.topoxy.core.support.TlsFixture;
import dev.topoxy.core.support.Wire;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
            await().until(() -> unsent(proxy) > 100_000);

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
            await().until(() -> unsent(proxy) > 100_000);

            new LoadShedding(proxy.server()::sessions, new DirectMemory(() -> 90, 100)).shed(1);

            await().atMost(Duration.ofSeconds(2)).until(() -> proxy.server().sessionCount() == 0);
        }
    }

    private static long unsent(TestProxy proxy) throws Exception {
        long unsent = 0;
        for (var session : proxy.server().sessions()) {
            unsent += session.eventLoop().submit(session::unsentBytes).get(5, TimeUnit.SECONDS);
        }
        return unsent;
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
            // Reading from a broker pauses above this size, so it no longer changes.
            await().until(() -> unsentByEventLoop(proxy).values().stream()
                    .anyMatch(unsent -> unsent.size() == 2 && unsent.stream().allMatch(bytes -> bytes > 6 << 16)));
            shedding.shed(unsent(proxy) - 1);
            await().until(() -> proxy.server().sessionCount() == 1);
            second.send(Frames.opaqueRequest(API, 0, 2, 1));
            assertThat(second.read()).isEqualTo(Frames.opaqueResponse(2, BODY));
        }
    }

    private static Map<EventLoop, List<Long>> unsentByEventLoop(TestProxy proxy) throws Exception {
        Map<EventLoop, List<Long>> unsent = new HashMap<>();
        for (Session session : proxy.server().sessions()) {
            unsent.computeIfAbsent(session.eventLoop(), loop -> new ArrayList<>())
                    .add(session.eventLoop().submit(session::unsentBytes).get(5, TimeUnit.SECONDS));
        }
        return unsent;
    }
}
