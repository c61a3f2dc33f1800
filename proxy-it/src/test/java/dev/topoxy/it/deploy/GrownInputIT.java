package dev.topoxy.it.deploy;

import static dev.topoxy.it.deploy.GrownApplication.OLD_PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.it.deploy.GrownApplication.StateKeys;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.KafkaClients;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.streams.DeployedApplication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows "An input has grown" in the manual while records flow, and checks the results. The commands and the code come
 * from the manual and from Topoxy's answers.
 */
@SuppressWarnings("NullAway.Init") // set by startProxy
class GrownInputIT {

    private static final String MANUAL = "docs/problems.md";
    private static final Pattern NEXT_COMMAND = Pattern.compile("(?s).*\\$ (topoxy topic [^\n]+ --confirm )(\\S+)\\s*");

    @TempDir
    Path directory;

    private final KafkaCluster cluster = DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION);
    private final Admin admin = cluster.admin();
    private final Producer<String, String> producer = KafkaClients.producer(cluster.bootstrap(), Map.of());
    private final ExecutorService incidents = Executors.newCachedThreadPool();
    private final ScheduledExecutorService producers = Executors.newSingleThreadScheduledExecutor();

    private Proxy proxy;
    private OperatorShell shell;

    @BeforeEach
    void startProxy() throws IOException {
        shell = new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", cluster.bootstrap()));
        proxy = ProxyBuilder.inFrontOf(cluster.bootstrap())
                .clusterSettings(
                        DeployedApplication.ALLOW_SAFE,
                        DeployedApplication.CONFIRMED,
                        ProxyConfigFile.fileStore(directory.resolve("store")))
                .adminSetting("publish: anyone")
                .start(
                        directory.resolve("topoxy.yaml"),
                        Workspace.target("logs").resolve("grown-input.log"));
    }

    @AfterEach
    void stop() {
        incidents.shutdownNow();
        producers.shutdownNow();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        proxy.process().close();
    }

    @TestFactory
    List<DynamicTest> the_results_are_right_after_the_steps() {
        return List.of(
                play("copy", "streams", StateKeys.OF_THE_INPUT, Incident::keepSums),
                play("copy", "classic", StateKeys.OF_THE_INPUT, Incident::repairSplitSums),
                play("size", "streams", StateKeys.NEW, Incident::keepOrder),
                play("size", "classic", StateKeys.NEW, Incident::keepSums));
    }

    private interface Story {
        void play(Incident incident) throws Exception;
    }

    /** Starts a story at once, so that all run side by side. */
    private DynamicTest play(String name, String protocol, StateKeys keys, Story story) {
        String id = "grown-" + name + "-" + protocol;
        Future<?> played = incidents.submit(() -> {
            try (GrownApplication app = new GrownApplication(id, protocol, keys, proxy.bootstrap())) {
                story.play(new Incident(app, keys));
            }
            return null;
        });
        return dynamicTest(id, played::get);
    }

    /** One application whose input grows, and the engineer who repairs it. */
    private final class Incident {

        private final GrownApplication app;
        private final StateKeys stateKeys;
        private final List<String> takenSteps = new ArrayList<>();
        private final Set<String> trueConfirmations = new HashSet<>();
        private int partitions = OLD_PARTITIONS;
        private String nextCommand = "";

        Incident(GrownApplication app, StateKeys stateKeys) {
            this.app = app;
            this.stateKeys = stateKeys;
        }

        /** The producer never stops, and uses the new partitions at once. */
        void keepSums() throws Exception {
            app.settings.put("main.consumer.metadata.max.age.ms", 3_000);
            runAndGrowTo(2 * OLD_PARTITIONS);
            app.produceTo(partitions);
            awaitMismatch();

            app.stop();
            followSteps();

            awaitRightSums();
        }

        /** The producer leaves a backlog, but is stopped before it learns of the new partitions. */
        void keepOrder() throws Exception {
            runAndGrowTo(OLD_PARTITIONS + 2);
            awaitMismatch();
            awaitRounds(3);

            app.stop();
            app.stopProducer();
            followSteps();
            startProducerAfterBacklog();

            awaitRightSums();
            assertThat(app.results()).isEqualTo(app.expectedResults());
        }

        /** The new count is no multiple of the old one, and the application is stopped before it learns of it. */
        void repairSplitSums() throws Exception {
            runAndGrowTo(OLD_PARTITIONS + 1);
            app.produceTo(partitions);
            awaitRounds(2);
            awaitCommitsUpTo(endOffsets(app.input, OLD_PARTITIONS));

            app.stop();
            followSteps();
            stopProducerAfterMoreRounds();
            await("the results before the rebuild").untilAsserted(() -> {
                assertThat(app.keysWithWrongSums()).isNotEmpty().allMatch(this::hasMovedToAnotherOldPartition);
                assertThat(app.roundsWithoutKey()).hasSize(app.rounds());
            });

            app.produceTo(partitions);
            rebuild();
            awaitRightSums();
        }

        private boolean hasMovedToAnotherOldPartition(int key) {
            int now = GrownApplication.partitionOf(key, partitions);
            return now < OLD_PARTITIONS && now != GrownApplication.partitionOf(key, OLD_PARTITIONS);
        }

        private void runAndGrowTo(int count) throws Exception {
            cluster.createTopics(OLD_PARTITIONS, app.input);
            app.produceTo(OLD_PARTITIONS);
            var unused = producers.scheduleWithFixedDelay(() -> app.produceRound(producer), 0, 1, TimeUnit.SECONDS);
            app.start();
            awaitRounds(2);
            awaitCommitsUpTo(endOffsets(app.input, OLD_PARTITIONS));
            await("its first results")
                    .until(() -> app.results().size() == app.expectedResults().size());

            admin.createPartitions(Map.of(app.input, NewPartitions.increaseTo(count)))
                    .all()
                    .get();
            NewTopics.awaitLogs(admin, List.of(app.input), count);
            partitions = count;
        }

        private void awaitMismatch() {
            Awaitility.await(app.id + " to fail").until(() -> app.failure().isPresent());
            assertThat(app.failure().orElseThrow()).hasStackTraceContaining("partitions");
            app.stop();
            await("the problem")
                    .untilAsserted(() -> assertThat(
                                    proxy.api().details(app.id).path("problems").toString())
                            .contains("`" + commandInManual() + "`", MANUAL + "#an-input-has-grown")
                            .doesNotContain("repartition()", "#rebuild-the-state"));
        }

        private String commandInManual() {
            return ExampleKind.GROWN_INPUT
                    .texts()
                    .get(0)
                    .replace("INPUT", app.input)
                    .replace("COUNT", Integer.toString(partitions));
        }

        /** Takes the due steps, until only the one that asks whether the change was prepared is open. */
        private void followSteps() {
            nextCommand = commandInManual();
            await("the last step").pollInterval(Duration.ofSeconds(5)).untilAsserted(() -> {
                List<JsonNode> open = openSteps();
                while (takeDueStep(open)) {
                    open = openSteps();
                }
                assertThat(open)
                        .as("%s, after %s", nextCommand, takenSteps)
                        .allMatch(step -> nameOf(step).equals("check_preparation"))
                        .hasSize(1);
            });
            if (stateKeys == StateKeys.NEW) {
                assertThat(takenSteps).contains("fix_sizes").doesNotContain("create_topic");
            } else {
                assertThat(takenSteps).containsSubsequence("check_records", "create_topic", "deploy");
            }
        }

        private List<JsonNode> openSteps() {
            CommandResult answer = run(nextCommand + " --format json");
            // A busy proxy may refuse the question.
            assertThat(answer.output()).startsWith("{");
            return answer.json()
                    .at("/change/steps")
                    .valueStream()
                    .filter(step -> !step.path("status").asText().equals("done"))
                    .toList();
        }

        /** Takes a step, and goes on with the command that confirms it. Returns false if the engineer must wait. */
        private boolean takeDueStep(List<JsonNode> open) throws Exception {
            for (JsonNode step : open) {
                if (step.path("isDue").asBoolean() && !takenSteps.contains(nameOf(step)) && take(step)) {
                    System.out.println(app.id + " has taken the step " + step);
                    takenSteps.add(nameOf(step));
                    trueConfirmations.add(step.path("confirmation").asText());
                    break;
                }
            }
            boolean hasNewConfirmation = open.stream()
                    .filter(step -> step.has("confirmation"))
                    .anyMatch(step ->
                            trueConfirmations.contains(step.path("confirmation").asText()));
            return hasNewConfirmation && useLastLine();
        }

        /** Leaves out each confirmation of the last line that is not true yet. */
        private boolean useLastLine() {
            String answer = run(nextCommand).output();
            Matcher lastLine = NEXT_COMMAND.matcher(answer);
            assertThat(lastLine.matches()).as(answer).isTrue();
            String before = nextCommand;
            nextCommand = lastLine.group(1)
                    + Stream.of(lastLine.group(2).split(","))
                            .filter(trueConfirmations::contains)
                            .collect(Collectors.joining(","));
            return !nextCommand.equals(before);
        }

        /** Returns false if the engineer can only wait for the step, or must not confirm it. */
        private boolean take(JsonNode step) throws Exception {
            String command = step.path("command").asText();
            String code = step.path("code").valueStream().map(JsonNode::asText).collect(Collectors.joining("\n"));
            switch (nameOf(step)) {
                case "describe" -> {
                    if (!command.isEmpty()) {
                        succeed(command);
                    }
                    // The step can become due again.
                    return false;
                }
                case "check_state", "check_order", "reset_policy", "restore_review" -> {
                    // These conditions are true, and the review of this proxy never changes.
                }
                case "check_records" -> succeed(command);
                case "create_topic" -> shell.paste(command);
                case "fix_sizes" -> {
                    app.fixSize(code);
                    deploy();
                }
                case "deploy" -> {
                    app.addCopy(code);
                    succeed(command);
                    deploy();
                }
                case "start_producers" -> {
                    return app.isStarted() && startProducerAfterBacklog();
                }
                default -> {
                    return false;
                }
            }
            return true;
        }

        private void deploy() {
            app.start();
            if ("classic".equals(app.settings.get("group.protocol"))) {
                await("the new version to run").until(app::hasRun);
                succeed("topoxy publish-topology " + app.id + " --topology topology.txt --running");
            }
        }

        private boolean startProducerAfterBacklog() throws Exception {
            if (!app.isProducing()) {
                awaitCommitsUpTo(endOffsets(app.input, partitions));
                app.produceTo(partitions);
            }
            return true;
        }

        /** Follows "Rebuild the state", for an application that reads a topic that it writes. */
        private void rebuild() throws Exception {
            app.stop();
            await("its group to be empty")
                    .until(() -> admin.listGroups().all().get().stream()
                            .filter(group -> group.groupId().equals(app.id))
                            .allMatch(group -> group.groupState().orElseThrow() == GroupState.EMPTY));
            String changelogs = admin.listTopics().names().get().stream()
                    .filter(topic -> topic.startsWith(app.id + "-") && topic.endsWith("-changelog"))
                    .collect(Collectors.joining(","));
            shell.paste(procedure("kafka-streams-application-reset.sh", "")
                    .replace("INPUTS", app.input)
                    .replace("INTERNAL", changelogs));
            Path file = Files.write(
                    directory.resolve("offsets.csv"),
                    endOffsets(app.copy().orElseThrow(), OLD_PARTITIONS).entrySet().stream()
                            .map(end ->
                                    end.getKey().topic() + "," + end.getKey().partition() + "," + end.getValue())
                            .toList());
            shell.paste(procedure("--from-file FILE", "--execute").replace("FILE", file.toString()));
            app.start();
        }

        private String procedure(String fragment, String insteadOfDryRun) {
            return Example.find(MANUAL, fragment).replace("orders", app.id).replace("--dry-run", insteadOfDryRun)
                    + " --bootstrap-server \"$BOOTSTRAP_SERVERS\"";
        }

        private void succeed(String command) {
            CommandResult result = run(command);
            assertThat(result.exitCode()).as("%s%n%s", command, result.output()).isZero();
        }

        /** Runs a command of {@code topoxy} in this JVM. The file {@code topology.txt} has the latest code's topology. */
        private CommandResult run(String line) {
            List<String> words = List.of(line.replace("\"$BOOTSTRAP_SERVERS\"", cluster.bootstrap())
                    .replace("\"${COMMAND_CONFIG:-/dev/null}\"", "/dev/null")
                    .split(" "));
            List<String> arguments = new ArrayList<>(words.subList(2, words.size()));
            try {
                if (arguments.contains("topology.txt")) {
                    Path file = directory.resolve(app.id + ".txt");
                    Files.writeString(file, app.topology().describe().toString());
                    arguments.set(arguments.indexOf("topology.txt"), file.toString());
                }
                Map<String, String> variables =
                        Map.of("TOPOXY_ADMIN_LISTEN", proxy.api().address());
                return new CommandResult(
                        0, Command.named(words.get(1)).orElseThrow().run(arguments, variables));
            } catch (CommandException e) {
                return new CommandResult(e.exitCode(), e.output().isEmpty() ? "" + e.getMessage() : e.output());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Checks that each record has reached its key's state once, and that none without a key is lost. */
        private void awaitRightSums() {
            stopProducerAfterMoreRounds();
            await("its results").untilAsserted(() -> {
                assertThat(app.keysWithWrongSums()).as("%s", app.results()).isEmpty();
                assertThat(app.roundsWithoutKey()).hasSize(app.rounds());
            });
        }

        private void stopProducerAfterMoreRounds() {
            awaitRounds(3);
            app.stopProducer();
        }

        private void awaitRounds(int more) {
            int target = app.rounds() + more;
            await("more records").until(() -> app.rounds() >= target);
        }

        private void awaitCommitsUpTo(Map<TopicPartition, Long> ends) {
            await("its commits").until(() -> {
                Map<TopicPartition, Long> commits = KafkaClients.committedOffsets(admin, app.id);
                return ends.entrySet().stream()
                        .allMatch(end -> commits.getOrDefault(end.getKey(), 0L) >= end.getValue());
            });
        }

        /** Fails at once if the application dies. */
        private ConditionFactory await(String what) {
            return Awaitility.await(app.id + ": " + what)
                    .atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofSeconds(2))
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .failFast(() -> assertThat(app.failure()).isEmpty());
        }
    }

    private static String nameOf(JsonNode step) {
        return step.path("name").asText();
    }

    private Map<TopicPartition, Long> endOffsets(String topic, int partitions) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(number -> new TopicPartition(topic, number), any -> OffsetSpec.latest()));
        return admin.listOffsets(latest).all().get().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, end -> end.getValue().offset()));
    }
}
