package dev.topoxy.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A shell with Kafka's tools on its path, and with the variables that the manual asks for. */
public final class OperatorShell {

    private static final Map<String, String> TOOLS = Map.of(
            "kafka-acls.sh", KafkaTools.ACLS,
            "kafka-configs.sh", "kafka.admin.ConfigCommand",
            "kafka-console-consumer.sh", "org.apache.kafka.tools.consumer.ConsoleConsumer",
            "kafka-consumer-groups.sh", KafkaTools.CONSUMER_GROUPS,
            "kafka-get-offsets.sh", "org.apache.kafka.tools.GetOffsetShell",
            "kafka-streams-application-reset.sh", "org.apache.kafka.tools.StreamsResetter",
            "kafka-streams-groups.sh", KafkaTools.STREAMS_GROUPS,
            "kafka-topics.sh", KafkaTools.TOPICS,
            "kafka-transactions.sh", "org.apache.kafka.tools.TransactionsCommand");

    private final Path directory;
    private final Map<String, String> environment;

    public OperatorShell(Path parent, Map<String, String> variables) throws IOException {
        directory = Files.createTempDirectory(parent, "shell");
        environment = new HashMap<>(variables);
        environment.put("PATH", directory + ":" + Path.of(System.getProperty("java.home"), "bin"));
        KafkaTools tools = new KafkaTools(KafkaArtifacts.V4_3);
        for (Map.Entry<String, String> tool : TOOLS.entrySet()) {
            Path script = Files.writeString(directory.resolve(tool.getKey()), tools.script(tool.getValue()));
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /** Runs a line, and returns its output. Each of its commands must succeed without a deprecated option. */
    public String paste(String line) throws IOException {
        Path out = Files.createTempFile(directory, "out", "");
        try (ChildJvm shell = ChildJvm.startScript("shell", List.of("/bin/sh", "-ec", line), environment, out)) {
            int exitCode = shell.exitCode(240);
            String output = Files.readString(out);
            assertThat(exitCode).as("%s%n%s", line, output).isZero();
            assertThat(output).doesNotContainIgnoringCase("deprecated");
            return output;
        }
    }
}
