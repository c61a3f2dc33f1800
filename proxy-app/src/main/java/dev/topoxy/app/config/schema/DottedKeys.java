package dev.topoxy.app.config.schema;

import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.ConfigNode.Entry;
import dev.topoxy.app.config.syntax.ConfigNode.Mapping;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Expands a dotted key of the configuration file, such as {@code telemetry.enabled}, into a section and a key inside
 * it. The names of settings contain dots too, so only the schema tells at which dot to split.
 */
final class DottedKeys {

    /** A dotted key, split into the name of a section or map ({@code parent}) and the key inside it ({@code rest}). */
    private record Split(String parent, String rest) {}

    private DottedKeys() {}

    /**
     * Returns the entries of a section, with each dotted key moved into the section or map that it starts with. For
     * example, {@code telemetry.enabled} becomes the key {@code enabled} in {@code telemetry}.
     *
     * @param prefix the path of the section and a dot, for messages
     */
    static Map<String, Entry> nest(Map<String, Entry> written, Section section, String prefix, ConfigErrors errors) {
        Map<String, Entry> nested = new LinkedHashMap<>(written);
        written.forEach((name, entry) -> split(name, section).ifPresent(split -> {
            nested.remove(name);
            Entry parent = nested.getOrDefault(split.parent, new Entry(entry.key(), new ConfigNode.Empty(entry.key())));
            Map<String, Entry> children =
                    new LinkedHashMap<>(parent.value() instanceof Mapping mapping ? mapping.entries() : Map.of());
            boolean takesChildren = parent.value() instanceof Mapping || parent.value() instanceof ConfigNode.Empty;
            Entry first = takesChildren ? children.putIfAbsent(split.rest, entry) : parent;
            if (first == null) {
                nested.put(
                        split.parent,
                        new Entry(parent.key(), new Mapping(parent.value().origin(), children)));
            } else {
                errors.add(entry.key(), prefix + name, "is already set at " + first.key() + ": remove one");
            }
        }));
        return nested;
    }

    /** Returns whether a name or a path leads to a setting of the section. */
    static boolean isSetting(String name, Section section) {
        return section.names().contains(name)
                || split(name, section)
                        // Do not suggest upstream for an ssl.* key, although it accepts any such key. The TLS sections
                        // are better suggestions, and only match keys that exist.
                        .filter(split -> !name.startsWith("ssl."))
                        .filter(split -> section.sections().stream()
                                .filter(inner -> section.nameOf(inner).equals(split.parent))
                                .allMatch(inner -> isSetting(split.rest, inner)))
                        .isPresent();
    }

    private static Optional<Split> split(String name, Section section) {
        if (section.names().contains(name)) {
            return Optional.empty();
        }
        Optional<Section.InlineMap> inline =
                section.inlineMap().filter(map -> map.accepts().test(name));
        if (inline.isPresent()) {
            return Optional.of(new Split(inline.get().key().name(), name));
        }
        Stream<String> sections = section.sections().stream()
                .filter(inner -> !inner.path().endsWith("[]"))
                .map(section::nameOf);
        Stream<String> maps = section.keys().stream()
                .filter(key -> key.type() instanceof ValueType.MapOf)
                .map(ConfigKey::name);
        return Stream.concat(sections, maps)
                .filter(parent -> name.startsWith(parent + "."))
                .findFirst()
                .map(parent -> new Split(parent, name.substring(parent.length() + 1)));
    }
}
