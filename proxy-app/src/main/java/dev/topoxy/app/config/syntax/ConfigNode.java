package dev.topoxy.app.config.syntax;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A value, list or map of the configuration, before it is validated. Both YAML files and command-line options are read
 * into a tree of these nodes.
 */
public sealed interface ConfigNode {

    Origin origin();

    /** A missing value, such as {@code key:} or {@code key: ~}. */
    record Empty(Origin origin) implements ConfigNode {}

    /** A single value, after the substitution of environment variables. */
    record Scalar(Origin origin, String text) implements ConfigNode {

        /** Splits the value at commas. */
        public Stream<Scalar> parts() {
            return Arrays.stream(text.split(",", -1)).map(part -> new Scalar(origin, part));
        }
    }

    /** A value whose error has already been reported. */
    record Faulty(Origin origin) implements ConfigNode {}

    record Sequence(Origin origin, List<ConfigNode> items) implements ConfigNode {}

    /** A map, with its entries in the order of the file. */
    record Mapping(Origin origin, Map<String, Entry> entries) implements ConfigNode {}

    /** A value and the position of its key. */
    record Entry(Origin key, ConfigNode value) {}

    /** Returns "a single value", "a list" or "a map", for error messages. */
    default String form() {
        if (this instanceof Scalar) {
            return "a single value";
        }
        return this instanceof Sequence ? "a list" : "a map";
    }
}
