package dev.topoxy.filters.deploy;

import dev.topoxy.filters.description.plugin.PluginAdapter;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The storage that the plugins of all sidecars share, for one group. Its calls can be slow, fail or lose their
 * response.
 */
final class SimulatedDatabase {

    private static final int TIMEOUT_SECONDS = 10;
    private static final int MAX_DELAY_SECONDS = 25;

    /** The successful writes and deletions, in order. */
    final List<String> changes = new ArrayList<>();

    int reads;

    /** The share of calls that go wrong. */
    double faults;

    /** The time that the next deletion takes. */
    int nextDeletionSeconds;

    /** Whether reads fail until the next write. */
    boolean isDamaged;

    /** Whether all calls fail. */
    boolean isDown;

    private final PluginKind kind;
    private final Random random;
    private final SimulatedFleet fleet;
    private final PluginAdapter builtIn = TestAdapters.memoryStore();
    private final Map<Object, StreamsGroupTopologyDescription> rows = new HashMap<>();
    private Set<String> membersAtFault = Set.of();

    SimulatedDatabase(PluginKind kind, Random random, SimulatedFleet fleet) {
        this.kind = kind;
        this.random = random;
        this.fleet = fleet;
    }

    /** Returns the store or plugin of a new sidecar. */
    PluginAdapter connect() {
        return switch (kind) {
            case BUILT_IN -> new SharedStore();
            case BASE_CLASS -> TestAdapters.of(new BaseClassPlugin(), fleet::nanoTime);
            case KIP_1331 -> TestAdapters.of(new KipPlugin(), fleet::nanoTime);
            case KAFKA_4_4 -> TestAdapters.of(new KafkaPlugin(), fleet::nanoTime);
            case PENDING -> throw new IllegalArgumentException();
        };
    }

    /** Loses all descriptions, without a call from a proxy. */
    void lose() {
        rows.clear();
        builtIn.delete(TestClient.ALICE, AppVersion.APPLICATION).join();
    }

    /** Returns whether a call has gone wrong while the group had the members that it has now. */
    boolean hasFailedSinceLastChange() {
        return fleet.coordinator.members.equals(membersAtFault);
    }

    private boolean goesWrong() {
        boolean isFault = random.nextDouble() < faults;
        membersAtFault = isFault ? Set.copyOf(fleet.coordinator.members) : membersAtFault;
        return isFault;
    }

    /** Returns the number of versions in the history of the built-in store. */
    int versions() {
        return builtIn.history()
                .orElseThrow()
                .summary(AppVersion.APPLICATION)
                .orElseThrow()
                .versions();
    }

    private CompletableFuture<StreamsGroupTopologyDescription> read(Object key) {
        reads++;
        return isDown || isDamaged || goesWrong() ? failure() : CompletableFuture.completedFuture(rows.get(key));
    }

    private CompletableFuture<Void> write(Object key, StreamsGroupTopologyDescription description) {
        return change("write", 0, () -> {
            if (kind != PluginKind.KIP_1331) {
                rows.clear();
            }
            rows.put(key, description);
            isDamaged = false;
        });
    }

    private CompletableFuture<Void> delete() {
        int seconds = nextDeletionSeconds;
        nextDeletionSeconds = 0;
        return change("delete", seconds, rows::clear);
    }

    private CompletableFuture<Void> change(String name, int seconds, Runnable effect) {
        if (isDown) {
            return failure();
        }
        Runnable logged = () -> {
            effect.run();
            changes.add(name);
        };
        if (!goesWrong()) {
            return after(seconds, logged);
        }
        return switch (random.nextInt(3)) {
            case 0 -> failure();
            case 1 -> after(0, logged).thenCompose(lostResponse -> failure());
            default -> after(1 + random.nextInt(MAX_DELAY_SECONDS), logged);
        };
    }

    /** A slow call also takes effect after its timeout, and after its sidecar has ended. */
    private CompletableFuture<Void> after(int seconds, Runnable effect) {
        var result = new CompletableFuture<Void>();
        fleet.schedule(seconds, () -> {
            effect.run();
            result.complete(null);
        });
        if (seconds > TIMEOUT_SECONDS) {
            fleet.schedule(TIMEOUT_SECONDS, () -> result.completeExceptionally(new IOException("timeout")));
        }
        return result;
    }

    private static <T> CompletableFuture<T> failure() {
        return CompletableFuture.failedFuture(new IOException("down"));
    }

    /** A built-in store that all sidecars see without a delay. It answers reads from memory, so those do not fail. */
    private final class SharedStore implements PluginAdapter {

        @Override
        public PluginKind kind() {
            return PluginKind.BUILT_IN;
        }

        @Override
        public void groupSeen(String groupId) {}

        @Override
        public CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
            return builtIn.pushNeed(context, topology);
        }

        @Override
        public CompletableFuture<Void> set(
                AuthorizableRequestContext context,
                TopologyVersion topology,
                StreamsGroupTopologyDescription description,
                boolean isRefresh) {
            return change(
                    "write",
                    0,
                    () -> builtIn.set(context, topology, description, isRefresh).join());
        }

        @Override
        public CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
                AuthorizableRequestContext context, TopologyVersion topology) {
            return builtIn.get(context, topology);
        }

        @Override
        public CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
            return change("delete", 0, () -> builtIn.retire(context, groupId).join());
        }

        @Override
        public Optional<TopologyHistory> history() {
            return builtIn.history();
        }

        @Override
        public void close() {}
    }

    private final class BaseClassPlugin extends TopologyDescriptionStore {

        private BaseClassPlugin() {
            super(() -> TimeUnit.NANOSECONDS.toMillis(fleet.nanoTime()), Runnable::run);
            fleet.schedule(3_600, this::sweepHourly);
        }

        private void sweepHourly() {
            expireUnseenGroups();
            fleet.schedule(3_600, this::sweepHourly);
        }

        @Override
        protected CompletableFuture<Void> store(
                AuthorizableRequestContext context,
                String groupId,
                Uuid id,
                StreamsGroupTopologyDescription description) {
            return write(id, description);
        }

        @Override
        protected CompletableFuture<StreamsGroupTopologyDescription> load(String groupId, Uuid id) {
            return read(id);
        }

        @Override
        protected CompletableFuture<Void> remove(String groupId) {
            return delete();
        }
    }

    private final class KipPlugin implements dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin {

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public boolean requiresTopologyPush(AuthorizableRequestContext context, String groupId, Uuid id) {
            return !rows.containsKey(id);
        }

        @Override
        public CompletableFuture<Void> setTopology(
                AuthorizableRequestContext context,
                String groupId,
                Uuid id,
                StreamsGroupTopologyDescription description) {
            return write(id, description);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(
                AuthorizableRequestContext context, String groupId, Uuid id) {
            return read(id);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
            return delete();
        }

        @Override
        public void close() {}
    }

    private final class KafkaPlugin
            implements org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin {

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public CompletableFuture<Void> setTopology(
                String groupId, int epoch, StreamsGroupTopologyDescription description) {
            return write(epoch, description);
        }

        @Override
        public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String groupId, int epoch) {
            return read(epoch);
        }

        @Override
        public CompletableFuture<Void> deleteTopology(String groupId) {
            return delete();
        }

        @Override
        public void close() {}
    }
}
