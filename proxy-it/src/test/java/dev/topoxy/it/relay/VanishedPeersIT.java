package dev.topoxy.it.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients and brokers that become unreachable without closing their connections. */
class VanishedPeersIT {

    private static final String BROKER = SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Sends a request, and another one when the file {@code again} exists. Writes all received bytes to a file. */
    private static final String CLIENT = """
            until (exec 3<>/dev/tcp/%1$s/%2$d) 2>/dev/null; do sleep 0.1; done
            exec 3<>/dev/tcp/%1$s/%2$d
            cat <&3 >response & reader=$!
            cat request >&3
            while [ ! -e again ] && kill -0 $reader 2>/dev/null; do sleep 0.1; done
            cat request >&3
            wait $reader
            """;

    @TempDir
    Path directory;

    private final int port = FreePorts.consecutive(ProxyProcess.PORTS);
    private NetworkNamespace network;

    @BeforeEach
    void connect() throws Exception {
        network = NetworkNamespace.connect();
        Files.write(
                directory.resolve("request"),
                RawClient.frame(
                        new ApiVersionsRequestData()
                                .setClientSoftwareName("vanishing")
                                .setClientSoftwareVersion("1"),
                        (short) 3,
                        1,
                        "vanishing"));
    }

    @AfterEach
    void disconnect() throws Exception {
        network.close();
    }

    private Process startRemoteClient(String host) throws IOException {
        return new ProcessBuilder(NetworkNamespace.inside("bash", "-c", CLIENT.formatted(host, port)))
                .directory(directory.toFile())
                .start();
    }

    private void awaitResponse() {
        Path response = directory.resolve("response");
        Awaitility.await().until(() -> Files.exists(response) && Files.size(response) > 0);
    }

    private static void kill(Process client) {
        client.descendants().forEach(ProcessHandle::destroyForcibly);
        client.destroyForcibly();
    }

    @Test
    void the_broker_connection_of_an_unreachable_client_is_closed() throws Exception {
        String yaml = """
                tcp: {keepalive.idle.ms: 1000, keepalive.interval.ms: 1000, keepalive.count: 2}
                clusters:
                  - bootstrap.servers: %s
                    listen: 0.0.0.0:%d
                    advertised: %s:%d
                    allow.hidden.addresses: true
                """.formatted(BROKER, port, NetworkNamespace.HOST_ADDRESS, port);
        try (CheckedProxy proxy = CheckedProxy.withConfig(yaml, "0.0.0.0:" + port, "vanished-client")) {
            Process client = startRemoteClient(NetworkNamespace.HOST_ADDRESS);
            try {
                awaitResponse();
                long open = proxy.sockets();

                network.cut();

                Awaitility.await().atMost(TIMEOUT).until(() -> proxy.sockets() <= open - 2);
            } finally {
                kill(client);
            }
            assertThat(proxy.logLines()).noneMatch(line -> line.contains(" WARN "));
        }
    }

    @Test
    void an_unreachable_broker_is_detected_by_tcp_keepalive() throws Exception {
        assertClientConnectionIsClosed(
                "{keepalive.idle.ms: 1000, keepalive.interval.ms: 1000, keepalive.count: 2, broker.user.timeout.ms: 0}",
                false);
    }

    @Test
    void an_unreachable_broker_is_detected_by_an_unacknowledged_request() throws Exception {
        assertClientConnectionIsClosed("{broker.user.timeout.ms: 2000}", true);
    }

    /** Runs the proxy and its client in the remote network, and the broker on this side. */
    private void assertClientConnectionIsClosed(String tcp, boolean withRequest) throws Exception {
        int brokerPort = FreePorts.one();
        String yaml = """
                tcp: %s
                clusters:
                  - bootstrap.servers: %s:%d
                    listen: 127.0.0.1:%d
                """.formatted(tcp, NetworkNamespace.HOST_ADDRESS, brokerPort, port);
        int targetPort = Integer.parseInt(BROKER.substring(BROKER.lastIndexOf(':') + 1));
        try (FaultyLink broker = FaultyLink.at(NetworkNamespace.HOST_ADDRESS, brokerPort, targetPort);
                ChildJvm proxy = startRemoteProxy(yaml, withRequest ? "vanished-broker-asked" : "vanished-broker")) {
            Process client = startRemoteClient("127.0.0.1");
            try {
                awaitResponse();
                assertThat(broker.connections()).isEqualTo(1);

                network.cut();
                if (withRequest) {
                    Files.createFile(directory.resolve("again"));
                }

                assertThat(client.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            } finally {
                kill(client);
            }
            assertThat(Files.readAllLines(proxy.log()))
                    .filteredOn(line -> line.contains(" WARN "))
                    .singleElement()
                    .asString()
                    .contains("the broker no longer responds", "tcp.keepalive", "tcp.broker.user.timeout.ms");
        }
    }

    private ChildJvm startRemoteProxy(String yaml, String name) throws IOException {
        Path config = Files.writeString(directory.resolve(name + ".yaml"), yaml);
        Path program = Workspace.distribution().resolve("bin/topoxy");
        Path log = Workspace.target("it").resolve(name + ".log");
        Files.deleteIfExists(log);
        return ChildJvm.startScript(
                name,
                NetworkNamespace.inside(program.toString(), "--config", config.toString()),
                Map.of("JAVA_HOME", System.getProperty("java.home")),
                log);
    }
}
