package dev.topoxy.it.relay;

import dev.topoxy.testkit.link.ForwardedConnection;
import dev.topoxy.testkit.link.Forwarder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Forwarder} that makes a broker or a client look like one of the next Kafka release. There, each API has one more
 * version, with the format of the one before. Only the first request of a connection has a client id (KIP-1313).
 */
final class NextReleaseLink implements AutoCloseable {

    private static final int VERSION = 2;
    private static final int CLIENT_ID = 8;
    private static final byte[] NO_ID = {-1, -1};

    private final Forwarder forwarder;

    private final boolean playsBroker;

    private NextReleaseLink(int port, int targetPort, boolean playsBroker) throws IOException {
        this.playsBroker = playsBroker;
        forwarder = Forwarder.between(port, targetPort, client -> this::forward);
    }

    /** Offers the new versions, and turns such requests into those that the broker at the target port knows. */
    static NextReleaseLink beforeBroker(int port, int targetPort) throws IOException {
        return new NextReleaseLink(port, targetPort, true);
    }

    /** Sends a client's requests in the new versions, as far as the target port offers them. */
    static NextReleaseLink behindClients(int port, int targetPort) throws IOException {
        return new NextReleaseLink(port, targetPort, false);
    }

    private void forward(ForwardedConnection forwarded) {
        var connection = new Connection();
        forwarded.forwardFrames(
                request -> Optional.of(connection.request(request)),
                response -> Optional.of(connection.response(response)));
    }

    private final class Connection {

        private final Map<Integer, RequestHeader> versionRequests = new ConcurrentHashMap<>();
        private final Map<Short, Short> offered = new ConcurrentHashMap<>();

        /** With its length. */
        private byte @Nullable [] firstClientId;

        ByteBuffer request(ByteBuffer request) {
            ApiKeys api = ApiKeys.forId(request.getShort(0));
            short version = request.getShort(VERSION);
            short latest = api.latestVersion();
            if (api == ApiKeys.API_VERSIONS) {
                RequestHeader header = RequestHeader.parse(request.duplicate());
                versionRequests.put(header.correlationId(), header);
            } else if (playsBroker) {
                request.putShort(VERSION, (short) Math.min(version, latest));
            } else if (version == latest && offered.getOrDefault(api.id, latest) > latest) {
                request.putShort(VERSION, (short) (latest + 1));
            }
            return changeClientId(request);
        }

        private ByteBuffer changeClientId(ByteBuffer request) {
            int end = CLIENT_ID + Short.BYTES + Math.max(0, request.getShort(CLIENT_ID));
            byte[] id = new byte[end - CLIENT_ID];
            request.get(CLIENT_ID, id);
            if (firstClientId == null) {
                firstClientId = id;
            } else if (!playsBroker) {
                id = NO_ID;
            } else if (Arrays.equals(id, NO_ID)) {
                id = firstClientId;
            }
            return ByteBuffer.allocate(CLIENT_ID + id.length + request.limit() - end)
                    .put(request.slice(0, CLIENT_ID))
                    .put(id)
                    .put(request.position(end))
                    .flip();
        }

        ByteBuffer response(ByteBuffer response) {
            RequestHeader request = versionRequests.remove(response.getInt(0));
            if (request == null) {
                return response;
            }
            var versions = (ApiVersionsResponseData)
                    AbstractResponse.parseResponse(response, request).data();
            for (ApiVersionsResponseData.ApiVersion api : versions.apiKeys()) {
                if (playsBroker) {
                    api.setMaxVersion((short) (api.maxVersion() + 1));
                }
                offered.put(api.apiKey(), api.maxVersion());
            }
            ResponseHeader header = request.toResponseHeader();
            return RequestUtils.serialize(header.data(), header.headerVersion(), versions, request.apiVersion());
        }
    }

    @Override
    public void close() throws IOException {
        forwarder.close();
    }
}
