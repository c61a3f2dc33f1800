package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One node of a {@link KafkaCluster}. It runs in a child JVM and keeps its data and ports when it is restarted. */
public final class KafkaBroker {

    /** Listener for the clients of the tests. It requires a login if the cluster has {@link BrokerSasl}. */
    public static final String CLIENT = "CLIENT";

    /** Listener for other brokers and for the test kit. It needs no login and allows everything. */
    public static final String INTERNAL = "INTERNAL";

    /** Listener for the controller quorum. */
    public static final String CONTROLLER = "CONTROLLER";

    /** Listener for clients that connect through {@link #linkPort}. */
    public static final String LINKED = "LINKED";

    /** Name of the port that {@link #LINKED} advertises. The broker does not listen there. */
    static final String LINK = "LINK";

    private static final List<String> DEFAULT_JVM_ARGS = ChildJvm.shortLived("-Xmx256m", "-Xss512k");

    private final ClusterSpec spec;
    private final int nodeId;
    private final Map<String, Integer> ports;
    private final Path directory;
    private String clusterId;
    private String version;
    private Optional<ChildJvm> jvm = Optional.empty();
    private volatile boolean isSuspended;
    private Optional<CdsArchive> archive = Optional.empty();

    KafkaBroker(ClusterSpec spec, int nodeId, Map<String, Integer> ports, Path directory, String clusterId) {
        this.spec = spec;
        this.nodeId = nodeId;
        this.ports = ports;
        this.directory = directory;
        this.clusterId = clusterId;
        this.version = spec.version();
    }

    /** Returns the class path of a broker without a plugin. */
    static String classPath(String version) {
        return TestKitJar.get() + File.pathSeparator + KafkaArtifacts.brokerClassPath(version);
    }

    private String classPath() {
        String kafka = classPath(version);
        return spec.pluginJar().map(jar -> kafka + File.pathSeparator + jar).orElse(kafka);
    }

    /** Stops the broker if it is running, and selects another release for its next start. */
    public void install(String release) {
        if (release.equals(version)) {
            return;
        }
        if (isAlive()) {
            stop();
        }
        version = release;
    }

    void writeProperties(String voters) {
        String text = ServerProperties.of(spec, nodeId, voters, ports, data().toString());
        try {
            Files.createDirectories(directory);
            Files.writeString(properties(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the JVM and returns at once. {@link KafkaCluster#awaitReady} waits until the broker is ready. */
    public void start() {
        if (isAlive()) {
            throw new IllegalStateException("broker " + nodeId + " is already running");
        }
        String classPath = classPath();
        // An archive also fits a class path with more jars at its end.
        CdsArchive withoutPlugin = CdsArchive.of(version, classPath(version));
        CdsArchive classes = withoutPlugin.exists() ? withoutPlugin : CdsArchive.of(version, classPath);
        List<String> jvmArgs = new ArrayList<>(spec.jvmArgs().isEmpty() ? DEFAULT_JVM_ARGS : spec.jvmArgs());
        jvmArgs.addAll(classes.isWanted() ? classes.writingArgs() : classes.readingArgs());
        jvmArgs.add("-Dlog4j2.configurationFile=" + Workspace.kafkaFile("log4j2.properties"));
        jvmArgs.add("-Dkafka.logs.dir=" + directory);
        List<String> args = new ArrayList<>(List.of(properties().toString(), "format", "--ignore-formatted"));
        args.addAll(List.of("-t", clusterId, "-c", properties().toString()));
        spec.sasl().map(ServerProperties::scramArguments).ifPresent(args::addAll);
        archive = Optional.of(classes);
        jvm = Optional.of(ChildJvm.start(new ChildJvm.Command(
                "broker " + nodeId + " of " + version, classPath, jvmArgs, BrokerMain.class.getName(), args, log())));
    }

    /** Stops the broker gracefully. If there are other brokers, partition leadership moves to them first. */
    public void stop() {
        jvm.ifPresent(ChildJvm::stop);
        archive.ifPresent(CdsArchive::keep);
    }

    /** Ends a broker whose data is no longer needed. It only shuts down if that writes a missing CDS archive. */
    void discard() {
        if (archive.filter(CdsArchive::isWanted).isPresent()) {
            stop();
        } else {
            kill9();
        }
    }

    /** Kills the broker without a shutdown. */
    public void kill9() {
        jvm.ifPresent(ChildJvm::kill9);
    }

    /** Kills the broker and deletes its data. At its next start, it belongs to the cluster with this id. */
    void erase(String nextClusterId) {
        kill9();
        Cleanup.delete(data());
        clusterId = nextClusterId;
    }

    /** Freezes the broker until {@link #resume}. The controller fences it, as it does one that is cut off. */
    public void suspend() {
        jvm.ifPresent(ChildJvm::suspend);
        isSuspended = true;
    }

    public void resume() {
        jvm.ifPresent(ChildJvm::resume);
        isSuspended = false;
    }

    public boolean isAlive() {
        return jvm.map(ChildJvm::isAlive).orElse(false);
    }

    public boolean isResponsive() {
        return isAlive() && !isSuspended;
    }

    public int nodeId() {
        return nodeId;
    }

    /** Returns the address for clients of the tests: {@code 127.0.0.1:port}. */
    public String address() {
        return address(CLIENT);
    }

    /** Returns the address of a listener: {@link #CLIENT}, {@link #INTERNAL} or one that the spec added. */
    public String address(String listener) {
        return "127.0.0.1:" + port(listener);
    }

    public int port(String listener) {
        return Optional.ofNullable(ports.get(listener))
                .orElseThrow(() -> new IllegalArgumentException("no listener " + listener + " among " + ports));
    }

    /** Returns the port that {@link #LINKED} advertises. A test has to provide a server there. */
    public int linkPort() {
        return port(LINK);
    }

    /** Returns the directory with one subdirectory for each partition. */
    public Path data() {
        return directory.resolve("data");
    }

    public Path log() {
        return directory.resolve("broker.log");
    }

    String logTail() {
        return jvm.map(ChildJvm::logTail).orElse("never started");
    }

    private Path properties() {
        return directory.resolve("server.properties");
    }
}
