package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static dev.topoxy.testkit.streams.DeployedApplication.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import dev.topoxy.testkit.streams.StreamsAppProcess.Application;
import dev.topoxy.testkit.streams.Versions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the running version of an application with versions that have other topologies. */
class RollingDeploymentIT {

    private static final Duration LONG = Duration.ofMinutes(30);

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);

    @Test
    void instances_are_replaced_one_by_one_through_different_proxies_and_each_record_is_counted_once()
            throws Exception {
        DeployedApplication application =
                DeployedApplication.create(cluster, "rolled", Map.of("processing.guarantee", "exactly_once_v2"));
        try (ProxyProcess one = application.startSidecar(directory);
                ProxyProcess two = application.startSidecar(directory);
                OrderLoad load = OrderLoad.start(application);
                StreamsApp old1 = application.start(one, Topologies::orders);
                StreamsApp old2 = application.start(two, Topologies::orders)) {
            load.awaitProgress();
            try (StreamsApp new1 = application.start(two, Topologies::ordersAndReturns)) {
                old1.close();
                load.awaitProgress();
                try (StreamsApp new2 = application.start(one, Topologies::ordersAndReturns)) {
                    assertThat(tasks(new1) + tasks(new2)).isZero();
                    old2.close();
                    awaitTasks(new1);
                    awaitTasks(new2);
                    load.awaitEachCountedOnce();
                    assertThat(new1.failure()).isEmpty();
                    assertThat(new2.failure()).isEmpty();
                }
            }
            assertThat(old1.failure()).isEmpty();
            assertThat(old2.failure()).isEmpty();
        }
    }

    @Test
    void a_deployment_continues_after_the_proxy_was_killed_and_can_be_rolled_back() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "killed", Map.of());
        try (ProxyProcess proxy = application.startProxy(directory, LONG);
                OrderLoad load = OrderLoad.start(application);
                StreamsApp old = application.start(proxy, Topologies::orders);
                StreamsApp changed = application.start(proxy, Topologies::ordersAndReturns)) {
            load.awaitProgress();
            proxy.kill9();
            proxy.restart();
            application.awaitDescription(proxy, "count-orders");
            load.awaitProgress();
            old.close();
            awaitTasks(changed);
            application.awaitDescription(proxy, "count-returns");

            try (StreamsApp previous = application.start(proxy, Topologies::orders)) {
                changed.close();
                awaitTasks(previous);
                load.awaitEachCountedOnce();
                assertThat(previous.failure()).isEmpty();
            }
            assertThat(old.failure()).isEmpty();
            assertThat(changed.failure()).isEmpty();
        }
    }

    @Test
    void a_version_that_may_not_be_deployed_stops_with_the_reason_and_the_running_one_is_unaffected() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "refused", Map.of());
        try (ProxyProcess proxy = application.startProxy(directory, Duration.ofSeconds(5));
                OrderLoad load = OrderLoad.start(application);
                StreamsApp running = application.start(proxy, Topologies::orders);
                StreamsApp lossy = application.startWithoutWaiting(proxy, Versions::withRenamedStore);
                StreamsApp impossible =
                        application.startWithoutWaiting(proxy, topics -> Versions.withPartitions(topics, 7));
                StreamsApp late = application.startWithoutWaiting(proxy, Topologies::ordersAndReturns)) {
            assertThat(awaitFailure(lossy)).contains("order-totals will start empty");
            assertThat(awaitFailure(impossible)).contains("needs 7 partitions, and the topic has 4");
            assertThat(awaitFailure(late)).contains("still running after 5 s", "topology.changes.timeout.ms");
            load.awaitProgress();
            assertThat(running.failure()).isEmpty();
        }
    }

    @Test
    void operators_see_versions_that_wait_and_the_setting_that_rejects_others() throws Exception {
        cluster.createTopics(1, "visible-orders", "visible-returns");
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.one();
        Path config =
                Files.writeString(directory.resolve("topoxy.yaml"), """
                admin: {listen: %s}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.changes.groups: {visible-waiting: allow}
                """.formatted(admin, cluster.bootstrap(), listen));
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            for (String group : List.of("visible-waiting", "visible-rejected")) {
                RawMember old = RawMember.older(client, group, "old");
                Awaitility.await().until(() -> {
                    client.call(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)), 6);
                    return old.join("visible-orders").errorCode() == 0;
                });
                RawMember.older(client, group, "new").join("visible-orders", "visible-returns");
            }

            HttpClient http = HttpClient.newHttpClient();
            HttpRequest metrics = HttpRequest.newBuilder(URI.create("http://" + admin + "/metrics"))
                    .build();
            Awaitility.await().untilAsserted(() -> {
                assertThat(http.send(metrics, BodyHandlers.ofString()).body())
                        .containsPattern("topoxy_deployments\\{.*state=\"waiting\".*} 1");
                assertThat(proxy.jvm().log())
                        .content()
                        .contains("application 'visible-waiting' waits until")
                        .containsPattern("'visible-rejected'.* set topology.changes to allow-safe");
            });
        }
    }

    @Test
    void a_new_store_does_not_start_with_the_records_of_an_abandoned_version() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "abandoned", Map.of());
        String changelog = application.setup().applicationId() + "-returns-changelog";
        cluster.createTopics(4, changelog);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(changelog, "product", "1")).get();
        }
        try (ProxyProcess proxy = application.startProxy(directory, LONG);
                StreamsApp running = application.start(proxy, Topologies::orders);
                StreamsApp refused = application.startWithoutWaiting(proxy, Topologies::ordersAndReturns)) {
            assertThat(awaitFailure(refused)).contains("not empty: " + changelog + ". Unless");
            assertThat(running.failure()).isEmpty();
        }
    }

    /** These clients do not send descriptions, and join with an older version of the protocol. */
    @Test
    void instances_with_an_earlier_release_of_kafka_streams_wait_as_well() throws Exception {
        String release = KafkaArtifacts.V4_2;
        Map<String, String> settings = Map.of("processing.guarantee", "exactly_once_v2");
        DeployedApplication application = DeployedApplication.create(cluster, "streams-" + release, settings);
        String id = application.setup().applicationId();
        try (ProxyProcess proxy = application.startProxy(directory, LONG);
                OrderLoad orders = new OrderLoad(application);
                StreamsAppProcess old = StreamsAppProcess.start(
                        release, proxy.bootstrap(), id, settings, directory.resolve("old.log"));
                StreamsAppProcess changed = StreamsAppProcess.start(
                        release,
                        proxy.bootstrap(),
                        id,
                        Application.ORDERS_AND_RETURNS,
                        settings,
                        directory.resolve("new.log"))) {
            orders.awaitProgress();
            old.close();
            orders.awaitEachCountedOnce();
            assertThat(changed.jvm().isAlive()).isTrue();
        }
    }
}
