package dev.topoxy.filters.topology.file;

import dev.topoxy.filters.topology.file.Statement.Definition;
import dev.topoxy.filters.topology.file.Statement.Heading;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the output of {@code Topology#describe()} among the lines of a file, which may be an application's log. A
 * description starts at its first {@code Sub-topology:} heading, and ends with the {@code -->} and {@code <--} lines of
 * its last node. Any line in between that cannot be parsed is an error. The lines may have a common prefix such as a
 * timestamp, as long as the prefixes differ only in their digits.
 */
final class DescriptionFinder {

    private static final Pattern TITLE = Pattern.compile("(?:Topologies|Sub-topologies)\\s*+:\\s*+(?:$|Sub-topology)");
    private static final Pattern SPACES = Pattern.compile("\\s++");
    private static final Pattern NUMBER = Pattern.compile("\\d++");

    /**
     * A line after a description that starts like one of these texts is not a log line. It is a cut-off or damaged part
     * of the description, or stands for omitted lines.
     */
    private static final List<String> CONTINUATIONS =
            List.of("Sub-topology:", "Source:", "Processor:", "Sink:", "...", "\u2026");

    /** Stands for bytes that could not be decoded. They are harmless in the log lines around a description. */
    private static final char UNDECODABLE = '\uFFFD';

    private DescriptionFinder() {}

    /** Returns the statements of each description. Each list starts with a heading. */
    static List<List<Statement>> find(List<Line> lines) throws TopologyFormatException {
        List<List<Statement>> descriptions = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= lines.size(); end++) {
            if (end < lines.size() && !TITLE.matcher(lines.get(end).text()).find()) {
                continue;
            }
            List<Statement> statements = statements(lines.subList(start, end));
            if (!statements.isEmpty()) {
                descriptions.add(statements);
            } else if (end == lines.size() && !descriptions.isEmpty()) {
                throw lines.get(start).error("starts another topology, which is empty or cut off");
            }
            start = end;
        }
        return descriptions;
    }

    /** Returns the statements in one section of the file. A section ends at the next title, such as "Topologies:". */
    private static List<Statement> statements(List<Line> section) throws TopologyFormatException {
        List<Line> certain =
                section.stream().filter(line -> Statement.isIn(line.text())).toList();
        if (certain.isEmpty()) {
            return List.of();
        }
        Line first = certain.get(0);
        Matcher heading = Heading.START.matcher(first.text());
        if (!heading.find() || Statement.isIn(first.text().substring(0, heading.start()))) {
            throw first.error("belongs to no subtopology: the line 'Sub-topology:' before it is missing or damaged");
        }
        List<Statement> statements = new ArrayList<>(parse(first, heading.start()));
        if (statements.isEmpty()) {
            throw notUnderstood(first);
        }
        // Take the common prefix from the second line, because a logger writes its own prefix before the first line
        // only.
        String margin = certain.size() > 1 ? shape(prefix(certain.get(1))) : "";
        int last = section.lastIndexOf(certain.get(certain.size() - 1));
        for (int i = section.indexOf(first) + 1; i < section.size(); i++) {
            Line line = section.get(i);
            String prefix = prefix(line);
            List<Statement> found = shape(prefix).equals(margin) ? parse(line, prefix.length()) : List.of();
            if (found.isEmpty() && !shape(line.text()).equals(margin)) {
                if (i <= last || isDamaged(line, margin)) {
                    throw notUnderstood(line);
                }
                break;
            }
            statements.addAll(found);
        }
        return statements;
    }

    private static List<Statement> parse(Line line, int start) throws TopologyFormatException {
        if (line.text().indexOf(UNDECODABLE, start) >= 0) {
            throw line.error("is neither UTF-8 nor UTF-16: save the text in one of these encodings");
        }
        return Statement.parse(line, start);
    }

    /** Returns the text before the first keyword, or the whole line if it has none. */
    private static String prefix(Line line) {
        Matcher keyword = Statement.KEYWORD.matcher(line.text());
        return keyword.find() ? line.text().substring(0, keyword.start()) : line.text();
    }

    /** Returns a text without spaces, and with 0 for each number. */
    private static String shape(String text) {
        return NUMBER.matcher(SPACES.matcher(text).replaceAll("")).replaceAll("0");
    }

    /**
     * Returns whether the line after a description looks like a damaged part of the description, and not like a log
     * line.
     */
    private static boolean isDamaged(Line line, String margin) {
        String shape = shape(line.text());
        if (!shape.startsWith(margin)) {
            return false;
        }
        String rest = shape.substring(margin.length());
        return (Definition.PROPERTY.matcher(line.text()).find() && rest.endsWith("])"))
                || CONTINUATIONS.stream().anyMatch(start -> start.startsWith(rest) || rest.startsWith(start));
    }

    private static TopologyFormatException notUnderstood(Line line) {
        return line.error("is not part of a topology description: remove it, or save the output of"
                + " Topology#describe() again");
    }
}
