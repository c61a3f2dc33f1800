package dev.topoxy.core.session;

import static dev.topoxy.core.support.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.DirectMemory;
import dev.topoxy.core.memory.HeapOwner;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.core.support.Frames;
import dev.topoxy.core.support.LogCapture;
import dev.topoxy.core.support.Request;
import dev.topoxy.core.support.ScriptedBroker;
import dev.topoxy.core.support.TestFilter;
import dev.topoxy.core.support.TestProxy;
import dev.topoxy.core.support.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests requests that a filter handles, mixed with requests that are forwarded. Heartbeat represents any API with a
 * filter.
 */
class FilteredRelayTest {

    private static final int API = Frames.UNKNOWN_API;
    private static final int VERSION = 4;

    private final CompletableFuture<HeartbeatResponseData> slowResponse = new CompletableFuture<>();
    private final CompletableFuture<Call> slowCall = new CompletableFuture<>();

    private static TestFilter<HeartbeatRequestData, HeartbeatResponseData> heartbeats(
            BiFunction<HeartbeatRequestData, Call, @Nullable CompletableFuture<HeartbeatResponseData>> handler) {
        return new TestFilter<>(ApiKeys.HEARTBEAT, handler);
    }

    private TestFilter<HeartbeatRequestData, HeartbeatResponseData> slow() {
        return heartbeats((request, call) -> {
            slowCall.complete(call);
            return slowResponse;
        });
    }

    private static CompletableFuture<HeartbeatResponseData> queryBroker(Call call) {
        return call.<ListGroupsResponseData>sendToBroker(new ListGroupsRequestData(), (short) 4)
                .thenApply(groups -> new HeartbeatResponseData().setThrottleTimeMs(groups.throttleTimeMs()));
    }

    private static byte[] heartbeat(int correlationId) {
        return Frames.request(
                VERSION,
                correlationId,
                new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
    }

    private static byte[] opaque(int correlationId) {
        return Frames.opaqueRequest(API, 0, correlationId, 10);
    }

    private static byte[] respond(Request request) {
        return request.apiKey() == ApiKeys.LIST_GROUPS.id
                ? Frames.response(4, request.correlationId(), new ListGroupsResponseData().setThrottleTimeMs(1331))
                : Frames.opaqueResponse(request.correlationId(), 10);
    }

    private static short errorOf(byte[] frame) {
        return Frames.readResponse(new HeartbeatResponseData(), VERSION, frame).errorCode();
    }

    @Test
    void a_slow_filter_does_not_delay_later_requests_and_responses_keep_their_order() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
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
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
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
        try (ScriptedBroker broker = ScriptedBroker.answering(request -> request.apiKey() == API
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
    void responses_queued_behind_a_filter_are_limited_by_the_total_buffer_memory() throws Exception {
        CountDownLatch relayed = new CountDownLatch(1);
        CountDownLatch queried = new CountDownLatch(1);
        List<ByteBuf> taken = new ArrayList<>();
        try (ScriptedBroker broker = ScriptedBroker.playing(c -> {
                    Request passing = new Request(c.read());
                    relayed.countDown();
                    assertThat(new Request(c.read()).apiKey()).isEqualTo(ApiKeys.LIST_GROUPS.id);
                    queried.countDown();
                    c.send(Frames.opaqueResponse(passing.correlationId(), 3_000_000));
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker, slow());
                Wire client = proxy.connect()) {
            DirectMemory memory = proxy.server().directMemory();
            while (memory.used() < memory.total() / 5 * 4) {
                taken.add(PooledByteBufAllocator.DEFAULT.directBuffer(4 << 20));
            }
            client.send(heartbeat(1), opaque(2));
            Call call = slowCall.join();
            relayed.await();
            call.connection().eventLoop().execute(() -> queryBroker(call).thenAccept(slowResponse::complete));
            queried.await();
            assertThat(client.ended()).isTrue();
        } finally {
            taken.forEach(ByteBuf::release);
        }
    }

    @Test
    void the_request_of_a_filter_is_sent_after_the_current_frame_is_complete() throws Exception {
        byte[] large = Frames.opaqueRequest(API, 0, 2, 1_000_000);
        int half = 500_000;
        CountDownLatch halfThere = new CountDownLatch(1);
        BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        try (ScriptedBroker broker = ScriptedBroker.playing(c -> {
                    byte[] beginning = c.readBytes(half);
                    halfThere.countDown();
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
            halfThere.await();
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
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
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
    void a_malformed_request_that_waited_for_a_filter_closes_the_connection() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(Frames.concat(heartbeat(1), new byte[20]));
            await().until(() -> {
                while (client.next().isPresent()) {}
                return true;
            });
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void malformed_requests_are_logged_once_with_a_short_message() throws Exception {
        byte[] longClientId =
                Frames.request(3, 1, new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
        // The length exceeds the frame, but not the buffer that contains the frame.
        ByteBuffer.wrap(longClientId).putShort(12, (short) 100);
        byte[] brokenBody = Arrays.copyOf(heartbeat(1), heartbeat(1).length - 3);
        ByteBuffer.wrap(brokenBody).putInt(brokenBody.length - Integer.BYTES);
        try (LogCapture log = LogCapture.of(Session.class);
                ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)))) {
            for (int i = 0; i < 50; i++) {
                for (byte[] malformed : List.of(longClientId, brokenBody)) {
                    try (Wire client = proxy.connect()) {
                        client.send(malformed);
                        assertThat(client.ended()).isTrue();
                    }
                }
            }
            assertNothingLeft(proxy, broker);
            assertThat(log.events()).hasSize(2).allSatisfy(event -> {
                assertThat(event.getThrowableProxy()).isNull();
                assertThat(event.getFormattedMessage()).hasSizeLessThan(300);
            });
        }
    }

    @Test
    void any_failure_of_a_filter_results_in_an_error_response_and_the_connection_stays_open() throws Exception {
        AtomicInteger failure = new AtomicInteger();
        HeartbeatResponseData unwritable = new HeartbeatResponseData();
        unwritable.unknownTaggedFields().add(null);
        try (LogCapture log = LogCapture.of(FilterCall.class);
                ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy =
                        TestProxy.of(broker, heartbeats((request, call) -> switch (failure.getAndIncrement()) {
                            case 0 -> throw new IllegalStateException("thrown");
                            case 1 -> throw new AssertionError("an error");
                            case 2 -> throw new StackOverflowError();
                            case 3 -> null;
                            case 4 -> CompletableFuture.failedFuture(new IllegalStateException("failed"));
                            case 5 ->
                                CompletableFuture.supplyAsync(() -> {
                                    throw new NoClassDefFoundError("elsewhere");
                                });
                            case 6 -> CompletableFuture.completedFuture(null);
                            case 7 -> CompletableFuture.completedFuture(unwritable);
                            case 8 ->
                                call.<HeartbeatResponseData>sendToBroker(
                                        new HeartbeatRequestData().setGroupId(null), (short) 4);
                            case 9 -> {
                                request.setMemberId(null);
                                throw new IllegalStateException("request modified");
                            }
                            default -> CompletableFuture.failedFuture(new GroupAuthorizationException("g"));
                        }));
                Wire client = proxy.connect()) {
            for (int i = 0; i < 10; i++) {
                client.send(heartbeat(i));
                byte[] frame = client.read();
                assertThat(Frames.correlationId(frame)).isEqualTo(i);
                assertThat(errorOf(frame)).as("failure %d", i).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
                client.send(opaque(100 + i));
                assertThat(Frames.correlationId(client.read())).isEqualTo(100 + i);
            }
            client.send(heartbeat(50));
            assertThat(errorOf(client.read())).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code());
            assertThat(log.lines()).anyMatch(line -> line.contains("HEARTBEAT") && !line.contains("{}"));
            assertThat(log.lines()).noneMatch(line -> line.contains("{}"));
        }
    }

    @Test
    void the_connection_is_closed_without_a_response_if_a_filter_runs_out_of_memory() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> {
                    throw new OutOfMemoryError("simulated");
                }));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));
            assertThat(client.ended()).isTrue();
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_filter_can_respond_to_a_request_above_its_size_limit() throws Exception {
        byte[] large = Frames.request(
                VERSION,
                1,
                new HeartbeatRequestData().setGroupId("x".repeat(20_000)).setMemberId("m"));
        TestFilter<HeartbeatRequestData, HeartbeatResponseData> limited = heartbeats(
                        (request, call) -> queryBroker(call))
                .limited(1000, (request, call) -> {
                    assertThat(request.frameBytes()).isEqualTo(large.length - 4);
                    assertThat(request.bodyStart().remaining()).isLessThanOrEqualTo(1000);
                    return CompletableFuture.completedFuture(
                            new HeartbeatResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
                });
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, limited);
                Wire client = proxy.connect()) {
            client.send(large, opaque(2));
            assertThat(errorOf(client.read())).isEqualTo(Errors.INVALID_REQUEST.code());
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
        }
    }

    @Test
    void a_request_above_the_size_limit_of_a_filter_gets_an_error_response() throws Exception {
        byte[] large = Frames.request(
                VERSION,
                1,
                new HeartbeatRequestData().setGroupId("x".repeat(20_000)).setMemberId("m"));
        TestFilter<HeartbeatRequestData, HeartbeatResponseData> limited =
                heartbeats((request, call) -> queryBroker(call)).limited(1000);
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, limited);
                Wire client = proxy.connect()) {
            client.send(large, opaque(2));
            assertThat(errorOf(client.read())).isEqualTo(Errors.INVALID_REQUEST.code());
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
        }
    }

    @Test
    void a_request_that_waits_for_heap_does_not_delay_small_ones_and_is_dropped_with_its_connection() throws Exception {
        String costly = "\1".repeat(30_000);
        byte[] large = Frames.request(
                VERSION,
                1,
                new HeartbeatRequestData()
                        .setGroupId(costly)
                        .setMemberId(costly)
                        .setGroupInstanceId(costly));
        AtomicInteger served = new AtomicInteger();
        DecodeBudget budget = DecodeBudget.ofJvm();
        Deque<Wire> clients = new ArrayDeque<>();
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> {
                    served.incrementAndGet();
                    return request.groupId().equals(costly)
                            ? slowResponse
                            : CompletableFuture.completedFuture(new HeartbeatResponseData());
                }))) {
            while (budget.waiting() == 0) {
                clients.push(proxy.connect().send(large));
                await().until(() -> served.get() + budget.waiting() == clients.size());
            }
            try (Wire other = proxy.connect()) {
                assertThat(errorOf(other.send(heartbeat(1)).read())).isZero();
            }
            clients.pop().close();
            await().until(() -> budget.waiting() == 0);
            slowResponse.complete(new HeartbeatResponseData());
            for (Wire client : clients) {
                assertThat(errorOf(client.read())).isZero();
                client.close();
            }
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_response_too_large_for_a_filter_is_discarded_with_a_retriable_error() throws Exception {
        HeapShare share = HeapShare.of(HeapOwner.RESPONSES);
        byte[] large = Frames.opaqueResponse(0, (int) share.capacity());
        long before = share.used();
        try (ScriptedBroker broker = ScriptedBroker.answering(request -> {
                    if (request.apiKey() != ApiKeys.LIST_GROUPS.id) {
                        return respond(request);
                    }
                    ByteBuffer.wrap(large).putInt(Integer.BYTES, request.correlationId());
                    return large;
                });
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1), opaque(2));
            assertThat(errorOf(client.read())).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
            assertThat(share.used()).isEqualTo(before);
        }
    }

    @Test
    void the_response_to_a_batch_must_leave_memory_for_the_data_that_the_filter_adds() throws Exception {
        long halfOfShare = HeapShare.of(HeapOwner.RESPONSES).capacity() / 2;
        ListedGroup group = new ListedGroup().setGroupId("x".repeat(30_000));
        ListGroupsResponseData large = new ListGroupsResponseData()
                .setThrottleTimeMs(1331)
                .setGroups(Collections.nCopies((int) (halfOfShare / 4 / 30_000), group));
        try (ScriptedBroker broker = ScriptedBroker.answering(request -> request.apiKey() == ApiKeys.LIST_GROUPS.id
                        ? Frames.response(4, request.correlationId(), large)
                        : respond(request));
                TestProxy proxy = TestProxy.of(
                        broker,
                        heartbeats((request, call) -> call.<ListGroupsResponseData>sendBatchToBroker(
                                        new ListGroupsRequestData(), (short) 4)
                                .thenApply(groups -> new HeartbeatResponseData())
                                .exceptionallyCompose(tooLarge -> queryBroker(call))));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));
            assertThat(Frames.readResponse(new HeartbeatResponseData(), VERSION, client.read())
                            .throttleTimeMs())
                    .isEqualTo(1331);
        }
    }

    @Test
    void the_request_of_a_filter_fails_when_the_broker_disconnects() throws Exception {
        CompletableFuture<Throwable> cause = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.playing(Wire::read);
                TestProxy proxy = TestProxy.of(
                        broker,
                        heartbeats((request, call) -> queryBroker(call).whenComplete((response, failure) -> {
                            cause.complete(failure);
                        })));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));
            assertThat(client.ended()).isTrue();
            assertThat(cause.join()).hasRootCauseInstanceOf(org.apache.kafka.common.errors.DisconnectException.class);
            assertNothingLeft(proxy, broker);
        }
    }

    /** Clients send a request again after a disconnect, but many give up after an unknown server error. */
    @Test
    void a_client_gets_no_error_response_when_the_proxy_closes_its_connection() throws Exception {
        CountDownLatch queried = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.playing(c -> {
                    c.read();
                    queried.countDown();
                    c.ended();
                });
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));
            queried.await();
            proxy.server().close();
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void a_session_ends_after_its_client_disconnects_even_if_a_filter_waits_for_the_broker() throws Exception {
        ClientLimits quick = new ClientLimits(
                TestProxy.MAX_REQUEST_BYTES, 0, 0, 64 << 20, 1000, Duration.ofMillis(200), Duration.ZERO);
        CountDownLatch queried = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.playing(c -> {
                    // A Fetch request waits as long as its client allows, and delays all requests after it.
                    while (c.next().isPresent()) {
                        queried.countDown();
                    }
                });
                TestProxy proxy = TestProxy.limited(broker, quick, heartbeats((request, call) -> queryBroker(call)))) {
            try (Wire client = proxy.connect()) {
                client.send(opaque(1), heartbeat(2), opaque(3));
                queried.await();
            }
            assertNothingLeft(proxy, broker);
        }
    }

    @Test
    void a_client_that_stops_in_the_middle_of_a_request_is_closed_even_if_the_request_waited() throws Exception {
        ClientLimits quick = new ClientLimits(
                TestProxy.MAX_REQUEST_BYTES, 0, 0, 64 << 20, 1000, Duration.ofMillis(200), Duration.ZERO);
        try (ScriptedBroker broker = ScriptedBroker.answering(FilteredRelayTest::respond);
                TestProxy proxy = TestProxy.limited(broker, quick, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(Frames.concat(heartbeat(1), Arrays.copyOf(opaque(2), 15)));
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void a_produce_request_without_acks_is_not_matched_with_the_response_for_a_filter() throws Exception {
        byte[] produce = Frames.request(9, 2, new ProduceRequestData().setAcks((short) 0));
        try (ScriptedBroker broker = ScriptedBroker.answering(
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
