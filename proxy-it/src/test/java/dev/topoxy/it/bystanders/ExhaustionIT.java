package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.RecordingPluginProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests a proxy process that runs out of a resource. */
class ExhaustionIT {

    private static final int API_VERSIONS = 3;
    private static final String OPTIONS = "-XX:+UseSerialGC -Xms16m -Xmx64m -Xshare:auto";

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int port = FreePorts.consecutive(ProxyProcess.PORTS);
    private final String listen = "127.0.0.1:" + port;

    private static ChildJvm start(String name, String shellCommand, String... arguments) throws IOException {
        Path program = Workspace.distribution().resolve("bin/topoxy");
        Path log = Workspace.target("it").resolve(name + ".log");
        Files.deleteIfExists(log);
        List<String> line =
                new ArrayList<>(List.of("/bin/sh", "-c", shellCommand + " exec \"$@\"", "sh", program.toString()));
        line.addAll(List.of(arguments));
        return ChildJvm.startScript(
                name, line, Map.of("JAVA_HOME", System.getProperty("java.home"), "TOPOXY_JVM_OPTS", OPTIONS), log);
    }

    private void awaitServing() {
        Awaitility.await().ignoreExceptions().until(() -> {
            try (RawClient client = RawClient.connect(listen)) {
                client.apiVersions(API_VERSIONS);
                return true;
            }
        });
    }

    private static List<String> lines(ChildJvm process) throws IOException {
        return Files.readAllLines(process.log());
    }

    @Test
    void the_proxy_recovers_from_a_lack_of_file_descriptors_and_logs_a_suggested_fix() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try (ChildJvm proxy = start(
                "no-descriptors", "ulimit -n 250;", "--bootstrap-servers", cluster.bootstrap(), "--listen", listen)) {
            awaitServing();
            // The kernel accepts some connections beyond the limit of the process.
            for (int i = 0; i < 300; i++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            Awaitility.await()
                    .until(() -> lines(proxy).stream()
                            .anyMatch(
                                    line -> line.contains("Too many open files") && line.contains("raise ulimit -n")));
            for (Socket socket : silent) {
                socket.close();
            }
            awaitServing();
            assertThat(lines(proxy)).noneMatch(line -> line.contains("\tat ") || line.contains("exceptionCaught"));
            assertThat(lines(proxy).stream().filter(line -> line.contains("raise ulimit -n")))
                    .hasSizeLessThan(5);
        }
    }

    @Test
    void an_unresponsive_broker_does_not_use_up_the_file_descriptors_for_other_clusters() throws Exception {
        int stuckPort = FreePorts.consecutive(ProxyProcess.PORTS);
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket stuck = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path config = Files.writeString(Workspace.target("it").resolve("stuck-broker.yaml"), """
                    clusters:
                      - name: good
                        bootstrap.servers: %s
                        listen: %s
                      - name: stuck
                        bootstrap.servers: 127.0.0.1:%d
                        listen: 127.0.0.1:%d
                    """.formatted(
                            cluster.bootstrap(), listen, stuck.getLocalPort(), stuckPort));
            try (ChildJvm proxy = start("stuck-broker", "ulimit -n 400;", "--config", config.toString())) {
                awaitServing();
                byte[] request = RawClient.frame(new ApiVersionsRequestData(), (short) 3, 1, "waits");
                for (int i = 0; i < 300; i++) {
                    Socket client = new Socket(InetAddress.getLoopbackAddress(), stuckPort);
                    waiting.add(client);
                    client.getOutputStream().write(request);
                }
                try (RawClient client = RawClient.connect(listen)) {
                    client.apiVersions(API_VERSIONS);
                }
                assertThat(lines(proxy)).noneMatch(line -> line.contains("Too many open files"));
                // A graceful stop would wait for the unanswered requests until its deadline.
                proxy.kill9();
            }
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    @Test
    void the_process_exits_with_a_message_and_code_3_if_it_runs_out_of_heap() throws Exception {
        try (RecordingPluginProxy proxy = RecordingPluginProxy.inFrontOf(cluster.bootstrap(), Map.of());
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            client.send(RawMember.of(client, "huge-group", "member").joinRequest("source"), 1);

            ChildJvm process = proxy.process().jvm();
            assertThat(process.exitCode(60)).isEqualTo(3);
            assertThat(lines(process)).last().asString().contains("Terminating due to java.lang.OutOfMemoryError");
        }
    }
}
