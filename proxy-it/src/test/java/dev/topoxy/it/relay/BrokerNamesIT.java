package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests broker host names with several addresses, which a hosts file defines. */
class BrokerNamesIT {

    private static final String NAME = "brokers.test";
    private static final String UNREACHABLE = "127.0.0.77 " + NAME + "\n";
    private static final String BROKER = "127.0.0.1 " + NAME + "\n";

    @TempDir
    Path directory;

    private final String admin = "127.0.0.1:" + FreePorts.one();

    /** Starts a proxy for the brokers with this name. The file defines the addresses of the name. */
    private ProxyProcess start(Path hosts) {
        String address = SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();
        String named = NAME + address.substring(address.lastIndexOf(':'));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String options = "-XX:+UseSerialGC -Xmx64m -Xshare:auto -Djdk.net.hosts.file=" + hosts
                + " -Dsun.net.inetaddr.ttl=0 -Dsun.net.inetaddr.negative.ttl=0";
        return ProxyProcess.start(
                List.of("--bootstrap-servers", named, "--listen", listen, "--admin-listen", admin),
                Map.of("TOPOXY_JVM_OPTS", options),
                listen,
                directory.resolve("proxy.log"));
    }

    @Test
    void all_addresses_of_a_broker_are_tried_and_changed_addresses_are_used() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), UNREACHABLE + BROKER);
        try (ProxyProcess proxy = start(hosts)) {
            assertResponds(proxy);
            Files.writeString(hosts, UNREACHABLE);
            assertThatThrownBy(() -> assertResponds(proxy)).isInstanceOf(IOException.class);
            Files.writeString(hosts, BROKER);
            assertResponds(proxy);
        }
    }

    /** Otherwise, one broker that is down would take all proxies out of their load balancer. */
    @Test
    void the_proxy_is_ready_if_only_one_address_of_the_brokers_accepts_connections() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), UNREACHABLE + BROKER);
        try (ProxyProcess proxy = start(hosts)) {
            assertResponds(proxy);
            await().until(() -> Scrape.of(admin).sum("topoxy_ready") == 1);
        }
    }

    private static void assertResponds(ProxyProcess proxy) throws IOException {
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            assertThat(client.apiVersions(3).as(ApiVersionsResponseData.class).errorCode())
                    .isZero();
        }
    }
}
