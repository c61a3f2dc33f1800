package dev.topoxy.core.session;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.TestFilter;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Filters, requests and responses for tests of the relay. Heartbeat represents any API with a filter. */
abstract class AbstractFilteredRelayTest {

    static final int API = Frames.UNKNOWN_API;
    static final int VERSION = 4;

    final CompletableFuture<HeartbeatResponseData> slowResponse = new CompletableFuture<>();
    final CompletableFuture<Call> slowCall = new CompletableFuture<>();

    static TestFilter<HeartbeatRequestData, HeartbeatResponseData> heartbeats(
            BiFunction<HeartbeatRequestData, Call, @Nullable CompletableFuture<HeartbeatResponseData>> handler) {
        return new TestFilter<>(ApiKeys.HEARTBEAT, handler);
    }

    TestFilter<HeartbeatRequestData, HeartbeatResponseData> slow() {
        return heartbeats((request, call) -> {
            slowCall.complete(call);
            return slowResponse;
        });
    }

    static CompletableFuture<HeartbeatResponseData> queryBroker(Call call) {
        return call.<ListGroupsResponseData>sendToBroker(new ListGroupsRequestData(), (short) 4)
                .thenApply(groups -> new HeartbeatResponseData().setThrottleTimeMs(groups.throttleTimeMs()));
    }

    static byte[] heartbeat(int correlationId) {
        return Frames.request(
                VERSION,
                correlationId,
                new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
    }

    static byte[] opaque(int correlationId) {
        return Frames.opaqueRequest(API, 0, correlationId, 10);
    }

    static byte[] respond(Request request) {
        return request.apiKey() == ApiKeys.LIST_GROUPS.id
                ? Frames.response(4, request.correlationId(), new ListGroupsResponseData().setThrottleTimeMs(1331))
                : Frames.opaqueResponse(request.correlationId(), 10);
    }

    static short errorOf(byte[] frame) {
        return Frames.readResponse(new HeartbeatResponseData(), VERSION, frame).errorCode();
    }
}
