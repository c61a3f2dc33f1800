package dev.topoxy.monitor.judge.impact;

import dev.topoxy.monitor.judge.diagnosis.CommandTemplate;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import java.util.List;
import java.util.Optional;

/**
 * The commands of {@link Step}s. Unlike a {@link ShellCommand}, they make changes that cannot be undone. So they only
 * appear at their place in a plan, and Topoxy never accepts them from stored data. Each method returns empty if a name
 * does not fit into a command.
 */
final class StepCommands {

    private static final CommandTemplate CREATE =
            ShellCommand.template("kafka-topics.sh", "--create --topic {topic} --partitions {number}");
    private static final CommandTemplate ADD_PARTITIONS =
            ShellCommand.template("kafka-topics.sh", "--alter --topic {name} --partitions {number}");
    private static final CommandTemplate PUBLISH =
            new CommandTemplate("topoxy publish-topology {name} --topology topology.txt --running");
    private static final CommandTemplate PLAN = new CommandTemplate("topoxy topic {topic} --partitions {number}");

    private StepCommands() {}

    static Optional<String> create(String topic, int partitions) {
        return CREATE.with(List.of(topic, partitions));
    }

    /** The tool reads the name as a regular expression, so {@code a.b} would also change {@code a-b}. */
    static Optional<String> addPartitions(String topic, int partitions) {
        return ADD_PARTITIONS.with(List.of(topic.replace(".", "\\."), partitions));
    }

    /** Returns the lines of the configuration. In that setting, a {@code *} in a name would match other applications. */
    static List<String> allowDeployments(String application) {
        String key = application.matches("[\\p{L}\\p{N}_. -]+") ? '"' + application + '"' : "APPLICATION_ID";
        return List.of("topology.changes.groups:", "  " + key + ": allow");
    }

    static Optional<String> publish(String application) {
        return PUBLISH.with(List.of(application));
    }

    static Optional<String> plan(String topic, int partitions) {
        return PLAN.with(List.of(topic, partitions));
    }
}
