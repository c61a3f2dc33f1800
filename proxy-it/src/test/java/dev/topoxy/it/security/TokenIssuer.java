package dev.topoxy.it.security;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;

/** An identity provider on loopback, which issues signed tokens for the user {@code carol} to the client {@code topoxy}. */
final class TokenIssuer implements AutoCloseable {

    /** The beginning of each token. */
    static final String TOKEN_HEADER = text("{\"alg\":\"RS256\",\"kid\":\"k\"}");

    private final HttpServer server;
    private final Duration lifetime;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile KeyPair keys = newKeys();
    private volatile String clientSecret;

    TokenIssuer(String clientSecret, Duration lifetime) throws IOException, GeneralSecurityException {
        this.clientSecret = clientSecret;
        this.lifetime = lifetime;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/keys", exchange -> respond(exchange, 200, publicKey()));
        server.createContext("/token", this::issue);
        server.start();
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    /** Changes the client secret and the signing key. A broker that starts afterwards rejects all earlier tokens. */
    void rotate(String nextSecret) throws GeneralSecurityException {
        clientSecret = nextSecret;
        keys = newKeys();
    }

    /** Changes only the client secret. */
    void accept(String nextSecret) {
        clientSecret = nextSecret;
    }

    String tokenUrl() {
        return url("/token");
    }

    String keysUrl() {
        return url("/keys");
    }

    /** Returns how often a token was requested. */
    int requests() {
        return requests.get();
    }

    private String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    private void issue(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        String expected = "Basic "
                + Base64.getEncoder().encodeToString(("topoxy:" + clientSecret).getBytes(StandardCharsets.UTF_8));
        if (expected.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            respond(
                    exchange,
                    200,
                    "{\"access_token\":\"" + token() + "\",\"expires_in\":" + lifetime.toSeconds() + "}");
        } else {
            respond(exchange, 401, "{\"error\":\"invalid_client\"}");
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        exchange.getRequestBody().readAllBytes();
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private String publicKey() {
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        return "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"k\",\"use\":\"sig\",\"alg\":\"RS256\",\"n\":\""
                + encoded(unsigned(key.getModulus())) + "\",\"e\":\"" + encoded(unsigned(key.getPublicExponent()))
                + "\"}]}";
    }

    private static byte[] unsigned(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes;
    }

    private String token() {
        long now = Instant.now().getEpochSecond();
        String head = TOKEN_HEADER + "."
                + text("{\"sub\":\"carol\",\"iat\":%d,\"exp\":%d,\"scope\":\"kafka\"}"
                        .formatted(now, now + lifetime.toSeconds()));
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(keys.getPrivate());
            signature.update(head.getBytes(StandardCharsets.US_ASCII));
            return head + "." + encoded(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String text(String json) {
        return encoded(json.getBytes(StandardCharsets.UTF_8));
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
