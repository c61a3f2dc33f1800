package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.server.BrokerTlsOwners;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.Lease;
import dev.topoxy.filters.description.store.OperationBacklog;
import dev.topoxy.filters.description.store.StoreConfigKeys;
import dev.topoxy.filters.description.store.StoreFullException;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.support.CoordinatorHeapParts;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code kafka} description store: keeps the topology descriptions of each group as one record in a compacted
 * topic, so that several proxies can share them. The value of that record is JSON, and is called the group's document.
 *
 * <p>Every proxy reads the whole topic and remembers the offset of each group's record. The order of the records
 * decides which record is current, so all proxies return the same description. Records are cached while plenty of
 * memory is free, and otherwise fetched on demand. Calls wait until the topic has been read.
 *
 * <p>{@link TopicDocuments} merges concurrent writes, and {@link KeyOwnership} separates clusters that share the topic.
 * A viewer can also read the topics of all teams, which {@link TeamClaims} keeps apart.
 */
public final class KafkaTopologyStore extends HistoryStore implements TopicDocuments.Store {

    private static final long MIN_WRITE_DELAY_MS = 200;
    private static final long MAX_WRITE_DELAY_MS = 2_000;

    private static final Logger log = LoggerFactory.getLogger(KafkaTopologyStore.class);

    private final ClusterIdentity cluster;
    private final OperationBacklog writes;
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));

    private volatile @Nullable SharedTopic topic;
    private volatile @Nullable TopicDocuments documents;
    private volatile @Nullable KeyOwnership ownership;
    private volatile @Nullable DocumentWriter writer;
    private volatile @Nullable TopicGroupRecords timelines;
    private volatile @Nullable TopicGroupRecords checkpoints;
    private volatile Optional<TeamClaims> claims = Optional.empty();
    private volatile boolean awaitsTopic = true;
    private volatile boolean closed;

    /** The groups whose documents were merged in memory after concurrent writes, and still have to be written. */
    private final Set<String> unwritten = ConcurrentHashMap.newKeySet();

    /**
     * Creates a store. {@code configure} starts it.
     *
     * @param share the heap budget that the description stores of all clusters share
     * @param cluster how to reach the proxied cluster. The topic is in that cluster, unless the settings name other
     *     brokers.
     */
    public KafkaTopologyStore(KafkaAccess cluster, HeapShare share) {
        super(share, InstantSource.system());
        this.writes = new OperationBacklog(share.capacity());
        this.cluster = new ClusterIdentity(cluster);
    }

    /** Returns the configuration keys of this store. The parameter is the same as for the constructor. */
    public static StoreConfigKeys keys(KafkaAccess cluster) {
        return TopicSettings.keys(cluster);
    }

    /**
     * The topics that a description store uses, and the bootstrap servers of their cluster.
     *
     * @param teamPrefixes how the names of the teams' topics start, if the store reads them all
     * @param isOfOneTeam whether the topics are those of one team
     */
    public record Topics(String bootstrapServers, List<String> names, List<String> teamPrefixes, boolean isOfOneTeam) {}

    /** Returns the topics that a store with these settings uses. */
    public static Topics topics(Map<String, ?> configs, KafkaAccess cluster) {
        TopicSettings store = TopicSettings.of(configs, cluster);
        List<TeamTopics> topics = Stream.concat(Stream.of(store), TopicSettings.fleet(configs, cluster, false).stream())
                .map(TopicSettings::teams)
                .toList();
        return new Topics(
                String.valueOf(store.admin().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)),
                topics.stream().map(TeamTopics::own).toList(),
                topics.stream()
                        .filter(TeamTopics::readsAll)
                        .map(TeamTopics::prefix)
                        .toList(),
                store.teams().isOfOneTeam());
    }

    /** Returns what identifies the TLS files of the Kafka clients of a store with these settings. */
    public static List<BrokerTlsOwners.Key> tlsKeys(Map<String, ?> configs, KafkaAccess cluster) {
        TopicSettings store = TopicSettings.of(configs, cluster);
        return Stream.of(store.admin(), store.producer(), store.consumer())
                .flatMap(client -> store.access().tlsKey(client).stream())
                .distinct()
                .toList();
    }

    /** Returns what identifies the SASL credentials of a store with these settings, if its clients share any. */
    public static Optional<Credentials.Key> credentialsKey(Map<String, ?> configs, KafkaAccess cluster) {
        return TopicSettings.of(configs, cluster).access().login();
    }

    /** Returns the settings of a store with another value of {@code team}. */
    public static Map<String, String> ofTeam(Map<String, String> configs, String team) {
        Map<String, String> changed = new HashMap<>(configs);
        changed.put(TopicSettings.TEAM, team);
        return changed;
    }

    /**
     * Returns whether a store with these settings has its own connection settings, and so does not use the TLS settings
     * and credentials of the proxied cluster.
     */
    public static boolean hasOwnConnection(Map<String, ?> configs, KafkaAccess cluster) {
        return TopicSettings.hasOwnConnection(configs, cluster);
    }

    /**
     * Makes {@link #configure} return at once, and postpones the Kafka clients of this store and of its fleet topic
     * until the signal completes. Until the topic has been read, the store counts as loading. Without this call,
     * {@code configure} waits up to {@code start.timeout.ms} for the topic, and fails if the brokers refuse it.
     *
     * <p>This is how a sidecar starts. It needs few of the groups, so the store also caches documents on demand.
     */
    public void connectAfter(CompletionStage<?> signal) {
        awaitsTopic = false;
        cluster.startClientsAfter(signal);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        super.configure(configs);
        TopicSettings settings = TopicSettings.of(configs, cluster.access());
        settings.clusterId().ifPresent(cluster::fixId);
        var keys = new KeyOwnership(cluster, settings.isInProxiedCluster());
        ownership = keys;
        var lookup = new RecordLookup(settings);
        var contents = new TopicDocuments(settings.topic(), share(), lookup, keys, this);
        if (!awaitsTopic) {
            contents.cacheOnDemand();
        }
        documents = contents;
        var timelinePlaces = new TopicGroupRecords(
                TopicGroupRecords.TIMELINE,
                cluster,
                this::topic,
                lookup,
                share().part(CoordinatorHeapParts.TIMELINE_INDEX),
                InstantSource.system());
        timelines = timelinePlaces;
        var checkpointPlaces = new TopicGroupRecords(
                TopicGroupRecords.CHECKPOINT,
                cluster,
                this::topic,
                lookup,
                share().part(CoordinatorHeapParts.CHECKPOINT_INDEX),
                InstantSource.system());
        checkpoints = checkpointPlaces;
        TopicSink sink = timelinePlaces.before(checkpointPlaces.before(contents));
        if (settings.teams().readsAll()) {
            claims = Optional.of(new TeamClaims(settings.teams(), cluster, share(), lookup::follow, sink));
        }
        var opened = new SharedTopic(settings, cluster, claims.isPresent() ? claims.get() : sink);
        writer = new DocumentWriter(opened, contents, keys, cluster, writes, leases()::next);
        topic = opened;
        try {
            if (awaitsTopic) {
                opened.awaitUsable(settings.startTimeoutMs());
            }
        } catch (TopicUnusableException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the proxied cluster. If the topic is in a different cluster, the store does not read the topic until it
     * knows the id of the proxied cluster.
     */
    public ClusterIdentity cluster() {
        return cluster;
    }

    /** Returns which team each group belongs to, if this store reads the topics of all teams. */
    public Optional<TeamClaims> claims() {
        return claims;
    }

    @Override
    public Optional<String> team(String groupId) {
        return claims.flatMap(known -> known.teamOf(groupId)).filter(team -> !team.equals(TeamTopics.NO_TEAM));
    }

    @Override
    public Map<String, String> conflicts() {
        return claims.map(TeamClaims::conflicts).orElse(Map.of());
    }

    /** Returns whether the store waits for the id of the proxied cluster, which the brokers of its topic cannot tell. */
    public boolean lacksClusterId() {
        return cluster.id().isEmpty() && !topic().isInProxiedCluster();
    }

    private KeyOwnership ownership() {
        return Objects.requireNonNull(ownership, "not configured");
    }

    private SharedTopic topic() {
        return Objects.requireNonNull(topic, "not configured");
    }

    private DocumentWriter writer() {
        return Objects.requireNonNull(writer, "not configured");
    }

    TopicDocuments documents() {
        return Objects.requireNonNull(documents, "not configured");
    }

    @Override
    protected CompletableFuture<Void> ready() {
        return topic().ready();
    }

    @Override
    public Optional<String> outage() {
        return topic().outage().map(reason -> "The kafka store is unavailable, because " + reason + ".");
    }

    @Override
    protected boolean mayContain(String groupId) {
        return documents().keys().isOmitted(groupId) || documents().keys().isNewer(groupId);
    }

    /**
     * Claims a document for the proxied cluster, if the document's record has no cluster header and the document
     * describes the member's topology. A topology's id is derived from the cluster id, so equal ids prove that the
     * document belongs to the proxied cluster.
     */
    @Override
    protected boolean claim(String groupId, Uuid baseId) {
        return ownership().isUnclaimed(groupId)
                && summary(groupId)
                        .filter(newest -> newest.baseId().equals(baseId))
                        .isPresent()
                && ownership().removeUnclaimed(groupId);
    }

    /**
     * Writes the merged document after a random delay. All proxies have merged the same document, and the random delay
     * usually lets one proxy write it before the others try.
     */
    @Override
    public void writeLater(String groupId) {
        if (unwritten.add(groupId)) {
            long delayMs = ThreadLocalRandom.current().nextLong(MIN_WRITE_DELAY_MS, MAX_WRITE_DELAY_MS);
            CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(() -> writeMerged(groupId));
        }
    }

    private void writeMerged(String groupId) {
        unwritten.remove(groupId);
        // Writing an unclaimed document would give it the header of this cluster, to which it may not belong.
        if (closed
                || ownership().isUnclaimed(groupId)
                || documents().find(groupId).map(DocumentPosition::complete).orElse(true)) {
            return;
        }
        CompletableFuture<Void> unused = fetch(groupId, Integer.MAX_VALUE)
                .thenCompose(
                        document -> document.map(this::put).orElseGet(() -> CompletableFuture.completedFuture(null)))
                .exceptionally(failure -> {
                    warnings.warn(
                            "merged",
                            "Cannot write the merged history of group {} to topic {}. Retrying: {}",
                            LogText.quoted(groupId),
                            topic().name(),
                            String.valueOf(failure.getMessage()));
                    writeLater(groupId);
                    return null;
                });
    }

    @Override
    protected CompletableFuture<Void> put(GroupDocument document) {
        return writer().put(
                        document,
                        tooLarge -> tooLarge.versions().size() > 1
                                || !tooLarge.rejected().isEmpty()
                                || !tooLarge.observed().isEmpty());
    }

    @Override
    protected CompletableFuture<Void> putRejected(GroupDocument document) {
        return writer().put(document, tooLarge -> tooLarge.rejected().size() > 1);
    }

    @Override
    protected CompletableFuture<Void> putObserved(GroupDocument document) {
        return writer().put(
                        document,
                        tooLarge -> tooLarge.rejected().isEmpty()
                                && tooLarge.observed().length() > 1);
    }

    /**
     * Returns true. Other proxies write to the topic too, so the index must get all changes in the order of the topic,
     * including this proxy's own changes.
     */
    @Override
    protected boolean reportsLocalChanges() {
        return true;
    }

    @Override
    protected CompletableFuture<Void> delete(String groupId) {
        if (documents().keys().isNewer(groupId)) {
            return CompletableFuture.failedFuture(writer().unreadable(groupId));
        }
        Optional<Integer> partition = documents().find(groupId).map(DocumentPosition::partition);
        boolean hasExpired = lease(groupId)
                .filter(lease -> lease.hasEnded(Instant.now(), leases().ownRetention(groupId)))
                .isPresent();
        List<RecordKey> keys = documents().keys().keysToDelete(groupId, hasExpired);
        if (keys.isEmpty()) {
            documents().abandon(groupId);
        }
        return CompletableFuture.allOf(keys.stream()
                .map(key ->
                        writer().clear(key, partition).thenCompose(cleared -> writer().clear(key.seen(), partition)))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    protected CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions) {
        if (documents().keys().isNewer(groupId)) {
            return CompletableFuture.failedFuture(writer().unreadable(groupId));
        }
        if (documents().keys().isOmitted(groupId)) {
            return CompletableFuture.failedFuture(new StoreFullException("Topic " + topic().name()
                    + " has more groups than fit into memory, and this group is not loaded. Raise -Xmx."));
        }
        try {
            return CompletableFuture.completedFuture(documents().document(groupId, versions));
        } catch (KafkaException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    protected CompletableFuture<Void> touch(String groupId, Instant seen) {
        return writer().touch(groupId, seen);
    }

    @Override
    protected boolean isDurable() {
        return true;
    }

    @Override
    protected Optional<Lease> lease(String groupId) {
        return documents().lease(groupId);
    }

    @Override
    protected CompletableFuture<Instant> storeTime() {
        return topic().brokerTime();
    }

    @Override
    public boolean isUpToDate() {
        return topic().isUpToDate();
    }

    @Override
    public Optional<TopologyHistory.Lag> lag() {
        return Optional.of(topic().lag());
    }

    @Override
    public Optional<GroupRecords> timelines() {
        return Optional.ofNullable(timelines);
    }

    @Override
    public Optional<GroupRecords> checkpoints() {
        return Optional.ofNullable(checkpoints);
    }

    @Override
    public void close() {
        closed = true;
        super.close();
        SharedTopic opened = topic;
        if (opened != null) {
            opened.close();
        }
        TopicDocuments contents = documents;
        if (contents != null) {
            contents.close();
        }
        claims.ifPresent(TeamClaims::clear);
        Optional.ofNullable(timelines).ifPresent(TopicGroupRecords::clear);
        Optional.ofNullable(checkpoints).ifPresent(TopicGroupRecords::clear);
    }
}
