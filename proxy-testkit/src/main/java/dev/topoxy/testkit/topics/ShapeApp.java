package dev.topoxy.testkit.topics;

import static dev.topoxy.testkit.topics.TopicChangePlatform.happensWithin;

import dev.topoxy.testkit.harness.KafkaClients;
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
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.WallclockTimestampExtractor;
import org.jspecify.annotations.Nullable;

/**
 * A Streams application of one {@link Shape}. It keeps its results and its local state across deployments. Client settings
 * are the defaults, unless a {@link Trait} or a test sets them.
 */
public final class ShapeApp implements Team, AutoCloseable {

    public final Map<String, Object> settings = new HashMap<>(StreamsInstance.STRING_SERDES);

    final Shape shape;
    final Edits edits = new Edits();

    private final String id;
    private final List<String> bootstraps;
    private final Path directory = Cleanup.temporaryDirectory("topoxy-streams-");
    private final Map<String, String> results = new ConcurrentHashMap<>();
    private final List<StreamsInstance> instances = new ArrayList<>();
    private final RestoreCounter restored = new RestoreCounter();
    private boolean hasLatestInCode;
    private volatile @Nullable Throwable failure;

    /** Creates an application whose instances take turns at the addresses. */
    ShapeApp(String id, Shape shape, String protocol, List<String> bootstraps) {
        this.id = id;
        this.shape = shape;
        this.bootstraps = bootstraps;
        settings.put("application.id", id);
        settings.put("group.protocol", protocol);
        settings.put("default.dsl.store", "in_memory");
        shape.traits().forEach(trait -> settings.putAll(settingsFor(trait)));
    }

    private static Map<String, Object> settingsFor(Trait trait) {
        return switch (trait) {
            case ROCKSDB -> Map.of("default.dsl.store", "rocksDB");
            case NO_IDLING -> Map.of("max.task.idle.ms", "-1");
            case RESERIALIZED_KEYS -> Map.of("default.key.serde", RecordFormats.JsonKey.class);
            case WINDOWED_KEYS -> Map.of("default.key.serde", RecordFormats.WindowedKey.class);
            case OWN_PARTITIONER -> Map.of("producer.partitioner.class", RecordFormats.Crc32Partitioner.class);
            case LARGE_RECORDS -> Map.of("default.value.serde", RecordFormats.UnpaddedValue.class);
            case NO_TIMESTAMPS -> Map.of("default.timestamp.extractor", WallclockTimestampExtractor.class);
            default -> Map.of();
        };
    }

    @Override
    public String id() {
        return id;
    }

    public String topic(String name) {
        return ShapeTopology.topic(id, name);
    }

    boolean isClassic() {
        return "classic".equals(settings.get("group.protocol"));
    }

    /** Gives its sources the reset policy {@code latest}. */
    void setLatestInCode() {
        hasLatestInCode = true;
    }

    /** Returns whether it starts a partition without a committed offset at its end. */
    boolean startsAtLatest() {
        Object policy = settings.getOrDefault("main.consumer.auto.offset.reset", settings.get("auto.offset.reset"));
        return hasLatestInCode || "latest".equals(policy);
    }

    private Topology topology() {
        return new ShapeTopology(shape, id, edits, hasLatestInCode).build(results);
    }

    @Override
    public boolean holds(String condition, String statement) {
        return Conditions.holds(this, condition, statement);
    }

    @Override
    public void edit(List<String> code) {
        edits.add(code);
        settings.putAll(edits.settings);
    }

    @Override
    public Path writeDescription() throws IOException {
        return Files.writeString(
                directory.resolve("topology.txt"), topology().describe().toString());
    }

    void start() {
        while (instances.size() < (shape.has(Trait.TWO_INSTANCES) ? 2 : 1)) {
            instances.add(launch(instances.size()));
        }
    }

    private StreamsInstance launch(int number) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstraps.get(number % bootstraps.size()));
        all.put("state.dir", directory.resolve("instance-" + number).toString());
        StreamsInstance instance = new StreamsInstance(topology(), all, e -> {
            failure = e;
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        instance.streams().setGlobalStateRestoreListener(restored);
        instance.streams().start();
        return instance;
    }

    /** Waits until it runs or has failed, and returns whether it runs. */
    boolean awaitRunning() {
        return happensWithin(Duration.ofMinutes(3), () -> failure != null || isRunning()) && failure == null;
    }

    void stop() {
        instances.forEach(ShapeApp::stop);
        instances.clear();
    }

    private static void stop(StreamsInstance instance) {
        instance.streams()
                .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                        .withTimeout(Duration.ofMinutes(1)));
        // An instance that is dying ignores the call, and keeps its state directory locked until it has ended.
        happensWithin(Duration.ofMinutes(2), () -> instance.streams().state().hasCompletedShutdown());
    }

    @Override
    public boolean restart() {
        stop();
        start();
        return awaitRunning();
    }

    void restartFirstInstance() {
        stop(instances.get(0));
        instances.set(0, launch(0));
    }

    void pauseFirstInstance() {
        instances.get(0).streams().pause();
    }

    void pause() {
        instances.forEach(instance -> instance.streams().pause());
    }

    boolean isPaused() {
        return instances.stream().anyMatch(instance -> instance.streams().isPaused());
    }

    @Override
    public void resume() {
        start();
        instances.forEach(instance -> instance.streams().resume());
    }

    /** Returns the last exception that has stopped an instance, also if the instance has started again. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    void forgetFailure() {
        failure = null;
    }

    private boolean isRunning() {
        return instances.stream().allMatch(instance -> instance.streams().state() == KafkaStreams.State.RUNNING)
                && assigned().findAny().isPresent();
    }

    @Override
    public boolean reads(String topic, int partition) {
        return assigned().anyMatch(new TopicPartition(topic, partition)::equals);
    }

    private Stream<TopicPartition> assigned() {
        return instances.stream()
                .flatMap(StreamsInstance::activeTasks)
                .flatMap(task -> task.topicPartitions().stream());
    }

    @Override
    public Map<TopicPartition, Long> committedOffsets(Admin admin) throws ExecutionException, InterruptedException {
        return KafkaClients.committedOffsets(admin, id);
    }

    Map<String, String> results() {
        return Map.copyOf(results);
    }

    /** Returns the records that it has restored into RocksDB in all its life. */
    long restoredRecords() {
        return shape.has(Trait.ROCKSDB) ? restored.records() : 0;
    }

    @Override
    public void close() {
        stop();
        Cleanup.delete(directory);
    }
}
