package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.TestFilters;
import dev.topoxy.filters.testkit.TestServices;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The pods of one application, each with a new sidecar, in virtual time that advances by whole seconds. */
final class SimulatedFleet {

    /**
     * Versions with the same topics. Each may replace the one before it, but would lose a store of the one after it.
     */
    static final List<AppVersion> VERSIONS = List.of(
            AppVersion.of("totals"),
            AppVersion.of("totals").withLocalStores("cache"),
            AppVersion.of("totals").withLocalStores("cache", "index"));

    private static final int SESSION_SECONDS = 45;

    final SimulatedCoordinator coordinator = new SimulatedCoordinator();
    final SimulatedDatabase database;
    final List<Pod> pods = new ArrayList<>();

    /** The setting of the sidecars that start from now on. */
    TopologyChanges changes;

    private final NavigableMap<Long, List<Runnable>> tasks = new TreeMap<>();
    private long second;
    private int started;

    SimulatedFleet(PluginKind kind, TopologyChanges changes, long seed) {
        this.changes = changes;
        this.database = new SimulatedDatabase(kind, new Random(seed), this);
        coordinator.raisesEpoch = true;
    }

    long nanoTime() {
        return TimeUnit.SECONDS.toNanos(second);
    }

    /** Runs a task after some seconds, or at once. */
    void schedule(int seconds, Runnable task) {
        if (seconds == 0) {
            task.run();
        } else {
            tasks.computeIfAbsent(second + seconds, any -> new ArrayList<>()).add(task);
        }
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            second++;
            Optional.ofNullable(tasks.remove(second)).ifPresent(due -> due.forEach(Runnable::run));
            List.copyOf(pods).forEach(Pod::tick);
            coordinator.broker.received().clear();
        }
    }

    Pod start(AppVersion version) {
        var pod = new Pod(version, "pod-" + ++started);
        pods.add(pod);
        pod.send(version.join(pod.id));
        return pod;
    }

    /** Starts a pod, and asserts that it joins. */
    Pod run(AppVersion version) {
        Pod pod = start(version);
        pass(10);
        assertThat(pod.isMember())
                .as("%s has joined; its error: %s", pod.id, pod.error)
                .isTrue();
        return pod;
    }

    Set<AppVersion> runningVersions() {
        return pods.stream().filter(Pod::isMember).map(pod -> pod.version).collect(Collectors.toSet());
    }

    /** Returns the version that each sidecar describes to a client, and that a new one does. */
    List<Optional<AppVersion>> answers() {
        return Stream.concat(pods.stream().map(pod -> pod.sidecar), Stream.of(newSidecar()))
                .map(this::answer)
                .toList();
    }

    private Optional<AppVersion> answer(TestFilters sidecar) {
        var request = new StreamsGroupDescribeRequestData()
                .setGroupIds(List.of(AppVersion.APPLICATION))
                .setIncludeTopologyDescription(true);
        var description = new ScriptedConnection(coordinator.broker, sidecar)
                .<StreamsGroupDescribeResponseData>send(request, 1)
                .join()
                .groups()
                .get(0)
                .topologyDescription();
        return Optional.ofNullable(description).map(found -> {
            Set<String> stores = found.subtopologies().stream()
                    .flatMap(subtopology -> subtopology.nodes().stream())
                    .flatMap(node -> node.stores().stream())
                    .collect(Collectors.toSet());
            return VERSIONS.get(stores.contains("index") ? 2 : stores.contains("cache") ? 1 : 0);
        });
    }

    private TestFilters newSidecar() {
        return new TestFilters(
                TestServices.of(database.connect(), this::nanoTime),
                TopologyDescriptionSettings.memory(),
                DeploymentFixture.settings(changes, Optional.empty()),
                PushListener.NONE,
                HeapShare.unlimited(),
                this::nanoTime,
                () -> Instant.EPOCH.plusSeconds(second));
    }

    /** An instance with one member, which sends its description whenever it is asked. */
    final class Pod {

        final AppVersion version;
        final String id;
        String error = "";
        private TestFilters sidecar = newSidecar();
        private ScriptedConnection connection = new ScriptedConnection(coordinator.broker, sidecar);
        private int epoch;
        private long nextHeartbeat;

        private Pod(AppVersion version, String id) {
            this.version = version;
            this.id = id;
        }

        boolean isMember() {
            return pods.contains(this) && coordinator.members.contains(id);
        }

        void stop() {
            send(AppVersion.heartbeat(id, -1));
            pods.remove(this);
        }

        /** Ends the pod without a word, so that its member stays until its session times out. */
        void kill() {
            pods.remove(this);
            schedule(SESSION_SECONDS, () -> coordinator.members.remove(id));
        }

        void restartSidecar() {
            sidecar = newSidecar();
            connection = new ScriptedConnection(coordinator.broker, sidecar);
        }

        private void tick() {
            if (second >= nextHeartbeat) {
                send(epoch == 0 ? version.join(id) : AppVersion.heartbeat(id, epoch));
            }
        }

        private void send(StreamsGroupHeartbeatRequestData request) {
            StreamsGroupHeartbeatResponseData response = connection
                    .<StreamsGroupHeartbeatResponseData>send(request, 1)
                    .join();
            Errors code = Errors.forCode(response.errorCode());
            epoch = code == Errors.NONE ? response.memberEpoch() : 0;
            nextHeartbeat = second + Math.max(1, response.heartbeatIntervalMs() / 1_000);
            if (code == Errors.INVALID_REQUEST) {
                error = response.errorMessage();
                pods.remove(this);
            } else if (response.topologyDescriptionRequired()) {
                CompletableFuture<?> push = connection.send(version.description(id), 0);
                if (epoch == WaitingResponses.WAITING_EPOCH) {
                    // A review compares on another thread.
                    push.join();
                }
            }
        }
    }
}
