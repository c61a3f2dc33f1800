package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.link.BreakpointLink.Breakpoint;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the proxy, and then the broker, at each step of a deployment. Several applications are deployed at the same time,
 * and each of them has reached another step.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterruptedDeploymentIT {

    /** The steps of a deployment, in their order. */
    private enum Step {
        COMPARISON_OF_THE_VERSIONS,
        FIRST_JOIN_OF_THE_NEW_VERSION,
        OLD_INSTANCES_STOP_ONE_BY_ONE,
        BEFORE_THE_RESET,
        AFTER_THE_RESET,
        AFTER_THE_JOIN,
        FIRST_TASKS;

        boolean isOldVersionRunning() {
            return compareTo(BEFORE_THE_RESET) < 0;
        }
    }

    /** A deployment that stops at one step until the connection of the new version breaks. */
    private final class Interrupted implements AutoCloseable {

        private final Step step;
        private final DeployedApplication application;
        private final OrderLoad orders;
        private final List<StreamsApp> old = new CopyOnWriteArrayList<>();
        private final List<StreamsApp> changed = new CopyOnWriteArrayList<>();

        Interrupted(Step step, String killed) {
            this.step = step;
            String name = killed + "-" + step.name().toLowerCase(Locale.ROOT).replace('_', '-');
            application = DeployedApplication.create(
                    cluster,
                    name,
                    Map.of(
                            "processing.guarantee",
                            "exactly_once_v2",
                            StreamsApp.REPLACE_THREAD_AFTER,
                            DeployedApplication.KAFKA_BUGS));
            orders = new OrderLoad(application);
        }

        void reachStep() {
            old.add(application.start(proxy, Topologies::orders));
            if (step == Step.OLD_INSTANCES_STOP_ONE_BY_ONE) {
                old.add(application.start(proxy, Topologies::orders));
            }
            orders.awaitProgress();

            String clientId = "new-" + application.setup().applicationId();
            Optional<Breakpoint> breakpoint = breakpoint(step, clientId);
            StreamsApp instance = application.startWithoutWaiting(
                    proxy,
                    Topologies::ordersAndReturns,
                    // With the default timeout, the client could reconnect before the other applications are ready.
                    Map.of("client.id", clientId, "main.consumer.request.timeout.ms", "300000"));
            changed.add(instance);
            if (step.compareTo(Step.FIRST_JOIN_OF_THE_NEW_VERSION) > 0) {
                instance.awaitRunning();
            }
            if (!step.isOldVersionRunning() || old.size() > 1) {
                old.get(0).close();
            }
            breakpoint.ifPresent(Breakpoint::awaitReached);
            orders.produce();
        }

        void complete() {
            if (step.isOldVersionRunning()) {
                orders.awaitProgress();
            }
            old.forEach(StreamsApp::close);
            changed.forEach(DeployedApplication::awaitTasks);
            orders.awaitEachCountedOnce();
            assertThat(Stream.concat(old.stream(), changed.stream()))
                    .allSatisfy(each -> assertThat(each.failure()).isEmpty());
        }

        @Override
        public void close() {
            old.forEach(StreamsApp::close);
            changed.forEach(StreamsApp::close);
            orders.close();
        }
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final KafkaCluster cluster = KafkaCluster.start(ClusterSpec.of(DeployedApplication.BROKER_VERSION)
            .withLinks()
            // The default. New members have no tasks at first.
            .withProperty("group.streams.initial.rebalance.delay.ms", "3000")
            // An instance that stops soon after the fault may not reach the broker, and cannot leave its group.
            .withProperty("group.streams.min.session.timeout.ms", "20000")
            .withProperty("group.streams.session.timeout.ms", "20000"));
    private final BreakpointLink link;
    private final ProxyProcess proxy;

    InterruptedDeploymentIT(@TempDir Path directory) throws IOException {
        link = BreakpointLink.before(cluster.broker());
        proxy = DeployedApplication.startProxy(link.address(), "interrupted", directory, Duration.ofMinutes(30));
    }

    @AfterAll
    void stop() throws IOException {
        proxy.close();
        link.close();
        cluster.close();
        threads.shutdownNow();
    }

    @TestFactory
    Stream<DynamicTest> each_record_is_counted_once_if_the_proxy_is_killed() {
        return deploy("proxy", () -> {
            proxy.kill9();
            proxy.restart();
        });
    }

    @TestFactory
    Stream<DynamicTest> each_record_is_counted_once_if_the_broker_is_killed() {
        return deploy("broker", () -> {
            cluster.broker().kill9();
            cluster.restart(cluster.broker());
        });
    }

    /**
     * Stops the connection of the new version at a message between the proxy and the broker, if the step has one. The
     * first JoinGroup request tries the reset while the old version is running, and the second one is the reset.
     */
    private Optional<Breakpoint> breakpoint(Step step, String clientId) {
        ApiKeys reset = ApiKeys.JOIN_GROUP;
        ApiKeys heartbeat = ApiKeys.STREAMS_GROUP_HEARTBEAT;
        return switch (step) {
            case COMPARISON_OF_THE_VERSIONS ->
                Optional.of(link.atRequest(clientId, ApiKeys.DESCRIBE_GROUPS, ApiKeys.STREAMS_GROUP_DESCRIBE));
            case FIRST_JOIN_OF_THE_NEW_VERSION -> Optional.of(link.atResponse(clientId, heartbeat));
            case OLD_INSTANCES_STOP_ONE_BY_ONE -> Optional.empty();
            case BEFORE_THE_RESET -> Optional.of(link.atRequest(clientId, reset, reset));
            case AFTER_THE_RESET -> Optional.of(link.atResponse(clientId, reset, reset));
            case AFTER_THE_JOIN -> Optional.of(link.atResponse(clientId, reset, reset, heartbeat));
            case FIRST_TASKS -> Optional.of(link.atResponse(clientId, reset, reset, heartbeat, heartbeat));
        };
    }

    /** Returns a test for each step, with its result. */
    private Stream<DynamicTest> deploy(String killed, Runnable kill) {
        List<Interrupted> deployments = Arrays.stream(Step.values())
                .map(step -> new Interrupted(step, killed))
                .toList();
        List<CompletableFuture<Void>> reached = deployments.stream()
                .map(each -> CompletableFuture.runAsync(each::reachStep, threads))
                .toList();
        awaitAll(reached);
        kill.run();
        List<CompletableFuture<Void>> completed = IntStream.range(0, deployments.size())
                .mapToObj(i -> reached.get(i).thenRunAsync(deployments.get(i)::complete, threads))
                .toList();
        awaitAll(completed);
        awaitAll(deployments.stream()
                .map(each -> CompletableFuture.runAsync(each::close, threads))
                .toList());
        return IntStream.range(0, deployments.size())
                .mapToObj(i -> DynamicTest.dynamicTest(Step.values()[i].name(), completed.get(i)::join));
    }

    private static void awaitAll(List<CompletableFuture<Void>> futures) {
        CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null)
                .join();
    }
}
