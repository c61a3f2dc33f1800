package dev.topoxy.core.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.address.ListenerEndpoint;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestFilter;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.Wire;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which principal a filter sees while a client logs in. Each test determines the responses of the broker. */
class SaslObserverTest {

    private volatile byte[] serverToken = new byte[0];
    private volatile Errors serverError = Errors.NONE;
    private volatile byte[] tokenAtBroker = new byte[0];
    private volatile String principal = "";
    private final AtomicInteger heartbeats = new AtomicInteger();
    private volatile CompletableFuture<Void> heartbeatsMayEnd = CompletableFuture.completedFuture(null);

    private ScriptedBroker broker;
    private TestProxy proxy;
    private Wire client;

    @BeforeEach
    void start() throws Exception {
        broker = ScriptedBroker.responding(request -> {
            if (request.apiKey() == ApiKeys.SASL_HANDSHAKE.id) {
                return Frames.response(1, request.correlationId(), new SaslHandshakeResponseData());
            }
            tokenAtBroker = Frames.readRequest(new SaslAuthenticateRequestData(), request.frame())
                    .authBytes();
            return Frames.response(
                    request.version(),
                    request.correlationId(),
                    new SaslAuthenticateResponseData()
                            .setErrorCode(serverError.code())
                            .setAuthBytes(serverToken));
        });
        proxy = TestProxy.of(
                broker,
                new TestFilter<HeartbeatRequestData, HeartbeatResponseData>(ApiKeys.HEARTBEAT, (request, call) -> {
                    principal = call.context().principal().toString();
                    heartbeats.incrementAndGet();
                    return heartbeatsMayEnd.thenApply(done -> new HeartbeatResponseData());
                }));
        client = proxy.connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        proxy.close();
        broker.close();
    }

    private void handshake(String mechanism) throws Exception {
        client.send(Frames.request(1, 1, new SaslHandshakeRequestData().setMechanism(mechanism)));
        client.read();
    }

    private void authenticate(byte[] token, String responseToken, Errors error) throws Exception {
        serverToken = responseToken.getBytes(StandardCharsets.UTF_8);
        serverError = error;
        client.send(Frames.request(2, 2, new SaslAuthenticateRequestData().setAuthBytes(token)));
        SaslAuthenticateResponseData response =
                Frames.readResponse(new SaslAuthenticateResponseData(), 2, client.read());
        assertThat(response.authBytes()).isEqualTo(serverToken);
        assertThat(response.errorCode()).isEqualTo(error.code());
        assertThat(tokenAtBroker).isEqualTo(token);
    }

    private void authenticate(String token, String responseToken, Errors error) throws Exception {
        authenticate(token.getBytes(StandardCharsets.UTF_8), responseToken, error);
    }

    private String principalSeen() throws Exception {
        client.send(
                Frames.request(4, 3, new HeartbeatRequestData().setGroupId("g").setMemberId("m")));
        client.read();
        return principal;
    }

    @Test
    void a_plain_login_sets_the_principal_when_the_broker_accepts_it() throws Exception {
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
        handshake("PLAIN");
        authenticate("\0alice\0secret", "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:alice");
    }

    @Test
    void a_rejected_password_does_not_set_the_principal() throws Exception {
        handshake("PLAIN");
        authenticate("\0alice\0wrong", "", Errors.SASL_AUTHENTICATION_FAILED);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
    }

    @Test
    void a_user_name_of_more_than_512_characters_is_not_kept() throws Exception {
        String longest = "a".repeat(512);
        handshake("PLAIN");
        authenticate("\0" + longest + "\0secret", "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:" + longest);
        handshake("PLAIN");
        authenticate("\0" + longest + "b\0secret", "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
    }

    @Test
    void a_rejected_user_name_is_not_kept() throws Exception {
        handshake("PLAIN");
        authenticate("\0alice\0guess", "", Errors.SASL_AUTHENTICATION_FAILED);
        authenticate("\0eve\0secret", "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
    }

    @Test
    void a_scram_login_sets_the_principal_after_the_final_server_message() throws Exception {
        handshake("SCRAM-SHA-256");
        authenticate("n,,n=alice,r=abc", "r=abcdef,s=c2FsdA==,i=4096", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
        authenticate("c=biws,r=abcdef,p=cHJvb2Y=", "v=c2ln", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:alice");
    }

    @Test
    void an_oauthbearer_token_rejected_by_a_challenge_does_not_set_the_principal() throws Exception {
        String claims = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString("{\"sub\":\"alice\"}".getBytes(StandardCharsets.UTF_8));
        String token = "n,,\u0001auth=Bearer e30." + claims + ".c2ln\u0001\u0001";
        handshake("OAUTHBEARER");
        authenticate(token, "{\"status\":\"invalid_token\"}", Errors.NONE);
        authenticate("\u0001", "", Errors.SASL_AUTHENTICATION_FAILED);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
        handshake("OAUTHBEARER");
        authenticate(token, "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:alice");
    }

    @Test
    void reauthentication_changes_the_principal_only_if_it_succeeds() throws Exception {
        handshake("PLAIN");
        authenticate("\0alice\0secret", "", Errors.NONE);
        handshake("PLAIN");
        authenticate("\0eve\0guess", "", Errors.SASL_AUTHENTICATION_FAILED);
        assertThat(principalSeen()).isEqualTo("User:alice");
        handshake("PLAIN");
        authenticate("\0bob\0secret", "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:bob");
    }

    @Test
    void a_request_sent_during_reauthentication_has_the_previous_principal_if_that_fails() throws Exception {
        handshake("PLAIN");
        authenticate("\0alice\0secret", "", Errors.NONE);
        handshake("PLAIN");
        serverError = Errors.SASL_AUTHENTICATION_FAILED;
        byte[] token = "\0eve\0guess".getBytes(StandardCharsets.UTF_8);
        client.send(
                Frames.request(2, 2, new SaslAuthenticateRequestData().setAuthBytes(token)),
                Frames.request(4, 3, new HeartbeatRequestData().setGroupId("g").setMemberId("m")));
        client.read();
        client.read();
        assertThat(principal).isEqualTo("User:alice");
    }

    /** Uses the message rounds of RFC 4752. The first token resembles one of PLAIN. */
    @Test
    void kerberos_tokens_are_forwarded_unread_and_the_principal_stays_anonymous() throws Exception {
        handshake("GSSAPI");
        authenticate(new byte[] {0, 'e', 'v', 'e', 0, 'x'}, "`\u0001challenge", Errors.NONE);
        authenticate(new byte[0], "\u0005\u0004security layers", Errors.NONE);
        byte[] last = new byte[70_000];
        new Random(7).nextBytes(last);
        authenticate(last, "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
    }

    /** As kafka-python 2.0.2 and earlier clients log in. */
    @Test
    void a_client_can_log_in_with_tokens_without_a_kafka_header() throws Exception {
        client.send(Frames.request(0, 1, new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256")));
        SaslHandshakeResponseData handshake = Frames.readResponse(new SaslHandshakeResponseData(), 0, client.read());
        assertThat(handshake.errorCode()).isZero();

        assertThat(exchange("n,,n=alice,r=abc", "r=abcdef,s=c2FsdA==,i=4096")).isEqualTo("r=abcdef,s=c2FsdA==,i=4096");
        assertThat(exchange("c=biws,r=abcdef,p=cHJvb2Y=", "v=c2ln")).isEqualTo("v=c2ln");
        assertThat(principalSeen()).isEqualTo("User:alice");
    }

    @Test
    void a_rejected_token_without_a_kafka_header_closes_the_connection() throws Exception {
        client.send(Frames.request(0, 1, new SaslHandshakeRequestData().setMechanism("PLAIN")));
        client.read();
        serverError = Errors.SASL_AUTHENTICATION_FAILED;
        client.send(token("\0alice\0wrong"));
        assertThat(client.ended()).isTrue();
    }

    @Test
    void a_huge_token_without_a_kafka_header_is_rejected_before_it_arrives() throws Exception {
        client.send(Frames.request(0, 1, new SaslHandshakeRequestData().setMechanism("PLAIN")));
        client.read();
        client.send(ByteBuffer.allocate(Integer.BYTES).putInt(Integer.MAX_VALUE).array());
        assertThat(client.ended()).isTrue();
    }

    @Test
    void a_login_without_kafka_headers_cannot_overtake_other_requests() throws Exception {
        heartbeatsMayEnd = new CompletableFuture<>();
        byte[] heartbeat =
                Frames.request(4, 3, new HeartbeatRequestData().setGroupId("g").setMemberId("m"));
        client.send(Frames.concat(
                heartbeat, Frames.request(0, 1, new SaslHandshakeRequestData().setMechanism("PLAIN")), heartbeat));
        // The second heartbeat is handled after the broker has responded to the handshake.
        await().until(() -> heartbeats.get() == 2);
        heartbeatsMayEnd.complete(null);

        assertThat(Frames.correlationId(client.read())).isEqualTo(3);
        SaslHandshakeResponseData handshake = Frames.readResponse(new SaslHandshakeResponseData(), 0, client.read());
        assertThat(handshake.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(Frames.correlationId(client.read())).isEqualTo(3);
    }

    private String exchange(String token, String responseToken) throws Exception {
        serverToken = responseToken.getBytes(StandardCharsets.UTF_8);
        byte[] frame = token(token);
        client.send(Arrays.copyOf(frame, 3));
        client.send(Arrays.copyOfRange(frame, 3, frame.length));
        byte[] response = client.read();
        assertThat(new String(tokenAtBroker, StandardCharsets.UTF_8)).isEqualTo(token);
        return new String(response, Integer.BYTES, response.length - Integer.BYTES, StandardCharsets.UTF_8);
    }

    private static byte[] token(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    @Test
    void a_token_above_the_size_limit_is_rejected_and_not_forwarded() throws Exception {
        handshake("PLAIN");
        client.send(Frames.request(2, 2, new SaslAuthenticateRequestData().setAuthBytes(new byte[10_000_000])));
        SaslAuthenticateResponseData response =
                Frames.readResponse(new SaslAuthenticateResponseData(), 2, client.read());
        assertThat(response.errorMessage()).contains("bytes exceeds 1048576");
        assertThat(tokenAtBroker).isEmpty();
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
    }

    @Test
    void tokens_are_forwarded_unchanged() throws Exception {
        handshake("PLAIN");
        authenticate(new byte[100_000], "x".repeat(100_000), Errors.NONE);
        handshake("GSSAPI");
        authenticate(new byte[] {0, -1, 0, -2, 5, 0}, "", Errors.NONE);
        assertThat(principalSeen()).isEqualTo("User:ANONYMOUS");
    }

    @Test
    void a_login_with_an_unknown_user_name_replaces_the_principal_of_the_certificate() {
        ClientInfo client = new ClientInfo(
                new InetSocketAddress(0),
                ListenerEndpoint.atPort(9092),
                SecurityProtocol.SSL,
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "CN=host"));
        client.authenticated(Optional.empty());
        assertThat(client.principal()).isEqualTo(KafkaPrincipal.ANONYMOUS);
        assertThat(client.protocol()).isEqualTo(SecurityProtocol.SASL_SSL);
    }
}
