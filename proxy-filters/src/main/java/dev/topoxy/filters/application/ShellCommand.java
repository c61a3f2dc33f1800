package dev.topoxy.filters.application;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes commands that an operator can paste into a POSIX shell. */
final class ShellCommand {

    /** Stands for the address of the brokers, which depends on where the command runs. The shell expands it. */
    static final String BROKERS = "\"$BOOTSTRAP_SERVERS\"";

    /** Stands for a principal that only the brokers know, such as {@code User:alice}. The shell expands it. */
    static final String PRINCIPAL = "\"$PRINCIPAL\"";

    private static final Pattern PLAIN = Pattern.compile("[\\w.,:/@-][\\w.,:/@=-]*");

    /** Characters that a terminal would interpret or hide, even between quotes. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private ShellCommand() {}

    /** Returns a command in which each word is one argument. */
    static String of(String... words) {
        return Arrays.stream(words).map(ShellCommand::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String word) {
        if (word.equals(BROKERS)
                || word.equals(PRINCIPAL)
                || PLAIN.matcher(word).matches()) {
            return word;
        }
        return "'" + INVISIBLE.matcher(word).replaceAll("?").replace("'", "'\\''") + "'";
    }
}
