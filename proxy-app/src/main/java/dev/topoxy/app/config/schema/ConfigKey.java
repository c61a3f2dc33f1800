package dev.topoxy.app.config.schema;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The definition of one setting in the configuration file: its name, type, default and documentation.
 *
 * @param defaultValue the default as text. Empty if there is none or if it depends on other settings
 * @param defaultNote the default as the reference documentation shows it
 * @param help the description in the reference documentation
 * @param aliases other names that are accepted
 */
public record ConfigKey<T>(
        String name,
        ValueType<T> type,
        boolean required,
        Optional<String> defaultValue,
        String defaultNote,
        List<String> aliases,
        String help) {

    public static <T> ConfigKey<T> required(String name, ValueType<T> type, String help) {
        return new ConfigKey<>(name, type, true, Optional.empty(), "required", List.of(), help);
    }

    public static <T> ConfigKey<T> optional(String name, ValueType<T> type, String defaultNote, String help) {
        return new ConfigKey<>(name, type, false, Optional.empty(), defaultNote, List.of(), help);
    }

    public static <T> ConfigKey<T> of(String name, ValueType<T> type, String defaultValue, String help) {
        return new ConfigKey<>(name, type, false, Optional.of(defaultValue), "`" + defaultValue + "`", List.of(), help);
    }

    public ConfigKey<T> withAlias(String alias) {
        return new ConfigKey<>(name, type, required, defaultValue, defaultNote, List.of(alias), help);
    }

    /** Returns the name and the aliases. */
    List<String> names() {
        return Stream.concat(Stream.of(name), aliases.stream()).toList();
    }
}
