package dev.topoxy.core.session;

import static dev.topoxy.core.testkit.RelayAssertions.assertNothingLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests failing filters, malformed requests, and connections that end while a filter is running. */
class FilterFailuresTest extends AbstractFilteredRelayTest {

    @Test
    void a_malformed_request_that_waited_for_a_filter_closes_the_connection() throws Exception {
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.of(broker, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(Frames.concat(heartbeat(1), new byte[20]));
            await().until(() -> {
                while (client.next().isPresent()) {}
                return true;
            });
            client.close();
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
                ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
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
                ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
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
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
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
    void the_request_of_a_filter_fails_when_the_broker_disconnects() throws Exception {
        CompletableFuture<Throwable> cause = new CompletableFuture<>();
        try (ScriptedBroker broker = ScriptedBroker.withScript(Wire::read);
                TestProxy proxy = TestProxy.of(
                        broker,
                        heartbeats((request, call) -> queryBroker(call).whenComplete((response, failure) -> {
                            cause.complete(failure);
                        })));
                Wire client = proxy.connect()) {
            client.send(heartbeat(1));
            assertThat(client.ended()).isTrue();
            assertThat(cause.join()).hasRootCauseInstanceOf(DisconnectException.class);
            client.close();
            assertNothingLeft(proxy, broker);
        }
    }

    /** Clients send a request again after a disconnect, but many give up after an unknown server error. */
    @Test
    void a_client_gets_no_error_response_when_the_proxy_closes_its_connection() throws Exception {
        CountDownLatch queried = new CountDownLatch(1);
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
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
        try (ScriptedBroker broker = ScriptedBroker.withScript(c -> {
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
        try (ScriptedBroker broker = ScriptedBroker.responding(AbstractFilteredRelayTest::respond);
                TestProxy proxy = TestProxy.limited(broker, quick, heartbeats((request, call) -> queryBroker(call)));
                Wire client = proxy.connect()) {
            client.send(Frames.concat(heartbeat(1), Arrays.copyOf(opaque(2), 15)));
            assertThat(Frames.correlationId(client.read())).isEqualTo(1);
            assertThat(client.ended()).isTrue();
        }
    }
}
