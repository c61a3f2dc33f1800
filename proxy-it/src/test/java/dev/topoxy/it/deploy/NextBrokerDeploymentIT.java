package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys a version with other topics on a broker that rejects it with STREAMS_INVALID_TOPOLOGY_EPOCH. */
class NextBrokerDeploymentIT {

    private final KafkaCluster cluster = SharedBrokers.of(
            ClusterSpec.of(DeployedApplication.BROKER_VERSION).withLinks().withFastHeartbeats());

    @Test
    void the_new_version_takes_over_and_each_record_is_counted_once(@TempDir Path directory) throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "next-broker", Map.of());
        try (BreakpointLink link = BreakpointLink.beforeNextReleaseOf(cluster.broker());
                ProxyProcess proxy = DeployedApplication.startProxy(
                        link.address(), "next-broker", directory, Duration.ofMinutes(30));
                OrderLoad load = OrderLoad.start(application);
                StreamsApp old = application.start(proxy, Topologies::orders)) {
            var rejection =
                    link.watch("", response -> response.errorCode() == Errors.STREAMS_INVALID_TOPOLOGY_EPOCH.code());
            load.awaitProgress();
            try (StreamsApp changed = application.start(proxy, Topologies::ordersAndReturns)) {
                old.close();
                DeployedApplication.awaitTasks(changed);
                load.awaitEachCountedOnce();
                assertThat(rejection).isDone();
            }
        }
    }
}
