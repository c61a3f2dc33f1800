package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.testkit.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningProxyTest {

    @Test
    void a_proxy_that_cannot_read_its_kafka_store_is_ready_and_degraded(@TempDir Path home) throws Exception {
        try (ServerSocket silentBroker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            int admin = FreePorts.one();
            String config = """
                    admin: {listen: "127.0.0.1:%d"}
                    clusters:
                      - bootstrap.servers: 127.0.0.1:%d
                        listen: 127.0.0.1:%d
                        topology.description: {group.streams.topology.description.class: kafka}
                    """.formatted(admin, silentBroker.getLocalPort(), FreePorts.consecutive(62));
            RunningProxy proxy = RunningProxy.start(new ConfigLoader(home, Map.of()).fromText("test.yaml", config));
            try (proxy) {
                HttpClient http = HttpClient.newHttpClient();
                HttpRequest ready = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin + "/readyz"))
                        .build();
                await().untilAsserted(() -> {
                    HttpResponse<String> response = http.send(ready, HttpResponse.BodyHandlers.ofString());
                    assertThat(response.body())
                            .contains("\"status\":\"degraded\"", "{\"condition\":\"store of main\",\"ok\":false");
                    assertThat(response.statusCode()).isEqualTo(200);
                });
            }
        }
    }
}
