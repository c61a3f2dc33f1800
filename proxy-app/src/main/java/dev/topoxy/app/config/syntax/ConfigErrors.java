package dev.topoxy.app.config.syntax;

import dev.topoxy.core.log.LogText;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the errors and warnings that are found while the configuration is read, with their positions, so that the
 * user sees all of them at once.
 */
public final class ConfigErrors {

    private static final Comparator<Message> BY_POSITION = Comparator.comparingInt(
                    (Message message) -> message.origin.line())
            .thenComparingInt(message -> message.origin.column());

    /** Messages are kept in sets, because a setting that is read twice would report its error twice. */
    private final Set<Message> errors = new LinkedHashSet<>();

    private final Set<Message> warnings = new LinkedHashSet<>();

    private record Message(Origin origin, String path, String text) {
        @Override
        public String toString() {
            // The name of an option already identifies the setting.
            return origin + ": " + (path.isEmpty() || !origin.hasPosition() ? "" : path + ": ") + text;
        }
    }

    /**
     * Adds an error.
     *
     * @param path the setting, such as {@code clusters[0].listen}. Empty for the whole file
     * @param message the invalid value, what is wrong with it, and how to fix it
     */
    public void add(Origin origin, String path, String message) {
        errors.add(new Message(origin, path, message));
    }

    /** Adds a warning, which does not prevent the start. */
    public void warn(Origin origin, String path, String message) {
        warnings.add(new Message(origin, path, message));
    }

    public boolean isEmpty() {
        return errors.isEmpty();
    }

    public List<String> warnings() {
        return lines(warnings);
    }

    /** Returns one line per error, in the order of the file. */
    public List<String> errors() {
        return lines(errors);
    }

    /** Adds an error after which the rest of the file cannot be read. Returns the exception to throw. */
    ConfigSyntaxException fatal(Origin origin, String message) {
        add(origin, "", message);
        return new ConfigSyntaxException();
    }

    /** Returns one line per message, in the order of the file. */
    private static List<String> lines(Collection<Message> messages) {
        return messages.stream()
                .sorted(BY_POSITION)
                .map(message -> LogText.escape(message.toString()))
                .toList();
    }
}
