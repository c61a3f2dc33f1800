package dev.topoxy.testkit.incident;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.harness.StreamsInstance;
import java.time.Duration;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.jspecify.annotations.Nullable;

/** One instance of a Streams application, with what its platform does after a failure. Thread-safe. */
public final class Instance {

    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(2);
    private static final int MAX_BACKOFF_STEPS = 5;

    /** What happens after an exception in a stream thread. */
    public enum OnFailure {
        STAY_DOWN,
        RESTART,
        REPLACE_THREAD
    }

    private final Supplier<Topology> topology;
    private final Properties settings;
    private final OnFailure onFailure;
    private final Watch watch;
    private final ClientTap tap;
    private volatile @Nullable StreamsInstance running;
    private Consumer<KafkaStreams> listeners = streams -> {};
    private int restarts;

    Instance(Supplier<Topology> topology, Properties settings, OnFailure onFailure, Watch watch, ClientTap tap) {
        this.topology = topology;
        this.settings = settings;
        this.onFailure = onFailure;
        this.watch = watch;
        this.tap = tap;
    }

    /** Sets what adds listeners before each start from now on. */
    synchronized void listenWith(Consumer<KafkaStreams> value) {
        listeners = value;
    }

    /** Starts the instance, after stopping it if necessary. */
    public synchronized void start() {
        stop();
        tap.mend();
        StreamsInstance next = new StreamsInstance(topology.get(), settings, this::handle);
        if (onFailure == OnFailure.RESTART) {
            next.onError(() -> new Thread(() -> restart(next), "restart").start());
        }
        listeners.accept(next.streams());
        running = next;
        next.streams().start();
    }

    private StreamThreadExceptionResponse handle(Throwable failure) {
        watch.failed(failure);
        // The thread throws the exception again, which Awaitility would pass to whichever scene is waiting.
        Thread.currentThread().setUncaughtExceptionHandler((thread, again) -> {});
        if (onFailure != OnFailure.REPLACE_THREAD) {
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        }
        Scene.take(FIRST_BACKOFF);
        watch.repetition(this);
        return StreamThreadExceptionResponse.REPLACE_THREAD;
    }

    private void restart(StreamsInstance failed) {
        Scene.take(nextBackoff());
        synchronized (this) {
            if (failed.equals(running)) {
                watch.repetition(this);
                start();
            }
        }
    }

    private synchronized Duration nextBackoff() {
        return FIRST_BACKOFF.multipliedBy(Math.min(++restarts, MAX_BACKOFF_STEPS));
    }

    void pause() {
        requireNonNull(running).streams().pause();
    }

    void addThread() {
        assertThat(requireNonNull(running).streams().addStreamThread()).isPresent();
    }

    public KafkaStreams.State state() {
        StreamsInstance current = running;
        return current == null
                ? KafkaStreams.State.NOT_RUNNING
                : current.streams().state();
    }

    /** Ends the instance like {@code kill -9}: its connections close, and it sends nothing more. */
    public synchronized void kill() {
        tap.cut();
        stop();
    }

    public synchronized void stop() {
        StreamsInstance current = running;
        running = null;
        if (current != null) {
            current.close();
        }
    }
}
