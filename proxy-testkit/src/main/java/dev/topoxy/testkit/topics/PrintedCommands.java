package dev.topoxy.testkit.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/** Runs the commands of Topoxy's steps in this JVM, which saves the start of another. Fails on an option that it does not know. */
final class PrintedCommands {

    private final TopicChangePlatform platform;
    private final Proxy proxy;

    PrintedCommands(TopicChangePlatform platform, Proxy proxy) {
        this.platform = platform;
        this.proxy = proxy;
    }

    /** Lets a shell remove the quotes and expand the variables. */
    List<String> words(String line) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-ec", "printf '%s\\n' " + line);
        builder.environment().put("BOOTSTRAP_SERVERS", platform.cluster.bootstrap());
        builder.environment().remove("COMMAND_CONFIG");
        Process shell = builder.redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as("%s%n%s", line, output).isZero();
        return output.lines().toList();
    }

    /** Runs one of Topoxy's commands. {@code topology} takes the place of the file {@code topology.txt}. */
    CommandResult runTopoxy(String line, Path topology) throws IOException, InterruptedException {
        List<String> words = words(line).stream()
                .map(word -> word.equals("topology.txt") ? topology.toString() : word)
                .toList();
        assertThat(words).startsWith("topoxy");
        List<String> arguments = words.subList(2, words.size());
        if (!arguments.contains("--bootstrap-servers")) {
            return proxy.run(words.get(1), arguments);
        }
        try {
            return new CommandResult(
                    0, Command.named(words.get(1)).orElseThrow().run(arguments, Map.of()));
        } catch (CommandException e) {
            return new CommandResult(e.exitCode(), e.output() + e.getMessage());
        }
    }

    /** Does what a call of {@code kafka-topics.sh} or {@code kafka-configs.sh} asks for. */
    void runKafkaTool(String line) throws IOException, InterruptedException, ExecutionException {
        Options options = new Options(words(line));
        options.takeAll("--bootstrap-server");
        options.takeAll("--command-config");
        if (options.takeWord("kafka-configs.sh") && options.takeWord("--alter")) {
            alterSettings(options);
        } else if (options.takeWord("kafka-topics.sh") && options.takeWord("--create")) {
            create(options);
        } else if (options.takeWord("--alter")) {
            grow(options);
        }
        assertThat(options.words).as("unknown parts of %s", line).isEmpty();
    }

    private void create(Options options) {
        Map<String, String> settings = new HashMap<>();
        options.takeAll("--config").forEach(each -> settings.put(each.split("=", 2)[0], each.split("=", 2)[1]));
        NewTopic topic = new NewTopic(
                options.take("--topic"),
                Integer.parseInt(options.take("--partitions")),
                Short.parseShort(options.take("--replication-factor")));
        platform.createTopics(List.of(topic.configs(settings)));
    }

    /** The tool reads the name as a regular expression. */
    private void grow(Options options) throws InterruptedException, ExecutionException {
        String pattern = options.take("--topic");
        int partitions = Integer.parseInt(options.take("--partitions"));
        List<String> topics = platform.admin.listTopics().names().get().stream()
                .filter(name -> name.matches(pattern))
                .toList();
        assertThat(topics).as(pattern).isNotEmpty();
        platform.growTopics(topics, partitions);
    }

    private void alterSettings(Options options) throws InterruptedException, ExecutionException {
        ConfigResource.Type type = switch (options.take("--entity-type")) {
            case "topics" -> ConfigResource.Type.TOPIC;
            case "groups" -> ConfigResource.Type.GROUP;
            default -> ConfigResource.Type.UNKNOWN;
        };
        List<AlterConfigOp> changes = new ArrayList<>();
        for (String each : options.takeList("--add-config")) {
            changes.add(new AlterConfigOp(new ConfigEntry(each.split("=", 2)[0], each.split("=", 2)[1]), OpType.SET));
        }
        for (String each : options.takeList("--delete-config")) {
            changes.add(new AlterConfigOp(new ConfigEntry(each, ""), OpType.DELETE));
        }
        platform.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(type, options.take("--entity-name")), changes))
                .all()
                .get();
    }

    /** The words of a command that have not been used yet. */
    private static final class Options {
        final List<String> words;

        Options(List<String> all) {
            words = new ArrayList<>(all);
        }

        boolean takeWord(String word) {
            return words.remove(word);
        }

        String take(String option) {
            List<String> values = takeAll(option);
            assertThat(values).as(option).hasSize(1);
            return values.get(0);
        }

        List<String> takeList(String option) {
            return takeAll(option).stream()
                    .flatMap(list -> List.of(list.split(",", -1)).stream())
                    .toList();
        }

        List<String> takeAll(String option) {
            List<String> values = new ArrayList<>();
            for (int at = words.indexOf(option); at >= 0; at = words.indexOf(option)) {
                words.remove(at);
                values.add(words.remove(at));
            }
            return values;
        }
    }
}
