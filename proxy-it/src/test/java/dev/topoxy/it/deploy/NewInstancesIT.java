package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.ALLOW_SAFE;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.message.MetadataRequestData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts versions whose topics are those of the running one, so that the broker would accept them. */
class NewInstancesIT {

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);

    @Test
    void two_unnamed_counts_that_swap_places_are_rejected_and_never_report_running() throws Exception {
        rejectSwappedCounts(cluster);
    }

    @ParameterizedTest
    @ValueSource(strings = {KafkaArtifacts.V4_2_0, KafkaArtifacts.V4_4})
    void the_same_holds_for_other_releases_of_the_broker(String release) throws Exception {
        rejectSwappedCounts(DeployedApplication.sharedBroker(release));
    }

    private void rejectSwappedCounts(KafkaCluster brokers) throws Exception {
        DeployedApplication application =
                DeployedApplication.create(brokers, "swapped-" + brokers.spec().version(), Map.of());
        try (ProxyProcess proxy = application.startProxy(directory.resolve("topoxy.yaml"), ALLOW_SAFE);
                StreamsApp running = application.start(proxy, topics -> Versions.twoCounts(topics, false))) {
            application.awaitDescription(proxy, "KSTREAM-AGGREGATE");
            try (StreamsApp swapped = application.startWithoutWaiting(
                    proxy, topics -> Versions.twoCounts(topics, true), Map.of("num.stream.threads", "2"))) {
                assertThat(awaitFailure(swapped)).contains("wrong data");
                assertThat(swapped.hasReportedRunning()).isFalse();
            }
            try (StreamsApp unchanged = application.start(proxy, topics -> Versions.twoCounts(topics, false))) {
                awaitTasks(unchanged);
            }
            assertThat(running.failure()).isEmpty();
            assertThat(proxy.jvm().log()).content().containsPattern("Rejected a new version .* wrong data");
        }
    }

    @Test
    void a_new_sink_replaces_the_description_and_its_version_can_be_rolled_back_to_after_the_setting_has_changed()
            throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "audited", Map.of());
        Path config = directory.resolve("topoxy.yaml");
        try (ProxyProcess proxy =
                        application.startProxy(config, "topology.changes: reject", DeployedApplication.CONFIRMED);
                StreamsApp first = application.start(proxy, Topologies::orders)) {
            application.awaitDescription(proxy, "count-orders");
            try (StreamsApp audited = application.start(proxy, Versions::withAudit);
                    RawClient connected = RawClient.connect(proxy.bootstrap())) {
                connected.call(new MetadataRequestData(), 12);
                application.awaitDescription(proxy, "name=audit");
                first.close();

                Files.writeString(config, Files.readString(config).replace("reject", "allow-safe"));
                Awaitility.await()
                        .until(() -> Files.readString(proxy.jvm().log()).contains("Applied the configuration"));
                assertThat(connected.call(new MetadataRequestData(), 12))
                        .as("the connection is still open")
                        .isNotNull();

                try (StreamsApp returns = application.start(proxy, Topologies::ordersAndReturns)) {
                    audited.close();
                    awaitTasks(returns);
                    application.awaitDescription(proxy, "count-returns");
                    try (StreamsApp rolledBack = application.start(proxy, Versions::withAudit)) {
                        returns.close();
                        awaitTasks(rolledBack);
                    }
                }
            }
        }
    }
}
