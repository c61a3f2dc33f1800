package dev.topoxy.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.handshake.ProxyProtocolPolicy;
import dev.topoxy.core.server.ClusterSettings;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.core.testkit.Frames;
import dev.topoxy.core.testkit.LogCapture;
import dev.topoxy.core.testkit.ScriptedBroker;
import dev.topoxy.core.testkit.TestProxy;
import dev.topoxy.core.testkit.TlsFixture;
import dev.topoxy.core.testkit.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With TLS 1.3, {@link SSLSocket#startHandshake} on an established connection requests a key update. */
@Tag("long")
class JdkSslHandlerTest {

    /** More than the socket buffers can store. */
    private static final int LARGE = 20_000_000;

    private ScriptedBroker broker;
    private TestProxy proxy;
    private SSLSocket socket;
    private Wire client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        TlsFixture fixture = new TlsFixture(directory);
        // A choice of cipher suites selects the JDK's provider.
        ServerTlsSettings tls = new ServerTlsSettings(
                new TlsSettings(
                        List.of(fixture.pem("proxy", fixture.ca.issue("CN=proxy"))),
                        Optional.empty(),
                        List.of("TLSv1.3"),
                        List.of("TLS_AES_128_GCM_SHA256")),
                ClientAuthentication.NONE,
                ServerTlsSettings.DEFAULT_PRINCIPAL_MAPPING_RULES);
        broker = ScriptedBroker.responding(
                request -> Frames.opaqueResponse(request.correlationId(), request.correlationId()));
        proxy = TestProxy.with(
                broker.address(),
                Duration.ofMinutes(1),
                (cluster, ports) -> new ClusterSettings(
                        cluster.name(),
                        new ListenSettings(
                                cluster.listen().address(),
                                cluster.listen().access(),
                                Optional.of(tls),
                                ProxyProtocolPolicy.OFF),
                        cluster.upstream(),
                        cluster.maxConnections(),
                        cluster.features(),
                        cluster.listener()));
        socket = TlsFixture.connect(fixture.context(), proxy.port(), "");
        socket.setTcpNoDelay(true);
        client = new Wire(socket);
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        client.close();
        broker.close();
    }

    /** The broker uses the correlation id as the size of its response. */
    private void request(int responseBytes) throws IOException {
        client.send(Frames.opaqueRequest(Frames.UNKNOWN_API, 0, responseBytes, 1));
    }

    @Test
    void a_client_that_requests_key_updates_without_reading_is_disconnected() throws Exception {
        try (LogCapture log = LogCapture.of(JdkSslHandler.class)) {
            request(LARGE);
            assertThat(socket.getInputStream().read()).isNotNegative();

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100_000; i++) {
                            socket.startHandshake();
                        }
                    })
                    .isInstanceOf(IOException.class);
            assertThat(log.lines()).singleElement().asString().contains("too many TLS key updates");
        }
    }

    @Test
    void a_client_that_reads_can_update_its_keys_any_number_of_times() throws Exception {
        for (int i = 0; i < 100; i++) {
            socket.startHandshake();
            request(5);
            assertThat(client.read()).isEqualTo(Frames.opaqueResponse(5, 5));
        }
        request(LARGE);
        socket.startHandshake();
        assertThat(client.read()).hasSize(8 + LARGE);
    }
}
