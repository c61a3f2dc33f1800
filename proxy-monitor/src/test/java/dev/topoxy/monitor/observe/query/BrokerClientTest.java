package dev.topoxy.monitor.observe.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.topoxy.core.wire.Messages;
import dev.topoxy.filters.client.KafkaAccess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;

class BrokerClientTest {

    private static final int MAX_RESPONSE_BYTES = 1_000;

    @Test
    void a_response_that_is_too_large_does_not_fail_the_next_request() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Brokers brokers = new BrokerClientConnector(
                                KafkaAccess.plain("127.0.0.1:" + server.getLocalPort()), Duration.ofSeconds(10))
                        .open(MAX_RESPONSE_BYTES)) {
            new Thread(() -> serve(server)).start();
            Node broker = brokers.bootstrapServers().get(0);

            assertThatIOException()
                    .isThrownBy(
                            () -> brokers.ask(broker, MetadataRequest.Builder.allTopics(), MetadataResponseData.class));

            assertThat(brokers.ask(broker, new MetadataRequest.Builder(List.of(), false), MetadataResponseData.class)
                            .clusterId())
                    .isEqualTo("small");
        }
    }

    @Test
    void a_broker_that_has_not_responded_gets_half_of_the_timeout() throws IOException {
        Duration timeout = Duration.ofMillis(200);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                BrokerClient brokers = (BrokerClient)
                        new BrokerClientConnector(KafkaAccess.plain("127.0.0.1:" + silent.getLocalPort()), timeout)
                                .open(MAX_RESPONSE_BYTES)) {
            Node broker = brokers.bootstrapServers().get(0);

            assertThatIOException()
                    .isThrownBy(
                            () -> brokers.ask(broker, MetadataRequest.Builder.allTopics(), MetadataResponseData.class));

            assertThat(brokers.timeoutOf(broker)).isEqualTo(timeout.dividedBy(2));
            assertThat(brokers.timeoutOf(new Node(1, "other", broker.port()))).isEqualTo(timeout);
        }
    }

    private static void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                while (true) {
                    ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                    RequestHeader header = RequestHeader.parse(request);
                    ByteBuf frame = Messages.responseFrame(
                            UnpooledByteBufAllocator.DEFAULT,
                            header.apiKey(),
                            header.apiVersion(),
                            header.correlationId(),
                            respond(header, request));
                    try {
                        frame.readBytes(client.getOutputStream(), frame.readableBytes());
                    } finally {
                        frame.release();
                    }
                }
            } catch (IOException e) {
                // The client has disconnected, or the test has ended.
            }
        }
    }

    private static ApiMessage respond(RequestHeader header, ByteBuffer body) {
        if (header.apiKey() == ApiKeys.API_VERSIONS) {
            ApiVersionsResponseData versions = new ApiVersionsResponseData();
            versions.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.METADATA));
            return versions;
        }
        boolean isLarge = MetadataRequest.parse(new ByteBufferAccessor(body), header.apiVersion())
                .isAllTopics();
        return new MetadataResponseData().setClusterId(isLarge ? "x".repeat(MAX_RESPONSE_BYTES) : "small");
    }
}
