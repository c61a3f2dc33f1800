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
import java.security.GeneralSecurityException;
import java.util.List;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A fake Kafka broker with TLS and SCRAM for the {@link CdsTrainingRun}, which records the classes that the proxy loads.
 * It answers with the responses of {@link TrainingTopics} and {@link TrainingScript}.
 */
final class TrainingBroker implements AutoCloseable {

    /** The longest time for which a fetch waits. Without any wait, consumers would keep a processor busy. */
    private static final int MAX_FETCH_WAIT_MS = 500;

    private final TrainingSecurity security;
    private final ServerSocket socket;

    TrainingBroker(TrainingSecurity security) throws IOException, GeneralSecurityException {
        this.security = security;
        socket = security.serverTls()
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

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
            SaslServer login = security.newLoginOfBroker();
            while (true) {
                ByteBuf frame = Unpooled.wrappedBuffer(readFrame(connection));
                ApiKeys api = ApiKeys.forId(frame.getShort(0));
                RequestHeaderData header = Messages.readRequestHeader(api, frame);
                short version = header.requestApiVersion();
                ApiMessage response = respond(Messages.read(api.messageType.newRequest(), frame, version), login);
                write(
                        connection,
                        Messages.responseFrame(
                                UnpooledByteBufAllocator.DEFAULT, api, version, header.correlationId(), response));
            }
        } catch (IOException e) {
            // The proxy has closed the connection.
        } catch (GeneralSecurityException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private ApiMessage respond(ApiMessage request, SaslServer login) throws IOException, InterruptedException {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        return switch (api) {
            case API_VERSIONS -> apiVersions();
            case SASL_HANDSHAKE -> new SaslHandshakeResponseData().setMechanisms(List.of(TrainingSecurity.mechanism()));
            case SASL_AUTHENTICATE ->
                new SaslAuthenticateResponseData()
                        .setAuthBytes(login.evaluateResponse(((SaslAuthenticateRequestData) request).authBytes()));
            case DESCRIBE_CLUSTER -> TrainingTopics.cluster(port());
            case METADATA -> TrainingTopics.metadata((MetadataRequestData) request, port());
            case DESCRIBE_TOPIC_PARTITIONS -> TrainingTopics.partitions((DescribeTopicPartitionsRequestData) request);
            case DESCRIBE_CONFIGS -> TrainingTopics.configs((DescribeConfigsRequestData) request);
            case LIST_OFFSETS -> TrainingTopics.offsets((ListOffsetsRequestData) request);
            case PRODUCE -> TrainingTopics.produced((ProduceRequestData) request);
            case FETCH -> {
                FetchRequestData fetch = (FetchRequestData) request;
                Thread.sleep(Math.min(MAX_FETCH_WAIT_MS, fetch.maxWaitMs()));
                yield TrainingTopics.fetched(fetch);
            }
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
