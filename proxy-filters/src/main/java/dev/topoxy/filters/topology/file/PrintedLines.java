package dev.topoxy.filters.topology.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recovers the lines of {@code Topology#describe()} from a file in which they are wrapped in JSON. HTTP endpoints and
 * structured logs put a whole description into one JSON string. Container logs put each line into a JSON string of its
 * own. Lines of the file that are not wrapped in JSON are kept.
 */
final class PrintedLines {

    /** The next string in double quotes, and the text before it. */
    private static final Pattern STRING = Pattern.compile("\\G([^\"]*+)(\"(?:[^\"\\\\]++|\\\\.)*+\")");

    private static final Pattern MESSAGE_KEY = Pattern.compile("\"(?:log|message|msg)\"");
    private static final Pattern INVISIBLE = Pattern.compile("\\e\\[[0-9;]*+[A-Za-z]|\u200B");
    private static final Pattern SPACE = Pattern.compile("[\\h&&[^ ]]");

    /** The most levels of JSON strings to unpack. A container log can wrap a log that is itself JSON. */
    private static final int MAX_DEPTH = 2;

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final List<Line> lines = new ArrayList<>();

    private PrintedLines() {}

    /**
     * Returns the lines that are not blank. Removes ANSI color codes, and replaces tabs and special spaces with plain
     * spaces.
     */
    static List<Line> of(String content) throws TopologyFormatException {
        PrintedLines printed = new PrintedLines();
        int number = 0;
        for (Iterator<String> texts = content.lines().iterator(); texts.hasNext(); ) {
            printed.add(++number, texts.next(), 0);
        }
        return printed.lines;
    }

    private void add(int number, String written, int depth) throws TopologyFormatException {
        String visible = INVISIBLE.matcher(written).replaceAll("");
        Line line = new Line(number, SPACE.matcher(visible).replaceAll(" "));
        List<String> strings = depth < MAX_DEPTH ? printedStrings(line) : List.of();
        if (strings.isEmpty() && !line.text().isBlank()) {
            lines.add(line);
        }
        for (String string : strings) {
            for (String text : unquote(string, line).lines().toList()) {
                add(number, text, depth + 1);
            }
        }
    }

    /** Returns the strings of a line that contain a description, or otherwise the message of a log record. */
    private static List<String> printedStrings(Line line) throws TopologyFormatException {
        List<String> descriptions = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        String previous = "";
        int end = 0;
        for (Matcher next = STRING.matcher(line.text()); next.find(); end = next.end()) {
            String string = next.group(2);
            if (string.contains("\\n")
                    && Statement.Heading.START.matcher(string).find()) {
                descriptions.add(string);
            } else if (MESSAGE_KEY.matcher(previous).matches()
                    && next.group(1).strip().equals(":")) {
                messages.add(string);
            }
            previous = string;
        }
        if (!descriptions.isEmpty() && line.text().indexOf('"', end) >= 0) {
            throw line.error("is cut off: a string has no closing quote");
        }
        return descriptions.isEmpty() ? messages : descriptions;
    }

    private static String unquote(String string, Line line) throws TopologyFormatException {
        try {
            return MAPPER.readValue(string, String.class);
        } catch (JsonProcessingException e) {
            if (Statement.isIn(string)) {
                throw line.error("contains a string that is not valid in JSON");
            }
            return string;
        }
    }
}
