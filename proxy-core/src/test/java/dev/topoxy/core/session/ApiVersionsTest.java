package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.testkit.BrokerResponses;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.Request;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestFilter;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which versions the proxy offers to clients of several releases, for a broker that supports ApiVersions v0-4.
 */
class ApiVersionsTest {

    private static final short UNKNOWN_API = (short) Frames.UNKNOWN_API;

    private static TestFilter<?, ?> offering(ApiKeys api, int min, int max) {
        return new TestFilter<>(api, (ApiMessage request, Call call) -> new CompletableFuture<ApiMessage>())
                .offering(broker -> max < 0 ? Optional.empty() : Optional.of(ApiVersionRange.of(min, max)));
    }

    private static ScriptedBroker broker() throws IOException {
        return ScriptedBroker.responding(request -> {
            if (request.apiKey() != ApiKeys.API_VERSIONS.id) {
                return Frames.opaqueResponse(request.correlationId(), 3);
            }
            ApiVersionsResponseData response = new ApiVersionsResponseData();
            add(response, ApiKeys.API_VERSIONS.id, 0, 4);
            if (request.version() > 4) {
                response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
                return Frames.response(0, request.correlationId(), response);
            }
            add(response, ApiKeys.HEARTBEAT.id, 0, 4);
            add(response, ApiKeys.LIST_GROUPS.id, 0, 5);
            add(response, ApiKeys.FETCH.id, 4, 99);
            add(response, ApiKeys.OFFSET_COMMIT.id, 0, 99);
            add(response, ApiKeys.DELETE_TOPICS.id, 1, 99);
            add(response, ApiKeys.SYNC_GROUP.id, 98, 99);
            add(response, UNKNOWN_API, 2, 9);
            return Frames.response(request.version(), request.correlationId(), response);
        });
    }

    private static void add(ApiVersionsResponseData response, short api, int min, int max) {
        response.apiKeys()
                .add(new ApiVersion().setApiKey(api).setMinVersion((short) min).setMaxVersion((short) max));
    }

    private static String offered(ApiVersionsResponseData response, short api) {
        ApiVersion found = response.apiKeys().find(api);
        return found == null ? "nothing" : found.minVersion() + "-" + found.maxVersion();
    }

    private static byte[] request(int version, int correlationId) {
        return Frames.request(
                version,
                correlationId,
                new ApiVersionsRequestData().setClientSoftwareName("tester").setClientSoftwareVersion("1"));
    }

    private static ApiVersionsResponseData readResponse(Wire client, int version, int correlationId)
            throws IOException {
        byte[] frame = client.read();
        assertThat(Frames.correlationId(frame)).isEqualTo(correlationId);
        return Frames.readResponse(new ApiVersionsResponseData(), version, frame);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void offered_versions_are_added_removed_and_limited_in_every_response_version(int version) throws Exception {
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(
                        broker,
                        offering(ApiKeys.HEARTBEAT, 1, 2),
                        offering(ApiKeys.LIST_GROUPS, 0, -1),
                        offering(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, 0, 0));
                Wire client = proxy.connect()) {
            client.send(request(version, 7));
            ApiVersionsResponseData response = readResponse(client, version, 7);
            assertThat(response.errorCode()).isZero();
            assertThat(offered(response, ApiKeys.HEARTBEAT.id)).isEqualTo("1-2");
            assertThat(offered(response, ApiKeys.LIST_GROUPS.id)).isEqualTo("nothing");
            assertThat(offered(response, ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id))
                    .isEqualTo("0-0");
            assertThat(offered(response, ApiKeys.FETCH.id)).isEqualTo("4-18");
            assertThat(offered(response, UNKNOWN_API)).isEqualTo("2-9");
            assertThat(offered(response, ApiKeys.API_VERSIONS.id)).isEqualTo("0-4");
        }
    }

    @Test
    void the_log_names_the_port_of_a_controller_instead_of_suspecting_a_missing_login() throws Exception {
        try (LogCapture log = LogCapture.of(Session.class);
                ScriptedBroker controller = ScriptedBroker.withScript(wire -> {
                    wire.send(BrokerResponses.ofController(new Request(wire.read())));
                    wire.read();
                });
                TestProxy proxy = TestProxy.of(controller);
                Wire client = proxy.connect()) {
            client.send(request(3, 7));
            readResponse(client, 3, 7);
            client.send(Frames.opaqueRequest(ApiKeys.METADATA.id, 12, 8, 10));

            assertThat(client.next()).isEmpty();
            assertThat(log.lines())
                    .filteredOn(line -> line.contains(controller.address() + " "))
                    .anyMatch(line -> line.contains("KRaft controller"))
                    .noneMatch(line -> line.contains("SASL"));
        }
    }

    private record Observing(Set<ApiKeys> observedApis) implements ObservingFeature {}

    @Test
    void only_observed_apis_lose_their_newer_versions_and_none_loses_all() throws Exception {
        var feature = new Observing(Set.of(ApiKeys.OFFSET_COMMIT, ApiKeys.SYNC_GROUP, ApiKeys.JOIN_GROUP));
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(List.of(broker.address()), feature);
                Wire client = proxy.connect()) {
            client.send(request(4, 1));
            ApiVersionsResponseData response = readResponse(client, 4, 1);
            assertThat(offered(response, ApiKeys.OFFSET_COMMIT.id))
                    .isEqualTo("0-" + ApiKeys.OFFSET_COMMIT.latestVersion());
            assertThat(offered(response, ApiKeys.DELETE_TOPICS.id)).isEqualTo("1-99");
            assertThat(offered(response, ApiKeys.SYNC_GROUP.id)).isEqualTo("98-99");
            assertThat(offered(response, ApiKeys.JOIN_GROUP.id)).isEqualTo("nothing");
        }
    }

    @Test
    void a_request_without_a_client_id_has_that_of_the_first_request() throws Exception {
        List<String> clientIds = new CopyOnWriteArrayList<>();
        TestFilter<HeartbeatRequestData, HeartbeatResponseData> filter =
                new TestFilter<>(ApiKeys.HEARTBEAT, (request, call) -> {
                    clientIds.add(call.context().clientId());
                    return CompletableFuture.completedFuture(new HeartbeatResponseData());
                });
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(broker, filter);
                Wire client = proxy.connect()) {
            client.send(heartbeat("orders"), heartbeat(null));
            client.read();
            client.read();
            assertThat(clientIds).containsExactly("orders", "orders");
        }
    }

    private static byte[] heartbeat(@Nullable String clientId) {
        var header = new RequestHeaderData()
                .setRequestApiKey(ApiKeys.HEARTBEAT.id)
                .setRequestApiVersion((short) 4)
                .setClientId(clientId);
        ByteBuf frame = Messages.requestFrame(ByteBufAllocator.DEFAULT, header, new HeartbeatRequestData());
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return bytes;
    }

    @Test
    void a_client_newer_than_the_broker_gets_an_error_and_retries_with_an_older_version() throws Exception {
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(request(5, 1));
            ApiVersionsResponseData rejection = readResponse(client, 0, 1);
            assertThat(rejection.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
            assertThat(offered(rejection, ApiKeys.API_VERSIONS.id)).isEqualTo("0-4");
            client.send(request(4, 2));
            assertThat(readResponse(client, 4, 2).errorCode()).isZero();
        }
    }

    /** Clients that log in with SASL send version 0 before the login and their newest version after it. */
    @Test
    void a_client_newer_than_the_broker_also_gets_an_error_for_its_second_request() throws Exception {
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(request(0, 1));
            readResponse(client, 0, 1);
            client.send(request(5, 2));
            ApiVersionsResponseData rejection = readResponse(client, 0, 2);
            assertThat(rejection.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
            assertThat(offered(rejection, ApiKeys.API_VERSIONS.id)).isEqualTo("0-4");
        }
    }

    @Test
    void a_client_newer_than_the_proxy_gets_the_versions_that_the_proxy_supports() throws Exception {
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(broker);
                Wire client = proxy.connect()) {
            client.send(Frames.opaqueRequest(ApiKeys.API_VERSIONS.id, 99, 3, 500), request(4, 4));
            ApiVersionsResponseData rejection = readResponse(client, 0, 3);
            assertThat(rejection.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
            assertThat(offered(rejection, ApiKeys.API_VERSIONS.id)).isEqualTo("0-5");
            assertThat(readResponse(client, 4, 4).errorCode()).isZero();
        }
    }

    @Test
    void a_client_that_sends_no_ApiVersions_request_is_served() throws Exception {
        TestFilter<HeartbeatRequestData, HeartbeatResponseData> filter = new TestFilter<>(
                ApiKeys.HEARTBEAT, (request, call) -> CompletableFuture.completedFuture(new HeartbeatResponseData()));
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(broker, filter);
                Wire client = proxy.connect()) {
            client.send(
                    Frames.opaqueRequest(UNKNOWN_API, 1, 1, 1),
                    Frames.request(
                            4, 2, new HeartbeatRequestData().setGroupId("g").setMemberId("m")));
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(Frames.correlationId(client.read())).isEqualTo(2);
        }
    }

    @Test
    void a_request_in_a_version_that_was_not_offered_closes_the_connection() throws Exception {
        try (ScriptedBroker broker = broker();
                TestProxy proxy = TestProxy.of(broker, offering(ApiKeys.HEARTBEAT, 1, 2));
                Wire client = proxy.connect()) {
            client.send(request(4, 1));
            readResponse(client, 4, 1);
            client.send(Frames.request(
                    4, 2, new HeartbeatRequestData().setGroupId("g").setMemberId("m")));
            assertThat(client.ended()).isTrue();
        }
    }
}
