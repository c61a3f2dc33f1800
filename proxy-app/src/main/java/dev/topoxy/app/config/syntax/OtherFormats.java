package dev.topoxy.app.config.syntax;

import static java.util.stream.Collectors.joining;

import dev.topoxy.app.config.syntax.PropertiesFile.Line;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes a file that is given as properties, but has another format. Java reads any text as properties, line by
 * line. From YAML's {@code security:} and an indented {@code protocol: SSL} it makes two unrelated settings, and a
 * client would connect without TLS.
 *
 * <p>Only syntax that has no use in properties counts. So {@code key: value}, indented lines, and values with braces
 * remain valid.
 */
final class OtherFormats {

    private static final String KEY = "[\"']?[\\w.%\\[\\]/-]+[\"']?";
    private static final String LOGIN_MODULE = "[\\w$]+\\.[\\w.$]+\\s+(?i:required|requisite|sufficient|optional)\\b";

    private static final Pattern PROPERTY = Pattern.compile(KEY + "\\s*=");
    private static final Pattern YAML_FILE = Pattern.compile("(?i).*\\.ya?ml");
    private static final Pattern YAML_ENTRY = Pattern.compile(KEY + " *:(\\s|$)");
    private static final Pattern YAML_ITEM = Pattern.compile("-\\s");

    /** A key without a value, which may have an anchor and a comment. */
    private static final Pattern YAML_PARENT = Pattern.compile(KEY + " *:(\\s+&\\S+)?(\\s+#.*)?$");

    private static final Pattern YAML_TEXT_BLOCK = Pattern.compile(KEY + " *:\\s+[|>][+\\d-]*(\\s+#.*)?$");
    private static final Pattern YAML_INLINE_MAP = Pattern.compile(KEY + " *:\\s+\\{\\s*" + KEY + " *:\\s");
    private static final Pattern JSON = Pattern.compile("(\\[\\s*)?\\{\\s*(\"|$)|\\[$");
    private static final Pattern BLOCK = Pattern.compile(KEY + "\\s*(\\{|[=:]\\s*\\{$)");
    private static final Pattern HOCON_INCLUDE = Pattern.compile("include\\s+(\"|\\w+\\()");
    private static final Pattern JAAS = Pattern.compile("[\\w.-]+\\s*\\{\\s*" + LOGIN_MODULE);
    private static final Pattern SECTION = Pattern.compile("\\[\\[?[\\w.\" -]+]]?(\\s*[#;].*)?$");
    private static final Pattern XML = Pattern.compile("<(\\?xml|!DOCTYPE|properties)");
    private static final Pattern SHELL = Pattern.compile("export\\s+[\\w.]+=");

    /** The name, the brace and the login module of a JAAS entry may each have a line. */
    private static final int JAAS_LINES = 3;

    private static final String FULL_NAMES =
            "write each setting on a line of its own, with its full name, as in security.protocol=SSL";

    private enum Format {
        YAML("YAML", FULL_NAMES + ". If this is Topoxy's own configuration, pass it with --config"),
        JSON("JSON", FULL_NAMES),
        HOCON("HOCON", FULL_NAMES),
        JAAS("a JAAS configuration", "write its login entry after sasl.jaas.config=, without the name and the braces"),
        SECTIONS("INI or TOML", "remove the headings, and " + FULL_NAMES),
        XML("XML", FULL_NAMES),
        SHELL("a shell script", FULL_NAMES);

        private final String description;
        private final String fix;

        Format(String description, String fix) {
            this.description = description;
            this.fix = fix;
        }
    }

    private OtherFormats() {}

    /**
     * Refuses a file that has a line in another format.
     *
     * @param lines the lines that are neither blank nor comments
     * @throws IOException with the format, the line's number and the fix, but nothing of the content
     */
    static void refuse(String file, List<Line> lines) throws IOException {
        // Even without nesting, quotes and comments after a value mean something else in YAML.
        boolean isNamedYaml = YAML_FILE.matcher(file).matches();
        for (int i = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            List<Line> ahead = lines.subList(i, Math.min(i + JAAS_LINES, lines.size()));
            Optional<Format> format =
                    isNamedYaml && starts(line, YAML_ENTRY) ? Optional.of(Format.YAML) : formatOf(ahead);
            if (format.isPresent()) {
                throw new IOException("'" + file + "' is " + format.get().description + " (see line " + line.number()
                        + "), but Topoxy reads it as Java properties, as Kafka's tools do: " + format.get().fix);
            }
        }
    }

    /** Returns the format of the first of some lines, unless it is a line of properties. */
    private static Optional<Format> formatOf(List<Line> lines) {
        Line line = lines.get(0);
        if (starts(line, YAML_INLINE_MAP) || (lines.size() > 1 && isYamlParent(line, lines.get(1)))) {
            return Optional.of(Format.YAML);
        }
        if (JAAS.matcher(lines.stream().map(Line::text).collect(joining(" ")).strip())
                .lookingAt()) {
            return Optional.of(Format.JAAS);
        }
        if (starts(line, JSON)) {
            return Optional.of(Format.JSON);
        }
        if (starts(line, BLOCK) || starts(line, HOCON_INCLUDE)) {
            return Optional.of(Format.HOCON);
        }
        if (starts(line, SECTION)) {
            return Optional.of(Format.SECTIONS);
        }
        if (starts(line, XML)) {
            return Optional.of(Format.XML);
        }
        return starts(line, SHELL) ? Optional.of(Format.SHELL) : Optional.empty();
    }

    private static boolean isYamlParent(Line line, Line next) {
        boolean isNextNested = indentation(next) > indentation(line);
        if (starts(line, YAML_PARENT)) {
            // An empty value before an indented key=value is valid in properties.
            return starts(next, YAML_ITEM) || (isNextNested && !starts(next, PROPERTY));
        }
        return isNextNested && starts(line, YAML_TEXT_BLOCK);
    }

    private static int indentation(Line line) {
        return line.text().length() - line.text().stripLeading().length();
    }

    private static boolean starts(Line line, Pattern pattern) {
        return pattern.matcher(line.text().strip()).lookingAt();
    }
}
