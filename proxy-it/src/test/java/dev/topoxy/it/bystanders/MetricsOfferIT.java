package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.DropReason;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TelemetryBroker;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.CollectingProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The clients that are asked for their metrics. */
class MetricsOfferIT {

    @Test
    void only_Java_clients_are_offered_telemetry_on_every_connection() throws Exception {
        KafkaCluster cluster = TelemetryBroker.shared();
        try (CollectingProxy proxy = new CollectingProxy(cluster.bootstrap(KafkaBroker.INTERNAL));
                Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.bootstrap()))) {
            Node node = admin.describeCluster().nodes().get().iterator().next();
            for (String address : List.of(proxy.bootstrap(), node.host() + ":" + node.port())) {
                assertThat(offered(address, "apache-kafka-java")).contains(ApiKeys.PUSH_TELEMETRY.id);
                assertThat(offered(address, "librdkafka"))
                        .doesNotContain(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS.id, ApiKeys.PUSH_TELEMETRY.id);
            }
        }
    }

    @Test
    void a_broker_that_collects_metrics_itself_gets_them_and_the_proxy_reads_along() throws Exception {
        String plugin = "dev.topoxy.testplugin.MetricsReceiver";
        ClusterSpec withReceiver = ClusterSpec.of(TelemetryBroker.VERSION)
                .withFastHeartbeats()
                .withProperty("metric.reporters", plugin)
                .withJar(TestPluginJar.built(
                        plugin,
                        Workspace.cache().resolve("metrics-receiver.jar"),
                        KafkaArtifacts.brokerClassPath(TelemetryBroker.VERSION)));
        try (KafkaCluster collecting = KafkaCluster.start(withReceiver);
                CollectingProxy before = new CollectingProxy(collecting.bootstrap());
                RawClient client = RawClient.connect(before.bootstrap())) {
            assertThat(offered(before.bootstrap(), "librdkafka")).contains(ApiKeys.PUSH_TELEMETRY.id);
            GetTelemetrySubscriptionsResponseData subscription = new RawReporter(client).subscription();

            assertThat(subscription.requestedMetrics()).isEmpty();
            assertThat(subscription.deltaTemporality()).isTrue();

            subscribe(collecting, "org.apache.kafka.stream.,org.apache.kafka.consumer.");
            // A client that gets the empty subscription only asks again after five minutes.
            await().until(() ->
                    !new RawReporter(client).subscription().requestedMetrics().isEmpty());
            StreamsApp.Setup setup = StreamsApp.Setup.of(before.bootstrap(), "collected");
            collecting.createTopics(1, setup.topics().all().toArray(String[]::new));
            try (StreamsApp application = StreamsApp.start(setup)) {
                // The first report of a client that is older than a few seconds does not count towards the totals.
                await().until(() -> before.metrics()
                        .current("collected")
                        .filter(metrics -> !metrics.threads().isEmpty())
                        .isPresent());
                application.produce(10);
                await().until(() -> consumed(before, setup) == 10);
                application.produce(25);

                await().until(() -> consumed(before, setup) == 35);
                assertThat(before.dropped(DropReason.COMPRESSION)).isZero();
            }
        }
    }

    private static void subscribe(KafkaCluster cluster, String metrics) throws Exception {
        List<AlterConfigOp> settings = Stream.of(
                        new ConfigEntry("metrics", metrics), new ConfigEntry("interval.ms", "1000"))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"), settings))
                    .all()
                    .get();
        }
    }

    private static long consumed(CollectingProxy proxy, StreamsApp.Setup application) {
        return proxy.metrics().totals(application.applicationId()).stream()
                .filter(total -> total.topic().equals(application.topics().orders()))
                .mapToLong(ApplicationMetrics.Total::records)
                .sum();
    }

    private static List<Short> offered(String address, String software) throws IOException {
        try (RawClient client = RawClient.connect(address)) {
            ApiVersionsRequestData request =
                    new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1");
            return client.call(request, 4).as(ApiVersionsResponseData.class).apiKeys().stream()
                    .map(ApiVersionsResponseData.ApiVersion::apiKey)
                    .toList();
        }
    }
}
