package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.ConnectionMemory;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a proxy whose heap share for connections is almost full. */
class ConnectionMemoryTest {

    private static final HeapShare SHARE = TestProxy.HEAP.connections();

    private long taken;

    private void leaveRoomFor(int connections) {
        await().until(() -> SHARE.used() == 0);
        taken = SHARE.capacity() - (long) connections * ConnectionMemory.BYTES_PER_CONNECTION;
        assertThat(SHARE.tryAcquireQuietly(taken)).isTrue();
    }

    @AfterEach
    void assertAllMemoryIsReleased() {
        SHARE.release(taken);
        await().until(() -> SHARE.used() == 0);
    }

    private static byte[] echo(Request request) {
        return Frames.opaqueResponse(request.correlationId(), 5);
    }

    private static byte[] requests(int count) {
        return Frames.concat(IntStream.range(0, count)
                .mapToObj(i -> Frames.opaqueRequest(Frames.UNKNOWN_API, 0, i, 3))
                .toArray(byte[][]::new));
    }

    private static void assertServes(Wire client) throws IOException {
        assertThat(Frames.correlationId(client.send(requests(1)).read())).isZero();
    }

    @Test
    void a_new_connection_is_closed_and_the_others_continue() throws Exception {
        leaveRoomFor(2);
        long rejections = SHARE.rejections();
        try (ScriptedBroker broker = ScriptedBroker.responding(ConnectionMemoryTest::echo);
                TestProxy proxy = TestProxy.of(broker);
                Wire first = proxy.connect()) {
            try (Wire second = proxy.connect()) {
                assertServes(first);
                assertServes(second);
                try (Wire third = proxy.connect()) {
                    assertThat(third.ended()).isTrue();
                }
                assertServes(first);
                assertServes(second);
                assertThat(SHARE.rejections()).isEqualTo(rejections + 1);
            }
            await().until(() -> SHARE.used() < SHARE.capacity());
            try (Wire again = proxy.connect()) {
                assertServes(again);
            }
        }
    }

    @Test
    void a_new_connection_replaces_the_oldest_one_that_the_broker_has_not_accepted() throws Exception {
        leaveRoomFor(3);
        try (ScriptedBroker broker = ScriptedBroker.responding(ConnectionMemoryTest::echo);
                TestProxy proxy = TestProxy.of(broker);
                Wire accepted = proxy.connect()) {
            assertServes(accepted);
            try (Wire olderSilent = proxy.connect();
                    Wire newerSilent = proxy.connect();
                    Wire latest = proxy.connect()) {
                assertServes(latest);
                assertThat(olderSilent.ended()).isTrue();
                assertServes(newerSilent);
                assertServes(accepted);
            }
        }
    }

    @Test
    void a_client_with_many_requests_gets_all_responses_although_only_a_few_may_be_pending() throws Exception {
        leaveRoomFor(1);
        int count = 500;
        try (ScriptedBroker broker = ScriptedBroker.responding(ConnectionMemoryTest::echo);
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(requests(count)).shutdownOutput();
            for (int i = 0; i < count; i++) {
                assertThat(Frames.correlationId(client.read())).isEqualTo(i);
            }
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void pending_requests_use_the_share_until_their_responses_are_sent() throws Exception {
        leaveRoomFor((int) (SHARE.capacity() / ConnectionMemory.BYTES_PER_CONNECTION));
        int count = 900;
        CountDownLatch received = new CountDownLatch(1);
        CountDownLatch mayRespond = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(connection -> {
                    List<Request> pending = new ArrayList<>();
                    while (pending.size() < count) {
                        pending.add(new Request(connection.read()));
                    }
                    received.countDown();
                    mayRespond.await();
                    for (Request request : pending) {
                        connection.send(echo(request));
                    }
                    connection.ended();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(requests(count));
            await().until(() -> received.getCount() == 0);
            assertThat(SHARE.used() - taken).isGreaterThan(200L * count);

            mayRespond.countDown();
            for (int i = 0; i < count; i++) {
                client.read();
            }
            await().until(() -> SHARE.used() - taken < 50L * count);
        }
    }
}
