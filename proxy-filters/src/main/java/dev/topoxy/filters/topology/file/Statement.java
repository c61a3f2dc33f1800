package dev.topoxy.filters.topology.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One element in the output of {@code Topology#describe()}: the heading of a subtopology, the definition of a node, or
 * an arrow ({@code -->} or {@code <--}) to other nodes. Each statement starts with a keyword, and Kafka Streams prints
 * each statement on its own line.
 */
sealed interface Statement {

    /**
     * Matches the start of any statement. Does not match the end of a logger name, such as
     * {@code com.example.Processor:}.
     */
    Pattern KEYWORD = Pattern.compile("(?<![\\w.-])(?:Sub-topology|Source|Processor|Sink)\\s*+:|-->|<--");

    Line line();

    /** The start of a subtopology or a global store. */
    record Heading(Line line, int id, boolean isGlobal) implements Statement {

        static final Pattern START = Pattern.compile("Sub-topology\\s*+:\\s*+\\d");

        private static final Pattern FORM = Pattern.compile("Sub-topology\\s*+:\\s*+(\\d{1,9})(\\s++"
                + "for global store \\( will not generate tasks \\))?".replace(" ", "\\s*+"));
    }

    /**
     * A node.
     *
     * @param value the topics of a source, the stores of a processor, or the topic of a sink; empty for a sink that
     *     chooses the topic for each record
     */
    record Definition(Line line, Type type, String name, Optional<String> value) implements Statement {

        enum Type {
            SOURCE,
            PROCESSOR,
            SINK
        }

        static final Pattern PROPERTY = Pattern.compile("\\(\\s*+(topics|stores|topic|extractor\\s++class)\\s*+:");

        /**
         * Matches the start of a definition. Includes Kafka 1.0's unsupported {@code GlobalStore:}, so that such a line
         * causes an error instead of being skipped as a log line.
         */
        private static final Pattern START = Pattern.compile("\\b(?:Source|Processor|Sink|GlobalStore)\\s*+:");

        private static final Pattern FORM =
                Pattern.compile("(Source|Processor|Sink)\\s*+:(.*)" + PROPERTY + "(.*)\\)", Pattern.DOTALL);

        private static final Map<String, Type> TYPES = Map.of(
                "Source topics", Type.SOURCE,
                "Processor stores", Type.PROCESSOR,
                "Sink topic", Type.SINK,
                "Sink extractor class", Type.SINK);

        private static Optional<Statement> parse(Line line, String text) {
            Matcher form = FORM.matcher(text);
            // Without the first condition, the search could take quadratic time.
            if (!text.endsWith(")") || !form.matches() || form.group(2).isBlank()) {
                return Optional.empty();
            }
            String property = form.group(3).replaceAll("\\s+", " ");
            Optional<String> value = Optional.of(form.group(4).strip()).filter(any -> !property.endsWith("class"));
            return Optional.ofNullable(TYPES.get(form.group(1) + " " + property))
                    .map(type -> new Definition(line, type, form.group(2).strip(), value));
        }
    }

    /** A line that lists the successors or the predecessors of the node that was defined last. */
    record Arrow(Line line, String direction, String names) implements Statement {

        static final String SUCCESSORS = "-->";
        static final String PREDECESSORS = "<--";
    }

    /**
     * Returns whether a text contains a heading or a node definition. Arrows do not count, because they also occur in
     * unrelated log lines.
     */
    static boolean isIn(String text) {
        Matcher node = Definition.START.matcher(text);
        return Heading.START.matcher(text).find()
                || (node.find() && Definition.PROPERTY.matcher(text).find(node.end()));
    }

    /**
     * Parses a line from the given index to its end. One line can contain several statements in the output of Kafka
     * 1.0, and in logs that replace line breaks.
     *
     * @param start the index of the first keyword
     * @return the statements, or none if any part is not understood
     */
    static List<Statement> parse(Line line, int start) {
        String text = line.text().substring(start).strip();
        // First try to parse the whole text as one statement, because names can contain keywords.
        Optional<Statement> whole = parseOne(line, text);
        if (whole.isPresent()) {
            return List.of(whole.get());
        }
        List<Statement> statements = new ArrayList<>();
        for (String part : text.split("(?=" + KEYWORD + ")", -1)) {
            Optional<Statement> statement = parseOne(line, part.strip());
            if (statement.isEmpty()) {
                return List.of();
            }
            statements.add(statement.get());
        }
        return statements;
    }

    private static Optional<Statement> parseOne(Line line, String text) {
        for (String direction : List.of(Arrow.SUCCESSORS, Arrow.PREDECESSORS)) {
            if (text.startsWith(direction) && !text.equals(direction)) {
                return Optional.of(new Arrow(
                        line, direction, text.substring(direction.length()).strip()));
            }
        }
        Matcher heading = Heading.FORM.matcher(text);
        return heading.matches()
                ? Optional.of(new Heading(line, Integer.parseInt(heading.group(1)), heading.group(2) != null))
                : Definition.parse(line, text);
    }
}
