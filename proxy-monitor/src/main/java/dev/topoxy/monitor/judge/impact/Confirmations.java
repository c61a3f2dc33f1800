package dev.topoxy.monitor.judge.impact;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The conditions that a user has confirmed, by the name of the application or topic. */
public record Confirmations(Map<String, Set<Condition.Name>> byApplication) {

    public static final Confirmations NONE = new Confirmations(Map.of());

    /** The end of one item. The id of a group may contain colons and commas itself. */
    private static final Pattern CONDITION = Pattern.compile(":(" + words("|") + ")(?:,|\\z)");

    /**
     * Parses text such as {@code orders:earliest,billing:stateless}.
     *
     * @throws IllegalArgumentException with a clause that says what is expected
     */
    public static Confirmations parse(String text) {
        Map<String, Set<Condition.Name>> confirmed = new HashMap<>();
        Matcher end = CONDITION.matcher(text);
        for (int start = 0; start < text.length(); start = end.end()) {
            if (!end.find(start + 1)) {
                throw new IllegalArgumentException(
                        "use NAME:CONDITION, where NAME is an application or the topic, with commas between several. The conditions are "
                                + words(", "));
            }
            confirmed
                    .computeIfAbsent(text.substring(start, end.start()), first -> EnumSet.noneOf(Condition.Name.class))
                    .add(Condition.Name.valueOf(end.group(1).toUpperCase(Locale.ROOT)));
        }
        return new Confirmations(confirmed);
    }

    private static String words(String separator) {
        return Stream.of(Condition.Name.values()).map(Condition.Name::word).collect(Collectors.joining(separator));
    }

    public Set<Condition.Name> of(String application) {
        return byApplication.getOrDefault(application, Set.of());
    }
}
