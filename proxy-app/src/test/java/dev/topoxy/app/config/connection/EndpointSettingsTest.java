package dev.topoxy.app.config.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.support.HttpWorker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the settings of a collector from the file to the requests that a server receives. */
@Tag("long")
class EndpointSettingsTest {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @TempDir
    Path directory;

    private final List<HttpExchange> received = new CopyOnWriteArrayList<>();
    private final List<String> clients = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void a_login_and_further_headers_reach_the_server_through_a_proxy() throws Exception {
        int proxy = start(HttpServer.create(ANY_PORT, 0));
        HttpEndpoint endpoint =
                load("url: 'http://127.0.0.1:1/v1/metrics?key=s3cret', username: '1234', password: s3cret,"
                        + " headers: {api-key: s3cret}, proxy: 'http://127.0.0.1:" + proxy + "/'");

        assertThat(post(worker(endpoint))).isEqualTo(200);

        HttpExchange request = received.get(0);
        assertThat(request.getRequestURI()).hasToString("http://127.0.0.1:1/v1/metrics?key=s3cret");
        assertThat(request.getRequestHeaders().getFirst("Authorization")).isEqualTo("Basic MTIzNDpzM2NyZXQ=");
        assertThat(request.getRequestHeaders().getFirst("api-key")).isEqualTo("s3cret");
        assertThat(endpoint).hasToString("http://127.0.0.1:1/v1/metrics");
    }

    @Test
    void a_private_ca_and_a_renewed_client_certificate_are_used() throws Exception {
        SelfSigned collector = SelfSigned.make(directory, "collector", "CN=collector", "ip:127.0.0.1");
        SelfSigned renewed = SelfSigned.make(directory, "client", "CN=topoxy", "ip:127.0.0.1");
        HttpsServer secure = HttpsServer.create(ANY_PORT, 0);
        Path serverKeys = withKey(collector, "server.p12");
        secure.setHttpsConfigurator(
                new HttpsConfigurator(
                        HttpClientTls.context(load("url: 'https://127.0.0.1', tls: " + tls(serverKeys, renewed))
                                .tls()
                                .orElseThrow())) {
                    @Override
                    public void configure(HttpsParameters connection) {
                        SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
                        parameters.setNeedClientAuth(true);
                        connection.setSSLParameters(parameters);
                    }
                });
        String url = "url: 'https://127.0.0.1:" + start(secure) + "/'";
        assertThat(post(worker(load(url)))).as("with Java's CAs").isZero();

        HttpWorker<String> worker = worker(load(url + ", tls: " + tls(withKey(collector, "keys.p12"), collector)));
        assertThat(post(worker))
                .as("with a certificate that the server does not trust")
                .isZero();
        withKey(renewed, "keys.p12");

        assertThat(post(worker)).isEqualTo(200);
        assertThat(clients).containsExactly("CN=topoxy");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        username: u                                     | needs both username and password
        token: s3cret, username: u, password: s3cret    | more than one of token, username
        token: s3cret, headers: {authorization: s3cret} | more than one of token, username
        headers: {Host: s3cret}                         | cannot send 'Host'
        headers: {key: "s3cret\\n2"}                    | cannot send 'key'
        tls: {}                                         | use an https URL
        """)
    void contradictions_are_named_without_the_secrets(String settings, String message) {
        assertThatThrownBy(() -> load("url: 'http://127.0.0.1:1', " + settings))
                .hasMessageContaining(message)
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "url: 'http://203.0.113.7', token: s3cret",
                "url: 'http://203.0.113.7', username: u, password: s3cret",
                "url: 'http://203.0.113.7', headers: {api-key: s3cret}",
                "url: 'http://127.0.0.1', token: s3cret, proxy: '203.0.113.7:3128'"
            })
    void credentials_only_go_to_another_machine_in_clear_if_a_setting_allows_it(String settings) throws Exception {
        assertThatThrownBy(() -> load(settings))
                .hasMessageContainingAll("otlp.url", "https", "allow.plaintext: true")
                .hasMessageNotContaining("s3cret");

        assertThat(load(settings + ", allow.plaintext: true").headers()).hasSize(1);
        assertThat(load(settings.replace("http:", "https:")).headers()).hasSize(1);
    }

    private Path withKey(SelfSigned key, String name) throws IOException {
        return Files.write(directory.resolve(name), Files.readAllBytes(key.keystore()));
    }

    private static String tls(Path keystore, SelfSigned trusted) {
        return "{ssl.keystore.location: '%s', ssl.keystore.password: %s, ssl.truststore.location: '%s'}"
                .formatted(keystore, SelfSigned.PASSWORD, trusted.pem());
    }

    private int start(HttpServer server) {
        servers.add(server);
        server.createContext("/", exchange -> {
            if (exchange instanceof HttpsExchange secure) {
                clients.add(secure.getSSLSession().getPeerPrincipal().getName());
            }
            received.add(exchange);
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        return server.getAddress().getPort();
    }

    private HttpEndpoint load(String settings) throws IOException, InvalidConfigException {
        Path file = Files.writeString(
                directory.resolve("topoxy.yaml"),
                "clusters: [{bootstrap.servers: 'b:9092', telemetry: {otlp: {" + settings + "}}}]");
        ProxyConfig config = new ConfigLoader(directory, Map.of()).fromFile(file);
        return config.clusters().get(0).telemetry().orElseThrow().otlp().orElseThrow();
    }

    private static HttpWorker<String> worker(HttpEndpoint endpoint) {
        var target = new HttpWorker.Target("main", "tests", endpoint, Map.of(), status -> false);
        return new HttpWorker<>(target, Backoff.of(1, 1, 0), HeapShare.unlimited());
    }

    private static int post(HttpWorker<String> worker) throws InterruptedException {
        return worker.post(new byte[0]).status();
    }
}
