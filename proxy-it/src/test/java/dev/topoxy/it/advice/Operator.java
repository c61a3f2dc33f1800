package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/** Takes care of one application. Follows the procedures of the manual, with the commands that it finds there. */
final class Operator {

    private static final String CONNECTION = " --bootstrap-server \"$BOOTSTRAP_SERVERS\"";

    final EndangeredApp app;

    private final OperatorShell shell;
    private String protocol = "classic";

    Operator(EndangeredApp app) throws IOException {
        this.app = app;
        shell = new OperatorShell(app.around.directory(), Map.of("BOOTSTRAP_SERVERS", app.around.brokers()));
    }

    Operator withProtocol(String other) {
        protocol = other;
        app.with(Map.of("group.protocol", other));
        return this;
    }

    /** Lets the stores outlive a restart on the instance's disk. */
    Operator withLocalState() {
        app.with(Map.of("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.RocksDBDslStoreSuppliers.class));
        return this;
    }

    /** Stops all instances, and waits until the group is empty. */
    void stop() {
        app.close();
        await("the group " + app.name + " to be empty")
                .until(() -> app.around.admin().listGroups().all().get().stream()
                        .filter(group -> group.groupId().equals(app.name))
                        .allMatch(group -> group.groupState().orElseThrow() == GroupState.EMPTY));
    }

    void deploy(Consumer<StreamsBuilder> version) {
        stop();
        app.start(version);
    }

    void deployAndAwaitFailure(Consumer<StreamsBuilder> version) {
        stop();
        KafkaStreams instance = app.prepare(version);
        instance.start();
        await(app.name + " to fail").until(() -> instance.state() == KafkaStreams.State.ERROR);
    }

    /** Waits for a problem whose JSON has all the words, and returns it. */
    JsonNode awaitProblem(String... words) throws IOException {
        await("a problem of " + app.name)
                .untilAsserted(() ->
                        assertThat(app.shown().at("/problems/0").toString()).contains(words));
        return app.shown().at("/problems/0");
    }

    String paste(String command) throws IOException {
        return shell.paste(command);
    }

    /** Runs one of Kafka's tools. */
    void run(String command) throws IOException {
        paste(command + CONNECTION);
    }

    /** Follows "Rebuild the state", except for the start of the instances. */
    void rebuild(String... inputs) throws Exception {
        stop();
        String internal = app.around.admin().listTopics().names().get().stream()
                .filter(topic -> topic.startsWith(app.name + "-"))
                .collect(Collectors.joining(","));
        run(fromManual("problems.md", "kafka-streams-application-reset.sh")
                .replace("INPUTS", String.join(",", inputs))
                .replace("INTERNAL", internal));
        deleteLocalState();
    }

    /** Returns the output of the command that the risk {@code offsets_expire} has in the manual. */
    String exportOffsets(String repartitionTopic) throws IOException {
        String tool = protocol.equals("streams") ? "kafka-streams-groups.sh" : "kafka-consumer-groups.sh";
        String command = fromManual("risks.md", tool + " --reset-offsets")
                .replace("INPUT", app.input)
                .replace("REPARTITION", repartitionTopic);
        return paste(command + " --dry-run" + CONNECTION);
    }

    /** Follows "Move offsets". */
    void moveOffsets(List<String> lines) throws IOException {
        stop();
        Path file = Files.write(app.around.directory().resolve(app.name + ".csv"), lines);
        String command = fromManual("problems.md", "kafka-consumer-groups.sh --reset-offsets")
                .replace("FILE", file.toString());
        run((protocol.equals("streams") ? command.replace("kafka-consumer-groups", "kafka-streams-groups") : command)
                + " --execute");
    }

    /** Returns the application's directory in its {@code state.dir}. */
    Path localState() {
        return app.around.directory().resolve(app.name).resolve(app.name);
    }

    void deleteLocalState() {
        Cleanup.delete(localState());
    }

    private String fromManual(String page, String start) throws IOException {
        Matcher command = Pattern.compile("`(" + start + " [^`]+) --dry-run`")
                .matcher(Files.readString(Workspace.root().resolve("docs").resolve(page)));
        assertThat(command.find()).as(start).isTrue();
        return command.group(1).replace("orders", app.name);
    }

    /** Waits until the application's latest output is a value. */
    void awaitLastOutput(String value) {
        await("the output of " + app.name)
                .untilAsserted(() -> assertThat(app.read(app.output)).endsWith(value));
    }
}
