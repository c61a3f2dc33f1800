package dev.topoxy.monitor.judge.diagnosis;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A name that appears in the texts of a problem and may belong to another application, such as a transactional id. The
 * name is hidden from users who may not see that other application.
 *
 * @param name the name, exactly as it appears in the texts
 * @param owner the application that the name belongs to. If the owner is unknown, only users who may see all
 *     applications see the name.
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

    /**
     * Returns whether a shell command may contain the name. A name with special characters always counts as contained,
     * because quoting changes how it is written.
     */
    public boolean mayBeIn(String command) {
        return command.contains(name) || !CommandTemplate.quote(name).contains(name);
    }
}
