package dev.topoxy.core.session;

import static dev.topoxy.core.testkit.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a client that keeps the garbage collector busy does not delay other clients. */
@Tag("long")
class ThrottledRequestsTest extends AbstractFilteredRelayTest {

    /** The size of a request for which a throttled client waits almost a minute, if all of its bytes are zero. */
    private static final int COSTLY_BYTES = 500_000;

    private final Throttle throttle = TestProxy.HEAP.requests().throttle();
    private final List<String> handled = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopThrottling() {
        throttle.setMaxPausePerMinute(Duration.ZERO);
    }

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
                TestProxy.MAX_REQUEST_BYTES, 0, 0, queuedBytes, 1000, Duration.ofMinutes(1), Duration.ZERO);
        throttle.setMaxPausePerMinute(Duration.ofMillis(1));
        TestProxy proxy = TestProxy.limited(broker, limits, heartbeats((request, call) -> record(request)));
        await().until(() -> {
            System.gc();
            return !throttle.tryAcquire("another client", Long.MAX_VALUE);
        });
        return proxy;
    }

    private CompletableFuture<HeartbeatResponseData> record(HeartbeatRequestData request) {
        handled.add(request.groupId());
        return CompletableFuture.completedFuture(new HeartbeatResponseData());
    }

    /** Connects a client that has used up its tokens. */
    private Wire connectThrottled(TestProxy proxy, String from) throws IOException {
        InetAddress address = InetAddress.getByName(from);
        Wire client = Wire.from(address, proxy.port());
        client.send(opaque(0)).read();
        assertThat(throttle.tryAcquire(KafkaPrincipal.ANONYMOUS, address, Long.MAX_VALUE))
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
                stopThrottling();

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
            throttled.send(heartbeat("throttled", COSTLY_BYTES, 0));
            await().until(() -> !log.lines().isEmpty());

            other.send(heartbeat("other", 300_000, 'x')).read();

            assertThat(throttled.ended()).isTrue();
            assertThat(handled).containsExactly("other");
        }
    }
}
