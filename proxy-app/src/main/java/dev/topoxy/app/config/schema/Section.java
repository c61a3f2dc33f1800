package dev.topoxy.app.config.schema;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The schema of one section of the configuration file: its settings and its nested sections. Parsing, error messages
 * and the reference documentation are all based on this schema.
 *
 * @param path the path, such as {@code clusters[].brokers}. Empty for the top level
 * @param help the description in the reference documentation
 * @param keys the settings in this section
 * @param sections the sections in this section
 * @param inlineMap the map, if any, whose entries may also be written directly in this section
 */
public record Section(
        String path, String help, List<ConfigKey<?>> keys, List<Section> sections, Optional<InlineMap> inlineMap) {

    /** A setting that is a map, and the names of its entries that may be written without it. */
    public record InlineMap(ConfigKey<?> key, Predicate<String> accepts) {}

    public Section(String path, String help, List<ConfigKey<?>> keys, List<Section> sections) {
        this(path, help, keys, sections, Optional.empty());
    }

    /** Returns this section and all sections below it, in the order of the reference documentation. */
    public Stream<Section> all() {
        return Stream.concat(Stream.of(this), sections.stream().flatMap(Section::all));
    }

    /** Returns the name that a section below this one has in the file. */
    public String nameOf(Section section) {
        return section.path.substring(path.isEmpty() ? 0 : path.length() + 1).replace("[]", "");
    }

    /** Returns all names that this section accepts. Aliases come last. */
    public List<String> names() {
        return Stream.of(
                        keys.stream().map(ConfigKey::name),
                        sections.stream().map(this::nameOf),
                        keys.stream().flatMap(key -> key.aliases().stream()))
                .flatMap(names -> names)
                .toList();
    }
}
