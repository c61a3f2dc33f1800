package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLServerSocket;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command with a server that responds to the first request with bytes computed from it. */
@Tag("long")
class PingCommandTest {
    private ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    PingCommandTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void a_response_is_reported_with_the_number_of_apis() throws Exception {
        respondWith(request -> apiVersions(ApiKeys.FETCH, ApiKeys.PRODUCE));
        assertThat(ping())
                .matches("127\\.0\\.0\\.1:\\d+ responded in \\d+ ms: 2 APIs, without topology descriptions\n");
    }

    @Test
    void support_of_topology_descriptions_is_reported() throws Exception {
        respondWith(request -> withDescriptions(1));
        assertThat(ping()).endsWith(": 2 APIs, with topology descriptions\n");
    }

    @Test
    void there_are_no_descriptions_while_the_streams_protocol_is_turned_off() throws Exception {
        respondWith(request -> withDescriptions(0));
        assertThat(ping()).contains("without topology descriptions", "streams.version=0");
    }

    @Test
    void the_port_of_a_controller_is_named() {
        respondWith(request -> apiVersions(ApiKeys.controllerApis().toArray(ApiKeys[]::new)));
        assertThatThrownBy(this::ping).hasMessageContainingAll("KRaft controller", "controller.listener.names");
    }

    @Test
    void a_server_of_another_protocol_is_reported() {
        respondWith(request -> "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        assertThatThrownBy(this::ping)
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(
                        "does not respond like a Kafka broker: 'the response has an invalid size of 1213486160 bytes'");
    }

    @Test
    void a_truncated_response_is_an_error() {
        respondWith(request -> HexFormat.of().parseHex("0000006400"));
        assertThatThrownBy(this::ping)
                .isInstanceOf(CommandException.class)
                .hasMessageEndingWith(
                        "closed the connection without a response: check that it can reach the brokers, set --tls if it"
                                + " expects TLS, and see its log");
    }

    @Test
    void a_refused_connection_is_an_error() {
        String nowhere = "127.0.0.1:" + FreePorts.consecutive(1);
        assertThatThrownBy(() -> new PingCommand().run(List.of("--bootstrap-server", nowhere), Map.of()))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        e -> assertThat(e.isUsageError()).isFalse())
                .hasMessageStartingWith("no connection to " + nowhere + ": start the proxy");
    }

    @Test
    void a_required_client_certificate_is_reported_with_its_option(@TempDir Path directory) throws Exception {
        SelfSigned key = SelfSigned.make(directory, "server", "CN=localhost", "ip:127.0.0.1");
        SslContext context = SslContextBuilder.forServer(
                        key.pem().toFile(), key.pem().toFile())
                .trustManager(key.pem().toFile())
                .clientAuth(ClientAuth.REQUIRE)
                .sslProvider(SslProvider.JDK)
                .build();
        server.close();
        server = ((JdkSslContext) context)
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress());
        ((SSLServerSocket) server).setNeedClientAuth(true);
        respondWith(request -> apiVersions(ApiKeys.FETCH));

        assertThatThrownBy(() -> ping("--tls", "--ca", key.pem().toString()))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("set --cert if it requires a client certificate");
    }

    @Test
    void a_ca_without_tls_is_a_usage_error(@TempDir Path directory) {
        SelfSigned key = SelfSigned.make(directory, "server", "CN=localhost", "ip:127.0.0.1");
        respondWith(request -> apiVersions(ApiKeys.FETCH));
        assertThatThrownBy(() -> ping("--ca", key.pem().toString())).hasMessage("--ca and --cert require --tls");
    }

    @Test
    void invalid_options_are_usage_errors() {
        for (List<String> wrong : List.of(
                List.of("--bootstrap-server", "x"),
                List.of("--tls", "--cert", "/nowhere/c.pem"),
                List.of("--tls", "--ca", "/nowhere/ca.pem"),
                List.of("more"))) {
            assertThatThrownBy(() -> new PingCommand().run(wrong, Map.of()))
                    .as(wrong.toString())
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            e -> assertThat(e.isUsageError()).isTrue());
        }
    }

    private String ping(String... more) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of("--bootstrap-server", "127.0.0.1:" + server.getLocalPort()));
        arguments.addAll(List.of(more));
        return new PingCommand().run(arguments, Map.of());
    }

    private static byte[] withDescriptions(int streamsVersion) {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        data.finalizedFeatures()
                .add(new ApiVersionsResponseData.FinalizedFeatureKey()
                        .setName("streams.version")
                        .setMaxVersionLevel((short) streamsVersion));
        return apiVersions(data, ApiKeys.STREAMS_GROUP_HEARTBEAT, ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE);
    }

    private static byte[] apiVersions(ApiKeys... apis) {
        return apiVersions(new ApiVersionsResponseData(), apis);
    }

    private static byte[] apiVersions(ApiVersionsResponseData data, ApiKeys... apis) {
        Arrays.stream(apis)
                .forEach(api -> data.apiKeys()
                        .add(new ApiVersionsResponseData.ApiVersion()
                                .setApiKey(api.id)
                                .setMaxVersion(api.latestVersion())));
        ByteBuf frame =
                Messages.responseFrame(UnpooledByteBufAllocator.DEFAULT, ApiKeys.API_VERSIONS, (short) 3, 0, data);
        try {
            return ByteBufUtil.getBytes(frame);
        } finally {
            frame.release();
        }
    }

    private void respondWith(UnaryOperator<byte[]> response) {
        Thread serving = new Thread(() -> {
            try (Socket client = server.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                byte[] request = new byte[in.readInt()];
                in.readFully(request);
                client.getOutputStream().write(response.apply(request));
            } catch (IOException e) {
                // The test has ended.
            }
        });
        serving.setDaemon(true);
        serving.start();
    }
}
