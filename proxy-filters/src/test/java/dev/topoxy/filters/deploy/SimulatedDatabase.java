package dev.topoxy.filters.deploy;

import dev.topoxy.filters.deploy.LaggingHistory.Snapshot;
import dev.topoxy.filters.deploy.SimulatedFleet.Pod;
import dev.topoxy.filters.deploy.SimulatedFleet.Write;
import dev.topoxy.filters.description.MemberContext;
import dev.topoxy.filters.description.plugin.PluginAdapter;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.internal.StoreSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The storage that the plugins of all proxies share, for one group. Its calls can be slow, fail or lose their
 * response.
 */
final class SimulatedDatabase {

    static final int TIMEOUT_SECONDS = 10;
    private static final int MAX_DELAY_SECONDS = 25;

    /** Jitter would make a seed play differently each time. A short backoff keeps the simulation short. */
    static final Map<String, String> CONFIG =
            Map.of(StoreSettings.BACKOFF_JITTER, "0", StoreSettings.BACKOFF_MAX_MS, "480000");

    private static final StoreSettings SETTINGS = StoreSettings.of(CONFIG);

    /** What the reads of a plugin return. */
    enum Reads {
        WHAT_IS_STORED,
        MASKED_NAMES,
        /** The plugin only forwards descriptions. With the base class, it says whether it has done that. */
        NOTHING
    }

    final PluginKind kind;

    /** The versions whose descriptions are rejected for good. */
    final Set<AppVersion> rejected = new HashSet<>();

    Reads returns = Reads.WHAT_IS_STORED;

    /** The time until a proxy sees what another one has written to the built-in store. */
    int lagSeconds;

    /** The time until the reads of a plugin show a write or a deletion, as with a read replica. */
    int replicaSeconds;

    /** The successful writes and deletions, in order. */
    final List<String> changes = new ArrayList<>();

    int reads;

    /** Whether the last deletion has not taken effect. */
    boolean hasMissedDeletion;

    /** The share of calls that go wrong. */
    double faults;

    /** The time that the next deletion takes. */
    int nextDeletionSeconds;

    private final Random random;
    private final SimulatedFleet fleet;
    private final PluginAdapter builtIn = TestAdapters.memoryStore();
    private final Map<Object, StreamsGroupTopologyDescription> rows = new HashMap<>();
    private Map<Object, StreamsGroupTopologyDescription> replica = Map.of();
    private final List<Snapshot> snapshots =
            new ArrayList<>(List.of(new Snapshot(0, Optional.empty(), Optional.empty())));
    private final List<String> delayedReviews = new ArrayList<>();
    private Set<String> membersAtFault = Set.of();
    private Optional<AppVersion> lastWritten = Optional.empty();
    private long downSince = Long.MAX_VALUE;
    private boolean isDamaged;

    SimulatedDatabase(PluginKind kind, Random random, SimulatedFleet fleet) {
        this.kind = kind;
        this.random = random;
        this.fleet = fleet;
    }

    /** Returns the store or plugin of a new proxy. */
    PluginAdapter connect() {
        return new Connection();
    }

    /** Makes all calls fail. */
    void goDown() {
        fleet.tell("the store goes down");
        downSince = fleet.second();
    }

    void comeBack() {
        downSince = Long.MAX_VALUE;
    }

    /** Makes reads fail until the next write. */
    void damage() {
        fleet.tell("the description is damaged");
        isDamaged = true;
        fleet.observer.storeDisturbed();
    }

    /** Returns whether all calls succeed at once, and all proxies read what was written last. */
    boolean works() {
        return faults == 0
                && lagSeconds == 0
                && replicaSeconds == 0
                && !isDown()
                && !isDamaged
                && returns == Reads.WHAT_IS_STORED
                && rejected.isEmpty();
    }

    Optional<AppVersion> lastWritten() {
        return lastWritten;
    }

    boolean isDownSince(long second) {
        return downSince < second;
    }

    boolean delaysReviewOf(String connection) {
        return delayedReviews.contains(connection);
    }

    /** Loses all descriptions, without a call from a proxy. */
    void lose() {
        fleet.tell("the description is lost");
        rows.clear();
        replicate();
        builtIn.delete(TestClient.ALICE, AppVersion.APPLICATION).join();
        takeSnapshot(Optional.empty());
        fleet.observer.storeDisturbed();
    }

    private void replicate() {
        var copy = Map.copyOf(rows);
        fleet.schedule(replicaSeconds, () -> replica = copy);
    }

    private void takeSnapshot(Optional<StreamsGroupTopologyDescription> current) {
        snapshots.add(new Snapshot(
                fleet.second(), builtIn.history().orElseThrow().document(AppVersion.APPLICATION), current));
    }

    /**
     * Returns whether a proxy may be backing off after a call that has gone wrong. A change of the group ends that
     * early, except with a plugin for Kafka 4.4, which gets the backoff of a broker.
     */
    boolean mayCauseBackoff() {
        return kind == PluginKind.KAFKA_4_4
                ? !membersAtFault.isEmpty()
                : fleet.coordinator.members.equals(membersAtFault);
    }

    private boolean isDown() {
        return downSince != Long.MAX_VALUE;
    }

    private boolean goesWrong(String call) {
        boolean isFault = isDown() || random.nextDouble() < faults;
        if (isFault) {
            if (!isDown()) {
                fleet.tell("a " + call + " goes wrong");
            }
            membersAtFault = Set.copyOf(fleet.coordinator.members);
            fleet.observer.storeDisturbed();
        }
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

    private CompletableFuture<Void> change(String name, int seconds, Runnable effect) {
        Runnable logged = () -> {
            effect.run();
            replicate();
            changes.add(name);
        };
        if (!goesWrong(name)) {
            return after(seconds, logged);
        }
        Runnable disturbing = () -> {
            fleet.observer.storeDisturbed();
            logged.run();
            fleet.observer.storeDisturbed();
            // A write that has waited for this call ends in the same instant, and the proxy may learn of it first.
            fleet.schedule(1, () -> fleet.observer.storeDisturbed());
        };
        return switch (isDown() ? 0 : random.nextInt(3)) {
            case 0 -> failure();
            case 1 -> after(0, disturbing).thenCompose(lostResponse -> failure());
            default -> after(1 + random.nextInt(MAX_DELAY_SECONDS), disturbing);
        };
    }

    /** A slow call also takes effect after its timeout, and after its proxy has ended. */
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

    /** The store or plugin in one proxy. A built-in store answers reads from memory, so those do not fail. */
    final class Connection implements PluginAdapter {

        private final LaggingHistory history = new LaggingHistory(snapshots, fleet);
        private final boolean isBuiltIn = kind == PluginKind.BUILT_IN;
        private final PluginAdapter adapter = switch (kind) {
            case BUILT_IN -> builtIn;
            case BASE_CLASS -> TestAdapters.of(new SimulatedPlugins.BaseClassPlugin(this, fleet), fleet::nanoTime);
            case KIP_1331 -> TestAdapters.of(new SimulatedPlugins.KipPlugin(this, fleet), fleet::nanoTime);
            case KAFKA_4_4 -> TestAdapters.of(new SimulatedPlugins.KafkaPlugin(this), fleet::nanoTime);
            case PENDING -> throw new IllegalArgumentException();
        };

        /** The client that has pushed last, which Kafka's interface does not tell a plugin. */
        String lastClient = "";

        private boolean isClosed;

        @Override
        public PluginKind kind() {
            return kind;
        }

        @Override
        public StoreSettings pushSettings() {
            return SETTINGS;
        }

        @Override
        public Optional<String> outage() {
            return adapter.outage();
        }

        @Override
        public Optional<TopologyHistory> history() {
            return isBuiltIn ? Optional.of(history) : Optional.empty();
        }

        @Override
        public void groupSeen(String groupId) {
            adapter.groupSeen(groupId);
        }

        @Override
        public CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
            return isBuiltIn
                    ? CompletableFuture.completedFuture(
                            history.description(topology).isPresent() ? PushNeed.NOT_NEEDED : PushNeed.NEEDED)
                    : adapter.pushNeed(context, topology);
        }

        /** A slow read returns what was stored when it began. */
        @Override
        public CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
                AuthorizableRequestContext context, TopologyVersion topology) {
            if (isBuiltIn) {
                return CompletableFuture.completedFuture(history.description(topology));
            }
            var result = adapter.get(context, topology);
            String client = context.clientId();
            boolean isOfMember = fleet.podOf(client).filter(Pod::isMember).isPresent();
            boolean isOfReview = !(context instanceof MemberContext)
                    && context.requestType() == ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id;
            // The heartbeat of a waiting pod may wait for its read, and the fleet answers heartbeats at once.
            if (!(isOfMember || isOfReview) || isDown() || !goesWrong("read's response")) {
                return result;
            }
            int seconds = 1 + random.nextInt(TIMEOUT_SECONDS);
            if (!isOfReview) {
                return after(seconds, () -> {}).thenCompose(arrived -> result);
            }
            delayedReviews.add(client);
            return after(seconds, () -> delayedReviews.remove(client)).thenCompose(arrived -> result);
        }

        @Override
        public CompletableFuture<Void> set(
                AuthorizableRequestContext context,
                TopologyVersion topology,
                StreamsGroupTopologyDescription description,
                boolean isRefresh) {
            lastClient = context.clientId();
            if (!isBuiltIn) {
                return adapter.set(context, topology, description, isRefresh);
            }
            return write(lastClient, () -> {
                builtIn.set(context, topology, description, isRefresh).join();
                takeSnapshot(Optional.of(description));
                history.catchUp();
            });
        }

        CompletableFuture<StreamsGroupTopologyDescription> read(Object key) {
            return returns == Reads.NOTHING
                    ? readRow(key).thenCompose(any -> CompletableFuture.completedFuture(null))
                    : readRow(key);
        }

        CompletableFuture<StreamsGroupTopologyDescription> readRow(Object key) {
            reads++;
            return isDamaged || goesWrong("read") ? failure() : CompletableFuture.completedFuture(replica.get(key));
        }

        boolean hasRow(Object key) {
            return rows.containsKey(key);
        }

        CompletableFuture<Void> writeRow(String client, Object key, StreamsGroupTopologyDescription description) {
            return write(client, () -> {
                if (kind != PluginKind.KIP_1331) {
                    rows.clear();
                }
                rows.put(key, returns == Reads.MASKED_NAMES ? masked(client) : description);
                isDamaged = false;
            });
        }

        private StreamsGroupTopologyDescription masked(String client) {
            AppVersion version = fleet.podOf(client).orElseThrow().version;
            return DescriptionCodec.decode(
                    version.withInputs("masked").description("").topologyDescription());
        }

        private CompletableFuture<Void> write(String client, Runnable effect) {
            Pod pod = fleet.podOf(client).orElseThrow();
            if (isClosed) {
                return failure();
            }
            if (rejected.contains(pod.version)) {
                fleet.tell("the description of " + pod.id + " is rejected");
                return CompletableFuture.failedFuture(
                        kind == PluginKind.KAFKA_4_4
                                ? new StreamsTopologyDescriptionPermanentFailureException("rejected")
                                : new InvalidRequestException("rejected"));
            }
            return change("write", 0, () -> {
                effect.run();
                fleet.tell("the description of " + pod.id + " is written");
                fleet.observer.wrote(
                        new Write(pod, client, !lastWritten.orElse(pod.version).equals(pod.version)));
                lastWritten = Optional.of(pod.version);
            });
        }

        @Override
        public CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
            return isBuiltIn ? deleteAll() : adapter.delete(context, groupId);
        }

        CompletableFuture<Void> deleteAll() {
            int seconds = nextDeletionSeconds;
            nextDeletionSeconds = 0;
            hasMissedDeletion = true;
            return change("delete", seconds, () -> {
                hasMissedDeletion = false;
                rows.clear();
                builtIn.retire(TestClient.ALICE, AppVersion.APPLICATION).join();
                takeSnapshot(Optional.empty());
                history.catchUp();
                fleet.tell("the description is deleted");
                fleet.observer.storeDisturbed();
            });
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
