package dev.topoxy.testkit.harness;

import dev.topoxy.testkit.process.Cleanup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TaskMetadata;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a Streams application in this JVM, from its start to its end. Thread-safe.
 *
 * <p>Child JVMs run this class with other versions of Kafka Streams, and without the libraries of the tests.
 */
public class StreamsInstance implements AutoCloseable {

    /** The settings for a topology whose keys and values are strings. */
    public static final Map<String, Object> STRING_SERDES =
            Map.of("default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class);

    private static final Duration RUNNING_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final String applicationId;
    private final Optional<Path> ownDirectory;
    private final KafkaStreams streams;
    private final CountDownLatch runningOrFailed = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean reportedRunning;
    private volatile Runnable errorAction = () -> {};

    /**
     * Creates an instance. Start it with {@code streams().start()}.
     *
     * @param settings all settings; without {@code state.dir}, the instance has a temporary directory of its own
     * @param handler decides what happens after an exception in a stream thread
     */
    public StreamsInstance(Topology topology, Map<?, ?> settings, StreamsUncaughtExceptionHandler handler) {
        Properties properties = new Properties();
        properties.putAll(settings);
        applicationId = String.valueOf(properties.get(StreamsConfig.APPLICATION_ID_CONFIG));
        ownDirectory = properties.containsKey(StreamsConfig.STATE_DIR_CONFIG)
                ? Optional.empty()
                : Optional.of(Cleanup.temporaryDirectory("topoxy-streams-"));
        ownDirectory.ifPresent(path -> properties.put(StreamsConfig.STATE_DIR_CONFIG, path.toString()));
        streams = new KafkaStreams(topology, properties);
        streams.setStateListener((now, before) -> {
            if (now == KafkaStreams.State.RUNNING) {
                reportedRunning = true;
                runningOrFailed.countDown();
            } else if (now == KafkaStreams.State.NOT_RUNNING) {
                ended.countDown();
            } else if (now == KafkaStreams.State.ERROR) {
                ended.countDown();
                errorAction.run();
            }
        });
        streams.setUncaughtExceptionHandler(e -> {
            StreamThreadExceptionResponse response = handler.handle(e);
            if (response != StreamThreadExceptionResponse.REPLACE_THREAD) {
                failure.compareAndSet(null, e);
                runningOrFailed.countDown();
            }
            return response;
        });
    }

    public KafkaStreams streams() {
        return streams;
    }

    /** Sets what happens when the state becomes ERROR. The action runs in a thread of Kafka Streams. */
    public void onError(Runnable action) {
        errorAction = action;
    }

    /** Waits for the state RUNNING. Throws the cause if the instance has failed. */
    public void awaitRunning() {
        try {
            boolean reached = runningOrFailed.await(RUNNING_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            Throwable cause = failure.get();
            if (cause != null) {
                throw new IllegalStateException(applicationId + " failed: " + cause, cause);
            }
            if (!reached) {
                throw new IllegalStateException(
                        applicationId + " is " + streams.state() + " after " + RUNNING_TIMEOUT.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + applicationId, e);
        }
    }

    /** Waits until the instance has failed or is closed. */
    public void awaitEnd() {
        try {
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the state has ever been RUNNING, which is what readiness probes check. */
    public boolean hasReportedRunning() {
        return reportedRunning;
    }

    /** Returns the exception that stopped the instance, if it has failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    public Stream<TaskMetadata> activeTasks() {
        return streams.metadataForLocalThreads().stream().flatMap(thread -> thread.activeTasks().stream());
    }

    /** Stops the instance, and deletes its state directory if that is a temporary one. */
    @Override
    public void close() {
        streams.close(CLOSE_TIMEOUT);
        ownDirectory.ifPresent(Cleanup::delete);
    }
}
