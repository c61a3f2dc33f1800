package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static dev.topoxy.testkit.streams.DeployedApplication.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import dev.topoxy.testkit.streams.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys changed topologies although members do not leave in time, are replaced by several versions, or return. Uses a
 * 4.4 broker, because earlier ones do not support static members.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeploymentMembersIT {

    private static final Map<String, String> EXACTLY_ONCE = Map.of("processing.guarantee", "exactly_once_v2");

    private final KafkaCluster cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_4)
            .withFastHeartbeats()
            .withProperty("group.streams.min.session.timeout.ms", "12000")
            .withProperty("group.streams.session.timeout.ms", "12000"));
    private final Path directory;
    private final ProxyProcess proxy;

    DeploymentMembersIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        proxy = DeployedApplication.startProxy(cluster.bootstrap(), "members", directory, Duration.ofMinutes(30));
    }

    @AfterAll
    void stop() {
        proxy.close();
        cluster.close();
    }

    @Test
    void the_new_version_starts_when_the_sessions_of_killed_and_suspended_instances_have_ended() {
        DeployedApplication application = DeployedApplication.create(cluster, "ended-sessions", EXACTLY_ONCE);
        try (OrderLoad orders = new OrderLoad(application);
                StreamsAppProcess killed = startProcess(application, "killed");
                StreamsAppProcess suspended = startProcess(application, "suspended")) {
            orders.awaitProgress();
            try (StreamsApp changed = application.start(proxy, Topologies::ordersAndReturns)) {
                orders.produce();
                killed.jvm().kill9();
                suspended.jvm().suspend();
                awaitTasks(changed);
                application.awaitDescription(proxy, "count-returns");
                orders.awaitEachCountedOnce();

                suspended.jvm().resume();
                Awaitility.await()
                        .untilAsserted(() -> assertThat(latestWarnings(suspended))
                                .contains("The topology of this instance differs"));
                orders.awaitEachCountedOnce();
                assertThat(changed.failure()).isEmpty();
            }
            orders.awaitEachCountedOnce();
            assertThat(suspended.jvm().isAlive()).isTrue();
        }
    }

    @Test
    void the_new_version_starts_when_the_session_of_a_static_member_has_ended() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "static", EXACTLY_ONCE);
        // Kafka's default. The new version must join before the session ends, also on a busy machine.
        application.setSessionTimeout(Duration.ofSeconds(45));
        Map<String, String> instance = Map.of("group.instance.id", "instance-1");
        try (OrderLoad orders = new OrderLoad(application);
                StreamsApp old = application.start(proxy, Topologies::orders, instance)) {
            orders.awaitProgress();
            old.close();
            orders.produce();
            try (StreamsApp changed = application.start(proxy, Topologies::ordersAndReturns, instance)) {
                assertThat(tasks(changed)).isZero();
                awaitTasks(changed);
                orders.awaitEachCountedOnce();
                assertThat(changed.failure()).isEmpty();
            }
        }
    }

    @Test
    void two_new_versions_run_one_after_the_other() throws Exception {
        DeployedApplication application = DeployedApplication.create(cluster, "two-versions", EXACTLY_ONCE);
        // Kafka's default. With faster heartbeats, the first new version is stored in time for the second to be
        // refused.
        application.setHeartbeatInterval(Duration.ofSeconds(5));
        try (OrderLoad orders = new OrderLoad(application);
                StreamsApp old = application.start(proxy, Topologies::orders);
                StreamsApp one = application.start(proxy, Topologies::ordersAndReturns);
                StreamsApp other = application.start(proxy, Topologies::returnsAndOrders)) {
            orders.awaitProgress();
            old.close();
            Awaitility.await().until(() -> tasks(one) + tasks(other) > 0);
            orders.awaitProgress();
            StreamsApp first = tasks(one) > 0 ? one : other;
            StreamsApp second = first == one ? other : one;
            assertThat(tasks(second)).isZero();
            first.close();
            awaitTasks(second);
            orders.awaitEachCountedOnce();
            assertThat(one.failure()).isEmpty();
            assertThat(other.failure()).isEmpty();
        }
    }

    @Test
    void a_deployment_can_be_rolled_back_while_it_waits() {
        DeployedApplication application = DeployedApplication.create(cluster, "rolled-back", EXACTLY_ONCE);
        try (OrderLoad orders = new OrderLoad(application);
                StreamsApp old = application.start(proxy, Topologies::orders);
                StreamsApp remaining = application.start(proxy, Topologies::orders);
                StreamsApp changed = application.start(proxy, Topologies::ordersAndReturns)) {
            old.close();
            orders.awaitProgress();
            try (StreamsApp returned = application.start(proxy, Topologies::orders)) {
                changed.close();
                awaitTasks(returned);
                orders.awaitEachCountedOnce();
                assertThat(remaining.failure()).isEmpty();
                assertThat(changed.failure()).isEmpty();
                assertThat(returned.failure()).isEmpty();
            }
        }
    }

    @Test
    void a_version_that_needs_other_partitions_is_refused_although_a_restarted_broker_does_not_know_them() {
        DeployedApplication application = DeployedApplication.create(cluster, "partitions", Map.of());
        try (StreamsApp old = application.start(proxy, Topologies::orders)) {
            awaitTasks(old);
        }
        cluster.restart(cluster.broker());
        try (StreamsApp changed =
                application.startWithoutWaiting(proxy, topics -> Versions.withPartitions(topics, 7), Map.of())) {
            assertThat(awaitFailure(changed)).contains("needs 7 partitions, and the topic has 4");
        }
    }

    /** Returns the warnings and errors in the log, newest first, because reports cut off a long failure message. */
    private static String latestWarnings(StreamsAppProcess instance) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(instance.jvm().log()));
        lines.removeIf(line -> !line.matches("(\\S+ WARN|\\S+ ERROR|Caused by:) .*"));
        Collections.reverse(lines);
        return String.join("\n", lines);
    }

    private StreamsAppProcess startProcess(DeployedApplication application, String name) {
        Map<String, String> settings = new HashMap<>(EXACTLY_ONCE);
        settings.put(StreamsApp.REPLACE_THREAD_AFTER, DeployedApplication.KAFKA_BUGS);
        return StreamsAppProcess.start(
                KafkaArtifacts.V4_4,
                proxy.bootstrap(),
                application.setup().applicationId(),
                settings,
                directory.resolve(name + ".log"));
    }
}
