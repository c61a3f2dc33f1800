package dev.topoxy.it.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.Acceptor;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Stands in for an endpoint of Amazon MSK on loopback. It accepts an {@code AWS_MSK_IAM} token only if its signature
 * (Signature Version 4) is for this endpoint's host name. Apart from that, it only serves metadata.
 */
final class IamStandIn implements AutoCloseable {

    static final String SECRET_KEY = "made-up-secret-key";

    private static final long SESSION_MS = 2_000;

    private final String host;
    private final MetadataResponseBroker node;
    private final List<Socket> authentications = new CopyOnWriteArrayList<>();
    private final Acceptor acceptor;

    /** @param node the only broker in the metadata */
    IamStandIn(String host, int port, MetadataResponseBroker node) throws IOException {
        this.host = host;
        this.node = node;
        acceptor = Acceptor.onLoopback(port, socket -> new Thread(() -> serve(socket)).start());
    }

    boolean hasReauthenticated() {
        List<Socket> seen = List.copyOf(authentications);
        return seen.stream().distinct().count() < seen.size();
    }

    private void serve(Socket socket) {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(request);
                ByteBuf frame = Messages.responseFrame(
                        UnpooledByteBufAllocator.DEFAULT,
                        header.apiKey(),
                        header.apiVersion(),
                        header.correlationId(),
                        respond(socket, header, request));
                byte[] response = ByteBufUtil.getBytes(frame);
                frame.release();
                socket.getOutputStream().write(response);
            }
        } catch (IOException | GeneralSecurityException e) {
            // The client sees a closed connection.
        }
    }

    private ApiMessage respond(Socket client, RequestHeader header, ByteBuffer body)
            throws IOException, GeneralSecurityException {
        return switch (header.apiKey()) {
            case API_VERSIONS -> versions();
            case SASL_HANDSHAKE -> new SaslHandshakeResponseData().setMechanisms(List.of("AWS_MSK_IAM"));
            case SASL_AUTHENTICATE ->
                authenticate(
                        client, new SaslAuthenticateRequestData(new ByteBufferAccessor(body), header.apiVersion()));
            default -> metadata(client);
        };
    }

    private static ApiMessage versions() {
        var versions = new ApiVersionsResponseData();
        Stream.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE, ApiKeys.METADATA)
                .forEach(api -> versions.apiKeys().add(ApiVersionsResponse.toApiVersion(api)));
        return versions;
    }

    private ApiMessage metadata(Socket client) throws IOException {
        if (!authentications.contains(client)) {
            throw new IOException("not authenticated");
        }
        var metadata = new MetadataResponseData().setClusterId("msk").setControllerId(node.nodeId());
        metadata.brokers().add(node.duplicate());
        return metadata;
    }

    private ApiMessage authenticate(Socket client, SaslAuthenticateRequestData request)
            throws IOException, GeneralSecurityException {
        JsonNode token = new ObjectMapper().readTree(request.authBytes());
        if (!signatureForOwnHost(token).equals(token.path("x-amz-signature").asText())) {
            return new SaslAuthenticateResponseData()
                    .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                    .setErrorMessage("not signed for " + host);
        }
        authentications.add(client);
        return new SaslAuthenticateResponseData()
                .setSessionLifetimeMs(SESSION_MS)
                .setAuthBytes("{\"version\":\"2020_10_22\",\"request-id\":\"1\"}".getBytes(UTF_8));
    }

    private String signatureForOwnHost(JsonNode token) throws GeneralSecurityException {
        String query = Stream.of(
                        "Action",
                        "X-Amz-Algorithm",
                        "X-Amz-Credential",
                        "X-Amz-Date",
                        "X-Amz-Expires",
                        "X-Amz-SignedHeaders")
                .map(name -> name + "="
                        + URLEncoder.encode(
                                token.path(name.toLowerCase(Locale.ROOT)).asText(), UTF_8))
                .collect(Collectors.joining("&"));
        String request = String.join("\n", "GET", "/", query, "host:" + host, "", "host", sha256(""));
        String scope = token.path("x-amz-credential").asText().split("/", 2)[1];
        byte[] key = ("AWS4" + SECRET_KEY).getBytes(UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        String signed =
                String.join("\n", "AWS4-HMAC-SHA256", token.path("x-amz-date").asText(), scope, sha256(request));
        return HexFormat.of().formatHex(hmac(key, signed));
    }

    private static String sha256(String text) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        acceptor.close();
    }
}
