package dev.topoxy.monitor.replay;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.VirtualTime.VirtualProcess;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.WireEvent;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.TestModel;
import dev.topoxy.monitor.testkit.WaitingQueries;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** One run of a proxy, from its start to its end. */
final class ReplayedProxy {

    /** The requests that tell a proxy of a group. */
    static final Set<ApiKeys> GROUP_APIS = Set.of(
            ApiKeys.HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.SYNC_GROUP);

    /** Errors that every healthy client gets, and that are no evidence of anything. */
    private static final Set<Errors> ROUTINE = Set.of(
            Errors.MEMBER_ID_REQUIRED,
            Errors.REBALANCE_IN_PROGRESS,
            Errors.CONCURRENT_TRANSACTIONS,
            Errors.UNKNOWN_SUBSCRIPTION_ID);

    /** An error that has passed this proxy. */
    record SeenError(long at, Errors error) {}

    private final int number;
    private final String name;
    private final Mode mode;
    private final long startedAt;
    private final LongSupplier time;
    private final VirtualProcess process;
    private final WaitingQueries tasks;
    private final RecordedBrokers brokers;
    private final ClusterModel model;
    private final HeapShare backlogShare = HeapShare.ofBytes(2 << 20);

    /** The frames that have arrived during a pause. */
    private final Queue<Runnable> backlog = new ArrayDeque<>();

    private final List<SeenError> errors = new ArrayList<>();
    private OptionalLong pausedAt = OptionalLong.empty();
    private long endedAt = Long.MAX_VALUE;
    private long heardGroupAt = Long.MAX_VALUE;

    /**
     * Starts a proxy.
     *
     * @param wiring adds the store and the fleet
     */
    ReplayedProxy(
            Tape tape,
            Plan plan,
            int number,
            VirtualProcess process,
            LongSupplier time,
            Optional<Neighbour> neighbour,
            UnaryOperator<TestModel> wiring) {
        this.number = number;
        this.process = process;
        this.time = time;
        name = plan.nameOf(number);
        mode = plan.proxies().get(number);
        startedAt = time.getAsLong();
        // The clients of a paused proxy would have waited, so the brokers are not ahead of its frames.
        brokers = new RecordedBrokers(tape, plan.rights(), () -> pausedAt.orElseGet(time));
        tasks = new WaitingQueries(process);
        model = wiring.apply(TestModel.on(new TaskRunner(tasks))
                        .mode(mode)
                        .queries(new TimedQueries(brokers, neighbour, tasks))
                        .norms(norms(tape.recording()))
                        .backlog(backlogShare))
                .start();
        neighbour.filter(any -> mode != Mode.VIEWER).ifPresent(other -> other.runAt(number, model));
    }

    private static DeclaredLimitsByPattern norms(Recording recording) {
        return new DeclaredLimitsByPattern(recording.marks(Mark.Job.class).stream()
                .map(job -> new DeclaredLimits(
                        Optional.empty(), Optional.of(Duration.ofMillis(job.maxStopped())), Set.of()))
                .map(declaredLimits -> new DeclaredLimitsByPattern.Entry(recording.name(), declaredLimits))
                .toList());
    }

    String name() {
        return name;
    }

    int number() {
        return number;
    }

    HeapShare backlog() {
        return backlogShare;
    }

    Mode mode() {
        return mode;
    }

    long startedAt() {
        return startedAt;
    }

    boolean runsAt(long at) {
        return startedAt <= at && at < endedAt;
    }

    boolean isPaused() {
        return pausedAt.isPresent();
    }

    /** Returns whether a member had been accepted, or had committed, through this proxy by a time. */
    boolean hadHeardGroupBy(long at) {
        return heardGroupAt <= at;
    }

    List<SeenError> errors() {
        return errors;
    }

    Applications applications() {
        return model.applications().orElseThrow();
    }

    /** Stops all work for a while. Overdue timers then run before the frames are read, which is the harder order. */
    void pause(Duration length) {
        pausedAt = OptionalLong.of(time.getAsLong());
        process.pause(length);
        process.schedule(length.plusMillis(1), () -> {
            pausedAt = OptionalLong.empty();
            while (!backlog.isEmpty()) {
                backlog.remove().run();
            }
        });
    }

    void end(boolean gracefully) {
        endedAt = time.getAsLong();
        if (gracefully) {
            model.close();
        }
        process.kill();
    }

    /** Ends the queries that still wait. Call it after the replay. */
    void releaseThreads() {
        tasks.close();
    }

    Link accept(WireEvent.Opened opened) {
        return new Link(new ReplayedConnection(opened, model, brokers));
    }

    private void whenRunning(Runnable work) {
        if (isPaused()) {
            backlog.add(work);
        } else {
            work.run();
        }
    }

    private void witness(RoundTrip trip) {
        long now = time.getAsLong();
        for (Errors error : trip.errors()) {
            if (!ROUTINE.contains(error)) {
                errors.add(new SeenError(now, error));
            }
        }
        if (GROUP_APIS.contains(trip.api()) && trip.errors().isEmpty()) {
            heardGroupAt = Math.min(heardGroupAt, now);
        }
    }

    /** A client's connection to this proxy. */
    final class Link {

        private final ReplayedConnection connection;

        private Link(ReplayedConnection connection) {
            this.connection = connection;
        }

        ReplayedProxy proxy() {
            return ReplayedProxy.this;
        }

        void request(RoundTrip trip) {
            whenRunning(() -> connection.request(trip));
        }

        void response(RoundTrip trip) {
            witness(trip);
            whenRunning(() -> connection.response(trip));
        }

        void exchange(RoundTrip trip) {
            request(trip);
            response(trip);
        }

        void refuse(String reason) {
            whenRunning(() -> connection.refuse(reason));
        }

        void close() {
            whenRunning(connection::close);
        }
    }
}
