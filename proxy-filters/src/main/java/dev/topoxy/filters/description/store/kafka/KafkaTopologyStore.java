package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.Backlog;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.StoreConfigKeys;
import dev.topoxy.filters.description.store.StoreFullException;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps descriptions in a compacted topic. Every proxy with this store reads the whole topic and remembers the position
 * of each group's document. The order of the records in the topic decides which document is current, and all proxies
 * return the same one. Documents are cached in memory while there is plenty of room, and otherwise read from the topic
 * on demand. Calls wait until the topic has been read.
 */
public final class KafkaTopologyStore extends HistoryStore implements TopicDocuments.Store {

    private static final long MIN_WRITE_DELAY_MS = 200;
    private static final long MAX_WRITE_DELAY_MS = 2_000;

    /** Longer than the time between two measurements of the lag. */
    private static final Duration UP_TO_DATE = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(KafkaTopologyStore.class);

    private final String clusterServers;
    private final Backlog writes;
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));

    private volatile @Nullable SharedTopic topic;
    private volatile @Nullable TopicDocuments documents;
    private volatile boolean closed;

    /** Groups whose merged document has not been written yet. */
    private final Set<String> unwritten = ConcurrentHashMap.newKeySet();

    /**
     * Creates a store. {@code configure} starts it.
     *
     * @param share the heap share, which the stores of all clusters have in common
     * @param clusterServers the bootstrap servers of the proxied cluster, which has the topic unless the settings name
     *     another cluster
     */
    public KafkaTopologyStore(String clusterServers, HeapShare share) {
        super(share, InstantSource.system());
        this.writes = new Backlog(share.capacity());
        this.clusterServers = clusterServers;
    }

    /** Returns the configuration keys of this store. The parameter is the same as for the constructor. */
    public static StoreConfigKeys keys(String clusterServers) {
        return TopicSettings.keys(clusterServers);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        super.configure(configs);
        TopicSettings settings = TopicSettings.of(configs, clusterServers);
        var contents = new TopicDocuments(settings.topic(), history(), share(), new RecordLookup(settings), this);
        documents = contents;
        var opened = new SharedTopic(settings, contents);
        topic = opened;
        try {
            opened.awaitUsable(settings.startTimeoutMs());
        } catch (TopicUnusableException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    private SharedTopic topic() {
        return Objects.requireNonNull(topic, "not configured");
    }

    TopicDocuments documents() {
        return Objects.requireNonNull(documents, "not configured");
    }

    @Override
    protected CompletableFuture<Void> ready() {
        return topic().ready();
    }

    @Override
    protected boolean mayContain(String groupId) {
        return documents().isOmitted(groupId);
    }

    /**
     * Writes the merged document after a random delay. All proxies have merged the same document, and usually the first
     * one writes it before the others try.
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
        if (closed || documents().find(groupId).map(TopicDocument::complete).orElse(true)) {
            return;
        }
        CompletableFuture<Void> unused = fetch(groupId, Integer.MAX_VALUE)
                .thenCompose(
                        document -> document.map(this::put).orElseGet(() -> CompletableFuture.completedFuture(null)))
                .exceptionally(failure -> {
                    log.debug("Cannot write a merged document. Retrying.", failure);
                    writeLater(groupId);
                    return null;
                });
    }

    @Override
    protected CompletableFuture<Void> put(GroupDocument document) {
        return put(
                document,
                tooLarge ->
                        tooLarge.versions().size() > 1 || !tooLarge.rejected().isEmpty());
    }

    @Override
    protected CompletableFuture<Void> putRejected(GroupDocument document) {
        return put(document, tooLarge -> tooLarge.rejected().size() > 1);
    }

    private CompletableFuture<Void> put(GroupDocument document, Predicate<GroupDocument> mayShorten) {
        String groupId = document.groupId();
        Optional<TopicDocument> before = documents().find(groupId);
        long after = before.map(known -> known.after(document)).orElse(TopicDocument.AFTER_NONE);
        return writeFitting(document, after, mayShorten)
                .thenCompose(record -> before.isEmpty() || before.get().partition() == record.partition()
                        ? CompletableFuture.completedFuture(null)
                        : clear(topologyKey(groupId), Optional.of(before.get().partition())));
    }

    private CompletableFuture<Void> clear(String key, Optional<Integer> partition) {
        return topic().write(new ProducerRecord<>(topic().name(), partition.orElse(null), key, null))
                .thenAccept(cleared -> {});
    }

    /** Writes the document. If it is too large for the topic, writes only its newest versions. */
    private CompletableFuture<TopicRecord> writeFitting(
            GroupDocument document, long after, Predicate<GroupDocument> mayShorten) {
        return writes.run(document.jsonBytes(), () -> write(document, after)).exceptionallyCompose(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (!(cause instanceof RecordTooLargeException)) {
                return CompletableFuture.failedFuture(failure);
            }
            return mayShorten.test(document)
                    ? writeFitting(document.shortened(), after, mayShorten)
                            .whenComplete((written, again) -> warnAboutShortening(written))
                    : tooLarge(GroupDocumentJson.write(document).length);
        });
    }

    private CompletableFuture<TopicRecord> write(GroupDocument document, long after) {
        var record = new ProducerRecord<>(
                topic().name(), topologyKey(document.groupId()), GroupDocumentJson.write(document));
        TopicRecord.addAfter(record, after);
        return topic().write(record);
    }

    private void warnAboutShortening(@Nullable TopicRecord record) {
        if (record != null) {
            warnings.warn(
                    "shortened",
                    "The history of a group is larger than topic {} allows. Removed the oldest descriptions. Raise"
                            + " max.message.bytes of the topic, or lower history in plugin.config.",
                    topic().name());
        }
    }

    private CompletableFuture<TopicRecord> tooLarge(int bytes) {
        return topic().maxMessageBytes()
                .thenCompose(limit -> CompletableFuture.failedFuture(
                        new TopologyDescriptionTooLargeException("The topology description takes " + bytes
                                + " bytes in the store, more than " + TopicConfig.MAX_MESSAGE_BYTES_CONFIG + " ("
                                + limit + ") of topic " + topic().name() + " allows.")));
    }

    /** All changes are reported in the order of the topic, because other proxies write to it as well. */
    @Override
    protected boolean reportsLocalChanges() {
        return true;
    }

    @Override
    protected CompletableFuture<Void> delete(String groupId) {
        Optional<Integer> partition = documents().find(groupId).map(TopicDocument::partition);
        if (partition.isEmpty() && !documents().isOmitted(groupId)) {
            return CompletableFuture.completedFuture(null);
        }
        return clear(topologyKey(groupId), partition).thenCompose(cleared -> clear(seenKey(groupId), partition));
    }

    @Override
    protected CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions) {
        if (documents().isOmitted(groupId)) {
            return CompletableFuture.failedFuture(new StoreFullException("Topic " + topic().name()
                    + " has more groups than fit into memory, and this group is not loaded. Raise -Xmx."));
        }
        try {
            return CompletableFuture.completedFuture(documents().document(groupId, versions));
        } catch (KafkaException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Writes a separate record, which can never replace a document that another proxy has just written. */
    @Override
    protected CompletableFuture<Void> touch(String groupId, Instant seen) {
        Optional<TopicDocument> found = documents().find(groupId);
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        byte[] value = seen.toString().getBytes(StandardCharsets.UTF_8);
        int partition = found.get().partition();
        return topic().write(new ProducerRecord<>(topic().name(), partition, seenKey(groupId), value))
                .thenAccept(written -> {});
    }

    @Override
    public boolean isUpToDate() {
        return topic().lag().complete().compareTo(UP_TO_DATE) < 0;
    }

    @Override
    public Optional<TopologyHistory.Lag> lag() {
        return Optional.of(topic().lag());
    }

    private static String topologyKey(String groupId) {
        return new RecordKey(RecordKey.Kind.TOPOLOGY, groupId).text();
    }

    private static String seenKey(String groupId) {
        return new RecordKey(RecordKey.Kind.SEEN, groupId).text();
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
    }
}
