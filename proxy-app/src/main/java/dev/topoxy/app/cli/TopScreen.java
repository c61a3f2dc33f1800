package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.filters.application.HumanReadable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Writes responses of the API as lines of text for {@code topoxy top}. Names of clients are made printable. */
final class TopScreen {

    /** Number of lines before the first application. */
    static final int HEADER = 3;

    private static final int MIN_NAME_WIDTH = 20;

    /** Long names leave this much of a line for the other columns. */
    private static final int RESERVED_WIDTH = 60;

    private static final String ROW = "%s %s %7s %7s %7s  %s";
    private static final int MAX_REBALANCES = 5;

    private TopScreen() {}

    /** Returns a header and one line for each application. */
    static List<String> applications(JsonNode list, int width) {
        List<String> lines = new ArrayList<>();
        String counts = Stream.of("critical", "warning", "restoring", "unknown")
                .filter(status -> list.path("counts").path(status).asInt() > 0)
                .map(status -> ", " + list.path("counts").path(status).asInt() + " " + status)
                .collect(Collectors.joining());
        int total = list.path("total").asInt();
        int nameWidth = nameWidth(list.path("applications"), "application", width);
        lines.add(list.path("cluster").asText() + ": " + total + " application" + (total == 1 ? "" : "s") + counts);
        lines.add("");
        lines.add(ROW.formatted(" ", column("APPLICATION", nameWidth), "IN/S", "BEHIND", "TASKS", "PROBLEM"));
        list.path("applications").forEach(application -> lines.add(row(application, nameWidth)));
        return fitted(lines, width);
    }

    private static String row(JsonNode application, int nameWidth) {
        JsonNode problems = application.path("problems");
        String title = problems.isEmpty()
                ? application.path("noMetrics").asText()
                : problems.path(0).path("title").asText()
                        + (problems.size() > 1 ? " (+" + (problems.size() - 1) + ")" : "");
        return ROW.formatted(
                mark(application.path("status").asText()),
                column(application.path("application").asText(), nameWidth),
                count(application.path("recordsInPerSecond")),
                count(application.path("lag")),
                tasks(application),
                title);
    }

    private static String mark(String status) {
        return switch (status) {
            case "critical" -> "!";
            case "warning" -> "*";
            case "restoring" -> "~";
            case "unknown" -> "?";
            default -> " ";
        };
    }

    private static int nameWidth(JsonNode rows, String field, int lineWidth) {
        int longest = StreamSupport.stream(rows.spliterator(), false)
                .mapToInt(row -> row.path(field).asText().length())
                .max()
                .orElse(0);
        return Math.max(MIN_NAME_WIDTH, Math.min(longest, lineWidth - RESERVED_WIDTH));
    }

    private static String column(String name, int width) {
        String printable = Terminal.printable(name).replace('\n', ' ');
        int length = printable.codePointCount(0, printable.length());
        return length <= width
                ? printable + " ".repeat(width - length)
                : printable.substring(0, printable.offsetByCodePoints(0, width - 1)) + "~";
    }

    private static String count(JsonNode number) {
        return number.isNumber() ? HumanReadable.count(number.asDouble()) : "-";
    }

    private static String tasks(JsonNode application) {
        JsonNode tasks = application.path("tasks");
        return tasks.isMissingNode()
                ? "-"
                : tasks.path("running").asInt() + "/" + tasks.path("total").asInt();
    }

    /** Returns the problems, members and last rebalances of one application. */
    static List<String> details(JsonNode application, int width) {
        List<String> lines = new ArrayList<>();
        lines.add(application.path("application").asText() + ": "
                + application.path("status").asText());
        lines.add("in " + count(application.path("recordsInPerSecond")) + "/s, out "
                + count(application.path("recordsOutPerSecond")) + "/s, behind "
                + count(application.path("lag")) + ", tasks " + tasks(application));
        for (JsonNode problem : application.path("problems")) {
            lines.add("");
            lines.add(mark(problem.path("severity").asText()) + " "
                    + problem.path("title").asText());
            String affected = texts(problem.path("affects"), ", ");
            lines.addAll(wrapped(
                    problem.path("text").asText() + (affected.isEmpty() ? "" : " Delays " + affected + "."), width));
        }
        if (application.has("noMetrics")) {
            lines.add("");
            lines.addAll(wrapped(application.path("noMetrics").asText(), width));
        }
        lines.add("");
        int nameWidth = nameWidth(application.path("members"), "instance", width);
        lines.add("  %s %6s %5s  %s".formatted(column("INSTANCE", nameWidth), "THREAD", "BUSY", "ACTIVE TASKS"));
        for (JsonNode member : application.path("members")) {
            JsonNode busy = member.path("busy");
            lines.add("  %s %6s %5s  %s"
                    .formatted(
                            column(member.path("instance").asText(), nameWidth),
                            member.path("thread").asText("-"),
                            busy.isNumber() ? Math.round(100 * busy.asDouble()) + " %" : "-",
                            texts(member.path("active"), " ")));
        }
        if (!application.path("rebalances").isEmpty()) {
            lines.add("");
            StreamSupport.stream(application.path("rebalances").spliterator(), false)
                    .limit(MAX_REBALANCES)
                    .map(rebalance -> String.format(
                            Locale.ROOT,
                            "  %.19sZ  %s %d tasks moved.",
                            rebalance.path("time").asText(),
                            rebalance.path("text").asText(),
                            rebalance.path("tasksMoved").asInt()))
                    .forEach(lines::add);
        }
        return fitted(lines, width);
    }

    private static String texts(JsonNode array, String separator) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .collect(Collectors.joining(separator));
    }

    /** Returns an indented text in lines of at most the given width, unless a word is longer. */
    private static List<String> wrapped(String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(" ");
        for (String word : text.split(" ", -1)) {
            if (line.length() + 1 + word.length() > width && line.length() > 1) {
                lines.add(line.toString());
                line = new StringBuilder(" ");
            }
            line.append(' ').append(word);
        }
        lines.add(line.toString());
        return lines;
    }

    private static List<String> fitted(List<String> lines, int width) {
        return lines.stream()
                .map(line -> Terminal.printable(line).replace('\n', ' '))
                .map(line -> line.codePointCount(0, line.length()) <= width
                        ? line
                        : line.substring(0, line.offsetByCodePoints(0, width)))
                .map(String::stripTrailing)
                .toList();
    }
}
