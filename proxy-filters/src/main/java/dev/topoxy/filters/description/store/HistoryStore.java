package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import dev.topoxy.plugin.internal.DescriptionSize;
import dev.topoxy.plugin.internal.StoreSettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class of the built-in description stores. Keeps the last distinct topology descriptions of each group in one
 * {@link GroupDocument}, called the group's document. A subclass stores the documents in memory, in files or in a
 * topic. For example, if {@code history} is 3 and members send ("push") the descriptions A, B, B, C and A, the document
 * has A, C and B. It holds each description once, so a crash loop displaces no other version.
 * {@link GroupLeases} decides how long a document is kept.
 *
 * <p>This class keeps an index in memory with the ids and times of each group's document (a {@link GroupSummary}), so
 * that heartbeats need no I/O. Index entries are never evicted. When the heap budget of the description stores is full,
 * pushes of new groups fail with {@link StoreFullException}, and stored descriptions are kept.
 *
 * <p>A change reads the document, modifies it and writes it back. The operations of one group therefore run one at a
 * time, and a document that cannot be read is not replaced. Methods that return a future may block, and must not run on
 * an event loop.
 *
 * <p>A subclass implements {@link #put}, {@link #delete} and {@link #fetch}. These methods may block, but their futures
 * must complete, or the group's later operations wait forever. The subclass reports the changes that other proxies make
 * with {@link #register} and {@link #unregister}.
 */
public abstract class HistoryStore implements TopologyHistory, Configurable, AutoCloseable {

    /** Number of distinct descriptions to keep per group. Default: 10. */
    public static final String HISTORY = "history";

    /** The highest value of {@link #HISTORY}. */
    public static final int MAX_HISTORY = 1_000;

    static final int ALL_VERSIONS = Integer.MAX_VALUE;

    private static final int DEFAULT_HISTORY = 10;

    static final int DOCUMENT_TIMEOUT_SECONDS = 10;

    /**
     * The minimum number of bytes that a waiting operation counts for in the backlog. This covers the operation's
     * futures.
     */
    private static final int MIN_WAITING_BYTES = 1_000;

    private static final ConfigDef DEFINITION = StoreSettings.definition()
            .define(
                    HISTORY,
                    ConfigDef.Type.INT,
                    DEFAULT_HISTORY,
                    Range.between(1, MAX_HISTORY),
                    Importance.MEDIUM,
                    "Number of different descriptions to keep per group, including the latest.");

    private static final Logger log = LoggerFactory.getLogger(HistoryStore.class);

    private final HeapShare share;
    private final InstantSource clock;
    private final SummaryIndex index;
    private final OperationBacklog backlog;
    private final SerialExecutor turns = new SerialExecutor();
    private final Executor background = onDemand("topology-store");
    private final GroupLeases leases;
    private final RejectionWriter rejections;
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));

    private volatile StoreSettings settings = StoreSettings.of(Map.of());
    private volatile HistoryLimits limits = new HistoryLimits(DEFAULT_HISTORY);

    /**
     * Creates a store. {@link #configure} starts it.
     *
     * @param share the heap budget that the description stores of all clusters share
     * @param clock the clock for pushes and heartbeats
     */
    @SuppressWarnings("this-escape") // The leases and the writer only keep the reference for later.
    protected HistoryStore(HeapShare share, InstantSource clock) {
        this.share = share;
        this.clock = clock;
        this.index = new SummaryIndex(share);
        this.leases = new GroupLeases(this, index, clock, background);
        this.backlog = new OperationBacklog(share.capacity() / 2);
        this.rejections = new RejectionWriter(this, clock, onDemand("rejected-versions"));
    }

    private static Executor onDemand(String name) {
        return new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory(name, true));
    }

    /** Returns a new copy of the settings that all stores have. Subclasses can add their settings to it. */
    public static ConfigDef configDef() {
        return new ConfigDef(DEFINITION);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        limits = new HistoryLimits(new AbstractConfig(DEFINITION, configs, false).getInt(HISTORY));
        settings = StoreSettings.of(configs);
        leases.restartSweeps();
    }

    public final GroupLeases leases() {
        return leases;
    }

    final HistoryLimits limits() {
        return limits;
    }

    public final StoreSettings settings() {
        return settings;
    }

    /**
     * Replaces the group's document. Completes when the new document is durable. If the write fails, the previous
     * document is kept.
     */
    protected abstract CompletableFuture<Void> put(GroupDocument document);

    /**
     * Like {@link #put}, for a write that only adds a version that the review of a deployment has rejected. Override
     * this if {@code put} drops versions to make a document fit.
     */
    protected CompletableFuture<Void> putRejected(GroupDocument document) {
        return put(document);
    }

    /** Like {@link #putRejected}, for a write that only changes the document's {@link ObservedHistory}. */
    protected CompletableFuture<Void> putObserved(GroupDocument document) {
        return put(document);
    }

    /** Removes the group's document if it exists. Fails if the document cannot be read. */
    protected abstract CompletableFuture<Void> delete(String groupId);

    /**
     * Reads the group's document. Completes with empty if the group has no document. If the document exists but cannot
     * be read, the future must fail, preferably with {@link DescriptionStoreException}. This class then does not
     * replace the document.
     *
     * @param versions the number of versions needed, newest first
     */
    protected abstract CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions);

    /**
     * Stores the time at which the group was last seen. Override this if the store can do it at a lower cost than a
     * put.
     */
    protected CompletableFuture<Void> touch(String groupId, Instant seen) {
        return fetch(groupId, ALL_VERSIONS)
                .thenCompose(document -> document.isPresent()
                        ? put(document.get().seen(seen))
                        : CompletableFuture.completedFuture(null));
    }

    /** Completes when {@link #register} has been called for everything in the store. Reads and writes wait for this. */
    protected CompletableFuture<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns whether the store may have a document of this group although the index has no entry for it, for example
     * because {@link #register} found no memory.
     */
    protected boolean mayContain(String groupId) {
        return false;
    }

    /**
     * Returns whether the subclass also calls {@link #register} and {@link #unregister} for this proxy's own writes and
     * deletions, before their futures complete. If false, this class updates the index for them.
     */
    protected boolean reportsLocalChanges() {
        return false;
    }

    /** Returns whether the store outlives this process. Other processes delete a group whose lease is not renewed in time. */
    protected boolean isDurable() {
        return false;
    }

    /**
     * Returns the lease of a stored group. A shared store must override this, and return the settings that were written
     * with the group's last {@link #put} or {@link #touch}. Does not block.
     */
    protected Optional<Lease> lease(String groupId) {
        return summary(groupId).map(group -> new Lease(group.lastSeen(), Optional.of(leases.ownRetention(groupId))));
    }

    /**
     * Returns the time on the clock that dates the leases. Fails if a lease may have been renewed without the knowledge
     * of this proxy.
     */
    protected CompletableFuture<Instant> storeTime() {
        return CompletableFuture.completedFuture(clock.instant());
    }

    @Override
    public final void keepForReviews(Predicate<String> isReviewed) {
        leases.keepForReviews(isReviewed);
    }

    @Override
    public final void keepWhileRunning(Function<String, GroupPresence> presence) {
        leases.keepWhileRunning(presence);
    }

    /** Returns the heap budget that the description stores of all clusters share. */
    protected final HeapShare share() {
        return share;
    }

    /**
     * Updates the index with the time at which the group was last seen. Called after this proxy or another proxy has
     * stored that time.
     */
    public final void updateLastSeen(String groupId, Instant seen) {
        leases.noteRun(seen);
        index.update(groupId, summary -> summary.seen(seen));
    }

    /** Adds a stored document to the index, whichever proxy wrote it. Returns false if the heap budget is full. */
    public final boolean register(GroupSummary summary) {
        leases.noteRun(summary.lastSeen());
        return index.put(summary);
    }

    /** Removes a group from the index because the store no longer has its document. */
    public final void unregister(String groupId) {
        index.remove(groupId);
    }

    @Override
    public final void seen(String groupId) {
        leases.heartbeat(groupId);
    }

    /** Records a heartbeat of a member whose topology has this id. Does not block. */
    public final void seen(String groupId, Uuid baseId) {
        seen(groupId);
        if (claim(groupId, baseId)) {
            leases.renewSoon(groupId);
        }
    }

    /**
     * Returns whether the time of this heartbeat must be stored at once, because the heartbeat proves that the stored
     * document belongs to this cluster. The proof only matters if several clusters can share the description store.
     */
    protected boolean claim(String groupId, Uuid baseId) {
        return false;
    }

    /** Returns whether the store is known to have no description of the group's topology with this id. */
    public final boolean lacks(String groupId, Uuid baseId) {
        return isLoaded()
                && summary(groupId)
                        .map(newest -> !newest.baseId().equals(baseId))
                        .orElseGet(() -> !mayContain(groupId));
    }

    @Override
    public final boolean isOmitted(String groupId) {
        return summary(groupId).isEmpty() && mayContain(groupId);
    }

    private boolean mayHave(String groupId) {
        return summary(groupId).isPresent() || mayContain(groupId);
    }

    /**
     * Makes a pushed description the newest one of its group.
     *
     * @return a future that fails with {@link TopologyDescriptionTooLargeException} if a retry cannot succeed
     */
    public final CompletableFuture<Void> add(
            AuthorizableRequestContext context, String groupId, Uuid id, StreamsGroupTopologyDescription description) {
        var version = DescriptionVersion.pushed(context, id, description, clock.instant());
        // A description that could not be read back must not replace a readable one.
        Optional<String> tooLarge = sizeProblem(description).or(version.packed()::sizeProblem);
        return tooLarge.isPresent()
                ? CompletableFuture.failedFuture(new TopologyDescriptionTooLargeException(tooLarge.get()))
                : inTurn(
                        groupId,
                        version,
                        () -> read(groupId, ALL_VERSIONS).thenCompose(before -> write(groupId, before, version)));
    }

    private CompletableFuture<Void> write(String groupId, Optional<GroupDocument> before, DescriptionVersion version) {
        // A push proves that the group runs here, as a heartbeat does.
        index.heartbeat(groupId, version.storedAt().toEpochMilli());
        Optional<GroupSummary> known = summary(groupId);
        if (known.filter(newest -> newest.id().equals(version.id())
                        && newest.baseId().equals(version.baseId())
                        && newest.digest().equals(version.digest()))
                .isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        GroupDocument after = before.map(document -> limits.add(document, version))
                .orElseGet(() -> GroupDocument.of(groupId, version));
        return putAndRegister(after, this::put);
    }

    /** Writes a document with the given method, and updates the index. */
    final CompletableFuture<Void> putAndRegister(
            GroupDocument after, Function<GroupDocument, CompletableFuture<Void>> put) {
        if (reportsLocalChanges()) {
            return put.apply(after);
        }
        boolean isNew = summary(after.groupId()).isEmpty();
        // Reserve the index entry of a new group before the write. The entry has no id yet, so the description only
        // counts as stored after the write.
        if (isNew && !register(after.summary().withoutId())) {
            return CompletableFuture.failedFuture(StoreFullException.of(share));
        }
        return put.apply(after).whenComplete((stored, failure) -> {
            if (failure == null) {
                register(after.summary());
            } else if (isNew) {
                unregister(after.groupId());
            }
        });
    }

    /**
     * Reads the newest description of a group. Completes with null unless the description is of the topology with this
     * id.
     */
    public final CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(String groupId, Uuid baseId) {
        return inTurn(groupId, baseId, () -> {
            if (lacks(groupId, baseId)) {
                return CompletableFuture.completedFuture(null);
            }
            return read(groupId, 1)
                    .thenApply(document -> document.map(GroupDocument::current)
                            .filter(version -> version.baseId().equals(baseId))
                            .flatMap(version -> unpack(groupId, version))
                            .orElse(null));
        });
    }

    /** Unpacks the newest description. A description that was altered in the store counts as missing from then on. */
    private Optional<StreamsGroupTopologyDescription> unpack(String groupId, DescriptionVersion version) {
        try {
            return Optional.of(version.unpack());
        } catch (DamagedDocumentException e) {
            warnings.warn(
                    "altered",
                    "The stored topology description of group {} is damaged. Topoxy will request it again. Cause: {}",
                    LogText.quoted(groupId),
                    String.valueOf(e.getMessage()));
            index.update(groupId, GroupSummary::withoutId);
            return Optional.empty();
        }
    }

    /**
     * Reads the group's document, even if the index has no entry for the group. If the document is gone, removes the
     * group from the index, so that the group starts with an empty history.
     */
    final CompletableFuture<Optional<GroupDocument>> read(String groupId, int versions) {
        boolean wasKnown = summary(groupId).isPresent();
        return fetch(groupId, versions).thenApply(document -> {
            if (wasKnown && document.isEmpty()) {
                unregister(groupId);
            }
            return document;
        });
    }

    /** Removes a group from the index if its document is gone. */
    final CompletableFuture<Void> verify(String groupId) {
        return inTurn(groupId, groupId, () -> read(groupId, 1).thenAccept(document -> {}));
    }

    /**
     * Stops serving the current description of a group that no longer exists. The group's history is kept until it
     * expires.
     */
    public final CompletableFuture<Void> retire(String groupId) {
        return inTurn(
                groupId,
                groupId,
                () -> read(groupId, ALL_VERSIONS)
                        .thenCompose(before -> before.filter(
                                        document -> document.summary().hasCurrent())
                                .map(document -> putRetired(document.retired().seen(clock.instant())))
                                .orElseGet(() -> CompletableFuture.completedFuture(null))));
    }

    private CompletableFuture<Void> putRetired(GroupDocument retired) {
        // Update the index first, so that a new group with this id is asked for its description even if the write
        // fails.
        index.update(retired.groupId(), summary -> retired.summary());
        return put(retired);
    }

    /** Removes all descriptions of a group, if there are any. */
    public final CompletableFuture<Void> remove(String groupId) {
        return inTurn(
                groupId,
                groupId,
                () -> mayHave(groupId)
                        ? deleteBecause(groupId, "the group was deleted")
                        : CompletableFuture.completedFuture(null));
    }

    final CompletableFuture<Void> deleteBecause(String groupId, String reason) {
        return delete(groupId).thenRun(() -> {
            if (!reportsLocalChanges()) {
                unregister(groupId);
            }
            log.info("Deleted the topology descriptions of group {}, because {}.", LogText.quoted(groupId), reason);
        });
    }

    /**
     * Runs an operation when the store has been read and the earlier operations of the group have ended.
     *
     * @param argument the data that the waiting operation keeps in the heap. Its size counts towards the backlog's
     *     limit.
     */
    final <T extends @Nullable Object> CompletableFuture<T> inTurn(
            String groupId, Object argument, Supplier<CompletableFuture<T>> operation) {
        CompletableFuture<Void> admitted = admission();
        if (admitted.isCompletedExceptionally()) {
            return CompletableFuture.failedFuture(DescriptionStoreException.unavailable());
        }
        return backlog.run(
                Math.max(MIN_WAITING_BYTES, HeapSize.of(List.of(groupId, argument))),
                () -> turns.submit(
                        groupId, () -> admitted.thenCompose(any -> ready()).thenCompose(any -> operation.get())));
    }

    /** Returns a future that fails if a new operation should not wait until the store is {@link #ready}. */
    CompletableFuture<Void> admission() {
        return !isLoaded() && outage().isPresent()
                ? CompletableFuture.failedFuture(DescriptionStoreException.unavailable())
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public final Optional<GroupSummary> summary(String groupId) {
        // A store that is still reading may have reached a document, but not yet the later one that replaces it.
        return index.find(groupId).filter(found -> isLoaded());
    }

    @Override
    public final Collection<String> groups() {
        return index.groups();
    }

    @Override
    public final boolean remembers(String groupId) {
        return !isLoaded() || mayHave(groupId);
    }

    @Override
    public final boolean isLoaded() {
        return ready().isDone();
    }

    @Override
    public final Optional<GroupDocument> document(String groupId) {
        return turns.submit(groupId, () -> read(groupId, ALL_VERSIONS))
                .copy()
                .orTimeout(DOCUMENT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public final CompletableFuture<Set<String>> digests(String groupId) {
        return CompletableFuture.completedFuture(groupId)
                .thenComposeAsync(id -> inTurn(id, id, () -> read(id, ALL_VERSIONS)), background)
                .thenApply(document -> document.map(GroupDocument::digests).orElse(Set.of()));
    }

    @Override
    public final void addRejected(String groupId, RejectedVersion version) {
        rejections.add(groupId, version, limits);
    }

    @Override
    public final boolean keepsObserved() {
        return true;
    }

    @Override
    public final Optional<String> sizeProblem(StreamsGroupTopologyDescription description) {
        return settings.sizeProblem(() -> DescriptionSize.utf8Length(description));
    }

    @Override
    public final boolean replaceObserved(String groupId, ObservedHistory expected, ObservedHistory changed) {
        return new ObservedHistoryWriter(this, limits, clock)
                .replace(groupId, expected, changed)
                .copy()
                .orTimeout(DOCUMENT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        leases.close();
        index.clear();
    }
}
