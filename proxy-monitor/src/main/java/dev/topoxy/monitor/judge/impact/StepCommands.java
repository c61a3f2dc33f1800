package dev.topoxy.monitor.judge.impact;

import dev.topoxy.monitor.judge.diagnosis.CommandTemplate;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The commands of {@link Step}s. Unlike a {@link ShellCommand}, some make changes that cannot be undone. So they only
 * appear at their place in a plan, and Topoxy never accepts them from stored data. Each method returns empty if a name
 * does not fit into a command.
 */
final class StepCommands {

    private static final CommandTemplate CREATE = ShellCommand.template(
            "kafka-topics.sh",
            "--create --topic {topic} --partitions {number} --replication-factor {number} --config {setting}...");
    private static final CommandTemplate CONFIGURE = ShellCommand.template(
            "kafka-configs.sh", "--alter --entity-type topics --entity-name {topic} --add-config {name}");
    private static final CommandTemplate ADD_PARTITIONS =
            ShellCommand.template("kafka-topics.sh", "--alter --topic {name} --partitions {number}");

    private static final String ALTER_GROUP = "--alter --entity-type groups --entity-name {name} ";
    private static final CommandTemplate SHARE_FROM_START =
            ShellCommand.template("kafka-configs.sh", ALTER_GROUP + "--add-config share.auto.offset.reset=earliest");
    private static final CommandTemplate SHARE_FROM_DEFAULT =
            ShellCommand.template("kafka-configs.sh", ALTER_GROUP + "--delete-config share.auto.offset.reset");

    private static final String CHECK_COPY = "topoxy check-copy {topic} %s--max-request-size {number}"
            + " --bootstrap-servers " + ShellCommand.SERVERS + " --command-config " + ShellCommand.CONFIG;
    private static final CommandTemplate CHECK_RECORDS = new CommandTemplate(CHECK_COPY.formatted(""));
    private static final CommandTemplate CHECK_RECORDS_AND_KEYS =
            new CommandTemplate(CHECK_COPY.formatted("--partitions {number} "));
    private static final CommandTemplate CHECK_TOPOLOGY =
            new CommandTemplate("topoxy check-topology --group {name} --topology topology.txt");
    private static final CommandTemplate PUBLISH =
            new CommandTemplate("topoxy publish-topology {name} --topology topology.txt --running");
    private static final CommandTemplate PLAN = new CommandTemplate("topoxy topic {topic} --partitions {number}");

    private StepCommands() {}

    /** Creates a topic. There must be at least one setting, in the form {@code name=value}. */
    static Optional<String> create(String topic, int partitions, int replicas, List<String> settings) {
        return CREATE.with(List.of(topic, partitions, replicas, settings));
    }

    static Optional<String> configure(String topic, List<String> settings) {
        return CONFIGURE.with(List.of(topic, String.join(",", settings)));
    }

    /**
     * Grows several topics with one request. The tool reads its argument as a regular expression, so without the
     * escapes, {@code a.b} would also change {@code a-b}.
     */
    static Optional<String> addPartitions(List<String> topics, int partitions) {
        String pattern = topics.stream().map(topic -> topic.replace(".", "\\.")).collect(Collectors.joining("|"));
        return ADD_PARTITIONS.with(List.of(pattern, partitions));
    }

    static Optional<String> startShareGroupAtEarliest(String group) {
        return SHARE_FROM_START.with(List.of(group));
    }

    static Optional<String> startShareGroupAtDefault(String group) {
        return SHARE_FROM_DEFAULT.with(List.of(group));
    }

    /** Checks the records of a topic. {@code keptPartitions} is the size of the state, if it has the topic's keys. */
    static Optional<String> checkCopy(String topic, OptionalInt keptPartitions, int maxRequestSize) {
        return keptPartitions.isPresent()
                ? CHECK_RECORDS_AND_KEYS.with(List.of(topic, keptPartitions.getAsInt(), maxRequestSize))
                : CHECK_RECORDS.with(List.of(topic, maxRequestSize));
    }

    /** Returns the lines of the configuration. In that setting, a {@code *} in a name would match other applications. */
    static List<String> review(String application, String setting) {
        String key = application.matches("[\\p{L}\\p{N}_. -]+") ? '"' + application + '"' : "APPLICATION_ID";
        return List.of("topology.changes.groups:", "  " + key + ": " + setting);
    }

    static Optional<String> checkTopology(String application) {
        return CHECK_TOPOLOGY.with(List.of(application));
    }

    static Optional<String> publish(String application) {
        return PUBLISH.with(List.of(application));
    }

    static Optional<String> plan(String topic, int partitions) {
        return PLAN.with(List.of(topic, partitions));
    }
}
