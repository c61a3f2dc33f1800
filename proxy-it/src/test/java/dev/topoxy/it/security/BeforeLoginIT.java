package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the proxy serves nothing to a client that the broker has not accepted. */
class BeforeLoginIT {

    private static final Set<ApiKeys> LOGIN_APIS = Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE);

    private static final List<String> forwarded = new CopyOnWriteArrayList<>();
    private static HttpServer collector;
    private static ProxyProcess proxy;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            forwarded.add(new String(
                    new GZIPInputStream(exchange.getRequestBody()).readAllBytes(), StandardCharsets.ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path file = Files.writeString(directory.resolve("topoxy.yaml"), """
            clusters:
              - bootstrap.servers: %s
                listen: %s
                telemetry: {otlp: {url: "http://127.0.0.1:%d/v1/metrics"}}
            """.formatted(
                        SharedBrokers.of(IdentityIT.spec()).bootstrap(IdentityIT.LASTING),
                        listen,
                        collector.getAddress().getPort()));
        proxy = ProxyProcess.withConfig(file, listen, directory.resolve("proxy.log"));
    }

    @AfterAll
    static void stop() {
        proxy.close();
        collector.stop(0);
    }

    private static RawClient javaClient(String clientId) throws IOException {
        RawClient client = RawClient.connect(proxy.bootstrap(), clientId);
        RawReporter.identifyAsJava(client);
        return client;
    }

    @Test
    void no_advertised_api_gets_a_response() throws IOException {
        ApiVersionsResponseData advertised;
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            var request = new ApiVersionsRequestData()
                    .setClientSoftwareName("apache-kafka-java")
                    .setClientSoftwareVersion("1");
            advertised = client.call(request, 4).as(ApiVersionsResponseData.class);
        }
        assertThat(advertised.apiKeys().find(ApiKeys.PUSH_TELEMETRY.id)).isNotNull();
        for (ApiVersionsResponseData.ApiVersion offer : advertised.apiKeys()) {
            ApiKeys api = ApiKeys.forId(offer.apiKey());
            if (LOGIN_APIS.contains(api)) {
                continue;
            }
            try (RawClient client = javaClient("stranger")) {
                client.send(api.messageType.newRequest(), offer.maxVersion());
                assertThat(client.isClosedByPeer()).as(api.name).isTrue();
            }
        }
    }

    /** During a login, the broker responds to other requests with an error. That must not count as acceptance. */
    @Test
    void only_the_metrics_of_a_client_that_has_logged_in_reach_the_collector() throws IOException {
        byte[] metrics = RawReporter.encode("", "", List.of(RawReporter.metric("any", 1, List.of())));
        var push = new PushTelemetryRequestData()
                .setClientInstanceId(Uuid.randomUuid())
                .setMetrics(ByteBuffer.wrap(metrics));
        try (RawClient stranger = javaClient("stranger");
                RawClient halfway = javaClient("halfway");
                RawClient alice = javaClient("logged-in")) {
            stranger.send(push, 0);
            assertThat(stranger.isClosedByPeer()).isTrue();

            halfway.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
            halfway.send(push, 0);
            assertThat(halfway.isClosedByPeer()).isTrue();

            assertThat(alice.login("alice", "alice-secret").errorCode()).isZero();
            new RawReporter(alice).push(metrics);
        }

        await().untilAsserted(() -> assertThat(String.join("", forwarded)).contains("logged-in"));
        assertThat(String.join("", forwarded)).doesNotContain("stranger", "halfway");
    }
}
