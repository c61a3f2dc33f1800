package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.harness.StreamsInstance;
import dev.topoxy.testkit.process.Cleanup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.jspecify.annotations.Nullable;

/**
 * A Streams application of one {@link Shape}. It keeps its results and its local state across deployments. Its stores are in
 * memory, so that many fit on one machine, and all other client settings are the defaults unless a test sets them.
 */
public final class ShapeApp implements AutoCloseable {

    public final String id;
    public final Shape shape;
    public final Edits edits = new Edits();
    public final Map<String, String> settings = new HashMap<>(Map.of("default.dsl.store", "in_memory"));

    private final List<String> bootstraps;
    private final Path directory = Cleanup.temporaryDirectory("topoxy-streams-");
    private final Map<String, String> results = new ConcurrentHashMap<>();
    private final List<StreamsInstance> instances = new ArrayList<>();
    private volatile @Nullable Throwable failure;

    /** Creates an application with one instance for each address. */
    public ShapeApp(String id, Shape shape, String protocol, List<String> bootstraps) {
        this.id = id;
        this.shape = shape;
        this.bootstraps = bootstraps;
        settings.put("group.protocol", protocol);
    }

    boolean isClassic() {
        return "classic".equals(settings.get("group.protocol"));
    }

    public String topic(String name) {
        return ShapeTopology.topic(id, name);
    }

    public Topology topology() {
        return ShapeTopology.of(shape, id, edits, results);
    }

    /** Writes the description of the topology to a file, and returns its path. */
    Path writeDescription() throws IOException {
        return Files.writeString(
                directory.resolve(id + ".txt"), topology().describe().toString());
    }

    public void start() {
        for (String bootstrap : bootstraps) {
            Map<String, Object> all = new HashMap<>(StreamsInstance.STRING_SERDES);
            all.put("application.id", id);
            all.put("bootstrap.servers", bootstrap);
            all.put(
                    "state.dir",
                    directory.resolve("instance-" + instances.size()).toString());
            all.putAll(settings);
            StreamsInstance instance = new StreamsInstance(topology(), all, e -> {
                failure = e;
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            instances.add(instance);
            instance.streams().start();
        }
    }

    public void stop() {
        instances.forEach(instance -> instance.streams()
                .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                        .withTimeout(Duration.ofMinutes(1))));
        instances.clear();
    }

    /** Starts the same code on the same topics as another application, which has no results yet. */
    public void startOverAs(String applicationId) {
        stop();
        results.clear();
        settings.put("application.id", applicationId);
        start();
    }

    void pause() {
        instances.forEach(instance -> instance.streams().pause());
    }

    void resume() {
        instances.forEach(instance -> instance.streams().resume());
    }

    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    public boolean isRunning() {
        return instances.stream().allMatch(instance -> instance.streams().state() == KafkaStreams.State.RUNNING)
                && assigned().findAny().isPresent();
    }

    public boolean reads(String topic, int partition) {
        return assigned().anyMatch(new TopicPartition(topic, partition)::equals);
    }

    private Stream<TopicPartition> assigned() {
        return instances.stream()
                .flatMap(StreamsInstance::activeTasks)
                .flatMap(task -> task.topicPartitions().stream());
    }

    public Map<String, String> results() {
        return Map.copyOf(results);
    }

    /** Counts the results that are wrong, missing or surplus. */
    long differencesTo(Map<String, String> right) {
        return Stream.concat(right.keySet().stream(), results.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(right.get(name), results.get(name)))
                .count();
    }

    @Override
    public void close() {
        stop();
        Cleanup.delete(directory);
    }
}
