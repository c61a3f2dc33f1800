package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.RateLimitedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.LoggerFactory;

/**
 * Decodes the metrics that clients push, and keeps the current values. Decoding runs on a separate thread, because a
 * push of a few kilobytes can take milliseconds. When the heap share is full, groups whose reports have expired are
 * removed, and further members are ignored, so no client can displace the metrics of others. Thread-safe.
 */
final class MetricsCollector implements LiveMetrics, AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(MetricsCollector.class), Duration.ofMinutes(1));

    /** The number of intervals after which a report expires. */
    private static final int INTERVALS_TO_EXPIRY = 3;

    /** The time for which the history of a group without reports is kept. */
    private static final Duration HISTORY = Duration.ofHours(1);

    /** Size of the waiting pushes at which they are decoded without further delay. */
    private static final int BATCH_BYTES = 64 * 1024;

    private static final int MAX_QUEUE = 1_000;
    private static final int IDLE_SECONDS = 60;

    /**
     * The divisor of the heap share for the part that is reserved for queued pushes, and for the maximum size of a
     * report.
     */
    private static final int PARTS_OF_SHARE = 8;

    /** Heap size of a push without its texts and payload. */
    private static final int BYTES_PER_PUSH = 200;

    /**
     * A push that is waiting to be decoded.
     *
     * @param terminating whether the client closes after this push
     * @param receivedNanos time at which it was received
     */
    record Push(
            PushedMetrics.Sender sender, String clientId, boolean terminating, Payload payload, long receivedNanos) {

        private long heapBytes() {
            return BYTES_PER_PUSH
                    + HeapSize.of(sender.groupId())
                    + HeapSize.of(sender.memberId())
                    + HeapSize.of(clientId)
                    + payload.bytes().length;
        }
    }

    private final Duration expiry;
    private final HeapShare share;
    private final BoundedMap<String, GroupMetrics> groups;
    private final TelemetryListener listener;
    private final LongSupplier nanoTime;
    private final ScheduledThreadPoolExecutor decoder;
    private final Duration linger;

    /** Pushes that wait for the decoder. Also the lock for {@link #waitingBytes}. */
    private final List<Push> waiting = new ArrayList<>();

    private long waitingBytes;

    /**
     * Creates a collector without metrics.
     *
     * @param interval time between two reports of a client
     * @param linger maximum time for which a push waits for others
     * @param share heap share that provides the memory
     * @param nanoTime clock like {@link System#nanoTime}
     */
    MetricsCollector(
            String clusterName,
            Duration interval,
            Duration linger,
            HeapShare share,
            TelemetryListener listener,
            LongSupplier nanoTime) {
        this.linger = linger;
        this.expiry = interval.multipliedBy(INTERVALS_TO_EXPIRY);
        this.share = share;
        this.groups =
                new BoundedMap<>(share, (groupId, group) -> HeapSize.of(groupId) + group.bytes(), HISTORY, nanoTime);
        this.listener = listener;
        this.nanoTime = nanoTime;
        ThreadFactory threads = task -> {
            Thread thread = new Thread(task, "telemetry-" + clusterName);
            thread.setDaemon(true);
            return thread;
        };
        this.decoder = new ScheduledThreadPoolExecutor(1, threads) {
            @Override
            protected void terminated() {
                groups.clear();
            }
        };
        decoder.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        decoder.allowCoreThreadTimeOut(true);
    }

    /** Decodes a push later. Drops it if too many are waiting. */
    void submit(Push push) {
        long bytes = push.heapBytes();
        if (!share.tryAcquireQuietly(bytes)) {
            listener.pushDropped(DropReason.NO_MEMORY);
        } else if (!tryEnqueue(push, bytes)) {
            share.release(bytes);
            listener.pushDropped(DropReason.QUEUE_FULL);
        }
    }

    /** Adds a push to the next batch. Decoding single pushes takes far more CPU time, because the caches are cold. */
    private boolean tryEnqueue(Push push, long bytes) {
        synchronized (waiting) {
            if (waiting.size() == MAX_QUEUE || decoder.isShutdown()) {
                return false;
            }
            if (waitingBytes < BATCH_BYTES && waitingBytes + bytes >= BATCH_BYTES) {
                decoder.execute(this::decodeWaiting);
            } else if (waiting.isEmpty() && decoder.getQueue().isEmpty()) {
                var unused = decoder.schedule(this::decodeWaiting, linger.toNanos(), TimeUnit.NANOSECONDS);
            }
            waiting.add(push);
            waitingBytes += bytes;
            return true;
        }
    }

    private void decodeWaiting() {
        Queue<Push> batch;
        synchronized (waiting) {
            batch = new ArrayDeque<>(waiting);
            waiting.clear();
            waitingBytes = 0;
        }
        for (Push push = batch.poll(); push != null; push = batch.poll()) {
            decode(push);
            share.release(push.heapBytes());
        }
    }

    private void decode(Push push) {
        long start = System.nanoTime();
        try {
            PushedMetrics report = PushedMetricsReader.read(push.payload(), share.capacity() / PARTS_OF_SHARE);
            if (store(push, report)) {
                listener.pushStored(System.nanoTime() - start);
            } else {
                listener.pushDropped(DropReason.NO_MEMORY);
            }
        } catch (PushTooLargeException e) {
            listener.pushDropped(DropReason.TOO_LARGE);
        } catch (IOException e) {
            listener.pushDropped(DropReason.MALFORMED);
        } catch (RuntimeException e) {
            log.warn("decode", "Could not process the metrics of a client. Ignored them.", e);
            listener.pushDropped(DropReason.MALFORMED);
        }
    }

    /** Updates the sender's group. Returns false if there is not enough memory. */
    private boolean store(Push push, PushedMetrics report) {
        PushedMetrics.Sender sender = push.sender();
        GroupMetrics known = groups.get(sender.groupId());
        if (!sender.isMember()) {
            if (known != null) {
                update(push, group -> group.reportProcess(push.clientId(), report, push.receivedNanos()));
            }
            return true;
        }
        long needed = MemberMetrics.bytes(push.clientId(), report)
                + (known == null
                        ? GroupMetrics.BYTES
                        : known.bytesOfNewTotals(report) - known.bytesOf(sender.memberId()));
        long maxUsed = share.capacity() - share.capacity() / PARTS_OF_SHARE - needed;
        if (needed > 0 && !makeRoom(sender.groupId(), maxUsed)) {
            share.reject(needed);
            return false;
        }
        update(push, group -> {
            group.report(sender.memberId(), push.clientId(), report, push.receivedNanos());
            if (push.terminating()) {
                group.remove(sender.memberId());
            }
        });
        return true;
    }

    private void update(Push push, Consumer<GroupMetrics> change) {
        String groupId = push.sender().groupId();
        GroupMetrics unused = groups.compute(groupId, known -> {
            GroupMetrics group = known == null ? new GroupMetrics(groupId, expiry, push.receivedNanos()) : known;
            change.accept(group);
            return group;
        });
    }

    /** Returns the groups whose clients have reported to this proxy recently. They may have left since. */
    Collection<String> groupIdsHere() {
        long now = nanoTime.getAsLong();
        return groups.entries().stream()
                .filter(entry -> entry.getValue().isUsedHere(now))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether clients of the group have reported to this proxy recently. They may have left since. */
    boolean isUsedHere(String groupId) {
        GroupMetrics group = groups.get(groupId);
        return group != null && group.isUsedHere(nanoTime.getAsLong());
    }

    /** Returns the latest reports of a group that this proxy received. */
    GroupMetrics.Reports reportsReceivedHere(String groupId) {
        GroupMetrics group = groups.get(groupId);
        return group == null
                ? new GroupMetrics.Reports(Map.of(), Map.of())
                : group.reportsReceivedHere(nanoTime.getAsLong());
    }

    /** Replaces the reports of a group that another proxy received. The caller checks that there is enough memory. */
    void replace(String groupId, Uuid proxy, GroupMetrics.Reports reports) {
        boolean isEmpty = reports.members().isEmpty() && reports.processes().isEmpty();
        if (isEmpty && groups.get(groupId) == null) {
            return;
        }
        long now = nanoTime.getAsLong();
        GroupMetrics unused = groups.compute(groupId, known -> {
            GroupMetrics group = known == null ? new GroupMetrics(groupId, expiry, now) : known;
            group.replace(proxy, reports, now);
            return group;
        });
    }

    /**
     * Removes groups without current reports, least recently used first, and then the expired reports of the given
     * group, until at most {@code maxUsed} bytes of the heap share are in use. Returns false if that is impossible.
     */
    boolean makeRoom(String groupId, long maxUsed) {
        if (share.used() <= maxUsed) {
            return true;
        }
        long now = nanoTime.getAsLong();
        for (Map.Entry<String, GroupMetrics> leastRecent : groups.entries()) {
            if (!leastRecent.getValue().isIdle(now)) {
                break;
            }
            groups.remove(leastRecent.getKey());
            if (share.used() <= maxUsed) {
                return true;
            }
        }
        GroupMetrics unused = groups.compute(groupId, group -> {
            if (group != null) {
                group.removeExpired(now);
            }
            return group;
        });
        return share.used() <= maxUsed;
    }

    @Override
    public Collection<String> groupIds() {
        long now = nanoTime.getAsLong();
        return groups.entries().stream()
                .filter(entry -> !entry.getValue().isIdle(now))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public Optional<ApplicationMetrics> current(String groupId) {
        return Optional.ofNullable(groups.get(groupId)).flatMap(group -> group.current(nanoTime.getAsLong()));
    }

    @Override
    public Optional<ApplicationMetrics> receivedHere(String groupId) {
        return Optional.ofNullable(groups.get(groupId)).flatMap(group -> group.receivedHere(nanoTime.getAsLong()));
    }

    @Override
    public Optional<MetricsHistory> history(String groupId) {
        return Optional.ofNullable(groups.get(groupId)).map(group -> group.history(nanoTime.getAsLong()));
    }

    @Override
    public List<ApplicationMetrics.Total> totals(String groupId) {
        return Optional.ofNullable(groups.get(groupId))
                .map(GroupMetrics::totals)
                .orElse(List.of());
    }

    /** Ends the thread after it has decoded the pushes in the queue. Then removes all metrics. */
    @Override
    public void close() {
        synchronized (waiting) {
            decoder.shutdown();
        }
    }
}
