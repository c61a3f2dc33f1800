package dev.topoxy.testkit.incident;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.jspecify.annotations.Nullable;

/** One instance of a Streams application, with what its platform does after a failure. Thread-safe. */
final class Instance {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(2);
    private static final int MAX_BACKOFF_STEPS = 5;

    /** What happens after an exception in a stream thread. */
    enum OnFailure {
        STAY_DOWN,
        RESTART,
        REPLACE_THREAD
    }

    private final Supplier<Topology> topology;
    private final Properties settings;
    private final OnFailure onFailure;
    private final Watch watch;
    private final ClientTap tap;
    private volatile @Nullable KafkaStreams running;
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
    synchronized void start() {
        stop();
        tap.mend();
        KafkaStreams streams = new KafkaStreams(topology.get(), settings);
        streams.setUncaughtExceptionHandler(failure -> {
            watch.failed(failure);
            // The thread throws the exception again, which Awaitility would pass to whichever scene is waiting.
            Thread.currentThread().setUncaughtExceptionHandler((thread, again) -> {});
            if (onFailure != OnFailure.REPLACE_THREAD) {
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            }
            Scene.take(FIRST_BACKOFF);
            watch.repetition(this);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.setStateListener((state, before) -> {
            if (state == KafkaStreams.State.ERROR && onFailure == OnFailure.RESTART) {
                new Thread(() -> restart(streams), "restart").start();
            }
        });
        listeners.accept(streams);
        running = streams;
        streams.start();
    }

    private void restart(KafkaStreams failed) {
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
        requireNonNull(running).pause();
    }

    void addThread() {
        assertThat(requireNonNull(running).addStreamThread()).isPresent();
    }

    KafkaStreams.State state() {
        KafkaStreams streams = running;
        return streams == null ? KafkaStreams.State.NOT_RUNNING : streams.state();
    }

    /** Ends the instance like {@code kill -9}: its connections close, and it sends nothing more. */
    synchronized void kill() {
        tap.cut();
        stop();
    }

    synchronized void stop() {
        KafkaStreams streams = running;
        running = null;
        if (streams != null) {
            streams.close(CLOSE_TIMEOUT);
        }
    }
}
