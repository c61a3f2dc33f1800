package dev.topoxy.monitor.judge.diagnosis;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A name in the texts of a problem that may belong to another application, such as a transactional id. It is hidden
 * from users who may not see that application.
 *
 * @param name exactly as the texts contain it
 * @param owner that application; if it is unknown, only readers who may see all applications see the name
 */
public record MentionedName(String name, Optional<String> owner) {

    private static final String HIDDEN = "(hidden)";

    /** Replaces names in a text, except where they are a part of a longer word. */
    public static String hide(List<MentionedName> mentions, String text) {
        String names = mentions.stream()
                .map(MentionedName::name)
                .filter(name -> !name.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(Pattern::quote)
                .collect(Collectors.joining("|"));
        return names.isEmpty() ? text : text.replaceAll("(?<!\\p{Alnum})(?:" + names + ")(?!\\p{Alnum})", HIDDEN);
    }

    /** Returns whether a shell command may contain the name. Quoting changes names with special characters. */
    public boolean mayBeIn(String command) {
        return command.contains(name) || !CommandTemplate.quote(name).contains(name);
    }
}
