package dev.topoxy.testkit.streams;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.streams.Topology;
import org.awaitility.Awaitility;

/** An instance of a Streams application with the classic protocol, in a child JVM with any version from 2.8. */
public final class ClassicApp implements AutoCloseable {

    /** The shortest session timeout that brokers allow by default. */
    public static final Duration SESSION_TIMEOUT = Duration.ofSeconds(6);

    /** The setting that names a {@code StreamThreadExceptionResponse}. By default, an exception ends the process. */
    public static final String ON_FAILURE = "test.on.failure";

    /**
     * Setup of an instance.
     *
     * @param version one of {@link KafkaArtifacts}
     * @param topology a public class that builds the topology for an application id, such as {@link ClassicShop}. It
     *     may only use what this version of Kafka Streams has.
     * @param settings settings that override those of the test kit
     */
    public record Setup(
            String version,
            String bootstrap,
            String applicationId,
            Class<? extends Function<String, Topology>> topology,
            Map<String, String> settings) {

        public Setup {
            settings = Map.copyOf(settings);
        }

        public static Setup of(String version, String bootstrap, String applicationId) {
            return new Setup(version, bootstrap, applicationId, ClassicShop.class, Map.of());
        }

        public Setup withTopology(Class<? extends Function<String, Topology>> other) {
            return new Setup(version, bootstrap, applicationId, other, settings);
        }

        public Setup withSetting(String name, String value) {
            Map<String, String> more = new LinkedHashMap<>(settings);
            more.put(name, value);
            return new Setup(version, bootstrap, applicationId, topology, more);
        }
    }

    /** The tasks of one stream thread. */
    public record ThreadTasks(Set<String> active, Set<String> standby) {}

    private final Setup setup;
    private final Path directory = Cleanup.temporaryDirectory("topoxy-classic-");
    private final Path log;
    private ChildJvm jvm;

    private ClassicApp(Setup setup, Path log) {
        this.setup = setup;
        this.log = log;
        this.jvm = launch();
    }

    /** Starts an instance and returns at once. */
    public static ClassicApp start(Setup setup, Path log) {
        return new ClassicApp(setup, log);
    }

    private ChildJvm launch() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("bootstrap.servers", setup.bootstrap);
        settings.put("application.id", setup.applicationId);
        settings.put("state.dir", directory.resolve("state").toString());
        settings.put("default.key.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde");
        settings.put("default.value.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde");
        settings.put("commit.interval.ms", "1000");
        settings.put("session.timeout.ms", Long.toString(SESSION_TIMEOUT.toMillis()));
        settings.put("heartbeat.interval.ms", "1000");
        settings.putAll(setup.settings);
        List<String> args = new ArrayList<>(List.of(directory.toString(), setup.topology.getName()));
        settings.forEach((name, value) -> args.add(name + "=" + value));
        return ChildJvm.start(new ChildJvm.Command(
                setup.applicationId + " (Streams " + setup.version + ")",
                StreamsAppProcess.classPath(setup.version, setup.topology),
                ChildJvm.shortLived(
                        "-Xmx128m", "-Dlog4j2.configurationFile=" + Workspace.kafkaFile("log4j2.properties")),
                ClassicAppMain.class.getName(),
                args,
                log));
    }

    /** Stops the instance if it runs, and starts it with the same state directory. Returns at once. */
    public void restart() {
        jvm.stop();
        try {
            Files.deleteIfExists(directory.resolve(ClassicAppMain.STATUS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        jvm = launch();
    }

    /** Waits for the state RUNNING. Fails if the process has ended. */
    public ClassicApp awaitRunning() {
        Awaitility.await(setup.applicationId + " to run")
                .atMost(Duration.ofMinutes(3))
                .until(this::isRunning);
        return this;
    }

    /** Returns whether the state is RUNNING. Fails if the process has ended. */
    public boolean isRunning() {
        if (!jvm.isAlive()) {
            throw new IllegalStateException("The application has ended\n" + jvm.logTail());
        }
        return read(ClassicAppMain.STATUS).startsWith("RUNNING");
    }

    /** Returns what {@code KafkaStreams#metadataForLocalThreads} said a moment ago, by the client ids of the consumers. */
    public Map<String, ThreadTasks> tasks() {
        Map<String, ThreadTasks> threads = new TreeMap<>();
        read(ClassicAppMain.STATUS)
                .lines()
                .skip(1)
                .map(line -> line.split(";", -1))
                .forEach(parts -> threads.put(parts[0], new ThreadTasks(ids(parts[1]), ids(parts[2]))));
        return threads;
    }

    private static Set<String> ids(String list) {
        return list.isEmpty() ? Set.of() : new TreeSet<>(Arrays.asList(list.split(",", -1)));
    }

    /** Returns the text of {@code Topology#describe()}. It is empty until the JVM has started. */
    public String description() {
        return read(ClassicAppMain.DESCRIPTION);
    }

    private String read(String name) {
        try {
            Path file = directory.resolve(name);
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the process. It ends with exit code 1 if the application fails. */
    public ChildJvm jvm() {
        return jvm;
    }

    /** Kills the process and deletes its state. */
    @Override
    public void close() {
        jvm.kill9();
        Cleanup.delete(directory);
    }
}
