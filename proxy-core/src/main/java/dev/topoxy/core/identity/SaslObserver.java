package dev.topoxy.core.identity;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Observes SASL exchanges to learn the client's principal, and forwards the exchanges unchanged. The user name comes
 * from the first token of each exchange. That name becomes the connection's principal when the broker accepts the
 * exchange. The same applies when a client re-authenticates.
 */
public final class SaslObserver {

    /** Twice the default of the brokers' {@code sasl.server.max.receive.size}. */
    public static final int MAX_TOKEN_REQUEST_BYTES = 1024 * 1024;

    /**
     * Switches a connection between Kafka requests and raw tokens, which have no Kafka header. Clients send raw tokens
     * after a handshake of version 0 (KIP-43).
     */
    public interface RawTokens {

        /** Expects raw tokens after the response to the handshake. */
        void start();

        /**
         * Expects Kafka requests again after the response to the current token. Has no effect if Kafka requests are
         * already expected.
         */
        void end();
    }

    /** Is notified when the broker rejects a login. */
    public interface Failures {
        void loginFailed(Optional<String> claimedUser, Errors error, String message);
    }

    private final ClientInfo client;
    private final RawTokens rawTokens;
    private final Failures failures;
    private String mechanism = "";
    private boolean firstToken;
    private Optional<String> claimed = Optional.empty();

    /**
     * @param rawTokens translates tokens without a Kafka header
     */
    public SaslObserver(ClientInfo client, RawTokens rawTokens, Failures failures) {
        this.client = client;
        this.rawTokens = rawTokens;
        this.failures = failures;
    }

    /** Returns the filters that observe the exchanges of one connection. */
    public List<Filter<?, ?>> filters() {
        return List.of(new Handshake(), new Authenticate());
    }

    /** Returns the mechanism that the broker has agreed to, or an empty string. */
    public String mechanism() {
        return mechanism;
    }

    /** Returns whether the broker has agreed to a mechanism, and the client has not sent a token since. */
    public boolean awaitsFirstToken() {
        return firstToken;
    }

    /**
     * Returns whether a successful response ends the exchange. A response without an error may still be a challenge.
     * Only the last response of an exchange proves the client's identity.
     */
    private boolean endsExchange(byte[] serverToken) {
        return mechanism.startsWith("SCRAM-")
                ? new String(serverToken, StandardCharsets.UTF_8).startsWith("v=")
                : serverToken.length == 0;
    }

    private final class Handshake implements Filter<SaslHandshakeRequestData, SaslHandshakeResponseData> {
        @Override
        public ApiKeys apiKey() {
            return ApiKeys.SASL_HANDSHAKE;
        }

        @Override
        public CompletableFuture<SaslHandshakeResponseData> handle(SaslHandshakeRequestData request, Call call) {
            String requested = request.mechanism();
            return call.<SaslHandshakeResponseData>sendToBroker(request, (short) 1)
                    .thenApply(response -> {
                        if (response.errorCode() == Errors.NONE.code()) {
                            if (call.version() == 0) {
                                rawTokens.start();
                            }
                            mechanism = requested;
                            firstToken = true;
                            claimed = Optional.empty();
                        } else {
                            failures.loginFailed(
                                    Optional.empty(),
                                    Errors.forCode(response.errorCode()),
                                    "Enabled mechanisms: " + String.join(", ", response.mechanisms()));
                        }
                        return response;
                    });
        }
    }

    private final class Authenticate implements Filter<SaslAuthenticateRequestData, SaslAuthenticateResponseData> {
        @Override
        public ApiKeys apiKey() {
            return ApiKeys.SASL_AUTHENTICATE;
        }

        @Override
        public int maxRequestBytes() {
            return MAX_TOKEN_REQUEST_BYTES;
        }

        @Override
        public CompletableFuture<SaslAuthenticateResponseData> handle(SaslAuthenticateRequestData request, Call call) {
            if (firstToken) {
                firstToken = false;
                claimed = SaslUsername.claimedBy(mechanism, request.authBytes());
            }
            return call.<SaslAuthenticateResponseData>sendToBroker(request, call.version())
                    .thenApply(response -> {
                        client.loginLasts(response.sessionLifetimeMs());
                        if (response.errorCode() != Errors.NONE.code()) {
                            failures.loginFailed(
                                    claimed,
                                    Errors.forCode(response.errorCode()),
                                    Objects.requireNonNullElse(response.errorMessage(), ""));
                            claimed = Optional.empty();
                        } else if (endsExchange(response.authBytes())) {
                            client.authenticated(claimed);
                            rawTokens.end();
                        }
                        return response;
                    });
        }
    }
}
