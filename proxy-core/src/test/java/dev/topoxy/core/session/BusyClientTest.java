package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Test;

/** Tests that a client whose requests keep a filter busy does not delay other clients. */
class BusyClientTest extends AbstractFilteredRelayTest {

    private final List<String> handled = new CopyOnWriteArrayList<>();

    private static byte[] heartbeat(String group, int paddingBytes, int padding) {
        byte[] bytes = new byte[paddingBytes];
        Arrays.fill(bytes, (byte) padding);
        HeartbeatRequestData heartbeat = new HeartbeatRequestData().setGroupId(group);
        heartbeat.unknownTaggedFields().add(new RawTaggedField(1000, bytes));
        return Frames.request(VERSION, 1, heartbeat);
    }

    private CompletableFuture<HeartbeatResponseData> record(HeartbeatRequestData request) {
        handled.add(request.groupId());
        return CompletableFuture.completedFuture(new HeartbeatResponseData());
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
