package dev.topoxy.testkit.topics;

import static org.awaitility.Awaitility.await;

import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.harness.TestEnvironment;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.topics.Shape.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** A broker for many {@link ShapeApp}s, with the commands that an operator runs before a change of their topics. */
public final class TopicChangePlatform extends TestEnvironment {

    public static final String ALLOW_SAFE = "topology.changes: allow-safe";

    /** Thousands of partitions need more memory than the usual test broker has, and small index files. */
    private static final ClusterSpec BROKER = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withProperty("log.index.size.max.bytes", "4096")
            .withJvmArgs(ChildJvm.shortLived("-Xmx1g", "-Xss512k"));

    private final Path directory;
    private final List<ReviewOverrides> reviews = new CopyOnWriteArrayList<>();

    public TopicChangePlatform(Path directory) {
        super(KafkaCluster.start(BROKER));
        this.directory = directory;
        Coordinators.awaitReady(cluster);
    }

    /** Starts a proxy or viewer to which anyone may publish topologies. */
    public Proxy start(Mode mode, String store, String... clusterSettings) {
        ProxyBuilder builder = newProxy(KafkaBroker.INTERNAL)
                .mode(mode)
                .store(store)
                .clusterSettings(clusterSettings)
                .adminSetting("publish: anyone");
        String name = "growth-" + mode.name().toLowerCase(Locale.ROOT) + "-" + builder.adminPort();
        Path config = directory.resolve(name + ".yaml");
        Proxy proxy = builder.start(config, Workspace.target("logs").resolve(name + ".log"));
        if (mode != Mode.VIEWER) {
            reviews.add(new ReviewOverrides(proxy, config));
        }
        return proxy;
    }

    /** Starts a gateway that reviews each deployment with the streams protocol. */
    public Proxy startReviewingGateway() {
        return start(Mode.GATEWAY, "kafka", ALLOW_SAFE);
    }

    /** Returns one for each proxy that applications connect to. */
    public List<ReviewOverrides> reviews() {
        return reviews;
    }

    /** Runs a command about the cluster. */
    public static CommandResult ask(Proxy proxy, String command, String... arguments) {
        return proxy.run(
                command,
                Stream.concat(Stream.of("--cluster=main"), Stream.of(arguments)).toList());
    }

    /** Asks about more partitions. {@code confirmed} has the items of {@code --confirm}. */
    public static CommandResult askAboutGrowth(
            Proxy proxy, String topic, int partitions, List<String> confirmed, String format) {
        String[] arguments = {
            topic, "--partitions=" + partitions, "--confirm=" + String.join(",", confirmed), "--format=" + format
        };
        // A busy proxy may refuse the question, which takes one line.
        return patiently("an answer about " + topic)
                .until(
                        () -> ask(proxy, "topic", arguments),
                        answer -> answer.output().startsWith("{")
                                || answer.output().lines().count() > 1);
    }

    /** Waits until a proxy counts a group among the users of a topic with this many partitions. */
    public static void awaitReader(Proxy proxy, String group, String topic, int partitions) {
        patiently("Topoxy to know " + group)
                .until(() -> askAboutGrowth(proxy, topic, partitions + 1, List.of(), "json")
                        .json()
                        .at("/change/impacts")
                        .findValuesAsText("application")
                        .contains(group));
    }

    /** A proxy that has just started, or has just met the application, cannot tell yet. For some topologies, it never can. */
    static CommandResult askAboutProtocol(Proxy proxy, String application) {
        Callable<CommandResult> question = () -> ask(proxy, "check-protocol", application);
        Predicate<CommandResult> isAnswer = answer -> answer.output().contains(application + ": ");
        ConditionFactory waiting = patiently("an answer about " + application);
        try {
            return waiting.atMost(Duration.ofMinutes(2))
                    .until(question, isAnswer.and(answer -> answer.exitCode() != 1));
        } catch (ConditionTimeoutException cannotTell) {
            return waiting.until(question, isAnswer);
        }
    }

    static void publish(Proxy proxy, Team team) throws IOException {
        Path file = team.writeDescription();
        patiently("the topology of " + team.id() + " to be published")
                .until(
                        () -> ask(proxy, "publish-topology", team.id(), "--topology", file.toString(), "--running"),
                        answer -> answer.output().contains("It is shown"));
    }

    /** Creates the topics that an application needs before its first start. */
    void createTopicsOf(ShapeApp app) {
        List<NewTopic> topics = new ArrayList<>();
        app.shape.inputs().forEach(name -> topics.add(input(app.shape, app.topic(name), app.shape.sizeOf(name))));
        Map.of("first", app.shape.route(), "second", app.shape.exit()).forEach((name, route) -> {
            if (route == Route.OWN_TOPIC) {
                topics.add(new NewTopic(app.topic(name), app.shape.fixedSize(), (short) 1));
            }
        });
        createTopics(topics);
    }

    private static NewTopic input(Shape shape, String name, int partitions) {
        Map<String, String> settings = new HashMap<>();
        if (shape.has(Trait.LARGE_RECORDS)) {
            settings.put("max.message.bytes", Integer.toString(Feed.MAX_BYTES));
        }
        if (shape.has(Trait.APPEND_TIME)) {
            settings.put("message.timestamp.type", "LogAppendTime");
        }
        return new NewTopic(name, partitions, (short) 1).configs(settings);
    }

    void recreateInput(Shape shape, String name, int partitions) throws ExecutionException, InterruptedException {
        admin.deleteTopics(List.of(name)).all().get();
        patiently("the deletion of " + name)
                .until(() -> !admin.listTopics().names().get().contains(name));
        createTopics(List.of(input(shape, name, partitions)));
    }

    /** Adds partitions to some topics with one request. */
    void growTopics(List<String> names, int partitions) throws ExecutionException, InterruptedException {
        Map<String, NewPartitions> sizes = new HashMap<>();
        names.forEach(name -> sizes.put(name, NewPartitions.increaseTo(partitions)));
        admin.createPartitions(sizes).all().get();
        NewTopics.awaitLogs(admin, names, partitions);
    }

    Map<TopicPartition, Long> endOffsets(String topic) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
        admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .flatMap(description -> description.partitions().stream())
                .forEach(each -> partitions.put(new TopicPartition(topic, each.partition()), OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(partitions).all().get().forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    public static ConditionFactory patiently(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(5))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    /** Waits for something that need not happen, and returns whether it has. */
    static boolean happensWithin(Duration time, Callable<Boolean> condition) {
        try {
            patiently("").pollInterval(Feed.TICK).atMost(time).until(condition);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    @Override
    public void close() {
        startedProxies.forEach(proxy -> proxy.process().stop());
        super.close();
    }
}
