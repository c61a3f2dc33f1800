package dev.topoxy.monitor.judge.diagnosis;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All commands about applications that Topoxy offers an operator to paste into a POSIX shell. Every command must be safe:
 * it only reads, extends the retention or the size limit of a topic, or grants a permission that an application's user needs. A fix that
 * deletes data, shortens retention, compacts, resets offsets or can make writes fail belongs in the manual instead.
 *
 * <p>Each constant needs a case in {@code PastedCommandsIT}, which does not compile otherwise. Before you change a
 * command, add its old template to {@link #RETIRED}. Stored timelines contain commands, and a stored command is dropped
 * if it matches no template.
 */
public enum ShellCommand {
    DESCRIBE_TOPIC("kafka-topics.sh", "--describe --topic {topic}"),
    SHOW_END_OFFSETS("kafka-get-offsets.sh", "--topic {topic}"),
    DESCRIBE_PRODUCERS("kafka-transactions.sh", "describe-producers --topic {topic} --partition {number}"),
    FIND_HANGING_COMMITS("kafka-transactions.sh", "find-hanging --topic __consumer_offsets"),
    // Without a timeout, the consumer waits for ever if some of the offsets hold transaction markers.
    SHOW_RECORDS(
            "kafka-console-consumer.sh",
            "--topic {topic} --partition {number} --offset {number} --max-messages {number} --timeout-ms 15000"
                    + " --formatter-property print.offset=true --formatter-property print.key=true"),
    SHOW_TIMESTAMPS(
            "kafka-console-consumer.sh",
            "--topic {topic} --partition {number} --offset {number} --max-messages {number} --timeout-ms 15000"
                    + " --formatter-property print.timestamp=true --formatter-property print.offset=true"
                    + " --formatter-property print.value=false"),
    SHOW_OFFSETS("kafka-consumer-groups.sh", "--describe --group {name}"),
    // With --describe, this tool only prints the offsets of running members.
    SHOW_STREAMS_OFFSETS(
            "kafka-streams-groups.sh",
            "--dry-run --reset-offsets --to-current --all-input-topics --export --group {name}"),

    KEEP_MORE("kafka-configs.sh", "--alter --entity-type topics --entity-name {topic} --add-config {retention}"),

    /** Only for a topic with a lower limit than Kafka's default. */
    ACCEPT_USUAL_RECORDS(
            "kafka-configs.sh",
            "--alter --entity-type topics --entity-name {topic} --add-config max.message.bytes=1048588"),
    ALLOW_TOPIC("kafka-acls.sh", "--add --allow-principal {principal} --operation {operation}... --topic {topic}..."),
    ALLOW_GROUP("kafka-acls.sh", "--add --allow-principal {principal} --operation Read --group {name}"),
    // Never grant Delete on a prefix, because the topics of other applications may have the same prefix.
    ALLOW_INTERNAL_TOPICS(
            "kafka-acls.sh",
            "--add --allow-principal {principal} --operation Create --operation Read --operation Write"
                    + " --topic {prefix} --resource-pattern-type prefixed"),
    ALLOW_TRANSACTIONS(
            "kafka-acls.sh",
            "--add --allow-principal {principal} --operation Write --transactional-id {name}"
                    + " --resource-pattern-type prefixed");

    /** Stands for a principal that only the brokers know, such as {@code User:alice}. The shell expands it. */
    public static final String PRINCIPAL = "\"$PRINCIPAL\"";

    // The address and the login are shell variables, because they depend on who runs the command, and where.
    public static final String SERVERS = "\"$BOOTSTRAP_SERVERS\"";
    public static final String CONFIG = "\"${COMMAND_CONFIG:-/dev/null}\"";

    private static final String SEPARATOR = ";";

    /**
     * The start of a shell condition that skips the ACLs that could lock out other users. With
     * {@code allow.everyone.if.no.acl.found=true}, the first ACL on a resource locks all other users out of that
     * resource. Brokers list that setting if it is set, but hide its value. So a listed setting counts as true unless
     * the operator overrides that.
     */
    private static final String IF_CLOSED = "case ${ALLOW_EVERYONE:-$(kafka-configs.sh --bootstrap-server " + SERVERS
            + " --command-config " + CONFIG + " --describe --all --entity-type brokers || echo true)} in"
            + " true|*allow.everyone*) echo 'Skipped ACLs that could lock others out.' ;; *) ";

    private static final String END_IF = " ;; esac";

    /** The web page shows at most this many characters of a command, and nobody should copy more than they can see. */
    private static final int MAX_CHARS = 2_000;

    /** The templates of earlier releases, whose commands may still be in stored data. */
    private static final List<CommandTemplate> RETIRED = """
            kafka-topics.sh %s --describe --topic {topic}
            kafka-transactions.sh %s describe-producers --topic {topic} --partition {number}
            kafka-console-consumer.sh %s --topic {topic} --partition {number} --offset {number} \
            --max-messages {number} --property print.offset=true --property print.key=true
            kafka-console-consumer.sh %s --topic {topic} --partition {number} --offset {number} \
            --max-messages {number} --property print.timestamp=true --property print.offset=true \
            --property print.value=false
            kafka-acls.sh %s --add --allow-principal {principal} --operation {operation}... --topic {topic}
            kafka-acls.sh %s --add --allow-principal {principal} --operation Read --group {name}
            kafka-acls.sh %s --add --allow-principal {principal} --operation Create --topic {name} \
            --resource-pattern-type prefixed
            kafka-acls.sh %s --add --allow-principal {principal} --operation Write --transactional-id {name} \
            --resource-pattern-type prefixed
            """.lines()
            .map(line -> new CommandTemplate(line.formatted("--bootstrap-server " + SERVERS)))
            .toList();

    @SuppressWarnings("ImmutableEnumChecker") // Its list of words cannot be changed.
    private final CommandTemplate form;

    ShellCommand(String program, String arguments) {
        form = template(program, arguments);
    }

    /** Returns the template of a call to one of Kafka's tools, with the options that connect it to the brokers. */
    public static CommandTemplate template(String program, String arguments) {
        return new CommandTemplate(
                program + " --bootstrap-server " + SERVERS + " --command-config " + CONFIG + " " + arguments);
    }

    /** Returns the command with one value for each placeholder, or empty if a value is not acceptable there. */
    public Optional<String> with(Object... values) {
        return form.with(List.of(values)).filter(command -> command.length() <= MAX_CHARS);
    }

    /** Returns one line that runs the commands in turn. Commands that would make the line too long are left out. */
    static Optional<String> sequence(Stream<Optional<String>> commands) {
        return sequence(commands, MAX_CHARS);
    }

    private static Optional<String> sequence(Stream<Optional<String>> commands, int maxChars) {
        return commands.flatMap(Optional::stream)
                .filter(command -> command.length() <= maxChars)
                .reduce((line, next) -> {
                    String longer = String.join(" ", line, SEPARATOR, next);
                    return longer.length() <= maxChars ? longer : line;
                });
    }

    /**
     * Returns one line that grants permissions without locking out any other user.
     *
     * @param denied the commands for resources to which the brokers have denied access. These resources are not open to
     *     everyone, so a new ACL cannot lock anyone out.
     * @param foreseen the commands for other resources. They only run on a cluster that denies access to resources
     *     without an ACL.
     */
    static Optional<String> granting(Stream<Optional<String>> denied, Stream<Optional<String>> foreseen) {
        Optional<String> certain = sequence(denied);
        String before = certain.map(line -> line + " " + SEPARATOR + " ").orElse("");
        int room = MAX_CHARS - before.length() - IF_CLOSED.length() - END_IF.length();
        return sequence(foreseen, room)
                .map(line -> before + IF_CLOSED + line + END_IF)
                .or(() -> certain);
    }

    /**
     * Returns a command line in which the shell variables are replaced by the given bootstrap servers and client
     * settings file.
     */
    public static String connecting(String line, String servers, Optional<String> commandConfig) {
        Map<String, String> values = Map.of(
                SERVERS,
                CommandTemplate.quote(servers),
                CONFIG,
                commandConfig.map(CommandTemplate::quote).orElse(CONFIG));
        return CommandTemplate.words(line).stream()
                .map(word -> values.getOrDefault(word, word))
                .collect(Collectors.joining(" "));
    }

    /** Returns as many whole commands from the start of a line as fit into a length, or empty if none does. */
    public static Optional<String> shortened(String line, int maxChars) {
        if (line.length() <= maxChars) {
            return Optional.of(line);
        }
        String gap = " " + SEPARATOR + " ";
        return IntStream.iterate(line.lastIndexOf(gap, maxChars), end -> end > 0, end -> line.lastIndexOf(gap, end - 1))
                .mapToObj(end -> rebuild(line.substring(0, end)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /**
     * Validates a command line that anyone may have written. Returns the line if Topoxy's templates produce exactly the
     * same text from the values in it, and otherwise empty.
     */
    public static Optional<String> rebuild(String text) {
        if (text.length() > MAX_CHARS) {
            return Optional.empty();
        }
        List<String> words = CommandTemplate.words(text);
        return String.join(" ", words).equals(text) && areCommands(withoutCondition(words))
                ? Optional.of(text)
                : Optional.empty();
    }

    /** Removes the words that {@link #granting} puts around the last commands of a line. */
    private static List<String> withoutCondition(List<String> words) {
        List<String> start = CommandTemplate.words(IF_CLOSED);
        List<String> end = CommandTemplate.words(END_IF);
        int from = Collections.indexOfSubList(words, start);
        int to = words.size() - end.size();
        boolean startsCommand = from == 0 || (from > 0 && words.get(from - 1).equals(SEPARATOR));
        if (!startsCommand
                || to < from + start.size()
                || !words.subList(to, words.size()).equals(end)) {
            return words;
        }
        return Stream.concat(words.subList(0, from).stream(), words.subList(from + start.size(), to).stream())
                .toList();
    }

    private static boolean areCommands(List<String> words) {
        int end = words.indexOf(SEPARATOR);
        if (end >= 0) {
            return areCommands(words.subList(0, end)) && areCommands(words.subList(end + 1, words.size()));
        }
        return Stream.concat(Stream.of(values()).map(each -> each.form), RETIRED.stream())
                .anyMatch(form -> form.matches(words));
    }
}
