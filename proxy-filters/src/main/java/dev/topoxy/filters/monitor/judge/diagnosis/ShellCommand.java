package dev.topoxy.filters.monitor.judge.diagnosis;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * All commands that an operator is offered to paste into a POSIX shell. Their values come from clients, other proxies
 * and stores, so each is checked and quoted. Stored timelines contain these forms: do not change one, add another.
 */
public enum ShellCommand {
    DESCRIBE_TOPIC("kafka-topics.sh", "--describe --topic {topic}"),
    DESCRIBE_PRODUCERS("kafka-transactions.sh", "describe-producers --topic {topic} --partition {number}"),
    SHOW_RECORDS(
            "kafka-console-consumer.sh",
            "--topic {topic} --partition {number} --offset {number} --max-messages {number}"
                    + " --property print.offset=true --property print.key=true"),
    SHOW_TIMESTAMPS(
            "kafka-console-consumer.sh",
            "--topic {topic} --partition {number} --offset {number} --max-messages {number}"
                    + " --property print.timestamp=true --property print.offset=true --property print.value=false"),
    ALLOW_TOPIC("kafka-acls.sh", "--add --allow-principal {principal} --operation {operation} --topic {topic}"),
    ALLOW_GROUP("kafka-acls.sh", "--add --allow-principal {principal} --operation Read --group {name}"),
    ALLOW_INTERNAL_TOPICS(
            "kafka-acls.sh",
            "--add --allow-principal {principal} --operation Create --topic {name} --resource-pattern-type prefixed"),
    ALLOW_TRANSACTIONS(
            "kafka-acls.sh",
            "--add --allow-principal {principal} --operation Write --transactional-id {name}"
                    + " --resource-pattern-type prefixed"),
    CONFIGURE_TOPIC("kafka-configs.sh", "--alter --entity-type topics --entity-name {topic} --add-config {settings}"),
    SHOW_OFFSETS("kafka-consumer-groups.sh", "--describe --group {name}"),
    SHOW_STREAMS_OFFSETS("kafka-streams-groups.sh", "--describe --offsets --group {name}");

    /** These can destroy records. No stored problem has them, so a timeline that does is forged. */
    private static final Set<ShellCommand> NEVER_STORED = Set.of(CONFIGURE_TOPIC);

    /** Stands for a principal that only the brokers know, such as {@code User:alice}. The shell expands it. */
    public static final String PRINCIPAL = "\"$PRINCIPAL\"";

    /** The values that each placeholder accepts. None accepts {@code *}, which stands for everything in an ACL. */
    private static final Map<String, Pattern> PLACEHOLDERS = Map.of(
            "{topic}", Pattern.compile("[\\w.-]{1,249}"),
            "{settings}", Pattern.compile("[a-z.]+=[\\w-]+(?:,[a-z.]+=[\\w-]+){0,9}"),
            "{number}", Pattern.compile("\\d{1,19}"),
            "{operation}", Pattern.compile("Read|Write|Create|Delete|Describe"),
            "{principal}", Pattern.compile("User:(?!\\s*\\*\\s*$).*", Pattern.DOTALL),
            "{name}", Pattern.compile("(?!\\s*\\*\\s*$).+", Pattern.DOTALL));

    /** The page shows this much of a command, and nobody should copy more than they see. */
    private static final int MAX_CHARS = 2_000;

    private static final Pattern PLAIN = Pattern.compile("[\\w.,:/@-][\\w.,:/@=-]*");

    /** Characters that a terminal would interpret or hide, even between quotes. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    /** One word of a command, with its quotes. */
    private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\\\\'|[^ '])++");

    private final String form;

    ShellCommand(String program, String arguments) {
        // The address of the brokers depends on where the command runs. The shell expands it.
        form = program + " --bootstrap-server \"$BOOTSTRAP_SERVERS\" " + arguments;
    }

    /** Returns the command with one value for each placeholder, or empty if a value is not acceptable there. */
    public Optional<String> with(Object... values) {
        Iterator<Object> remaining = List.of(values).iterator();
        List<String> words = new ArrayList<>();
        for (String word : words(form)) {
            Pattern accepted = PLACEHOLDERS.get(word);
            if (accepted == null) {
                words.add(word);
                continue;
            }
            String value = remaining.next().toString();
            if (word.equals("{principal}") && value.equals(PRINCIPAL)) {
                words.add(value);
            } else if (accepted.matcher(value).matches()) {
                words.add(quote(value));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(String.join(" ", words)).filter(command -> command.length() <= MAX_CHARS);
    }

    /** Builds a command again from the values in a text that anyone may have written. Empty if that gives another text. */
    public static Optional<String> rebuild(String text) {
        if (text.length() > MAX_CHARS) {
            return Optional.empty();
        }
        List<String> words = words(text);
        return Arrays.stream(values())
                .filter(command -> !NEVER_STORED.contains(command))
                .flatMap(command -> command.withValuesIn(words).stream())
                .filter(text::equals)
                .findFirst();
    }

    private Optional<String> withValuesIn(List<String> words) {
        List<String> expected = words(form);
        if (words.size() != expected.size()) {
            return Optional.empty();
        }
        return with(IntStream.range(0, words.size())
                .filter(i -> PLACEHOLDERS.containsKey(expected.get(i)))
                .mapToObj(i -> unquote(words.get(i)))
                .toArray());
    }

    private static List<String> words(String command) {
        return WORD.matcher(command).results().map(MatchResult::group).toList();
    }

    /** Returns a value as one argument. */
    static String quote(String value) {
        return PLAIN.matcher(value).matches()
                ? value
                : "'" + INVISIBLE.matcher(value).replaceAll("?").replace("'", "'\\''") + "'";
    }

    private static String unquote(String word) {
        return word.startsWith("'") ? word.substring(1, word.length() - 1).replace("'\\''", "'") : word;
    }
}
