package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.InternalTopics;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shortens the generated names of stores, topics and operators for messages to users. For example,
 * {@code KSTREAM-REDUCE-STATE-STORE-0000000003} becomes "reduce store 3".
 */
final class ShortName {

    /**
     * Matches a generated name whose number is replaced by {@code #}. The groups capture the operation and the suffix.
     */
    private static final Pattern OPERATION = Pattern.compile(
            "(?:COGROUPKSTREAM-|KSTREAM-|KTABLE-)?([a-zA-Z0-9._-]{1,249}?)(?:-?STATE-STORE)?-#([a-z-]{0,50})");

    /**
     * The DSL method for each operation in a generated name, where the method is not just the operation in lower case.
     */
    private static final Map<String, String> METHODS = Map.ofEntries(
            Map.entry("MAPVALUES", "mapValues"),
            Map.entry("FLATMAP", "flatMap"),
            Map.entry("FLATMAPVALUES", "flatMapValues"),
            Map.entry("KEY-SELECT", "selectKey"),
            Map.entry("PROCESSVALUES", "processValues"),
            Map.entry("TOSTREAM", "toStream"),
            Map.entry("TOTABLE", "toTable"),
            Map.entry("JOINTHIS", "join"),
            Map.entry("JOINOTHER", "join"),
            Map.entry("OUTERTHIS", "join"),
            Map.entry("OUTEROTHER", "join"),
            Map.entry("OUTERSHARED", "join"));

    private ShortName() {}

    /** Returns the escaped short name of a store or topic. */
    static String of(String applicationId, String name) {
        boolean isChangelog = !InternalTopics.store(applicationId, name).equals(name);
        boolean isRepartition = InternalTopics.looksInternal(name);
        String prefix = applicationId + "-";
        String rest =
                (isChangelog || isRepartition) && name.startsWith(prefix) ? name.substring(prefix.length()) : name;
        GeneratedName generated = GeneratedName.of(rest);
        Matcher parts = OPERATION.matcher(generated.role());
        if (!generated.generated() || !parts.matches()) {
            return Consequence.name(rest);
        }
        String kind = isChangelog ? "changelog" : isRepartition ? "repartition topic" : "store";
        String operation = operation(parts);
        return (kind.startsWith(operation) ? "" : operation + " ") + kind + " " + generated.number();
    }

    /** Returns what a node does, such as "filter", or "operator x" if the application has named it x. */
    static String ofOperator(GeneratedName name) {
        Matcher parts = OPERATION.matcher(name.role());
        return name.generated() && parts.matches() ? operation(parts) : "operator " + Consequence.name(name.text());
    }

    private static String operation(Matcher parts) {
        String operation = parts.group(1);
        // The name of a table's store starts with the name of its topic, which is returned unchanged.
        return parts.start(1) == 0
                ? operation
                : METHODS.getOrDefault(
                        operation, operation.toLowerCase(Locale.ROOT).replace('-', ' '));
    }
}
