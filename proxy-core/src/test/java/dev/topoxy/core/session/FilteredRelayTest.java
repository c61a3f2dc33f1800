package dev.topoxy.core.session;

import static dev.topoxy.core.testkit.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests the order of requests and responses when a filter handles some of them. */
class FilteredRelayTest extends AbstractFilteredRelayTest {

    @Test
    void a_slow_filter_does_not_delay_later_requests_and_responses_keep_their_order() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, slow());
                Wire client = proxy.connect()) {
            client.send(opaque(1), heartbeat(2), opaque(3), opaque(4));
            assertThat(broker.received().correlationId()).isEqualTo(1);
            assertThat(broker.received().correlationId()).isEqualTo(3);
            assertThat(broker.received().correlationId()).isEqualTo(4);
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            slowResponse.complete(new HeartbeatResponseData().setErrorCode(Errors.REBALANCE_IN_PROGRESS.code()));
            byte[] second = client.read();
            assertThat(Frames.correlationId(second)).isEqualTo(2);
            assertThat(errorOf(second)).isEqualTo(Errors.REBALANCE_IN_PROGRESS.code());
            assertThat(client.read()).isEqualTo(Frames.opaqueResponse(3, 10));
            assertThat(client.read()).isEqualTo(Frames.opaqueResponse(4, 10));
        }
    }

    @Test
    void later_requests_wait_while_a_filter_sends_requests_to_the_broker() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(
                        broker,
                        heartbeats((request, call) -> queryBroker(call).thenCompose(first -> queryBroker(call))));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1), opaque(2));
            assertThat(broker.received().apiKey()).isEqualTo(ApiKeys.LIST_GROUPS.id);
            assertThat(broker.received().apiKey()).isEqualTo(ApiKeys.LIST_GROUPS.id);
            assertThat(broker.received().correlationId()).isEqualTo(2);
            byte[] first = client.read();
            assertThat(Frames.correlationId(first)).isEqualTo(1);
            assertThat(Frames.readResponse(new HeartbeatResponseData(), VERSION, first)
                            .throttleTimeMs())
                    .isEqualTo(1331);
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
        }
    }

    @Test
    void a_filter_receives_its_response_after_large_responses_that_are_queued() throws Exception {
        int large = 3_000_000;
        try (ScriptedBroker broker = ScriptedBroker.responding(request -> request.apiKey() == API
                        ? Frames.opaqueResponse(request.correlationId(), large)
                        : respond(request));
                TestProxy proxy = TestProxy.of(broker, slow());
                Wire client = proxy.connect()) {
            client.send(heartbeat(1), opaque(2), opaque(3));
            broker.received();
            broker.received();
            Call call = slowCall.join();
            call.connection().eventLoop().execute(() -> queryBroker(call).thenAccept(slowResponse::complete));
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(client.read()).hasSize(8 + large);
            assertThat(client.read()).hasSize(8 + large);
        }
    }

    @Test
    void the_request_of_a_filter_is_sent_after_the_current_frame_is_complete() throws Exception {
        byte[] large = Frames.opaqueRequest(API, 0, 2, 1_000_000);
        int half = 500_000;
        CountDownLatch halfReceived = new CountDownLatch(1);
        BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
                    byte[] beginning = c.readBytes(half);
                    halfReceived.countDown();
                    received.add(Frames.concat(beginning, c.readBytes(large.length - half)));
                    c.send(Frames.opaqueResponse(2, 5));
                    for (int i = 0; i < 2; i++) {
                        byte[] next = c.read();
                        received.add(next);
                        c.send(respond(new Request(next)));
                    }
                });
                TestProxy proxy = TestProxy.of(broker, slow());
                Wire client = proxy.connect()) {
            client.send(heartbeat(1), Arrays.copyOf(large, half));
            halfReceived.await();
            Call call = slowCall.join();
            call.connection()
                    .eventLoop()
                    .submit(() -> queryBroker(call).thenAccept(slowResponse::complete))
                    .sync();
            client.send(Arrays.copyOfRange(large, half, large.length), opaque(3));
            for (int i = 1; i <= 3; i++) {
                assertThat(Frames.correlationId(client.read())).isEqualTo(i);
            }
            assertThat(received.remove()).isEqualTo(large);
            assertThat(new Request(received.remove()).apiKey()).isEqualTo(ApiKeys.LIST_GROUPS.id);
            assertThat(new Request(received.remove()).correlationId()).isEqualTo(3);
        }
    }

    @Test
    void a_half_closed_client_receives_the_response_of_a_filter() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1), opaque(2)).shutdownOutput();
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
            assertThat(client.ended()).isTrue();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_produce_request_without_acks_is_not_matched_with_the_response_for_a_filter() throws Exception {
        byte[] produce = Frames.request(9, 2, new ProduceRequestData().setAcks((short) 0));
        try (ScriptedBroker broker = ScriptedBroker.responding(
                        request -> request.apiKey() == ApiKeys.PRODUCE.id ? null : respond(request));
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1), produce, heartbeat(3), produce, opaque(5));
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(Frames.correlationId(client.read())).isEqualTo(3);
            assertThat(Frames.correlationId(client.read())).isEqualTo(5);
        }
    }
}
