package dev.topoxy.app.config;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Reads a YAML document into nodes. There are no aliases, so the result is never larger than the document. */
final class YamlFile {
    private static final int MAX_DEPTH = 16;

    private final String name;
    private final EnvironmentSubstitution substitution;
    private final ConfigErrors errors;
    private final Iterator<Event> events;

    private YamlFile(String name, String text, EnvironmentSubstitution substitution, ConfigErrors errors) {
        this.name = name;
        this.substitution = substitution;
        this.errors = errors;
        LoadSettings settings =
                LoadSettings.builder().setLabel(name).setUseMarks(true).build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    /**
     * Reads the document. Collects recoverable errors in values and continues.
     *
     * @param name the name of the file in messages
     * @throws InvalidConfigException if the text is not a YAML document with content
     */
    static ConfigNode read(String name, String text, EnvironmentSubstitution substitution, ConfigErrors errors)
            throws InvalidConfigException {
        try {
            return new YamlFile(name, text, substitution, errors).document();
        } catch (MarkedYamlEngineException e) {
            throw errors.fatal(origin(name, e.getProblemMark()), "not valid YAML: " + e.getProblem());
        } catch (YamlEngineException e) {
            throw errors.fatal(new Origin(name, 1, 1), "not a YAML text file: " + e.getMessage());
        }
    }

    private ConfigNode document() throws InvalidConfigException {
        Optional<ConfigNode> root = Optional.empty();
        while (events.hasNext()) {
            Event event = events.next();
            if (event.getEventId() == Event.ID.DocumentStart) {
                if (root.isPresent()) {
                    throw errors.fatal(
                            origin(event), "the file contains a second document, which starts here: remove it");
                }
                root = Optional.of(node(events.next(), "", 0));
            }
        }
        return root.filter(node -> !(node instanceof ConfigNode.Empty))
                .orElseThrow(() ->
                        errors.fatal(new Origin(name, 1, 1), "is empty: at least one cluster must be configured"));
    }

    private ConfigNode node(Event event, String path, int depth) throws InvalidConfigException {
        if (event instanceof AliasEvent) {
            throw errors.fatal(origin(event), "YAML aliases (*name) are not supported: repeat the value");
        }
        if (depth > MAX_DEPTH) {
            throw errors.fatal(origin(event), "too deeply nested");
        }
        if (event instanceof ScalarEvent scalar) {
            return scalar(scalar, path);
        }
        return event instanceof SequenceStartEvent ? sequence(event, path, depth) : mapping(event, path, depth);
    }

    private ConfigNode scalar(ScalarEvent event, String path) {
        Origin origin = origin(event);
        String text = event.getValue();
        if (event.getScalarStyle() == ScalarStyle.PLAIN && isNull(text)) {
            return new ConfigNode.Empty(origin);
        }
        try {
            return new ConfigNode.Scalar(origin, substitution.apply(text));
        } catch (IllegalArgumentException e) {
            errors.add(origin, path, String.valueOf(e.getMessage()));
            return new ConfigNode.Faulty(origin);
        }
    }

    private static boolean isNull(String text) {
        return text.isEmpty() || text.equals("~") || text.equalsIgnoreCase("null");
    }

    private ConfigNode sequence(Event start, String path, int depth) throws InvalidConfigException {
        List<ConfigNode> items = new ArrayList<>();
        for (Event event = events.next(); !(event instanceof CollectionEndEvent); event = events.next()) {
            items.add(node(event, path + "[" + items.size() + "]", depth + 1));
        }
        return new ConfigNode.Sequence(origin(start), items);
    }

    private ConfigNode mapping(Event start, String path, int depth) throws InvalidConfigException {
        Map<String, ConfigNode.Entry> entries = new LinkedHashMap<>();
        for (Event event = events.next(); !(event instanceof CollectionEndEvent); event = events.next()) {
            Origin keyOrigin = origin(event);
            if (!(event instanceof ScalarEvent key)) {
                throw errors.fatal(keyOrigin, "a key must be text, not a list or a map");
            }
            String keyPath = path.isEmpty() ? key.getValue() : path + "." + key.getValue();
            ConfigNode value = node(events.next(), keyPath, depth + 1);
            ConfigNode.Entry first = entries.putIfAbsent(key.getValue(), new ConfigNode.Entry(keyOrigin, value));
            if (first != null) {
                errors.add(keyOrigin, keyPath, "is already set at " + first.key() + ": remove one");
            }
        }
        return new ConfigNode.Mapping(origin(start), entries);
    }

    private Origin origin(Event event) {
        return origin(name, event.getStartMark());
    }

    private static Origin origin(String name, Optional<Mark> mark) {
        return mark.map(at -> new Origin(name, at.getLine() + 1, at.getColumn() + 1))
                .orElse(new Origin(name, 1, 1));
    }
}
