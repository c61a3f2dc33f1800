package dev.topoxy.testkit.incident;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.StreamsInstance;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import dev.topoxy.testkit.incident.Setup.Route;
import dev.topoxy.testkit.process.Cleanup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;

/**
 * One application on an {@link IncidentStage}, with its topics and its input. The script of an incident acts on it. The name of each
 * of its topics ends with a dot and the application's name, or starts with that name and a hyphen.
 */
public final class Scene implements AutoCloseable {

    public static final String USER = "alice";
    public static final String PASSWORD = "alice-secret";

    /** Only for a step that never succeeds. */
    public static final Duration PATIENCE = Duration.ofMinutes(4);

    /** Time for which a proxy may restart, or be too busy to answer. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    final IncidentStage stage;
    public final Setup setup;
    public final String name;
    public final String input;
    public final String output;
    public final String changelog;
    public final Watch watch;

    /** Settings of the instances that start from now on. */
    public final Map<String, Object> settings = new HashMap<>();

    public final List<Instance> instances = new ArrayList<>();
    public OnFailure onFailure = OnFailure.STAY_DOWN;

    private final int partitions;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private final Path stateDirectory;
    private final Map<Integer, ClientTap> taps = new ConcurrentHashMap<>();
    private final Optional<Recorder> recorder;
    private List<Proxy> proxies;

    public Scene(IncidentStage stage, String name, Setup setup) throws IOException {
        this(stage, name, setup, Incident.SOON);
    }

    /**
     * Creates the input and the output topic.
     *
     * @param bound promised time from the evidence of a fault to its diagnosis
     */
    Scene(IncidentStage stage, String name, Setup setup, Duration bound) throws IOException {
        this.stage = stage;
        this.setup = setup;
        this.name = name;
        input = "in." + name;
        output = "out." + name;
        changelog = name + "-totals-changelog";
        partitions = setup.instances() > 1 ? 4 : 2;
        proxies = stage.proxies(setup.route());
        stateDirectory = Files.createTempDirectory(stage.directory, "state-");
        createTopic(input, partitions, Map.of());
        createTopic(output, partitions, Map.of());
        recorder = stage.poller().map(any -> new Recorder(name, setup.route() != Route.SECURED));
        watch = recorder.isPresent()
                ? new RecordingWatch(
                        recorder.get(), proxies.get(0).api(), stage.poller().orElseThrow(), bound)
                : new LiveWatch(name, proxies.get(0).api(), ANSWER_TIMEOUT);
    }

    /** Lets the time pass that a step of the story takes, such as the processing of a slow record. */
    public static void take(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends the clients that start from now on through a proxy of their own. */
    public void use(Proxy proxy) {
        proxies = List.of(proxy);
    }

    private Proxy proxyOf(int instance) {
        return proxies.get(instance % proxies.size());
    }

    /** Returns the network of an instance. */
    ClientTap tap(int instance) {
        Optional<String> user = setup.route() == Route.SECURED ? Optional.of(USER) : Optional.empty();
        return taps.computeIfAbsent(instance, first -> new ClientTap(proxyOf(instance), instance, user, recorder));
    }

    /** Notes that a proxy, which may serve instances of this application, has restarted since a time. */
    public void restarted(Proxy proxy, Instant since) {
        List<Integer> served = taps.keySet().stream()
                .filter(instance -> proxyOf(instance).equals(proxy))
                .sorted()
                .toList();
        if (!served.isEmpty()) {
            watch.proxyRestarted(since, served);
        }
    }

    public void createTopic(String topic, int count, Map<String, String> config) {
        short replicas = (short) stage.cluster.spec().replicationFactor();
        NewTopics.create(stage.admin, List.of(new NewTopic(topic, count, replicas).configs(config)));
    }

    /** Denies the user an operation on all resources with a prefix. Returns the ACL. */
    public AclBinding deny(AclOperation operation, ResourceType type, String prefix) throws Exception {
        AclBinding acl = new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:" + USER, "*", operation, AclPermissionType.DENY));
        stage.admin.createAcls(List.of(acl)).all().get();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        !stage.admin.describeAcls(acl.toFilter()).values().get().isEmpty());
        return acl;
    }

    void revoke(AclBinding acl) throws Exception {
        stage.admin.deleteAcls(List.of(acl.toFilter())).all().get();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        stage.admin.describeAcls(acl.toFilter()).values().get().isEmpty());
    }

    /** Repeats an action until the end of the scene, or until the result is cancelled. */
    public ScheduledFuture<?> every(Duration interval, Runnable action) {
        return timer.scheduleWithFixedDelay(action, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Spreads records over the partitions of the input until the end of the scene. */
    public void feed(int perSecond) {
        var unused = every(Duration.ofSeconds(1), () -> burst(perSecond));
    }

    public void burst(int records) {
        for (int i = 0; i < records; i++) {
            int partition = i % partitions;
            var unused = stage.producer.send(new ProducerRecord<>(input, partition, "key-" + partition, "ordinary"));
        }
    }

    /** Writes a record to partition 0 of the input, and returns its offset. */
    public long send(String value) throws InterruptedException, ExecutionException {
        return stage.producer
                .send(new ProducerRecord<>(input, 0, "key-0", value))
                .get()
                .offset();
    }

    /** Returns the committed offset in partition 0 of the input, or -1. */
    public long committed() throws InterruptedException, ExecutionException {
        return KafkaClients.committedOffsets(stage.admin, name).getOrDefault(new TopicPartition(input, 0), -1L);
    }

    /** Waits until the application has committed a record that is written now. */
    public void awaitProgress() throws InterruptedException, ExecutionException {
        long offset = send("ordinary");
        Awaitility.await("a commit of " + name)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(() -> committed() > offset);
    }

    /** Returns a topology that shows each value to a processor, and copies it to the output. */
    public Consumer<StreamsBuilder> copying(Consumer<String> processor) {
        return builder -> builder.<String, String>stream(input)
                .peek((key, value) -> processor.accept(value))
                .to(output);
    }

    public Consumer<StreamsBuilder> copying() {
        return copying(value -> {});
    }

    /** Returns a topology with a state store, which grows to 1.1 MB with the value "large". */
    public Consumer<StreamsBuilder> aggregating() {
        return builder -> builder.<String, String>stream(input)
                .groupByKey()
                .reduce(
                        (total, value) -> value.equals("large") ? "x".repeat(1_100_000) : value,
                        Materialized.as(Stores.inMemoryKeyValueStore("totals")))
                .mapValues(value -> Integer.toString(value.length()))
                .toStream()
                .to(output);
    }

    /** Starts all instances. */
    public void start(Consumer<StreamsBuilder> topology) {
        for (int i = 0; i < setup.instances(); i++) {
            add(topology);
        }
    }

    /** Starts all instances with a steady input, and waits until they work. */
    void run(Consumer<StreamsBuilder> topology) throws Exception {
        feed(4);
        start(topology);
        awaitWorking();
    }

    /** Waits until the instances run and commit, and expects a healthy application. */
    void awaitWorking() throws InterruptedException, ExecutionException {
        awaitRunning();
        awaitProgress();
        watch.warmUp();
        watch.awaitHealthy();
    }

    public void awaitRunning() {
        Awaitility.await(name + " to run")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> instances.stream().allMatch(each -> each.state() == KafkaStreams.State.RUNNING));
    }

    /** Starts one more instance. */
    public Instance add(Consumer<StreamsBuilder> topology) {
        Instance instance = prepare(topology);
        instance.start();
        return instance;
    }

    /** Returns one more instance, which has not been started. */
    public Instance prepare(Consumer<StreamsBuilder> topology) {
        Properties all = clientSettings(instances.size());
        all.put("application.id", name);
        all.put("group.protocol", setup.protocol());
        all.put("processing.guarantee", setup.isExactlyOnce() ? "exactly_once_v2" : "at_least_once");
        all.put(
                "state.dir",
                stateDirectory.resolve("instance-" + instances.size()).toString());
        all.putAll(StreamsInstance.STRING_SERDES);
        all.put("statestore.cache.max.bytes", 0);
        all.put("commit.interval.ms", 2_000);
        // Dozens of idle applications share one machine.
        all.put("poll.ms", 500);
        all.put("fetch.max.wait.ms", 1_500);
        all.putAll(settings);
        Instance instance = new Instance(
                () -> {
                    StreamsBuilder builder = new StreamsBuilder();
                    topology.accept(builder);
                    return builder.build();
                },
                all,
                onFailure,
                watch,
                tap(instances.size()));
        instances.add(instance);
        return instance;
    }

    /** Returns a plain consumer that has subscribed to the input. */
    public KafkaConsumer<String, String> consumer() {
        Properties all = clientSettings();
        all.put("group.id", name);
        all.put("group.protocol", setup.protocol());
        all.put("auto.offset.reset", "earliest");
        all.putAll(settings);
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(input));
        return consumer;
    }

    /** Returns the settings with which a client of the first instance reaches the brokers. */
    public Properties clientSettings() {
        return clientSettings(0);
    }

    Properties clientSettings(int instance) {
        Properties all = new Properties();
        all.put("bootstrap.servers", tap(instance).bootstrap());
        if (setup.route() == Route.SECURED) {
            all.putAll(BrokerSasl.plainClient(USER, PASSWORD));
        }
        return all;
    }

    /** Runs a program without Kafka Streams, and starts it again after each failure. The end of the scene interrupts it. */
    public void keepRunning(Runnable program) {
        Thread thread = new Thread(
                () -> {
                    while (!timer.isShutdown()) {
                        try {
                            program.run();
                        } catch (RuntimeException e) {
                            watch.failed(e);
                            take(Duration.ofSeconds(4));
                            watch.repetition(this);
                        }
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        atEnd(thread::interrupt);
    }

    public void stop() {
        instances.forEach(Instance::stop);
    }

    public void restart() {
        instances.forEach(Instance::start);
    }

    /** Runs an action before the instances are closed. */
    void atEnd(Runnable cleanup) {
        cleanups.push(cleanup);
    }

    /** Waits until the application works again, and expects its problems to end soon after. */
    void expectRecovery() throws InterruptedException, ExecutionException {
        awaitProgress();
        watch.expectEnd();
    }

    @Override
    public void close() throws IOException {
        watch.save(stage.directory);
        timer.shutdownNow();
        cleanups.forEach(Runnable::run);
        stop();
        taps.values().forEach(ClientTap::close);
        Cleanup.delete(stateDirectory);
    }
}
