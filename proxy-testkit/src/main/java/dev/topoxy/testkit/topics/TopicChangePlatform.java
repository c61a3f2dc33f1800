package dev.topoxy.testkit.topics;

import static org.awaitility.Awaitility.await;

import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.harness.TestEnvironment;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.topics.Shape.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** A broker for many {@link ShapeApp}s, with the commands that an operator runs before a change of their topics. */
public final class TopicChangePlatform extends TestEnvironment {

    private final Path directory;

    public TopicChangePlatform(Path directory) {
        super(KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3).withProperty("log.index.size.max.bytes", "4096")));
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
        return builder.start(
                directory.resolve(name + ".yaml"), Workspace.target("logs").resolve(name + ".log"));
    }

    /** Runs a command about the cluster. */
    public static CommandResult ask(Proxy proxy, String command, String... arguments) {
        return proxy.run(
                command,
                Stream.concat(Stream.of("--cluster=main"), Stream.of(arguments)).toList());
    }

    /** Asks about more partitions. Each of {@code confirmed} has the form {@code APPLICATION:CONDITION}. */
    public static CommandResult askAboutGrowth(
            Proxy proxy, String topic, int partitions, List<String> confirmed, String format) {
        String[] arguments = {
            topic, "--partitions=" + partitions, "--confirm=" + String.join(",", confirmed), "--format=" + format
        };
        // A busy proxy may refuse the question.
        return patiently("an answer about " + topic)
                .until(
                        () -> ask(proxy, "topic", arguments),
                        answer -> answer.output().matches("(?s)(\\{|Topic ).*"));
    }

    static CommandResult askAboutProtocol(Proxy proxy, String application) {
        return patiently("an answer about " + application)
                .until(
                        () -> ask(proxy, "check-protocol", application),
                        answer -> answer.output().contains(application + ": "));
    }

    public static void publish(Proxy proxy, ShapeApp app) throws IOException {
        Path file = app.writeDescription();
        patiently("the topology of " + app.id + " to be published")
                .until(
                        () -> ask(proxy, "publish-topology", app.id, "--topology", file.toString(), "--running"),
                        answer -> answer.output().contains("It is shown"));
    }

    /** Creates the topics that an application needs before its first start. */
    public void createTopicsOf(ShapeApp app) {
        Map<String, Integer> sizes = new HashMap<>();
        app.shape.inputs().forEach(input -> sizes.put(app.topic(input), app.shape.sizeOf(input)));
        Map.of("first", app.shape.route(), "second", app.shape.exit()).forEach((name, route) -> {
            if (route == Route.OWN_TOPIC) {
                sizes.put(app.topic(name), app.shape.fixedSize());
            }
        });
        sizes.forEach(this::createTopic);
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
            patiently("").atMost(time.plusSeconds(6)).until(condition);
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
