package dev.topoxy.app.startup;

import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A fake Kafka broker for the {@link CdsTrainingRun}, which records the classes that the proxy loads. It answers with
 * the fixed responses of the {@link TrainingScript}.
 */
final class TrainingBroker implements AutoCloseable {

    private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    TrainingBroker() throws IOException {}

    int port() {
        return socket.getLocalPort();
    }

    /** Serves connections until it is closed. */
    void serve() {
        try {
            while (true) {
                Socket connection = socket.accept();
                CdsTrainingRun.daemon("training-connection", () -> serve(connection));
            }
        } catch (IOException e) {
            // The socket is closed at the end of the run.
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            while (true) {
                ByteBuf frame = Unpooled.wrappedBuffer(readFrame(connection));
                ApiKeys api = ApiKeys.forId(frame.getShort(0));
                short version = frame.getShort(Short.BYTES);
                int correlationId = frame.getInt(2 * Short.BYTES);
                write(
                        connection,
                        Messages.responseFrame(
                                UnpooledByteBufAllocator.DEFAULT, api, version, correlationId, response(api)));
            }
        } catch (IOException e) {
            // The proxy has closed the connection.
        }
    }

    private ApiMessage response(ApiKeys api) {
        return switch (api) {
            case API_VERSIONS -> apiVersions();
            case METADATA -> TrainingScript.metadata(port());
            default -> TrainingScript.response(api);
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

    static byte[] readFrame(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    /** Writes a frame, and releases it. */
    static void write(Socket socket, ByteBuf frame) throws IOException {
        try {
            frame.readBytes(socket.getOutputStream(), frame.readableBytes());
            socket.getOutputStream().flush();
        } finally {
            frame.release();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
