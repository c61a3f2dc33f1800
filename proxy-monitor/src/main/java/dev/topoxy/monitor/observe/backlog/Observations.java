package dev.topoxy.monitor.observe.backlog;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.tap.Recorder;
import dev.topoxy.core.tap.TrafficBacklog;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.group.HeartbeatSampler;
import dev.topoxy.monitor.observe.traffic.ResultFields;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Keeps the monitor's work off the event loops. The event loops only append the traffic that they see to a queue, the
 * {@link TrafficBacklog}. This class passes the queued entries in batches to the observers, which update the monitor's
 * state. It does so in its own task queue, so that no traffic is lost while a diagnosis is slow.
 *
 * <p>This class also provides the monitor's clock and threads. While an entry is being processed, the clock shows the
 * time at which the entry was recorded. Every other task of the monitor first processes the backlog. So a heartbeat
 * that still waits in the backlog is never mistaken for a missing heartbeat.
 */
public final class Observations implements TaskRunner.Backend, ModelClock {
    /**
     * The time for which entries are collected into one batch. Each batch starts with cold CPU caches, which costs more
     * than processing many entries. The diagnosis does not wait for a batch, because it processes the backlog itself.
     */
    private static final Duration LINGER = Duration.ofSeconds(3);

    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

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
    private volatile long caughtUpNanos;
    private volatile boolean isStarted;

    public Observations(String cluster, HeapShare share, TaskRunner runner) {
        system = runner.backend();
        caughtUpNanos = system.clock().nanoTime();
        queue = runner.newQueue("observations-" + cluster);
        backlog = new TrafficBacklog(share, runner.clock()::nanoTime, runner.clock(), this::appended);
        relay = backlog.newSource();
    }

    /** Starts to process the backlog. Until then, its entries wait for the monitor. Repeated calls have no effect. */
    public void start() {
        if (!isStarted) {
            isStarted = true;
            appended(true);
        }
    }

    /** Returns the APIs that observers may read. */
    public static Set<ApiKeys> apis() {
        return Collections.unmodifiableSet(APIS);
    }

    /**
     * Returns the observer that runs on the event loop. It only records a connection's traffic, which the given
     * observers get later.
     */
    public Observer recorder(
            ClientConnection connection,
            Function<ClientConnection, List<Observer>> observers,
            Recorder.GapListener gaps) {
        return new Recorder(connection, new Recorder.Subscribers(backlog, APIS, observers, gaps));
    }

    /**
     * Queues an action for an event that belongs to no connection. The data that the action holds counts against the
     * backlog's memory. The action is dropped if there is no room.
     */
    public void offer(Object data, Runnable news) {
        relay.offer(HeapSize.of(data), false, news);
    }

    private void appended(boolean isUrgent) {
        if (isUrgent && !isDue.get() && isDue.compareAndSet(false, true)) {
            queue.schedule(Duration.ZERO, () -> {
                isDue.set(false);
                catchUp(() -> {});
            });
        } else if (!isUrgent && !isLingering.get() && isLingering.compareAndSet(false, true)) {
            system.schedule(LINGER, this::endLingering);
        }
    }

    /** Has the backlog processed. If that has happened meanwhile, the newer entries can wait for the rest of their time. */
    private void endLingering() {
        Duration left = LINGER.minusNanos(system.clock().nanoTime() - caughtUpNanos);
        if (left.compareTo(Duration.ZERO) > 0) {
            system.schedule(left, this::endLingering);
        } else {
            queue.execute(() -> {
                isLingering.set(false);
                catchUp(() -> {});
            });
        }
    }

    /**
     * Processes the backlog, and then runs an action that may use the state of the observers. Does neither before
     * {@link #start}.
     */
    public void catchUp(Runnable action) {
        caughtUpNanos = system.clock().nanoTime();
        if (isStarted) {
            backlog.apply(action);
        }
    }

    /**
     * Processes the backlog for the last time and closes it. Stops waiting after a short time if the processing hangs.
     */
    public void close() {
        queue.executeAndWait(() -> catchUp(() -> {}), CLOSE_TIMEOUT);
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
