package dev.topoxy.testkit.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Python;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A consumer that uses another library or framework than Kafka's own, in a process of its own. The programs are in {@code
 * src/main/clients}. Their arguments are the brokers, the group, the topics with commas between them, and the library's
 * settings as JSON. Thread-safe.
 */
public final class ForeignConsumer {

    /** The value of a record at which the handler of kafkajs throws. */
    static final String POISON = "poison";

    private static final Path PROGRAMS = Workspace.kitFile("clients");

    public enum Library {
        LIBRDKAFKA,
        KAFKA_PYTHON,
        KAFKAJS,
        /** Reads one topic, and ignores the settings. */
        FLINK
    }

    private final String name;
    private final List<String> command;
    private final Path log;
    private ChildJvm process;

    private ForeignConsumer(String name, List<String> command, Path log) {
        this.name = name;
        this.command = command;
        this.log = log;
        process = ChildJvm.startScript(name, command, Map.of(), log);
    }

    /** Returns the value of a record that takes some time to process. */
    static String taking(Duration time) {
        return "sleep " + time.toSeconds();
    }

    /** Starts an instance of the scene's application, with the scene's settings. It ends with the scene. */
    public static ForeignConsumer start(Scene scene, int instance, Library library, String... topics)
            throws IOException {
        List<String> command = new ArrayList<>(program(library));
        command.addAll(List.of(
                scene.tap(instance).bootstrap(),
                scene.name,
                String.join(",", topics),
                new ObjectMapper().writeValueAsString(scene.settings)));
        String name = scene.name + "-" + instance;
        ForeignConsumer consumer = new ForeignConsumer(name, command, scene.stage.directory.resolve(name + ".log"));
        scene.atEnd(consumer::kill);
        return consumer;
    }

    private static List<String> program(Library library) throws IOException {
        return switch (library) {
            case LIBRDKAFKA ->
                List.of(
                        Python.INTERPRETER,
                        PROGRAMS.resolve("with_librdkafka.py").toString());
            case KAFKA_PYTHON ->
                List.of(
                        Python.INTERPRETER,
                        PROGRAMS.resolve("with_kafka_python.py").toString());
            case KAFKAJS -> List.of("node", installKafkajs().toString());
            case FLINK ->
                Stream.of(
                                List.of(Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString()),
                                ChildJvm.shortLived("-Xmx512m", "--add-opens=java.base/java.util=ALL-UNNAMED"),
                                List.of(
                                        "-cp",
                                        KafkaArtifacts.flinkClassPath(),
                                        PROGRAMS.resolve("FlinkJob.java").toString()))
                        .flatMap(List::stream)
                        .toList();
        };
    }

    /** Returns a copy of the program that is beside its dependency. */
    private static synchronized Path installKafkajs() throws IOException {
        Path home = Workspace.target("kafkajs");
        Path program = home.resolve("with_kafkajs.mjs");
        for (Path file : List.of(home.resolve("package.json"), program)) {
            Path source = PROGRAMS.resolve(file.getFileName());
            if (!Files.exists(file) || Files.mismatch(source, file) >= 0) {
                Files.copy(source, file, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        List<String> install = List.of("npm", "install", "--prefix", home.toString(), "--ignore-scripts", "--no-audit");
        ChildJvm npm = ChildJvm.startScript("npm", install, Map.of(), home.resolve("npm.log"));
        assertThat(npm.exitCode(Scene.PATIENCE.toSeconds())).as(npm::logTail).isZero();
        return program;
    }

    /** Starts the consumer again whenever it has ended, as a platform does. */
    void supervise(Scene scene) {
        var unused = scene.every(Duration.ofSeconds(10), this::restartIfEnded);
    }

    private synchronized void restartIfEnded() {
        if (!process.isAlive()) {
            process = ChildJvm.startScript(name, command, Map.of(), log);
        }
    }

    public synchronized void kill() {
        process.kill9();
    }
}
