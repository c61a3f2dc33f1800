package dev.topoxy.app.config.schema;

import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Describes the allowed values of a setting and converts them to Java values. */
public interface ValueType<T> {

    /** Returns the allowed values in words, such as {@code host:port}. */
    String description();

    /** Converts a node. Returns empty and adds an error if the value is invalid. */
    Optional<T> read(ConfigNode value, String path, ConfigErrors errors);

    /**
     * A single value.
     *
     * @param parser converts the text, or throws an IllegalArgumentException with a message for the user
     */
    record Single<T>(String description, Function<String, T> parser) implements ValueType<T> {

        @Override
        public Optional<T> read(ConfigNode value, String path, ConfigErrors errors) {
            if (value instanceof ConfigNode.Scalar scalar) {
                try {
                    return Optional.of(parser.apply(scalar.text().strip()));
                } catch (IllegalArgumentException e) {
                    errors.add(value.origin(), path, String.valueOf(e.getMessage()));
                }
            } else if (value instanceof ConfigNode.Empty) {
                errors.add(value.origin(), path, "has no value: specify " + description + ", or remove the setting");
            } else if (!(value instanceof ConfigNode.Faulty)) {
                errors.add(value.origin(), path, "is " + value.form() + ": specify " + description);
            }
            return Optional.empty();
        }
    }

    /** A YAML list, or a comma-separated string. */
    record ListOf<T>(Single<T> element) implements ValueType<List<T>> {

        @Override
        public String description() {
            return element.description() + ", or several, as a list or separated by commas";
        }

        @Override
        public Optional<List<T>> read(ConfigNode value, String path, ConfigErrors errors) {
            List<? extends ConfigNode> parts = List.of(value);
            if (value instanceof ConfigNode.Sequence sequence) {
                parts = sequence.items();
                if (parts.isEmpty()) {
                    errors.add(
                            value.origin(),
                            path,
                            "is an empty list: specify " + element.description() + ", or remove the setting");
                }
            } else if (value instanceof ConfigNode.Scalar scalar) {
                parts = scalar.parts().toList();
            }
            List<T> values = parts.stream()
                    .flatMap(part -> element.read(part, path, errors).stream())
                    .toList();
            return values.isEmpty() ? Optional.empty() : Optional.of(values);
        }
    }

    /**
     * A map of names to values.
     *
     * @param values the allowed values in words
     */
    record MapOf<T>(String values, Single<T> element) implements ValueType<Map<String, T>> {

        @Override
        public String description() {
            return "a map of names to " + values;
        }

        @Override
        public Optional<Map<String, T>> read(ConfigNode value, String path, ConfigErrors errors) {
            if (value instanceof ConfigNode.Scalar || value instanceof ConfigNode.Sequence) {
                errors.add(value.origin(), path, "is " + value.form() + ": specify a map such as {key: value}");
            }
            if (value instanceof ConfigNode.Empty) {
                return Optional.of(Map.of());
            }
            if (!(value instanceof ConfigNode.Mapping mapping)) {
                return Optional.empty();
            }
            Map<String, T> values = new LinkedHashMap<>();
            mapping.entries()
                    .forEach((key, entry) -> element.read(entry.value(), path + "." + key, errors)
                            .ifPresent(one -> values.put(key, one)));
            return Optional.of(values);
        }
    }
}
