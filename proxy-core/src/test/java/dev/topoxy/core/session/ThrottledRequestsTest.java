package dev.topoxy.core.session;

import static dev.topoxy.core.support.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.core.support.Frames;
import dev.topoxy.core.support.LogCapture;
import dev.topoxy.core.support.ScriptedBroker;
import dev.topoxy.core.support.TestProxy;
import dev.topoxy.core.support.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** Tests that a client whose requests keep a filter busy does not delay other clients. */
class ThrottledRequestsTest extends AbstractFilteredRelayTest {

    /** The size of a request that needs a fifth of a client's tokens, if all of its bytes are zero. */
    private static final int COSTLY_BYTES =
            (int) (HeapShare.of(HeapOwner.REQUESTS).capacity() / 5 / 104);

    private final List<String> handled = new CopyOnWriteArrayList<>();

    private static byte[] heartbeat(String group, int paddingBytes, int padding) {
        byte[] bytes = new byte[paddingBytes];
        Arrays.fill(bytes, (byte) padding);
        HeartbeatRequestData heartbeat = new HeartbeatRequestData().setGroupId(group);
        heartbeat.unknownTaggedFields().add(new RawTaggedField(1000, bytes));
        return Frames.request(VERSION, 1, heartbeat);
    }

    /** Starts a proxy that tolerates almost no pauses, and causes some. */
    private TestProxy throttlingProxy(ScriptedBroker broker, int queuedBytes) throws IOException {
        ClientLimits limits = new ClientLimits(
                TestProxy.MAX_REQUEST_BYTES,
                0,
                0,
                queuedBytes,
                1000,
                Duration.ofMinutes(1),
                Duration.ZERO,
                Duration.ofMillis(1));
        TestProxy proxy = TestProxy.limited(broker, limits, heartbeats((request, call) -> record(request)));
        await().until(() -> {
            System.gc();
            return Throttle.ofJvm().isActive();
        });
        return proxy;
    }

    private CompletableFuture<HeartbeatResponseData> record(HeartbeatRequestData request) {
        handled.add(request.groupId());
        return CompletableFuture.completedFuture(new HeartbeatResponseData());
    }

    /** Connects a client that has used up its tokens. */
    private static Wire connectThrottled(TestProxy proxy, String from) throws IOException {
        InetAddress address = InetAddress.getByName(from);
        Wire client = new Wire(new Socket(InetAddress.getLoopbackAddress(), proxy.port(), address, 0));
        client.send(opaque(0)).read();
        assertThat(Throttle.ofJvm().tryAcquire(KafkaPrincipal.ANONYMOUS, address, Long.MAX_VALUE))
                .isTrue();
        return client;
    }

    @Test
    void the_request_of_a_throttled_client_is_handled_after_a_later_one_of_another_client() throws Exception {
        try (LogCapture log = LogCapture.of(Throttle.class);
                ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = throttlingProxy(broker, 64 << 20)) {
            try (Wire throttled = connectThrottled(proxy, "127.0.0.2");
                    Wire other = proxy.connect()) {
                other.send(opaque(0)).read();
                throttled.send(heartbeat("throttled", COSTLY_BYTES, 0), opaque(2));
                await().until(() -> !log.lines().isEmpty());

                other.send(heartbeat("other", COSTLY_BYTES, 0)).read();

                assertThat(errorOf(throttled.read())).isZero();
                assertThat(Frames.correlationId(throttled.read())).isEqualTo(2);
                assertThat(handled).containsExactly("other", "throttled");
            }
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_throttled_client_is_disconnected_if_others_need_the_memory_of_its_request() throws Exception {
        try (LogCapture log = LogCapture.of(Throttle.class);
                ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = throttlingProxy(broker, 1);
                Wire throttled = connectThrottled(proxy, "127.0.0.3");
                Wire other = proxy.connect()) {
            throttled.send(heartbeat("throttled", 4 * COSTLY_BYTES, 0));
            await().until(() -> !log.lines().isEmpty());

            other.send(heartbeat("other", 300_000, 'x')).read();

            assertThat(throttled.ended()).isTrue();
            assertThat(handled).containsExactly("other");
        }
    }

    @Test
    void a_burst_of_small_requests_does_not_delay_another_client_until_its_end() throws Exception {
        int count = 1_000;
        byte[] burst = Frames.concat(IntStream.range(0, count)
                .mapToObj(i -> heartbeat("burst", 0, 0))
                .toArray(byte[][]::new));
        CompletableFuture<Void> bothSent = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> {
                    CompletableFuture<HeartbeatResponseData> response = record(request);
                    bothSent.join();
                    return response;
                }));
                Wire busy = proxy.connect();
                Wire other = proxy.connect()) {
            // A large request enlarges the read buffer, so that one read returns the whole burst.
            busy.send(Frames.opaqueRequest(API, 0, 0, 2_000_000)).read();
            other.send(opaque(0)).read();
            busy.send(burst);
            await().until(() -> !handled.isEmpty());
            other.send(heartbeat("other", 0, 0));
            bothSent.complete(null);

            for (int i = 0; i < count; i++) {
                assertThat(errorOf(busy.read())).isZero();
            }
            assertThat(handled.indexOf("other")).isBetween(1, count / 10);
        }
    }
}
