package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Command line tools of one Kafka release. Each run starts a JVM, as in a shell. */
public final class KafkaTools {

    public static final String STREAMS_GROUPS = "org.apache.kafka.tools.streams.StreamsGroupCommand";
    public static final String CONSUMER_GROUPS = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand";
    public static final String TOPICS = "org.apache.kafka.tools.TopicCommand";
    public static final String ACLS = "org.apache.kafka.tools.AclCommand";
    public static final String PRODUCER_PERFORMANCE = "org.apache.kafka.tools.ProducerPerformance";
    public static final String CONSUMER_PERFORMANCE = "org.apache.kafka.tools.ConsumerPerformance";
    public static final String VERIFIABLE_PRODUCER = "org.apache.kafka.tools.VerifiableProducer";
    public static final String API_VERSIONS = "org.apache.kafka.tools.BrokerApiVersionsCommand";

    private static final List<String> DEFAULT_JVM_ARGS = ChildJvm.shortLived("-Xmx256m");
    private static final long TIMEOUT_SECONDS = 120;

    /** Exit code and output of a tool. */
    public record Result(int exitCode, String out, String err) {

        /** Returns standard output, or throws if the tool failed. */
        public String outOrThrow() {
            if (exitCode != 0) {
                throw new IllegalStateException("exit code " + exitCode + "\n" + out + "\n" + err);
            }
            return out;
        }
    }

    private final String version;

    public KafkaTools(String version) {
        this.version = version;
    }

    /** Runs {@code kafka-streams-groups --describe --topology} for a group. */
    public Result describeTopology(String bootstrap, String group) {
        return run(STREAMS_GROUPS, "--bootstrap-server", bootstrap, "--describe", "--topology", "--group", group);
    }

    /** Runs a tool and waits for its end, for at most two minutes. */
    public Result run(String mainClass, String... args) {
        Path directory = Cleanup.temporaryDirectory("topoxy-tool-");
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        try (ChildJvm jvm = start(mainClass, List.of(), List.of(args), out, err)) {
            int exitCode = jvm.exitCode(TIMEOUT_SECONDS);
            return new Result(exitCode, Files.readString(out), Files.readString(err));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Cleanup.delete(directory);
        }
    }

    /** Starts a tool in the background. The caller must close it. */
    public ChildJvm start(String mainClass, List<String> jvmArgs, List<String> args, Path out, Path err) {
        List<String> all = withSetup(jvmArgs.isEmpty() ? DEFAULT_JVM_ARGS : jvmArgs);
        String classPath = KafkaBroker.classPath(version);
        String name = mainClass.substring(mainClass.lastIndexOf('.') + 1);
        return ChildJvm.start(new ChildJvm.Command(name, classPath, all, mainClass, args, out, err, Map.of()));
    }

    /** Returns a shell script that runs a tool with the {@code java} on the path. */
    public String script(String mainClass) {
        return "#!/bin/sh\nexec java '%s' -cp '%s' %s \"$@\"\n"
                .formatted(String.join("' '", withSetup(DEFAULT_JVM_ARGS)), KafkaBroker.classPath(version), mainClass);
    }

    /** Adds the logging, and the archive of a broker, which has most classes that a tool needs. */
    private List<String> withSetup(List<String> jvmArgs) {
        List<String> all = new ArrayList<>(jvmArgs);
        all.add("-Dlog4j2.configurationFile=" + Workspace.kafkaFile("tools-log4j2.properties"));
        all.addAll(CdsArchive.of(version, KafkaBroker.classPath(version)).readingArgs());
        return all;
    }
}
