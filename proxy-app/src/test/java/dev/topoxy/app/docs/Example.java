package dev.topoxy.app.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A code block or a single command in the user documentation.
 *
 * @param document path from the root of the repository
 * @param language language of the code block; {@code sh} for all commands
 * @param output what the document shows as the output of a command, or empty
 */
public record Example(String document, String language, String text, String output) {

    public static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");

    /** A command in a sentence or table. Names without options, such as {@code helm test}, are only mentions. */
    private static final Pattern INLINE_COMMAND = Pattern.compile("`((?:(?:bin/topoxy|curl|kafka-[a-z-]+\\.sh|openssl) "
            + "|source <|(?:topoxy|docker|helm|kubectl|systemctl|useradd)(?: [^`]*)? -)[^`]*)`");

    static Stream<Example> all() {
        try (Stream<Path> files = Files.list(ROOT.resolve("docs"))) {
            List<String> documents = new ArrayList<>(List.of("README.md", "docker/README.md", "helm/topoxy/README.md"));
            files.map(file -> "docs/" + file.getFileName())
                    .filter(name -> name.endsWith(".md") && !name.equals("docs/architecture.md"))
                    .sorted()
                    .forEach(documents::add);
            List<Example> examples = new ArrayList<>();
            for (String document : documents) {
                examples.addAll(parse(document, Files.readString(ROOT.resolve(document))));
            }
            return examples.stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Example> parse(String document, String markdown) {
        Stream<Example> blocks =
                BLOCK.matcher(markdown).results().flatMap(block -> split(document, block.group(1), block.group(2)));
        Stream<Example> inline = INLINE_COMMAND
                .matcher(BLOCK.matcher(markdown).replaceAll(""))
                .results()
                .map(command -> new Example(document, "sh", command.group(1).replace('\n', ' '), ""));
        return Stream.concat(blocks, inline).toList();
    }

    private static Stream<Example> split(String document, String language, String block) {
        return switch (language) {
            case "sh" -> block.replaceAll("\\\\\n *", "").lines().map(line -> new Example(document, "sh", line, ""));
            case "console" ->
                Stream.of(block.split("(?m)^\\$ ", -1))
                        .filter(part -> !part.isEmpty())
                        .map(part -> part.split("\n", 2))
                        .map(parts -> new Example(document, "sh", parts[0], parts[1]));
            default -> Stream.of(new Example(document, language, block, ""));
        };
    }

    /** Returns the text of the first example in a document that contains a fragment. */
    public static String find(String document, String fragment) {
        return all().filter(example -> example.document.equals(document) && example.text.contains(fragment))
                .findFirst()
                .orElseThrow(() -> new AssertionError(document + " has no example with '" + fragment + "'"))
                .text;
    }

    /** Parses the text of a {@code properties} block. */
    public static Map<String, String> properties(String text) {
        return text.lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
    }

    /** Returns a pattern for the documented output, in which numbers, spacing and omitted parts may differ. */
    public String outputPattern() {
        return Pattern.quote(output.strip())
                .replaceAll("\\s+", Matcher.quoteReplacement("\\E\\s+\\Q"))
                .replaceAll("\\d[\\d,]*", Matcher.quoteReplacement("\\E\\d[\\d,.]*\\Q"))
                .replace("…", "\\E.*\\Q");
    }
}
