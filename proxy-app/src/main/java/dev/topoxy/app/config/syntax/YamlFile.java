package dev.topoxy.app.config.syntax;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Parses the YAML of the configuration file into a tree of {@code ConfigNode}s. A YAML alias reuses the nodes of its
 * anchor. The total size that aliases add is limited, so that a small file cannot expand into a huge tree.
 */
public final class YamlFile {
    private static final int MAX_DEPTH = 16;

    /**
     * The largest size that all aliases together may add. The size of a node is the length of its text plus
     * {@link #NODE_SIZE}.
     */
    private static final long MAX_ALIASED_SIZE = 1 << 20;

    private static final int NODE_SIZE = 16;
    private static final String MERGE_KEY = "<<";

    /** Finds the first no-break space, zero-width space or similar character in a line, ignoring comments. */
    private static final Pattern INVISIBLE = Pattern.compile("^[^#]*?([\\p{Zs}\\x{200B}&&[^ ]])");

    private record Anchored(ConfigNode node, long size) {}

    private final String name;
    private final EnvironmentSubstitution substitution;
    private final ConfigErrors errors;
    private final Iterator<Event> events;
    private final Map<Anchor, Anchored> anchors = new HashMap<>();

    /** The size of what has been read, with all aliases expanded. */
    private long size;

    private long aliasedSize;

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
     * @throws ConfigSyntaxException if the text is not a YAML document with content
     */
    public static ConfigNode read(String name, String text, EnvironmentSubstitution substitution, ConfigErrors errors)
            throws ConfigSyntaxException {
        try {
            return new YamlFile(name, text, substitution, errors).document();
        } catch (MarkedYamlEngineException e) {
            throw errors.fatal(origin(name, e.getProblemMark()), "not valid YAML: " + e.getProblem());
        } catch (YamlEngineException e) {
            throw errors.fatal(new Origin(name, 1, 1), "not a YAML text file: " + e.getMessage());
        }
    }

    /**
     * Reports the first character that looks like a space but is not one, as often results from copying from a web
     * page. Called for an invalid file, because the parser's own error points to a different place.
     */
    public static void reportInvisibleCharacters(String name, String text, ConfigErrors errors) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher found = INVISIBLE.matcher(lines.get(i));
            if (found.lookingAt()) {
                String character = Character.getName(found.group(1).charAt(0)).toLowerCase(Locale.ROOT);
                errors.add(
                        new Origin(name, i + 1, found.end()),
                        "",
                        "YAML does not read this " + character + " as a space: replace all of them with plain spaces");
                return;
            }
        }
    }

    private ConfigNode document() throws ConfigSyntaxException {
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

    private ConfigNode node(Event event, String path, int depth) throws ConfigSyntaxException {
        if (event instanceof AliasEvent alias) {
            return alias(alias);
        }
        if (depth > MAX_DEPTH) {
            throw errors.fatal(origin(event), "too deeply nested");
        }
        long before = size;
        size += NODE_SIZE;
        ConfigNode node;
        if (event instanceof ScalarEvent scalar) {
            size += scalar.getValue().length();
            node = scalar(scalar, path);
        } else {
            node = event instanceof SequenceStartEvent ? sequence(event, path, depth) : mapping(event, path, depth);
        }
        ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor, new Anchored(node, size - before)));
        return node;
    }

    private ConfigNode alias(AliasEvent alias) throws ConfigSyntaxException {
        Anchored anchored = anchors.get(alias.getAlias());
        if (anchored == null) {
            // The message omits the alias's name, because it may really be a password that starts with an asterisk.
            throw errors.fatal(
                    origin(alias),
                    "this alias (*name) has no complete anchor (&name) before it: add one, or put the value in quotes");
        }
        size += anchored.size;
        aliasedSize += anchored.size;
        if (aliasedSize > MAX_ALIASED_SIZE) {
            throw errors.fatal(origin(alias), "aliases expand to more than 1 MiB: use fewer of them");
        }
        return anchored.node;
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

    private ConfigNode sequence(Event start, String path, int depth) throws ConfigSyntaxException {
        List<ConfigNode> items = new ArrayList<>();
        for (Event event = events.next(); !(event instanceof CollectionEndEvent); event = events.next()) {
            items.add(node(event, path + "[" + items.size() + "]", depth + 1));
        }
        return new ConfigNode.Sequence(origin(start), items);
    }

    private ConfigNode mapping(Event start, String path, int depth) throws ConfigSyntaxException {
        Map<String, ConfigNode.Entry> entries = new LinkedHashMap<>();
        for (Event event = events.next(); !(event instanceof CollectionEndEvent); event = events.next()) {
            Origin keyOrigin = origin(event);
            if (!(event instanceof ScalarEvent key)) {
                throw errors.fatal(keyOrigin, "a key must be text, not a list or a map");
            }
            size += key.getValue().length();
            String keyPath = path.isEmpty() ? key.getValue() : path + "." + key.getValue();
            ConfigNode value = node(events.next(), keyPath, depth + 1);
            ConfigNode.Entry first = entries.putIfAbsent(key.getValue(), new ConfigNode.Entry(keyOrigin, value));
            if (first != null) {
                errors.add(keyOrigin, keyPath, "is already set at " + first.key() + ": remove one");
            }
        }
        Optional.ofNullable(entries.remove(MERGE_KEY)).ifPresent(merged -> merge(merged.value(), entries, path));
        return new ConfigNode.Mapping(origin(start), entries);
    }

    /**
     * Applies YAML's merge key: adds the entries of one or several maps. Keys that are already present take precedence.
     */
    private void merge(ConfigNode merged, Map<String, ConfigNode.Entry> entries, String path) {
        for (ConfigNode source : merged instanceof ConfigNode.Sequence list ? list.items() : List.of(merged)) {
            if (source instanceof ConfigNode.Mapping mapping) {
                mapping.entries().forEach(entries::putIfAbsent);
            } else {
                errors.add(
                        source.origin(), path, "<< can only merge maps: specify an alias of a map, like <<: *defaults");
            }
        }
    }

    private Origin origin(Event event) {
        return origin(name, event.getStartMark());
    }

    private static Origin origin(String name, Optional<Mark> mark) {
        return mark.map(at -> new Origin(name, at.getLine() + 1, at.getColumn() + 1))
                .orElse(new Origin(name, 1, 1));
    }
}
