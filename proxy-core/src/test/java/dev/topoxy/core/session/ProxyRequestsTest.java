package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestFilter;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests requests that the proxy sends on the broker connection of a client. */
class ProxyRequestsTest extends AbstractFilteredRelayTest {

    private static CompletableFuture<ListGroupsResponseData> listGroups(Call call) {
        return call.sendToBroker(new ListGroupsRequestData(), (short) 4);
    }

    private static TestProxy querying(
            ScriptedBroker broker, Function<Call, CompletableFuture<ListGroupsResponseData>> query) throws Exception {
        return TestProxy.of(
                broker,
                new TestFilter<HeartbeatRequestData, HeartbeatResponseData>(
                        ApiKeys.HEARTBEAT,
                        (request, call) -> query.apply(call)
                                .thenApply(groups ->
                                        new HeartbeatResponseData().setThrottleTimeMs(groups.throttleTimeMs()))));
    }

    @Test
    void clients_can_use_the_same_correlation_ids_as_the_proxy() throws Exception {
        int own = BrokerConnection.FIRST_CORRELATION_ID;
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = querying(broker, ProxyRequestsTest::listGroups);
                Wire client = proxy.connect()) {
            for (int id : new int[] {own, own + 1, own, Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 0, 0, own + 3}) {
                client.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, id, 3), heartbeat(id));
                assertThat(client.read()).isEqualTo(Frames.opaqueResponse(id, 10));
                byte[] filtered = client.read();
                assertThat(Frames.correlationId(filtered)).isEqualTo(id);
                assertThat(Frames.readResponse(new HeartbeatResponseData(), VERSION, filtered)
                                .throttleTimeMs())
                        .isEqualTo(1331);
            }
        }
    }

    @Test
    void a_filter_that_blocks_the_event_loop_fails_immediately() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = querying(
                        broker,
                        call -> CompletableFuture.completedFuture(
                                listGroups(call).thenApply(groups -> groups).join()));
                Wire client = proxy.connect();
                Wire other = proxy.connect()) {
            client.send(heartbeat(1));
            assertThat(Frames.readResponse(new HeartbeatResponseData(), VERSION, client.read())
                            .errorCode())
                    .isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
            for (Wire each : new Wire[] {client, other}) {
                each.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, 2, 3));
                assertThat(Frames.correlationId(each.read())).isEqualTo(2);
            }
        }
    }

    @Test
    void a_connection_looks_up_at_most_100_topics_at_a_time() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(ProxyRequestsTest::describeTopics);
                TestProxy proxy = TestProxy.of(
                        broker,
                        heartbeats((request, call) -> call.connection()
                                .brokerApis()
                                .thenCompose(known -> countDescribed(call.connection(), 150))
                                .thenApply(count -> new HeartbeatResponseData().setThrottleTimeMs(count))));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));

            assertThat(Frames.readResponse(new HeartbeatResponseData(), VERSION, client.read())
                            .throttleTimeMs())
                    .isEqualTo(100);
        }
    }

    /** A broker closes a connection whose login has expired, unless the request is a new login. */
    @Test
    void a_question_waits_for_the_next_request_of_a_client_whose_login_is_about_to_expire() throws Exception {
        CompletableFuture<ClientConnection> opened = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.responding(ProxyRequestsTest::acceptBriefly);
                TestProxy proxy = TestProxy.of(List.of(broker.address()), connection -> {
                    opened.complete(connection);
                    return List.of();
                });
                Wire client = proxy.connect()) {
            client.send(Frames.request(1, 1, new SaslAuthenticateRequestData()), opaque(2));
            client.read();
            client.read();
            ClientConnection connection = opened.get();

            var answer = connection
                    .eventLoop()
                    .submit(() -> connection.<MetadataResponseData>ask(new MetadataRequestData(), 12))
                    .get();
            // A question that did not wait would have been sent before this task runs.
            connection.eventLoop().submit(() -> {}).get();
            client.send(opaque(3));

            assertThat(answer).succeedsWithin(Duration.ofSeconds(30));
            List<Request> received = List.of(broker.received(), broker.received(), broker.received());
            assertThat(received.subList(1, 3))
                    .extracting(Request::correlationId)
                    .containsExactly(2, 3);
        }
    }

    private static byte[] acceptBriefly(Request request) {
        if (request.apiKey() == ApiKeys.SASL_AUTHENTICATE.id) {
            return Frames.response(
                    1, request.correlationId(), new SaslAuthenticateResponseData().setSessionLifetimeMs(1));
        }
        return request.apiKey() == API ? respond(request) : describeTopics(request);
    }

    private static CompletableFuture<Integer> countDescribed(ClientConnection connection, int topics) {
        return IntStream.range(0, topics)
                .mapToObj(each -> connection
                        .describeTopic(new Uuid(1, each))
                        .handle((metadata, failure) -> failure == null ? 1 : 0))
                .reduce(CompletableFuture.completedFuture(0), (sum, next) -> sum.thenCombine(next, Integer::sum));
    }

    private static byte[] describeTopics(Request request) {
        if (request.apiKey() == ApiKeys.METADATA.id) {
            return Frames.response(request.version(), request.correlationId(), new MetadataResponseData());
        }
        ApiVersionsResponseData versions = new ApiVersionsResponseData();
        versions.apiKeys()
                .add(new ApiVersion().setApiKey(ApiKeys.METADATA.id).setMaxVersion(ApiKeys.METADATA.latestVersion()));
        return Frames.response(request.version(), request.correlationId(), versions);
    }
}
