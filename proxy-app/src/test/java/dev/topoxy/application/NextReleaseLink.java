package dev.topoxy.application;

import dev.topoxy.testkit.Acceptor;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * A TCP forwarder that makes a broker or a client look like one of the next Kafka release. There, each API has one more
 * version, with the format of the one before. Only the first request of a connection has a client id (KIP-1313).
 */
final class NextReleaseLink implements AutoCloseable {

    private static final int VERSION = 2;
    private static final int CLIENT_ID = 8;
    private static final byte[] NO_ID = {-1, -1};

    private final Acceptor listener;
    private final int targetPort;
    private final boolean playsBroker;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private NextReleaseLink(int port, int targetPort, boolean playsBroker) throws IOException {
        this.targetPort = targetPort;
        this.playsBroker = playsBroker;
        listener = Acceptor.onLoopback(port, this::connect);
    }

    /** Offers the new versions, and turns such requests into those that the broker at the target port knows. */
    static NextReleaseLink beforeBroker(int port, int targetPort) throws IOException {
        return new NextReleaseLink(port, targetPort, true);
    }

    /** Sends a client's requests in the new versions, as far as the target port offers them. */
    static NextReleaseLink behindClients(int port, int targetPort) throws IOException {
        return new NextReleaseLink(port, targetPort, false);
    }

    private void connect(Socket client) {
        sockets.add(client);
        try {
            var server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            sockets.add(server);
            var connection = new Connection();
            threads.execute(() -> forward(client, server, connection::request));
            threads.execute(() -> forward(server, client, connection::response));
        } catch (IOException e) {
            // The target was closed.
        }
    }

    private static void forward(Socket from, Socket to, UnaryOperator<ByteBuffer> change) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var in = new DataInputStream(from.getInputStream());
            while (true) {
                ByteBuffer message = change.apply(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + message.remaining());
                to.getOutputStream()
                        .write(frame.putInt(message.remaining()).put(message).array());
            }
        } catch (IOException e) {
            // One side has closed the connection.
        }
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
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
