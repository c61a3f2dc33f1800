package dev.topoxy.app.cli;

import dev.topoxy.app.api.RiskEntry;
import dev.topoxy.filters.support.HumanReadable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the text output of {@code topoxy explain} and {@code topoxy audit}. Names in the text come from Kafka clients,
 * so control characters are replaced. A leading {@code $} is escaped, so that a name cannot look like a suggested shell
 * command.
 */
final class PlainText {

    static final String INDENT = "  ";

    private static final int WIDTH = 100;
    private static final Pattern PROMPT = Pattern.compile("^([\\s\\p{Z}]*)\\$");

    private final List<String> lines = new ArrayList<>();

    /** Adds a line that is not wrapped. It must not start with text from a client. */
    void add(String line) {
        lines.add(line);
    }

    /** Adds a text, wrapped at the line width. Does nothing for an empty text. */
    void paragraph(String indent, String text) {
        if (!text.isEmpty()) {
            Terminal.wrapped(indent, text, WIDTH).forEach(this::addWithoutPrompt);
        }
    }

    /**
     * Adds a line of untrusted text, and escapes a leading {@code $}. Only suggested shell commands may start with that
     * prompt, and the text may come from Kafka topics that others can write to.
     */
    void addWithoutPrompt(String line) {
        lines.add(PROMPT.matcher(line.replace('\n', ' ')).replaceFirst("$1\\\\\\$"));
    }

    /** Adds the caution of a problem whose text is left out, if it has one. */
    void caution(String indent, @Nullable String caution) {
        if (caution != null && !caution.isEmpty()) {
            paragraph(indent, "Caution: " + caution);
        }
    }

    void risk(String indent, RiskEntry risk) {
        add(indent + (risk.losesData() ? "Risk of data loss: " : "Risk: ") + risk.title());
        paragraph(indent + INDENT, risk.text());
        String command = risk.command();
        if (command != null && !command.isEmpty()) {
            add(indent + INDENT + "$ " + command);
        }
        add(indent + INDENT + "See docs/risks.md#" + risk.kind());
    }

    /**
     * Adds the reason why some kinds of risks were not checked.
     *
     * @param places the topics or applications that this concerns; may be empty
     */
    void notChecked(String reason, List<String> kinds, List<String> places) {
        paragraph(INDENT, reason);
        paragraph(
                INDENT + INDENT,
                String.join(", ", kinds) + (places.isEmpty() ? "" : " in " + HumanReadable.names(places)));
    }

    @Override
    public String toString() {
        return lines.stream()
                .map(line -> Terminal.printable(line).replace('\n', ' ').stripTrailing() + "\n")
                .collect(Collectors.joining());
    }
}
