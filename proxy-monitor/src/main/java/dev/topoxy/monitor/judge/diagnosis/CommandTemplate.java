package dev.topoxy.monitor.judge.diagnosis;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The template of a shell command that Topoxy suggests to an operator, with placeholders such as a topic name. The
 * values for the placeholders come from clients, other proxies and stored data, so each value is validated and quoted.
 */
public record CommandTemplate(List<String> template) {

    private static final Predicate<Object> TOPIC = matching("[\\w.-]{1,249}");
    private static final Predicate<Object> OPERATION = matching("Read|Write|Create|Delete|Describe");

    /** The values that each placeholder accepts. None accepts {@code *}, which stands for everything in an ACL. */
    private static final Map<String, Predicate<Object>> PLACEHOLDERS = Map.of(
            "{topic}",
            TOPIC,
            "{topic}...",
            TOPIC,
            "{prefix}",
            matching("[\\w.-]{1,248}-"),
            "{operation}...",
            OPERATION,
            "{setting}...",
            matching("[a-z.]+=[\\w-]+"),
            "{number}",
            matching("\\d{1,19}"),
            "{principal}",
            matching("User:(?!\\s*\\*\\s*$).*"),
            "{name}",
            matching("(?!\\s*\\*\\s*$).+"),
            // A stored command does not show the topic's current retention. So a plain string may only remove limits,
            // which can never shorten the retention.
            "{retention}",
            matching("retention\\.(ms|bytes|ms=-1,retention\\.bytes)=-1").or(LongerRetention.class::isInstance));

    private static final Pattern PLAIN = Pattern.compile("[\\w.,:/@-][\\w.,:/@=-]*");

    /** Characters that a terminal would interpret or hide, even between quotes. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    /** One word of a command, with its quotes. */
    private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\\\\'|[^ '])++");

    public CommandTemplate(String template) {
        this(words(template));
    }

    private static Predicate<Object> matching(String regex) {
        Pattern pattern = Pattern.compile(regex, Pattern.DOTALL);
        return value -> pattern.matcher(value.toString()).matches();
    }

    /**
     * Returns the command with one value for each placeholder, or empty if a value is not acceptable there. A
     * placeholder that ends in dots also takes a collection, and repeats the preceding option for each element.
     */
    public Optional<String> with(List<?> values) {
        Iterator<?> remaining = values.iterator();
        List<String> words = new ArrayList<>();
        for (String word : template) {
            Predicate<Object> accepted = PLACEHOLDERS.get(word);
            if (accepted == null) {
                words.add(word);
                continue;
            }
            Object value = remaining.next();
            Collection<?> all = repeats(word) && value instanceof Collection<?> several ? several : List.of(value);
            String option = words.get(words.size() - 1);
            // Without an option before it, a value that starts with a dash would be read as an option itself.
            if (!option.startsWith("-") && value.toString().startsWith("-")) {
                return Optional.empty();
            } else if (word.equals("{principal}") && value.equals(ShellCommand.PRINCIPAL)) {
                words.add(ShellCommand.PRINCIPAL);
            } else if (!all.isEmpty() && all.stream().allMatch(accepted)) {
                words.add(all.stream()
                        .map(each -> quote(each.toString()))
                        .collect(Collectors.joining(" " + option + " ")));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(String.join(" ", words));
    }

    /**
     * Returns whether a command fits this template. The values are extracted from the words and filled into the
     * template, which must produce the same words again.
     */
    boolean matches(List<String> words) {
        if (words.isEmpty() || !template.get(0).equals(words.get(0))) {
            return false;
        }
        List<Object> values = new ArrayList<>();
        int next = 0;
        for (String expected : template) {
            if (next == words.size()) {
                return false;
            } else if (repeats(expected)) {
                List<String> several = new ArrayList<>(List.of(unquote(words.get(next))));
                while (next + 2 < words.size() && words.get(next + 1).equals(words.get(next - 1))) {
                    next += 2;
                    several.add(unquote(words.get(next)));
                }
                values.add(several);
            } else if (PLACEHOLDERS.containsKey(expected)) {
                values.add(unquote(words.get(next)));
            }
            next++;
        }
        return with(values).equals(Optional.of(String.join(" ", words)));
    }

    private static boolean repeats(String placeholder) {
        return placeholder.endsWith("...");
    }

    static List<String> words(String command) {
        return WORD.matcher(command).results().map(MatchResult::group).toList();
    }

    /** Quotes a value, if necessary, so that the shell reads it as one argument. */
    public static String quote(String value) {
        return PLAIN.matcher(value).matches()
                ? value
                : "'" + INVISIBLE.matcher(value).replaceAll("?").replace("'", "'\\''") + "'";
    }

    private static String unquote(String word) {
        return word.startsWith("'") ? word.substring(1, word.length() - 1).replace("'\\''", "'") : word;
    }
}
