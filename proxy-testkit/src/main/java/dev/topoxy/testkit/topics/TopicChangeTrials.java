package dev.topoxy.testkit.topics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.topics.TopicChanges.Case;
import dev.topoxy.testkit.topics.TopicChanges.Change;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.errors.StreamsException;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks {@code topoxy topic} what some {@link TopicChanges} would do, makes the changes, and checks that real applications of
 * both protocols behave as predicted. The applications of a test run side by side, behind one gateway.
 */
@SuppressWarnings("NullAway.Init") // set by startProxy
public abstract class TopicChangeTrials {

    private static final List<String> KEYS =
            IntStream.range(0, 8).mapToObj(i -> "key-" + i).toList();

    private final int adminPort = FreePorts.one();
    private final List<StreamsApp> started = new ArrayList<>();

    /** The outputs of each application, as {@code key=value}, by topic. */
    private final Map<String, Set<String>> outputs = new HashMap<>();

    @TempDir
    Path directory;

    public KafkaCluster cluster;
    public Admin admin;
    private ProxyProcess proxy;
    private KafkaConsumer<String, String> reader;

    public record Reply(int exitCode, JsonNode json) {}

    /** One change of one case, with one protocol. */
    public final class Trial {
        public final String id;
        final Change change;
        private final Case subject;
        private final String protocol;
        public StreamsApp app;
        private boolean cannotStart;

        public Trial(Case subject, Change change, String protocol) {
            this.subject = subject;
            this.change = change;
            this.protocol = protocol;
            this.id = protocol + "." + subject.name() + (change.isDeletion() ? ".deleted" : "");
        }

        /** Returns whether the change only shows when an instance starts without local state. */
        boolean needsRestart() {
            return change.topic().endsWith("-changelog")
                    || change.topic().endsWith("-repartition")
                    || (change.isDeletion()
                            && !subject.topology(id).describe().globalStores().isEmpty());
        }

        Outcome outcome() {
            return protocol.equals("classic") ? change.withClassic() : change.withStreams();
        }

        boolean losesOutput() {
            return change.isDeletion() && change.topic().equals("out");
        }

        /** Returns whether the new task waits for the partition that another input lacks. */
        boolean stalls() {
            return change.withClassic() == Outcome.FINE && outcome() == Outcome.STOPS;
        }

        List<String> inputs() {
            return List.of(id + "-other", id + "-in");
        }

        /** The same records in the other input of a merge would hide that those of the grown one are missing. */
        List<String> inputs(String round) {
            boolean isMerge = change.withClassic() == Outcome.FINE && change.withStreams() == Outcome.STOPS;
            return isMerge && round.equals("2") ? List.of(topic()) : inputs();
        }

        public String topic() {
            return id + "-" + change.topic();
        }

        public void start() {
            app = StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), id)
                    .withTopology(any -> subject.topology(id))
                    .withSettings(Map.of(
                            "group.protocol", protocol,
                            "default.key.serde", Serdes.StringSerde.class.getName(),
                            "default.value.serde", Serdes.StringSerde.class.getName(),
                            "default.dsl.store", "in_memory",
                            "statestore.cache.max.bytes", "0",
                            "commit.interval.ms", "5000",
                            "poll.ms", "500",
                            "metadata.max.age.ms", "5000",
                            "enable.metrics.push", "false")));
            started.add(app);
        }

        void startAgain() {
            try {
                start();
            } catch (StreamsException e) {
                cannotStart = true;
            }
        }

        public void stop() {
            var unused = app.streams()
                    .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                            .withTimeout(Duration.ofSeconds(30)));
            app.close();
        }

        public List<String> keysWith(String value) {
            Set<String> seen = outputs.getOrDefault(id + "-out", Set.of());
            return KEYS.stream().filter(key -> seen.contains(key + "=" + value)).toList();
        }

        /** Returns whether the second round of records has shown the predicted outcome. */
        public boolean isConfirmed() {
            return switch (outcome()) {
                case FINE -> keysWith("2").equals(KEYS) && app.failure().isEmpty();
                case STOPS -> {
                    if (stalls()) {
                        // The caller checks that the keys of the new partition are still missing.
                        yield app.streams().metadataForLocalThreads().stream()
                                        .anyMatch(thread -> thread.activeTasks().size() == TopicChanges.AFTER)
                                && !keysWith("2").isEmpty();
                    }
                    yield losesOutput()
                            ? problems(id).contains(topic())
                            : cannotStart || app.failure().isPresent();
                }
                case LOSES_STATE, WRONG_RESULTS -> !keysWith(TopicChanges.WRONG).isEmpty();
                case UNKNOWN -> true;
            };
        }

        @Override
        public String toString() {
            return id + " " + app.streams().state() + " " + app.failure() + " " + outputs.get(id + "-out");
        }
    }

    protected abstract ClusterSpec brokers();

    @BeforeEach
    void startProxy() throws IOException {
        cluster = SharedBrokers.of(brokers());
        admin = cluster.admin();
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve("topoxy.yaml"), """
                mode: gateway
                admin: {listen: "127.0.0.1:%d", publish: anyone}
                clusters:
                  - name: main
                    bootstrap.servers: %s
                    listen: %s
                    topology.description: {group.streams.topology.description.class: memory}
                """.formatted(
                        adminPort, cluster.bootstrap(KafkaBroker.INTERNAL), listen));
        proxy = ProxyProcess.withConfig(config, listen, directory.resolve("topoxy.log"));
        reader = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "auto.offset.reset",
                        "earliest",
                        "allow.auto.create.topics",
                        "false"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    @AfterEach
    void stop() {
        started.forEach(app -> app.streams().close(Duration.ZERO));
        started.forEach(StreamsApp::close);
        reader.close();
        admin.close();
        proxy.close();
    }

    /** Runs a trial for each change of each case with both protocols, until its outcome is confirmed. */
    protected final void confirm(List<Case> cases, Function<Case, Stream<Change>> changes) throws Exception {
        List<Trial> trials = Stream.of("classic", "streams")
                .flatMap(protocol -> cases.stream()
                        .flatMap(each -> changes.apply(each).map(change -> new Trial(each, change, protocol))))
                .toList();
        start(trials);
        await("the predictions")
                .untilAsserted(
                        () -> SoftAssertions.assertSoftly(all -> trials.forEach(trial -> checkPrediction(trial, all))));
        change(trials);
        feed("2", trials, Trial::isConfirmed);
        for (Trial trial : trials) {
            if (trial.outcome() == Outcome.FINE) {
                assertThat(trial.keysWith(TopicChanges.WRONG)).as("%s", trial).isEmpty();
            } else if (trial.outcome() == Outcome.WRONG_RESULTS || trial.losesOutput() || trial.stalls()) {
                assertThat(trial.keysWith("2")).as("%s", trial).hasSizeLessThan(KEYS.size());
            }
        }
        // An application that is blocked by its output takes minutes to close.
        trials.stream().filter(Trial::losesOutput).forEach(trial -> cluster.createTopics(1, trial.topic()));
    }

    /** Starts the applications, lets them process the first round of records, and publishes the classic topologies. */
    protected final void start(List<Trial> trials) throws IOException {
        String[] outs = trials.stream().map(trial -> trial.id + "-out").toArray(String[]::new);
        cluster.createTopics(1, outs);
        cluster.createTopics(
                TopicChanges.BEFORE,
                trials.stream().flatMap(trial -> trial.inputs().stream()).toArray(String[]::new));
        reader.assign(Stream.of(outs).map(topic -> new TopicPartition(topic, 0)).toList());
        trials.forEach(Trial::start);
        feed("1", trials, trial -> trial.keysWith("1").equals(KEYS));
        for (Trial trial : trials) {
            if (trial.protocol.equals("classic")) {
                Path file = Files.writeString(
                        directory.resolve(trial.id),
                        trial.subject.topology(trial.id).describe().toString());
                await("the topology to be published")
                        .ignoreExceptions()
                        .until(() -> run("publish-topology", trial.id, "--topology", file.toString(), "--running")
                                .contains("It is shown"));
            }
        }
    }

    private void checkPrediction(Trial trial, SoftAssertions all) {
        Reply reply = trial.change.isDeletion()
                ? topic(trial.topic(), "--delete")
                : topic(
                        trial.topic(),
                        "--partitions=" + TopicChanges.AFTER,
                        "--confirm=%1$s:earliest,%1$s:late_records,%1$s:out_of_order,%2$s:keyed_producers"
                                .formatted(trial.id, trial.topic()));
        Outcome outcome = trial.outcome();
        int exitCode = outcome == Outcome.FINE ? 0 : 1;
        all.assertThat(reply.json.findValuesAsText("outcome"))
                .as("%s", reply)
                .containsExactly(JsonRecords.word(outcome));
        all.assertThat(reply.exitCode).as("%s", reply).isEqualTo(outcome.breaks() ? 4 : exitCode);
    }

    protected final void change(List<Trial> trials) throws Exception {
        List<Trial> moved = trials.stream().filter(Trial::needsRestart).toList();
        moved.forEach(Trial::stop);
        Map<String, NewPartitions> raised = new HashMap<>();
        List<String> deleted = new ArrayList<>();
        for (Trial trial : trials) {
            if (trial.change.isDeletion()) {
                deleted.add(trial.topic());
            } else {
                raised.put(trial.topic(), NewPartitions.increaseTo(TopicChanges.AFTER));
            }
        }
        admin.createPartitions(raised).all().get();
        admin.deleteTopics(deleted).all().get();
        await("the broker to show the changes")
                .until(() -> Collections.disjoint(admin.listTopics().names().get(), deleted)
                        && admin.describeTopics(raised.keySet()).allTopicNames().get().values().stream()
                                .allMatch(topic -> topic.partitions().size() == TopicChanges.AFTER));
        reader.assign(reader.assignment().stream()
                .filter(each -> !deleted.contains(each.topic()))
                .toList());
        moved.forEach(Trial::startAgain);
    }

    /** Sends each key with the number of the round to all inputs, again and again, until all trials are done. */
    protected final void feed(String round, List<Trial> some, Predicate<Trial> isDone) {
        await("round " + round).untilAsserted(() -> {
            Set<String> existing = admin.listTopics().names().get();
            send(
                    round,
                    some.stream()
                            .filter(isDone.negate())
                            .flatMap(trial -> trial.inputs(round).stream())
                            .filter(existing::contains));
            for (var records = reader.poll(Duration.ofSeconds(1));
                    !records.isEmpty();
                    records = reader.poll(Duration.ofMillis(200))) {
                records.forEach(record -> outputs.computeIfAbsent(record.topic(), topic -> new HashSet<>())
                        .add(record.key() + "=" + record.value()));
            }
            assertThat(some).filteredOn(isDone.negate()).isEmpty();
        });
    }

    /** Sends each key with the number of the round to some topics. A new producer knows their current partitions. */
    protected final void send(String round, Stream<String> topics) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            topics.forEach(topic -> KEYS.forEach(key -> {
                var unused = producer.send(new ProducerRecord<>(topic, key, round));
            }));
        }
    }

    /** Returns the problems that Topoxy reports for an application, as JSON. */
    protected final String problems(String id) {
        try {
            return new ObjectMapper()
                    .readTree(run("explain", id, "--format", "json"))
                    .at("/application/problems")
                    .toString();
        } catch (CommandException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    protected Reply topic(String... arguments) {
        String output;
        int exitCode = 0;
        try {
            output = run(
                    "topic",
                    Stream.concat(Stream.of(arguments), Stream.of("--format", "json"))
                            .toArray(String[]::new));
        } catch (CommandException e) {
            output = e.output();
            exitCode = e.exitCode();
        }
        try {
            return new Reply(exitCode, new ObjectMapper().readTree(output));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    protected String run(String command, String... arguments) throws CommandException {
        List<String> all = new ArrayList<>(List.of("--admin", "http://127.0.0.1:" + adminPort, "--cluster", "main"));
        all.addAll(List.of(arguments));
        return Command.named(command).orElseThrow().run(all, Map.of());
    }

    protected static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(3))
                .pollInSameThread();
    }
}
