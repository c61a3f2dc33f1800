package dev.topoxy.core.session;

import static dev.topoxy.core.testkit.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.MemoryPeak;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests requests without a filter, between a raw client and a scripted broker. */
class RelayTest {

    private static final int API = Frames.UNKNOWN_API;

    private static byte[] produce(int correlationId, short acks) {
        return Frames.request(9, correlationId, new ProduceRequestData().setAcks(acks));
    }

    @Test
    void requests_and_responses_of_an_unknown_api_are_forwarded_unchanged() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            try (Wire client = proxy.connect()) {
                for (int size : new int[] {0, 1, 100, 70_000, 3_000_000}) {
                    byte[] request = Frames.opaqueRequest(API, 7, size, size);
                    client.send(request);
                    assertThat(broker.received().frame()).isEqualTo(request);
                    assertThat(client.read()).isEqualTo(Frames.opaqueResponse(size, request.length));
                }
            }
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_large_request_is_forwarded_before_it_is_complete() throws Exception {
        CompletableFuture<byte[]> beginning = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    beginning.complete(c.readBytes(1012));
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            byte[] frame = Frames.opaqueRequest(API, 0, 1, 100_000);
            client.send(Arrays.copyOf(frame, 1012));
            assertThat(beginning.get(20, TimeUnit.SECONDS)).isEqualTo(Arrays.copyOf(frame, 1012));
        }
    }

    @Test
    void a_small_response_that_the_broker_never_ends_is_dropped_with_its_connection() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.read();
                    c.read();
                    c.send(Frames.opaqueResponse(1, 10), Arrays.copyOf(Frames.opaqueResponse(2, 1000), 500));
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1), Frames.opaqueRequest(API, 0, 2, 1));
            assertThat(client.read()).isEqualTo(Frames.opaqueResponse(1, 10));
            assertThat(client.ended()).isTrue();
            client.close();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void produce_requests_without_acks_do_not_delay_other_responses() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(
                        request -> request.apiKey() == API ? BrokerResponses.echo(request) : null);
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(
                    produce(1, (short) 0),
                    Frames.opaqueRequest(API, 0, 2, 5),
                    produce(3, (short) 0),
                    produce(4, (short) 0),
                    Frames.opaqueRequest(API, 0, 5, 5));
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
            assertThat(Frames.correlationId(client.read())).isEqualTo(5);
        }
    }

    @Test
    void no_produce_request_without_acks_is_lost_when_the_client_disconnects() throws Exception {
        byte[] record = Frames.request(9, 1, new ProduceRequestData().setAcks((short) 0));
        int count = 50_000;
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        CountDownLatch clientGone = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    clientGone.await();
                    int frames = 0;
                    for (Optional<byte[]> next = c.next(); next.isPresent(); next = c.next()) {
                        frames++;
                    }
                    counted.complete(frames);
                });
                TestProxy proxy = TestProxy.of(broker)) {
            try (Wire client = proxy.connect()) {
                byte[][] batch = new byte[1000][];
                Arrays.fill(batch, record);
                byte[] thousand = Frames.concat(batch);
                clientGone.countDown();
                for (int i = 0; i < count / 1000; i++) {
                    client.send(thousand);
                }
            }
            assertThat(counted.get(30, TimeUnit.SECONDS)).isEqualTo(count);
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_slow_broker_receives_all_requests_sent_before_the_client_disconnected() throws Exception {
        byte[] record = produce(1, (short) 0);
        int count = 20_000;
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        CountDownLatch clientGone = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withReceiveBuffer(4096, c -> {
                    clientGone.await();
                    int frames = 0;
                    for (Optional<byte[]> next = c.next(); next.isPresent(); next = c.next()) {
                        frames++;
                    }
                    counted.complete(frames);
                });
                TestProxy proxy = TestProxy.of(broker)) {
            try (Wire client = proxy.connect()) {
                byte[][] batch = new byte[count][];
                Arrays.fill(batch, record);
                client.send(Frames.concat(batch));
            }
            clientGone.countDown();
            assertThat(counted.get(30, TimeUnit.SECONDS)).isEqualTo(count);
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_request_is_forwarded_even_if_the_client_disconnects_before_the_broker_is_connected() throws Exception {
        byte[] record = produce(1, (short) 0);
        for (int i = 0; i < 50; i++) {
            CompletableFuture<byte[]> received = new CompletableFuture<>();
            try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                        c.next().ifPresent(received::complete);
                        c.ended();
                    });
                    TestProxy proxy = TestProxy.of(broker)) {
                proxy.connect().send(record).close();
                assertThat(received.get(20, TimeUnit.SECONDS)).isEqualTo(record);
                assertNothingLeft(proxy, broker);
            }
        }
    }

    @Test
    void clients_that_disconnect_immediately_leave_no_connections() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            for (int i = 0; i < 300; i++) {
                Wire client = proxy.connect();
                if (i % 3 == 0) {
                    client.reset();
                } else if (i % 3 == 1) {
                    client.close();
                } else {
                    client.send(new byte[] {0, 0, 0}).close();
                }
            }
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_half_closed_client_receives_its_responses() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    Request first = new Request(c.read());
                    assertThat(c.ended()).isTrue();
                    ended.countDown();
                    c.send(BrokerResponses.echo(first));
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 10)).shutdownOutput();
            assertThat(ended.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(client.ended()).isTrue();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void the_client_receives_a_complete_large_response_before_the_close_of_the_broker() throws Exception {
        int size = 4_000_000;
        try (ScriptedBroker broker =
                        ScriptedBroker.withScript(c -> c.send(BrokerResponses.echo(new Request(c.read()))));
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, size));
            await().until(() -> broker.open() == 0);
            assertThat(client.read()).hasSize(8 + 12 + size);
            assertThat(client.ended()).isTrue();
            client.close();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void the_client_receives_the_start_of_a_large_response_before_the_close_of_the_broker() throws Exception {
        byte[] part = Arrays.copyOf(Frames.opaqueResponse(1, 100_000), 500);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.read();
                    c.send(part);
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            assertThat(client.readBytes(500)).isEqualTo(part);
            assertThat(client.ended()).isTrue();
            client.close();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    @Tag("long")
    void a_reset_by_the_broker_closes_the_client_connection() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.read();
                    c.reset();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 1));
            assertThat(client.ended()).isTrue();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_response_with_a_wrong_correlation_id_closes_the_connection_and_is_logged() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                ScriptedBroker broker =
                        ScriptedBroker.responding(request -> Frames.opaqueResponse(request.correlationId() + 1, 5));
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 41, 1));
            assertThat(client.ended()).isTrue();
            client.close();
            assertNothingLeft(proxy, broker);
            assertThat(log.lines()).anyMatch(line -> line.contains("correlation id 42, but 41 was expected"));
        }
    }

    @Test
    void a_response_without_a_request_closes_the_connection() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.send(Frames.opaqueResponse(9, 5));
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(new byte[] {0});
            assertThat(client.ended()).isTrue();
            client.close();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void an_invalid_frame_size_closes_the_connection_and_is_logged() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            for (int size : new int[] {-1, 0, 7, TestProxy.MAX_REQUEST_BYTES + 1, Integer.MAX_VALUE}) {
                byte[] frame = Frames.opaqueRequest(API, 0, 1, 100);
                ByteBuffer.wrap(frame).putInt(size);
                try (Wire client = proxy.connect()) {
                    client.send(frame);
                    assertThat(client.ended()).isTrue();
                }
            }
            assertNothingLeft(proxy, broker);
            assertThat(log.lines()).anyMatch(line -> line.contains("frame size -1 is too small"));
        }
    }

    @Test
    void a_request_is_rejected_if_the_addresses_in_its_response_could_not_be_rewritten() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(BrokerResponses::echo);
                TestProxy proxy = TestProxy.of(broker)) {
            for (int version : new int[] {-1, 14, 99}) {
                try (Wire client = proxy.connect()) {
                    client.send(Frames.opaqueRequest(3, version, 1, 20));
                    assertThat(client.ended()).isTrue();
                }
            }
            assertNothingLeft(proxy, broker);
            try (Wire client = proxy.connect()) {
                client.send(Frames.opaqueRequest(API, 0, 77, 0));
                assertThat(broker.received().correlationId()).isEqualTo(77);
            }
        }
    }

    @Test
    void a_large_request_is_streamed_with_little_memory() throws Exception {
        int size = 100_000_000;
        CompletableFuture<Long> received = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    received.complete(countBytes(c, 12 + size, () -> {}));
                    c.send(Frames.opaqueResponse(1, 3));
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            MemoryPeak peak = MemoryPeak.begin();
            client.send(headOf(Frames.opaqueRequest(API, 0, 1, 0), size));
            sendBytes(client, size, peak);
            assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo(12L + size);
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(peak.growth()).isLessThan(16L << 20);
        }
    }

    @Test
    void a_large_response_is_streamed_with_little_memory() throws Exception {
        int size = 100_000_000;
        MemoryPeak peak = MemoryPeak.begin();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.read();
                    c.send(headOf(Frames.opaqueResponse(1, 0), size));
                    sendBytes(c, size, peak);
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 0));
            assertThat(countBytes(client, 8 + size, peak::sample)).isEqualTo(8L + size);
            assertThat(peak.growth()).isLessThan(16L << 20);
        }
    }

    @Test
    void the_proxy_stops_reading_from_the_broker_when_the_client_does_not_read() throws Exception {
        AtomicLong sent = new AtomicLong();
        int size = 400_000_000;
        MemoryPeak peak = MemoryPeak.begin();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    c.read();
                    c.send(headOf(Frames.opaqueResponse(1, 0), size));
                    byte[] chunk = new byte[100_000];
                    while (sent.get() < size) {
                        c.send(chunk);
                        sent.addAndGet(chunk.length);
                    }
                });
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(API, 0, 1, 0));
            AtomicLong before = new AtomicLong(-1);
            await().pollInterval(Duration.ofMillis(500))
                    .until(() -> before.getAndSet(sent.get()) == sent.get() && sent.get() > 0);
            peak.sample();
            assertThat(sent.get()).isLessThan(60_000_000);
            assertThat(peak.growth()).isLessThan(16L << 20);
            client.reset();
            assertNothingLeft(proxy, broker);
        }
    }

    private static byte[] headOf(byte[] emptyFrame, int bodyBytes) {
        ByteBuffer.wrap(emptyFrame).putInt(emptyFrame.length - 4 + bodyBytes);
        return emptyFrame;
    }

    private static void sendBytes(Wire into, int bytes, MemoryPeak peak) throws IOException {
        byte[] chunk = new byte[100_000];
        for (int left = bytes; left > 0; left -= chunk.length) {
            into.send(chunk);
            peak.sample();
        }
    }

    private static long countBytes(Wire from, int bytes, Runnable each) throws IOException {
        byte[] chunk = new byte[100_000];
        long left = bytes;
        while (left > 0) {
            int count = from.socket().getInputStream().read(chunk, 0, (int) Math.min(chunk.length, left));
            if (count < 0) {
                return bytes - left;
            }
            left -= count;
            each.run();
        }
        return bytes;
    }
}
