package dev.topoxy.testkit.topics;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.topics.Shape.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** A broker and the proxies in front of it, with the commands that an operator runs against them. */
final class TopicChangePlatform implements AutoCloseable {

    /** The result of one of Topoxy's commands. */
    record Answer(int exitCode, String output) {
        JsonNode json() {
            try {
                return new ObjectMapper().readTree(output);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    final KafkaCluster cluster =
            KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3).withProperty("log.index.size.max.bytes", "4096"));

    private final Admin admin = cluster.admin();
    private final Path directory;
    private final List<ProxyProcess> proxies = new ArrayList<>();

    TopicChangePlatform(Path directory) {
        this.directory = directory;
        Coordinators.awaitReady(cluster);
    }

    /** A running proxy or viewer. */
    final class Proxy {
        final String bootstrap = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        private final String adminAddress = "127.0.0.1:" + FreePorts.one();

        private Proxy(String mode, String store, String settings) throws IOException {
            boolean isViewer = mode.equals("viewer");
            String name = "growth-" + mode + "-" + adminAddress.replace("127.0.0.1:", "");
            Path config = Files.writeString(directory.resolve(name + ".yaml"), """
                    mode: %s
                    admin: {listen: "%s", publish: anyone}
                    clusters:
                      - name: main
                        bootstrap.servers: %s
                        topology.description: {group.streams.topology.description.class: %s}
                        %s
                        %s
                    """.formatted(
                            mode,
                            adminAddress,
                            cluster.bootstrap(KafkaBroker.INTERNAL),
                            store,
                            isViewer ? "" : "listen: " + bootstrap,
                            settings));
            proxies.add(ProxyProcess.withConfig(
                    config,
                    isViewer ? adminAddress : bootstrap,
                    Workspace.target("logs").resolve(name + ".log")));
        }

        Answer run(String command, String... arguments) {
            List<String> all = Stream.concat(
                            Stream.of("--admin=http://" + adminAddress, "--cluster=main"), Stream.of(arguments))
                    .toList();
            try {
                return new Answer(0, Command.named(command).orElseThrow().run(all, Map.of()));
            } catch (CommandException e) {
                return new Answer(e.exitCode(), e.output().isEmpty() ? String.valueOf(e.getMessage()) : e.output());
            }
        }

        /** Asks about more partitions. Each of {@code confirmed} has the form {@code APPLICATION:CONDITION}. */
        Answer topic(String topic, int partitions, List<String> confirmed, String format) {
            String[] arguments = {
                topic, "--partitions=" + partitions, "--confirm=" + String.join(",", confirmed), "--format=" + format
            };
            // A busy proxy may refuse the question.
            return patiently("an answer about " + topic)
                    .until(() -> run("topic", arguments), answer -> answer.output.matches("(?s)(\\{|Topic ).*"));
        }

        Answer checkProtocol(String application) {
            return patiently("an answer about " + application)
                    .until(
                            () -> run("check-protocol", application),
                            answer -> answer.output.contains(application + ": "));
        }

        void publish(ShapeApp app) throws IOException {
            Path file = Files.writeString(
                    directory.resolve(app.id + ".txt"),
                    app.topology().describe().toString());
            patiently("the topology of " + app.id + " to be published")
                    .until(
                            () -> run("publish-topology", app.id, "--topology", file.toString(), "--running"),
                            answer -> answer.output.contains("It is shown"));
        }
    }

    Proxy start(String mode, String store, String settings) throws IOException {
        return new Proxy(mode, store, settings);
    }

    /** Creates the topics that an application needs before its first start. */
    void createTopicsOf(ShapeApp app) {
        Map<String, Integer> sizes = new HashMap<>();
        app.shape.inputs().forEach(input -> sizes.put(app.topic(input), app.shape.sizeOf(input)));
        Map.of("first", app.shape.route(), "second", app.shape.exit()).forEach((name, route) -> {
            if (route == Route.OWN_TOPIC) {
                sizes.put(app.topic(name), app.shape.fixedSize());
            }
        });
        sizes.forEach(this::create);
    }

    void create(String topic, int partitions) {
        NewTopics.create(admin, List.of(new NewTopic(topic, partitions, (short) 1)));
        NewTopics.awaitLogs(admin, List.of(topic), partitions);
    }

    void grow(String topic, int partitions) throws ExecutionException, InterruptedException {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                .all()
                .get();
        NewTopics.awaitLogs(admin, List.of(topic), partitions);
    }

    static ConditionFactory patiently(String what) {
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
        proxies.forEach(ProxyProcess::close);
        admin.close();
        cluster.close();
    }
}
