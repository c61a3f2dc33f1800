package dev.topoxy.app.config.schema;

import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.Origin;
import dev.topoxy.core.tls.Secret;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the values of one section of the configuration file according to its schema, and reports errors with their line
 * and column.
 */
public final class SectionReader {

    /** A check that throws an exception with a message for the user. */
    public interface FileCheck {
        void run() throws IOException, PluginLoadException;
    }

    /** The state that the readers of all sections of a configuration share. */
    private record Context(Section root, Path home, boolean checksFiles, ConfigErrors errors) {}

    private final Section section;
    private final String path;
    private final Context context;
    private final Origin origin;
    private final boolean isMap;
    private final Map<String, ConfigNode.Entry> entries;

    /**
     * Creates a reader, and reports unknown and missing settings. If the node is not a map, reports an error and treats
     * the section as empty.
     */
    private SectionReader(Section section, String path, ConfigNode node, Context context) {
        this.section = section;
        this.path = path;
        this.context = context;
        origin = node.origin();
        entries = node instanceof ConfigNode.Mapping mapping
                ? DottedKeys.nest(mapping.entries(), section, path(""), context.errors)
                : Map.of();
        isMap = !(node instanceof ConfigNode.Scalar || node instanceof ConfigNode.Sequence);
        List<String> names = section.names();
        if (!isMap) {
            error("is " + node.form() + ": specify a map of " + String.join(", ", names));
            return;
        }
        entries.forEach((name, entry) -> {
            // As in Docker Compose, top-level keys like x-defaults are allowed, as a place for YAML anchors.
            if (!names.contains(name) && !(path.isEmpty() && name.startsWith("x-"))) {
                error(entry.key(), name, Suggestion.forKey(name, section, context.root));
            }
        });
        for (ConfigKey<?> key : section.keys()) {
            if (key.required() && !has(key)) {
                error(key.name() + " is missing: specify " + key.type().description());
            }
        }
    }

    /**
     * Returns the reader for a whole configuration.
     *
     * @param home the directory against which relative paths are resolved
     * @param checksFiles whether to open files and to load classes that settings refer to
     */
    public static SectionReader of(
            Section schema, ConfigNode root, Path home, boolean checksFiles, ConfigErrors errors) {
        return new SectionReader(schema, "", root, new Context(schema, home, checksFiles, errors));
    }

    /**
     * Returns false if the user has written a list or a single value instead of a map. That error has been reported.
     */
    public boolean isMap() {
        return isMap;
    }

    /** Returns whether any error has been reported, also in other sections. */
    public boolean hasErrors() {
        return !context.errors.isEmpty();
    }

    public boolean has(ConfigKey<?> key) {
        return key.names().stream().anyMatch(entries::containsKey);
    }

    /** Returns the value, or empty if it is missing or invalid. */
    public <T> Optional<T> get(ConfigKey<T> key) {
        Optional<T> value = Optional.empty();
        for (String name : key.names()) {
            Optional<ConfigNode> node = node(name);
            Optional<T> other = node.flatMap(written -> key.type().read(written, path(name), context.errors));
            if (value.isPresent() && other.isPresent() && !value.equals(other)) {
                error(
                        node.orElseThrow().origin(),
                        name,
                        "'" + other.get() + "' differs from " + key.name() + " '" + value.get()
                                + "': both are names of the same setting, remove one");
            }
            value = value.or(() -> other);
        }
        return value;
    }

    /** Returns the value, or its default if it is missing or invalid. */
    public <T> T getOrDefault(ConfigKey<T> key) {
        return get(key).or(() -> parse(key, "default", key.defaultValue().orElseThrow()))
                .orElseThrow();
    }

    /**
     * Parses a value for a setting that comes from elsewhere, such as its default or an environment variable. Returns
     * empty and reports an error if the value is invalid.
     */
    public <T> Optional<T> parse(ConfigKey<T> key, String source, String text) {
        return key.type().read(new ConfigNode.Scalar(Origin.of(source), text), path(key.name()), context.errors);
    }

    /** Converts a value that the schema does not list. Returns empty and reports an error if it is invalid. */
    public <T> Optional<T> read(ValueType<T> type, String name, ConfigNode value) {
        return type.read(value, path(name), context.errors);
    }

    /** Returns a reader for settings that were written in this section, but have the schema of another. */
    public SectionReader readAs(Section schema, ConfigNode settings) {
        return new SectionReader(schema, path, settings, context);
    }

    /** Returns the value of a setting or section with this name. */
    public Optional<ConfigNode> node(String name) {
        return Optional.ofNullable(entries.get(name)).map(ConfigNode.Entry::value);
    }

    /** Returns the reader for a nested section, or empty if that section is missing. */
    public Optional<SectionReader> optionalSection(Section inner) {
        String name = section.nameOf(inner);
        return node(name).map(node -> new SectionReader(inner, path(name), node, context));
    }

    /** Returns the reader for a nested section. If that section is missing, all its settings have their defaults. */
    public SectionReader section(Section inner) {
        return optionalSection(inner)
                .orElseGet(() ->
                        new SectionReader(inner, path(section.nameOf(inner)), new ConfigNode.Empty(origin), context));
    }

    /** Returns a reader for each entry of a nested list of sections, such as {@code clusters}. */
    public List<SectionReader> sections(Section inner) {
        String name = section.nameOf(inner);
        List<SectionReader> readers = new ArrayList<>();
        if (node(name).orElse(null) instanceof ConfigNode.Sequence sequence) {
            for (ConfigNode item : sequence.items()) {
                readers.add(new SectionReader(inner, path(name) + "[" + readers.size() + "]", item, context));
            }
        }
        return readers;
    }

    /** Like {@link #sections}, but reports a value that is not a list. */
    public List<SectionReader> list(Section inner) {
        String name = section.nameOf(inner);
        node(name)
                .filter(node -> node instanceof ConfigNode.Scalar || node instanceof ConfigNode.Mapping)
                .ifPresent(node -> error(
                        node.origin(), name, "is " + node.form() + ": specify a list, whose entries start with '- '"));
        return sections(inner);
    }

    /** Returns the path of an existing file that a setting refers to. Reports an error if it cannot be read. */
    public Optional<Path> file(ConfigKey<Path> key) {
        return get(key).flatMap(file -> readable(key, file));
    }

    /** Returns the paths of existing files that a setting refers to. Reports an error for each that cannot be read. */
    public List<Path> files(ConfigKey<List<Path>> key) {
        return get(key).orElse(List.of()).stream()
                .flatMap(file -> readable(key, file).stream())
                .toList();
    }

    private Optional<Path> readable(ConfigKey<?> key, Path relative) {
        Path file = resolve(relative);
        if (Files.isReadable(file) && !Files.isDirectory(file)) {
            return Optional.of(file);
        }
        error(key, "'" + file + "' is not a readable file: check the path and its permissions");
        return Optional.empty();
    }

    /** Returns a password, which is either written as text or in a file. */
    public Optional<Secret> secret(ConfigKey<String> text, ConfigKey<Path> file) {
        if (has(text) && has(file)) {
            error(file, "cannot be combined with " + text.name() + ": remove one of them");
        }
        Optional<Secret> inFile = file(file).map(Secret::fromFile);
        inFile.ifPresent(secret -> check(file, () -> {
            if (secret.reveal().isEmpty()) {
                throw new IOException("the file is empty: it must contain the password");
            }
        }));
        return get(text).map(Secret::of).or(() -> inFile);
    }

    /** Resolves a relative path against the installation directory. */
    public Path resolve(Path path) {
        return context.home.resolve(path);
    }

    /** Returns whether to open files and to load classes that settings refer to. */
    public boolean checksFiles() {
        return context.checksFiles;
    }

    /** Runs a check, unless {@code checksFiles} is false. Reports an error and returns false if the check fails. */
    public boolean check(ConfigKey<?> key, FileCheck check) {
        if (checksFiles()) {
            try {
                check.run();
            } catch (IOException | PluginLoadException e) {
                error(key, String.valueOf(e.getMessage()));
                return false;
            }
        }
        return true;
    }

    /** Reports an error at the value of a setting, or at the section if the value is missing. */
    public void error(ConfigKey<?> key, String message) {
        error(origin(key), key.name(), message);
    }

    /** Reports an error at the section. */
    public void error(String message) {
        context.errors.add(origin, path, message);
    }

    /**
     * Reports an error at the given position in the section.
     *
     * @param name the setting, relative to this section
     */
    public void error(Origin position, String name, String message) {
        context.errors.add(position, path(name), message);
    }

    /** Reports a warning at the value of a setting, or at the section if the value is missing. */
    public void warn(ConfigKey<?> key, String message) {
        context.errors.warn(origin(key), path(key.name()), message);
    }

    /** Reports a warning at the given position in the section. */
    public void warn(Origin position, String name, String message) {
        context.errors.warn(position, path(name), message);
    }

    /** Reports a warning at the section. */
    public void warn(String message) {
        context.errors.warn(origin, path, message);
    }

    /** Returns the position of the value of a setting, or of the section if the value is missing. */
    public Origin origin(ConfigKey<?> key) {
        return key.names().stream()
                .flatMap(name -> node(name).stream())
                .findFirst()
                .map(ConfigNode::origin)
                .orElse(origin);
    }

    private String path(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    /** Returns the path of this section, such as {@code clusters[0]}. */
    public String path() {
        return path;
    }
}
