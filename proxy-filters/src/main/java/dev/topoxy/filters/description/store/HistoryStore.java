package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.plugin.RefreshableTopologyPlugin;
import dev.topoxy.plugin.TopologyDescriptionStore;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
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
 * Keeps the last distinct descriptions of each group as one {@link GroupDocument}. This class keeps a
 * {@link GroupSummary} of each group in memory, which lets it respond to heartbeats without I/O. A subclass stores the
 * documents. All memory comes from the heap share of stores. When the share is full, pushes fail with
 * {@link StoreFullException} and stored descriptions are kept.
 *
 * <p>{@link #put}, {@link #delete} and {@link #fetch} may block, but must complete. This class never calls them
 * concurrently for one group. A subclass reports changes that others make to the store with {@link #register} and
 * {@link #unregister}.
 */
public abstract class HistoryStore extends TopologyDescriptionStore
        implements RefreshableTopologyPlugin, TopologyHistory {

    /** Number of distinct descriptions to keep per group. Default: 10. */
    public static final String HISTORY = "history";

    private static final int DEFAULT_HISTORY = 10;
    private static final int MAX_HISTORY = 1_000;

    /** Heap bytes of a call that waits until the store has been read, excluding the group id. */
    private static final int BYTES_PER_WAITING_CALL = 1_000;

    private static final int DOCUMENT_TIMEOUT_SECONDS = 10;

    /** Divisor of the expiry. The result is how far the stored time of a group's last heartbeat may lag behind. */
    private static final int KEEP_ALIVE_DIVISOR = 8;

    private static final ConfigDef DEFINITION = TopologyDescriptionStore.configDef()
            .define(
                    HISTORY,
                    ConfigDef.Type.INT,
                    DEFAULT_HISTORY,
                    Range.between(1, MAX_HISTORY),
                    Importance.MEDIUM,
                    "Number of different descriptions to keep per group, including the latest.");

    private static final Logger log = LoggerFactory.getLogger(HistoryStore.class);

    private final StoreMemory memory;
    private final SummaryIndex index;
    private final SerialExecutor executor = new SerialExecutor();
    private final Executor rejections = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("rejected-versions", true));
    private final SweepThrottle throttle = new SweepThrottle();
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));
    private final InstantSource wallClock;
    private volatile int history = DEFAULT_HISTORY;

    /** Returns a new copy of the settings that all stores have. Subclasses can add their settings to it. */
    public static ConfigDef configDef() {
        return new ConfigDef(DEFINITION);
    }

    protected HistoryStore(HeapShare share) {
        this.memory = new StoreMemory(share);
        this.index = new SummaryIndex(memory);
        this.wallClock = InstantSource.system();
    }

    /**
     * Creates a store with the given clocks and threads.
     *
     * @param clock see {@link TopologyDescriptionStore}
     * @param background see {@link TopologyDescriptionStore}
     * @param wallClock the clock for the time at which a description was pushed
     */
    protected HistoryStore(HeapShare share, LongSupplier clock, Executor background, InstantSource wallClock) {
        super(clock, background);
        this.memory = new StoreMemory(share);
        this.index = new SummaryIndex(memory);
        this.wallClock = wallClock;
    }

    /** Returns the monotonic time in milliseconds. Can be used as the clock of {@link TopologyDescriptionStore}. */
    protected static long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /**
     * Replaces the group's document. Completes when the new document is durable. If this fails, the previous document
     * is kept.
     */
    protected abstract CompletableFuture<Void> put(GroupDocument document);

    /**
     * Like {@link #put}, for a document that only adds a rejected version. Override this if {@code put} drops versions
     * to make a document fit.
     */
    protected CompletableFuture<Void> putRejected(GroupDocument document) {
        return put(document);
    }

    /** Removes the group's document if it exists. */
    protected abstract CompletableFuture<Void> delete(String groupId);

    /**
     * Reads the group's document. Completes with empty if there is no readable document.
     *
     * @param versions the number of versions needed, newest first
     */
    protected abstract CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions);

    /**
     * Stores the time at which the group was last seen. Override this if the store can do it at a lower cost than a
     * put.
     */
    protected CompletableFuture<Void> touch(String groupId, Instant seen) {
        return fetch(groupId, history)
                .thenCompose(document -> document.isPresent()
                        ? put(document.get().seen(seen))
                        : CompletableFuture.completedFuture(null));
    }

    /** Completes when {@link #register} has been called for everything in the store. Reads and writes wait for this. */
    protected CompletableFuture<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns whether the store may have a document of a group for which {@link #register} found no memory. */
    protected boolean mayContain(String groupId) {
        return false;
    }

    /**
     * Returns whether {@link #register} and {@link #unregister} are also called for changes that this object makes,
     * before these complete.
     */
    protected boolean reportsLocalChanges() {
        return false;
    }

    /** Returns the number of distinct descriptions to keep per group. */
    protected final int history() {
        return history;
    }

    /** Returns the memory budget of this store. */
    protected final StoreMemory memory() {
        return memory;
    }

    /** Updates the time at which the group was last seen, after any proxy has stored it. */
    protected final void updateLastSeen(String groupId, Instant seen) {
        index.seen(groupId, seen);
    }

    /**
     * Registers a document that is in the store, no matter who wrote it. Call this only after {@code configure} of this
     * class.
     *
     * @return false if there is no memory for another group
     */
    protected final boolean register(GroupSummary summary) {
        if (!index.put(summary)) {
            return false;
        }
        Duration unseen = Duration.between(summary.lastSeen(), wallClock.instant());
        adopt(summary.groupId(), summary.id(), unseen.isNegative() ? Duration.ZERO : unseen);
        return true;
    }

    /** Unregisters a group that no longer has a document in the store. */
    protected final void unregister(String groupId) {
        if (index.remove(groupId)) {
            doubt(groupId);
        }
    }

    @Override
    public final Optional<GroupSummary> summary(String groupId) {
        return index.find(groupId);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        history = new AbstractConfig(DEFINITION, configs, false).getInt(HISTORY);
        super.configure(configs);
    }

    @Override
    public final Uuid newestId(String groupId, Uuid baseId) {
        return index.find(groupId)
                .filter(known -> known.baseId().equals(baseId))
                .map(GroupSummary::id)
                .orElse(baseId);
    }

    @Override
    protected final CompletableFuture<Void> store(
            AuthorizableRequestContext requestContext,
            String groupId,
            Uuid topologyDescriptionId,
            StreamsGroupTopologyDescription description) {
        // Rejects a description that could not be read back, before it replaces a readable one.
        PackedJson.checkUnpackable(description);
        var version =
                DescriptionVersion.pushed(requestContext, topologyDescriptionId, description, wallClock.instant());
        StoreMemory.Work work = memory.work(version.bytes() + SummaryIndex.size(groupId));
        return executor.submit(groupId, () -> ready().thenCompose(any -> store(groupId, version, work)))
                .whenComplete((stored, failure) -> work.close());
    }

    private CompletableFuture<Void> store(String groupId, DescriptionVersion version, StoreMemory.Work work) {
        return read(groupId, history).thenCompose(before -> {
            before.ifPresent(document -> work.add(document.bytes()));
            GroupDocument after = before.map(document -> document.with(version, history))
                    .orElseGet(() -> GroupDocument.of(groupId, version))
                    .trimmed();
            if (reportsLocalChanges()) {
                return put(after);
            }
            boolean isNew = !index.has(groupId);
            if (isNew && !index.put(after.summary())) {
                return CompletableFuture.failedFuture(memory.full(SummaryIndex.size(groupId)));
            }
            return put(after).whenComplete((stored, failure) -> {
                if (failure == null) {
                    index.put(after.summary());
                } else if (isNew) {
                    index.remove(groupId);
                }
            });
        });
    }

    @Override
    protected final CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            String groupId, Uuid topologyDescriptionId) {
        return whenReady(groupId, () -> {
            Optional<GroupSummary> known = index.find(groupId);
            boolean mayBeStored = known.map(summary -> summary.id().equals(topologyDescriptionId))
                    .orElseGet(() -> mayContain(groupId));
            return mayBeStored
                    ? executor.submit(groupId, () -> current(groupId, topologyDescriptionId))
                    : CompletableFuture.completedFuture(null);
        });
    }

    /** Uses the summaries in memory if possible, because heartbeats may call this on an event loop. */
    @Override
    protected final CompletableFuture<Boolean> has(String groupId, Uuid topologyDescriptionId) {
        return whenReady(groupId, () -> {
            Optional<GroupSummary> known = index.find(groupId);
            return known.isEmpty() && mayContain(groupId)
                    ? super.has(groupId, topologyDescriptionId)
                    : CompletableFuture.completedFuture(
                            known.filter(summary -> summary.id().equals(topologyDescriptionId))
                                    .isPresent());
        });
    }

    private <T extends @Nullable Object> CompletableFuture<T> whenReady(
            String groupId, Supplier<CompletableFuture<T>> call) {
        return limited(groupId, () -> ready().thenCompose(any -> call.get()));
    }

    /** Starts a call that may have to wait until the store has been read. Fails if too many calls are waiting. */
    private <T extends @Nullable Object> CompletableFuture<T> limited(
            String groupId, Supplier<CompletableFuture<T>> call) {
        if (isLoaded()) {
            return call.get();
        }
        long bytes = BYTES_PER_WAITING_CALL + (long) Character.BYTES * groupId.length();
        if (!memory.tryAcquireForWork(bytes)) {
            return CompletableFuture.failedFuture(memory.full(bytes));
        }
        return call.get().whenComplete((result, failure) -> memory.release(bytes));
    }

    private CompletableFuture<@Nullable StreamsGroupTopologyDescription> current(String groupId, Uuid id) {
        return read(groupId, 1).thenCompose(document -> {
            Optional<DescriptionVersion> current = document.map(GroupDocument::current)
                    .filter(version -> version.id().equals(id));
            if (current.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            try {
                return CompletableFuture.completedFuture(current.get().unpack());
            } catch (DamagedDocumentException e) {
                requestAgain(groupId, e);
                return CompletableFuture.completedFuture(null);
            }
        });
    }

    /** Requests the newest description again after it was altered in the store. The rest of the history is kept. */
    private void requestAgain(String groupId, DamagedDocumentException damage) {
        warnings.warn(
                "altered",
                "The stored topology description of group {} is damaged. Topoxy will request it again. Cause: {}",
                LogText.quoted(groupId),
                String.valueOf(damage.getMessage()));
        boolean unused =
                index.find(groupId).map(known -> index.put(known.withoutId())).orElse(false);
        doubt(groupId);
    }

    /** Reads the document. If it turns out to be unreadable, the group starts with an empty history. */
    private CompletableFuture<Optional<GroupDocument>> read(String groupId, int versions) {
        if (!index.has(groupId) && !mayContain(groupId)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return fetch(groupId, versions).thenApply(document -> {
            if (document.isEmpty()) {
                unregister(groupId);
            }
            return document;
        });
    }

    @Override
    protected final CompletableFuture<Void> remove(String groupId) {
        return limited(
                groupId, () -> executor.submit(groupId, () -> ready().thenCompose(any -> deleteIfStored(groupId))));
    }

    private CompletableFuture<Void> deleteIfStored(String groupId) {
        if (!index.has(groupId) && !mayContain(groupId)) {
            return CompletableFuture.completedFuture(null);
        }
        return delete(groupId).thenRun(() -> {
            if (!reportsLocalChanges()) {
                unregister(groupId);
            }
        });
    }

    /**
     * Keeps the description if another proxy has seen the group recently, or may have seen it. The latter applies to
     * groups for which {@link #register} found no memory.
     */
    @Override
    protected final CompletableFuture<Void> expire(String groupId) {
        Optional<GroupSummary> known = index.find(groupId);
        if (known.isPresent() && isExpired(known.get())) {
            return throttle.run(() -> remove(groupId));
        }
        boolean unused = known.map(this::register).orElse(false);
        return CompletableFuture.completedFuture(null);
    }

    /** Allows for the time by which the stored time of the last heartbeat may lag behind. */
    private boolean isExpired(GroupSummary known) {
        Duration limit = expiry().plus(expiry().dividedBy(KEEP_ALIVE_DIVISOR));
        return known.lastSeen().plus(limit).isBefore(wallClock.instant());
    }

    /** Also expires groups that are no longer tracked because there were too many. */
    @Override
    protected final void swept() {
        index.groups(known -> isExpired(known) && !isTracked(known.groupId()))
                .forEach(groupId -> logFailure("remove the descriptions of an expired group", expire(groupId)));
    }

    @Override
    protected final void seenUntracked(String groupId) {
        index.find(groupId).ifPresent(known -> {
            adopt(groupId, known.id());
            if (!index.has(groupId)) {
                // Its document was deleted at the same time.
                doubt(groupId);
            }
        });
    }

    @Override
    protected final void keepAlive(String groupId, Duration unseenFor) {
        Instant seen = wallClock.instant().minus(unseenFor);
        Instant limit = seen.minus(expiry().dividedBy(KEEP_ALIVE_DIVISOR));
        boolean isOutdated = index.find(groupId)
                .filter(known -> !known.lastSeen().isAfter(limit))
                .isPresent();
        if (isOutdated) {
            logFailure(
                    "store the time of a group's last heartbeat",
                    throttle.run(() -> executor.submit(
                            groupId, () -> touch(groupId, seen).thenRun(() -> updateLastSeen(groupId, seen)))));
        }
    }

    /** Logs a failed change of a sweep. A later sweep retries it. */
    private void logFailure(String purpose, CompletableFuture<Void> change) {
        CompletableFuture<Void> unused = change.exceptionally(failure -> {
            warnings.warn(purpose, "Cannot {}. Topoxy will retry later.", purpose, failure);
            return null;
        });
    }

    @Override
    public final Collection<String> groups() {
        return index.groups();
    }

    @Override
    public final boolean remembers(String groupId) {
        return !isLoaded() || index.has(groupId) || mayContain(groupId) || isTracked(groupId);
    }

    @Override
    public final boolean isLoaded() {
        return ready().isDone();
    }

    @Override
    public final Optional<GroupDocument> document(String groupId) {
        return executor.submit(groupId, () -> read(groupId, history))
                .copy()
                .orTimeout(DOCUMENT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public final void addRejected(String groupId, RejectedVersion version) {
        if (history == 1) {
            return;
        }
        CompletableFuture<Void> unused = reject(groupId, version).exceptionally(failure -> {
            warnings.warn(
                    "rejected",
                    "Cannot add a rejected version to the history of group {}: {}",
                    LogText.quoted(groupId),
                    String.valueOf(failure instanceof CompletionException ? failure.getCause() : failure));
            return null;
        });
    }

    private CompletableFuture<Void> reject(String groupId, RejectedVersion version) {
        long bytes = version.bytes() + SummaryIndex.size(groupId);
        // The last quarter of the memory is for versions that run.
        if (!memory.hasRoom() || !memory.tryAcquireForWork(bytes)) {
            return CompletableFuture.failedFuture(memory.full(bytes));
        }
        return executor.submit(groupId, () -> ready().thenComposeAsync(any -> store(groupId, version), rejections))
                .whenComplete((stored, failure) -> memory.release(bytes));
    }

    private CompletableFuture<Void> store(String groupId, RejectedVersion version) {
        return read(groupId, history)
                .thenCompose(before -> before.map(
                                document -> document.with(version).trimmed())
                        .filter(after -> after.rejected().contains(version) && !before.equals(Optional.of(after)))
                        .map(this::putRejected)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    @Override
    public void close() {
        super.close();
        index.clear();
    }
}
