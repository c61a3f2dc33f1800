package dev.topoxy.core.session;

import static dev.topoxy.core.testkit.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.OversizedRequest;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.DirectMemory;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestFilter;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the size and memory limits for requests and responses that a filter handles. */
@Tag("long")
class FilterLimitsTest extends AbstractFilteredRelayTest {

    @Test
    void responses_queued_behind_a_filter_are_limited_by_the_total_buffer_memory() throws Exception {
        CountDownLatch relayed = new CountDownLatch(1);
        CountDownLatch queried = new CountDownLatch(1);
        List<ByteBuf> taken = new ArrayList<>();
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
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
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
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
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, limited);
                Wire client = proxy.connect()) {
            client.send(large, opaque(2));
            assertThat(errorOf(client.read())).isEqualTo(Errors.INVALID_REQUEST.code());
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
        }
    }

    @Test
    void the_beginning_of_an_oversized_request_is_short_and_counts_against_the_heap_share() throws Exception {
        HeapShare share = TestProxy.HEAP.requests().share();
        CompletableFuture<OversizedRequest> received = new CompletableFuture<>();
        TestFilter<HeartbeatRequestData, HeartbeatResponseData> limited = slow().limited(1_000_000, (request, call) -> {
            received.complete(request);
            return slowResponse;
        });
        byte[] large = Arrays.copyOf(heartbeat(1), 2_000_000);
        ByteBuffer.wrap(large).putInt(large.length - Integer.BYTES);
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, limited);
                Wire client = proxy.connect()) {
            long before = share.used();
            client.send(large);

            int kept = received.join().bodyStart().capacity();
            assertThat(kept).isBetween(2 * (int) Short.MAX_VALUE, OversizedRequest.MAX_START_BYTES);
            assertThat(share.used() - before).isGreaterThan(kept);

            slowResponse.complete(new HeartbeatResponseData());
            client.read();
            assertThat(share.used()).isEqualTo(before);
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
        DecodeBudget budget = TestProxy.HEAP.requests();
        Deque<Wire> clients = new ArrayDeque<>();
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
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
        HeapShare share = TestProxy.HEAP.requests().share();
        byte[] large = Frames.opaqueResponse(0, (int) share.capacity());
        long before = share.used();
        try (ScriptedBroker broker = ScriptedBroker.responding(request -> {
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
    void what_a_filter_reserves_is_bounded_and_released_with_its_response() throws Exception {
        HeapShare share = TestProxy.HEAP.requests().share();
        long before = share.used();
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, slow());
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));
            Call call = slowCall.get();

            assertThat(call.tryReserve(share.capacity() / 2 + 1)).isFalse();
            assertThat(call.tryReserve(share.capacity() / 2)).isTrue();
            assertThat(call.tryReserve(share.capacity() / 2)).isFalse();

            slowResponse.complete(new HeartbeatResponseData());
            assertThat(errorOf(client.read())).isZero();
            await().until(() -> share.used() == before);
        }
    }
}
