package dev.topoxy.app.drawing;

import static java.util.Map.entry;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.app.drawing.Drawing.Step;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shortens the names of topology nodes, state stores and internal topics for display in a diagram. For example, the
 * generated name {@code KSTREAM-FILTER-0000000007} becomes "filter 7".
 */
final class ShortNames {

    private static final Pattern GENERATED =
            Pattern.compile("(?:KSTREAM|KTABLE|COGROUPKSTREAM)-([A-Z-]+)-(\\d{10})(?:-(.+))?", Pattern.DOTALL);
    private static final Pattern GENERATED_STORE = Pattern.compile("(.+)-STATE-STORE-(\\d{10})", Pattern.DOTALL);
    private static final Pattern REPARTITION = Pattern.compile(".+-repartition-(source|filter|sink)", Pattern.DOTALL);

    private static final String DEFAULT_ICON = "processor";

    private record Operation(String label, String icon) {}

    /**
     * The label and icon for each operation in a generated name. An operation that is not listed is displayed in lower
     * case.
     */
    private static final Map<String, Operation> OPERATIONS = Map.ofEntries(
            entry("SOURCE", new Operation("source", "source")),
            entry("SINK", new Operation("sink", "sink")),
            entry("FILTER", new Operation("filter", "filter")),
            entry("MAP", new Operation("map", "map")),
            entry("MAPVALUES", new Operation("mapValues", "map")),
            entry("FLATMAP", new Operation("flatMap", "map")),
            entry("FLATMAPVALUES", new Operation("flatMapValues", "map")),
            entry("TRANSFORM", new Operation("transform", "map")),
            entry("TRANSFORMVALUES", new Operation("transformValues", "map")),
            entry("PROCESSOR", new Operation("process", DEFAULT_ICON)),
            entry("PROCESSVALUES", new Operation("processValues", DEFAULT_ICON)),
            entry("KEY-SELECT", new Operation("selectKey", "key")),
            entry("SELECT", new Operation("groupBy", "key")),
            entry("PEEK", new Operation("peek", "peek")),
            entry("FOREACH", new Operation("foreach", "peek")),
            entry("PRINTER", new Operation("print", "peek")),
            entry("BRANCH", new Operation("branch", "branch")),
            entry("BRANCHCHILD", new Operation("branch", DEFAULT_ICON)),
            entry("MERGE", new Operation("merge", "merge")),
            entry("WINDOWED", new Operation("window", "window")),
            entry("JOIN", new Operation("join", "join")),
            entry("LEFTJOIN", new Operation("leftJoin", "join")),
            entry("JOINTHIS", new Operation("join this", "join")),
            entry("JOINOTHER", new Operation("join other", "join")),
            entry("LEFTTHIS", new Operation("leftJoin this", "join")),
            entry("LEFTOTHER", new Operation("leftJoin other", "join")),
            entry("OUTERTHIS", new Operation("outerJoin this", "join")),
            entry("OUTEROTHER", new Operation("outerJoin other", "join")),
            entry("OUTERSHARED", new Operation("outerJoin shared", "join")),
            entry("FK-JOIN-SUBSCRIPTION-REGISTRATION", new Operation("subscription", "join")),
            entry("FK-JOIN-SUBSCRIPTION-RESPONSE", new Operation("subscription response", "join")),
            entry("FK-JOIN-SUBSCRIPTION-PROCESSOR", new Operation("subscribe", "join")),
            entry("FK-JOIN-SUBSCRIPTION-JOIN-FOREIGN", new Operation("join foreign", "join")),
            entry("FK-JOIN-SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR", new Operation("resolve response", "join")),
            entry("FK-JOIN-SUBSCRIPTION", new Operation("subscriptions", "join")),
            entry("FK-JOIN-OUTPUT", new Operation("join output", "join")),
            entry("AGGREGATE", new Operation("aggregate", "aggregate")),
            entry("REDUCE", new Operation("reduce", "aggregate")),
            entry("SUPPRESS", new Operation("suppress", "window")),
            entry("TOSTREAM", new Operation("toStream", "stream")),
            entry("TOTABLE", new Operation("toTable", "table")));

    private ShortNames() {}

    static Step step(Shape shape) {
        String name = shape.mark() == Mark.REMOVED ? shape.name().replace(Diagram.REMOVED_SUFFIX, "") : shape.name();
        Matcher repartition = REPARTITION.matcher(name);
        if (repartition.matches()) {
            String part = repartition.group(1);
            return step(shape, "repartition " + part, part.equals("filter") ? "repartition" : part, true);
        }
        Matcher generated = GENERATED.matcher(name);
        if (generated.matches()) {
            String operation = generated.group(1);
            boolean table = shape.kind() == Kind.PROCESSOR && operation.equals("SOURCE");
            return table
                    ? step(shape, "table " + number(generated), "table", true)
                    : step(shape, label(generated), operation(operation).icon, true);
        }
        return step(shape, Label.shorten(name), icon(shape), false);
    }

    private static Step step(Shape shape, String label, String icon, boolean generated) {
        return new Step(shape.name(), label, icon, generated, shape.mark().orNull());
    }

    /**
     * Returns the icon of a node that the developer has named. A suffix that Kafka Streams has added to the name, such
     * as "-join", reveals the operation.
     */
    private static String icon(Shape shape) {
        return switch (shape.kind()) {
            case SOURCE -> "source";
            case SINK -> "sink";
            default -> {
                String name = shape.name();
                yield name.endsWith("-windowed")
                        ? "window"
                        : name.endsWith("-join") ? "join" : name.endsWith("-merge") ? "merge" : DEFAULT_ICON;
            }
        };
    }

    /** Shortens the name of a store. */
    static String store(String name) {
        Matcher store = GENERATED_STORE.matcher(name);
        if (store.matches()) {
            Matcher generated = GENERATED.matcher(store.group(1) + "-" + store.group(2));
            return generated.matches() ? label(generated) : Label.shorten(store.group(1));
        }
        Matcher generated = GENERATED.matcher(name);
        return generated.matches() ? label(generated) : Label.shorten(name);
    }

    /** Shortens the name of a topic that Kafka Streams has created. */
    static String internalTopic(String name, String applicationId) {
        String prefix = applicationId + "-";
        String topic = name.startsWith(prefix) ? name.substring(prefix.length()) : name;
        Matcher generated = GENERATED.matcher(topic);
        if (generated.matches()) {
            return label(generated);
        }
        return Label.shorten(
                topic.endsWith("-repartition") ? topic.substring(0, topic.length() - "-repartition".length()) : topic);
    }

    private static String label(Matcher generated) {
        return operation(generated.group(1)).label + " " + number(generated);
    }

    private static long number(Matcher generated) {
        return Long.parseLong(generated.group(2));
    }

    private static Operation operation(String name) {
        Operation known = OPERATIONS.get(name);
        return known != null
                ? known
                : new Operation(Label.shorten(name.toLowerCase(Locale.ROOT).replace('-', ' ')), DEFAULT_ICON);
    }
}
