package dev.topoxy.testkit.streams;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.streams.Topology;
import org.awaitility.Awaitility;

/** An application in a child JVM, with a selected version of Kafka Streams. */
public final class StreamsAppProcess implements AutoCloseable {

    /** The applications that a child JVM can run. */
    public enum Application {
        ORDERS(Topologies::orders),
        ORDERS_AND_RETURNS(Topologies::ordersAndReturns);

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final Function<Topologies.Topics, Topology> topology;

        Application(Function<Topologies.Topics, Topology> topology) {
            this.topology = topology;
        }

        Function<Topologies.Topics, Topology> topology() {
            return topology;
        }
    }

    private final ChildJvm jvm;
    private final Path stateDirectory;

    private StreamsAppProcess(ChildJvm jvm, Path stateDirectory) {
        this.jvm = jvm;
        this.stateDirectory = stateDirectory;
    }

    /**
     * Starts the application and waits until it is running. Its topics must exist; they are those of
     * {@link StreamsApp.Setup#of}.
     */
    public static StreamsAppProcess start(
            String version, String bootstrap, String applicationId, Map<String, String> settings, Path log) {
        return start(version, bootstrap, applicationId, Application.ORDERS, settings, log);
    }

    /** Starts one of the applications in the same way. */
    public static StreamsAppProcess start(
            String version,
            String bootstrap,
            String applicationId,
            Application application,
            Map<String, String> settings,
            Path log) {
        List<String> args = new ArrayList<>(List.of(bootstrap, applicationId, application.name()));
        Path stateDirectory = Cleanup.temporaryDirectory("topoxy-streams-");
        args.add("state.dir=" + stateDirectory);
        settings.forEach((name, value) -> args.add(name + "=" + value));
        ChildJvm jvm = ChildJvm.start(new ChildJvm.Command(
                applicationId + " (Streams " + version + ")",
                classPath(version, Topologies.class),
                ChildJvm.shortLived(
                        "-Xmx256m", "-Dlog4j2.configurationFile=" + Workspace.kafkaFile("log4j2.properties")),
                StreamsAppMain.class.getName(),
                args,
                log));
        StreamsAppProcess app = new StreamsAppProcess(jvm, stateDirectory);
        try {
            Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> app.isRunningOrThrow(log));
            return app;
        } catch (RuntimeException e) {
            app.close();
            throw e;
        }
    }

    private boolean isRunningOrThrow(Path log) {
        if (!jvm.isAlive()) {
            throw new IllegalStateException("The application failed before it was running\n" + jvm.logTail());
        }
        try {
            return Files.readAllLines(log).contains("RUNNING");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the class path for a child JVM with a release of Kafka Streams, the test kit, and an application. */
    public static String classPath(String version, Class<?> application) {
        return String.join(
                File.pathSeparator,
                KafkaArtifacts.streamsClassPath(version),
                locationOf(StreamsAppMain.class),
                locationOf(application));
    }

    private static String locationOf(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the process. It ends if the application fails. */
    public ChildJvm jvm() {
        return jvm;
    }

    /** Leaves the group and ends the process. */
    @Override
    public void close() {
        jvm.stop();
        Cleanup.delete(stateDirectory);
    }
}
