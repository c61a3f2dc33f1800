package dev.topoxy.app.startup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerChecksTest {

    private static final byte[] CLOSE_NOTIFY = {21, 3, 3, 0, 2, 1, 0};
    private static final byte[] INTERNAL_ERROR = {21, 3, 3, 0, 2, 2, 80};
    private static final byte[] HTTP_503 = "HTTP/1.1 503 Service Unavailable\r\n\r\n".getBytes(US_ASCII);

    @TempDir
    private Path home;

    @Test
    void a_sidecar_with_tls_starts_behind_a_router_without_brokers_but_is_not_ready() throws Exception {
        for (byte[] reply : List.of(CLOSE_NOTIFY, HTTP_503)) {
            try (StubPort router = StubPort.replying(reply)) {
                ProxyConfig config = sidecar(router.address(), "upstream: {tls: {}}");

                assertThatCode(new BrokerChecks(config)::beforeStart).doesNotThrowAnyException();
                assertThat(router.replies()).isPositive();
                assertThat(whyNotReady(config)).get().asString().contains(router.address());
            }
        }
    }

    @Test
    void a_sidecar_without_tls_starts_without_a_check_but_is_not_ready_at_a_port_with_tls() throws Exception {
        try (StubPort broker = StubPort.replying(INTERNAL_ERROR)) {
            ProxyConfig config = sidecar(broker.address(), "");

            new BrokerChecks(config).beforeStart();
            assertThat(broker.replies()).isZero();
            assertThat(whyNotReady(config))
                    .get()
                    .asString()
                    .contains(broker.address(), "uses TLS", "security.protocol");
        }
    }

    @Test
    void settings_that_have_worked_cause_no_further_request_but_an_outage_still_counts() throws Exception {
        ProxyConfig config;
        BrokerChecks checks;
        try (StubPort broker = StubPort.broker()) {
            config = sidecar(broker.address(), "");
            checks = new BrokerChecks(config);

            assertThat(checks.whyNotReady(config.clusters().get(0), List.of())).isEmpty();
            assertThat(checks.whyNotReady(config.clusters().get(0), List.of())).isEmpty();
            assertThat(broker.replies()).isOne();
        }
        assertThat(checks.whyNotReady(config.clusters().get(0), List.of()))
                .get()
                .asString()
                .contains("accepts connections");
    }

    @Test
    void a_cluster_is_ready_without_its_bootstrap_servers_if_a_known_broker_accepts_connections() throws Exception {
        ProxyConfig config = sidecar("127.0.0.1:" + FreePorts.one(), "");
        assertThat(whyNotReady(config)).isPresent();

        try (StubPort known = StubPort.replying(INTERNAL_ERROR)) {
            assertThat(whyNotReady(config, HostPort.parse(known.address()))).isEmpty();
        }
    }

    private static Optional<String> whyNotReady(ProxyConfig config, HostPort... known) {
        return new BrokerChecks(config).whyNotReady(config.clusters().get(0), List.of(known));
    }

    private ProxyConfig sidecar(String bootstrap, String more) throws Exception {
        return new ConfigLoader(home, Map.of()).fromText("test.yaml", """
                mode: sidecar
                clusters:
                  - bootstrap.servers: %s
                    %s
                """.formatted(bootstrap, more));
    }
}
