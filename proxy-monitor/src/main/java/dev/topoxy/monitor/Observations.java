package dev.topoxy.monitor;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.Recorder;
import dev.topoxy.core.filter.TrafficBacklog;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.group.HeartbeatSampler;
import dev.topoxy.monitor.observe.traffic.ResultFields;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Keeps the monitor's work off the event loops. The event loops only append what they see to a {@link TrafficBacklog},
 * and this class passes the entries to the observers in batches. It has its own task queue, so that a slow diagnosis
 * loses no traffic.
 *
 * <p>It is also the monitor's source of time and threads. While an entry is applied, the clock shows the time of that
 * entry. Every other task of the monitor first applies the backlog, so that it never mistakes a heartbeat that waits in
 * the backlog for a missing one.
 */
final class Observations implements TaskRunner.Backend, ModelClock {
    /** Each batch starts with cold caches, which costs more than many entries do. */
    private static final Duration LINGER = Duration.ofMillis(500);

    private static final Set<ApiKeys> APIS = EnumSet.of(
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.PUSH_TELEMETRY);

    static {
        APIS.addAll(HeartbeatSampler.APIS);
        APIS.addAll(ResultFields.apis());
    }

    private final TaskRunner.Backend system;
    private final TaskQueue queue;
    private final TrafficBacklog backlog;
    private final TrafficBacklog.Source relay;
    private final AtomicBoolean isDue = new AtomicBoolean();
    private final AtomicBoolean isLingering = new AtomicBoolean();

    Observations(String cluster, HeapShare share, TaskRunner runner) {
        system = runner.backend();
        queue = runner.newQueue("observations-" + cluster);
        backlog = new TrafficBacklog(share, runner.clock()::nanoTime, runner.clock(), this::appended);
        relay = backlog.newSource();
    }

    /** Returns the APIs that observers may read. */
    static Set<ApiKeys> apis() {
        return Collections.unmodifiableSet(APIS);
    }

    /** Returns what stands in for the observers of a feature on the event loop. */
    Observer recorder(ClientConnection connection, Feature feature, Recorder.GapListener gaps) {
        return new Recorder(connection, new Recorder.Subscribers(backlog, APIS, feature::observers, gaps));
    }

    /** Appends news that belongs to no connection, and that holds the given data. It is dropped if there is no room. */
    void offer(Object data, Runnable news) {
        relay.offer(HeapSize.of(data), false, news);
    }

    private void appended(boolean isUrgent) {
        AtomicBoolean isArranged = isUrgent ? isDue : isLingering;
        if (!isArranged.get() && isArranged.compareAndSet(false, true)) {
            queue.schedule(isUrgent ? Duration.ZERO : LINGER, () -> {
                isArranged.set(false);
                catchUp(() -> {});
            });
        }
    }

    /** Applies the backlog, and then an action that may use the state of observers. */
    void catchUp(Runnable action) {
        backlog.apply(action);
    }

    /** Applies the backlog for the last time, unless that hangs. */
    void close() {
        queue.executeAndWait(() -> catchUp(() -> {}), LINGER);
        queue.close();
        backlog.close();
    }

    @Override
    public void execute(String queueName, Runnable work) {
        system.execute(queueName, () -> {
            if (!queue.isClosed()) {
                catchUp(() -> {});
            }
            work.run();
        });
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
        system.schedule(delay, action);
    }

    @Override
    public void await(Future<?> work, Duration timeout) {
        system.await(work, timeout);
    }

    @Override
    public ModelClock clock() {
        return this;
    }

    @Override
    public long nanoTime() {
        return backlog.nanoTime();
    }

    @Override
    public Instant instant() {
        return backlog.instant();
    }
}
