package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Runs the proxy with one client and a simulated broker, and exits. {@code bin/share-classes} records the classes that
 * are loaded during the run in an archive (CDS, or an AOT cache from Java 25). The archive makes later starts faster.
 */
final class CdsTrainingRun {

    private static final short API_VERSIONS = 3;
    private static final short METADATA = 12;
    private static final short HEARTBEAT = 1;
    private static final int TIMEOUT_MS = 60_000;

    /** Paths that a browser requests until the web page shows data, and the path that Prometheus requests. */
    private static final List<String> PATHS =
            List.of("/", "/app.js", "/api/v1/clusters", "/api/v1/clusters/main/events", "/metrics");

    private static final int MAX_PORT = 65_535;

    private CdsTrainingRun() {}

    public static void main(String[] args) throws IOException {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            daemon("training-broker", () -> serveAll(broker));
            int admin = freePort();
            int port = freePortsWithout(admin);
            String[] options = {
                "--bootstrap-servers", "127.0.0.1:" + broker.getLocalPort(),
                "--listen", "127.0.0.1:" + port,
                "--admin-listen", "127.0.0.1:" + admin
            };
            daemon("training-proxy", () -> Topoxy.main(options));
            runClient(port);
            for (String path : PATHS) {
                get(admin, path);
            }
        }
        System.exit(0);
    }

    private static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Returns a free port. The ports after it, which the proxy also uses, do not include {@code other}. */
    private static int freePortsWithout(int other) throws IOException {
        while (true) {
            int port = freePort();
            if (port + NodePorts.Automatic.COUNT <= MAX_PORT
                    && (other < port || other > port + NodePorts.Automatic.COUNT)) {
                return port;
            }
        }
    }

    private static void runClient(int port) throws IOException {
        try (Socket proxy = connect(port)) {
            proxy.setSoTimeout(TIMEOUT_MS);
            send(proxy, new ApiVersionsRequestData(), API_VERSIONS);
            send(proxy, new MetadataRequestData(), METADATA);
            StreamsGroupHeartbeatRequestData heartbeat =
                    new StreamsGroupHeartbeatRequestData().setGroupId("g").setMemberId("m");
            send(
                    proxy,
                    heartbeat.setMemberEpoch(0).setTopology(new StreamsGroupHeartbeatRequestData.Topology()),
                    HEARTBEAT);
            send(proxy, heartbeat.setMemberEpoch(1).setTopology(null), HEARTBEAT);
        }
    }

    /** Sends a request to the admin port, and reads until the first bytes of the body. */
    private static void get(int port, String path) throws IOException {
        try (Socket admin = connect(port)) {
            admin.setSoTimeout(TIMEOUT_MS);
            String request = "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\n\r\n";
            admin.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(admin.getInputStream(), StandardCharsets.UTF_8));
            if (in.lines().noneMatch(String::isEmpty)) {
                throw new EOFException("no response to " + path);
            }
            in.read();
        }
    }

    private static Socket connect(int port) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_MS * 1_000_000L;
        while (true) {
            try {
                return new Socket(InetAddress.getLoopbackAddress(), port);
            } catch (IOException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    private static void send(Socket proxy, ApiMessage request, short version) throws IOException {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setClientId("training");
        write(proxy, Messages.requestFrame(UnpooledByteBufAllocator.DEFAULT, header, request));
        readFrame(proxy);
    }

    private static void serveAll(ServerSocket broker) {
        try {
            while (true) {
                Socket connection = broker.accept();
                daemon("training-connection", () -> serve(connection, broker.getLocalPort()));
            }
        } catch (IOException e) {
            // The socket is closed at the end of the run.
        }
    }

    private static void serve(Socket connection, int port) {
        try (connection) {
            while (true) {
                ByteBuf frame = Unpooled.wrappedBuffer(readFrame(connection));
                ApiKeys api = ApiKeys.forId(frame.getShort(0));
                short version = frame.getShort(Short.BYTES);
                int correlationId = frame.getInt(2 * Short.BYTES);
                write(
                        connection,
                        Messages.responseFrame(
                                UnpooledByteBufAllocator.DEFAULT, api, version, correlationId, response(api, port)));
            }
        } catch (IOException e) {
            // The proxy has closed the connection.
        }
    }

    private static ApiMessage response(ApiKeys api, int port) {
        return switch (api) {
            case API_VERSIONS -> apiVersions();
            case METADATA -> {
                MetadataResponseData metadata = new MetadataResponseData().setClusterId("training");
                metadata.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setHost("127.0.0.1")
                                .setPort(port));
                yield metadata;
            }
            default -> api.messageType.newResponse();
        };
    }

    /** Returns the API versions of a 4.3 broker, for which the proxy loads the most classes. */
    private static ApiVersionsResponseData apiVersions() {
        ApiVersionsResponseData versions = new ApiVersionsResponseData();
        for (ApiKeys api : ApiKeys.clientApis()) {
            if (api == ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE) {
                continue;
            }
            boolean streams = api == ApiKeys.STREAMS_GROUP_HEARTBEAT || api == ApiKeys.STREAMS_GROUP_DESCRIBE;
            versions.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(api.id)
                            .setMinVersion(api.oldestVersion())
                            .setMaxVersion(streams ? 0 : api.latestVersion()));
        }
        return versions;
    }

    private static byte[] readFrame(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    private static void write(Socket socket, ByteBuf frame) throws IOException {
        try {
            frame.readBytes(socket.getOutputStream(), frame.readableBytes());
            socket.getOutputStream().flush();
        } finally {
            frame.release();
        }
    }
}
