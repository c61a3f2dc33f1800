package dev.topoxy.it.advice;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.streams.Topology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks versions with {@code check-topology}, and then deploys them to see whether the proxy agrees. */
class CheckTopologyIT {

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(DeployedApplication.BROKER_VERSION);
    private final DeployedApplication application = DeployedApplication.create(cluster, "checked", Map.of());
    private final String admin = "127.0.0.1:" + FreePorts.one();

    @Test
    void the_proxy_does_what_the_check_has_predicted() throws Exception {
        try (ProxyProcess proxy = startProxy()) {
            run(proxy, Topologies::orders, "count-orders");

            JsonNode lossy = check(Versions::withRenamedStore);
            assertThat(lossy.get("accepted").booleanValue()).isFalse();
            try (StreamsApp rejected = application.startWithoutWaiting(proxy, Versions::withRenamedStore)) {
                assertThat(awaitFailure(rejected)).contains(lossy.get("cause").textValue());
            }

            assertThat(check(Topologies::ordersAndReturns).get("accepted").booleanValue())
                    .isTrue();
            run(proxy, Topologies::ordersAndReturns, "count-returns");

            JsonNode previous = check(Topologies::orders);
            assertThat(previous.get("rollback").booleanValue()).isTrue();
            assertThat(previous.get("accepted").booleanValue()).isTrue();
            run(proxy, Topologies::orders, "count-orders");
        }
    }

    private ProxyProcess startProxy() throws Exception {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                admin: {listen: %s}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.changes: allow-safe
                    %s
                """.formatted(
                        admin, cluster.bootstrap(), listen, ProxyConfigFile.fileStore(directory.resolve("store"))));
        return ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
    }

    /** Runs a version until it has tasks, and the proxy has a description with this node. */
    private void run(ProxyProcess proxy, Function<Topologies.Topics, Topology> version, String node) throws Exception {
        try (StreamsApp instance = application.startWithoutWaiting(proxy, version)) {
            awaitTasks(instance);
            application.awaitDescription(proxy, node);
        }
    }

    private JsonNode check(Function<Topologies.Topics, Topology> version) throws Exception {
        String text = version.apply(application.setup().topics()).describe().toString();
        List<String> arguments = List.of(
                "--admin=http://" + admin,
                "--group=" + application.setup().applicationId(),
                "--topology=" + Files.writeString(directory.resolve("topology.txt"), text),
                "--format=json",
                "--fail-on=never");
        return new ObjectMapper()
                .readTree(Command.named("check-topology").orElseThrow().run(arguments, Map.of()));
    }
}
