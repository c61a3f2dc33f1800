package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.docs.GeneratedPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the generated parts of the references. To update them, run {@code docs/generate}. */
class CommandAndApiReferenceTest {
    private static final Pattern ADMIN_OPTION = Pattern.compile(" +--(admin|ca|cert|allow-plaintext)[= ]");

    /** The lines of a command's help that the page's introduction makes unnecessary. */
    private static final Pattern IN_INTRODUCTION =
            Pattern.compile("(?m)^( +-h, --help |If the admin server requires a token).*\n");

    @Test
    void the_command_line_reference_contains_the_help_of_all_commands_and_shared_options_once() throws Exception {
        String overview = Help.overview();
        List<String> adminOptions =
                Help.of("top").lines().filter(ADMIN_OPTION.asPredicate()).toList();
        List<String> proxyOptions = Help.of("acls")
                .lines()
                .filter(line -> line.strip().startsWith("--") && overview.contains(line))
                .toList();

        StringBuilder sections = new StringBuilder(section("run and check", overview));
        sections.append(section("admin options", String.join("\n", adminOptions) + "\n"));
        for (Command command : Command.all()) {
            String help = command.run(List.of("--help"), Map.of());
            help = IN_INTRODUCTION.matcher(help).replaceAll("").replace("\n\n\n", "\n\n");
            help = abbreviate(help, adminOptions, "[the admin options]");
            help = abbreviate(help, proxyOptions, "[the options of run, except --profile, --check and --version]");
            sections.append(section(command.name(), help));
        }
        GeneratedPart.assertMatches("cli.md", sections.toString());
    }

    @Test
    void the_api_reference_lists_all_endpoints() throws IOException {
        JsonNode api = AdminClient.json(Files.readString(Path.of("src/main/resources/dev/topoxy/page/openapi.json")));
        StringBuilder table = new StringBuilder("\n| request | purpose |\n|---|---|\n");
        for (Map.Entry<String, JsonNode> path : api.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String summary = operation.getValue().path("summary").asText();
                table.append("| `" + method + " " + path.getKey() + "` | " + summary + " |\n");
            }
        }
        GeneratedPart.assertMatches("api.md", table.toString());
    }

    /** Replaces the lines of some options with a reference to them, if the help has all of these lines. */
    private static String abbreviate(String help, List<String> options, String reference) {
        List<String> lines = new ArrayList<>(help.lines().toList());
        if (lines.containsAll(options)) {
            lines.set(lines.indexOf(options.get(0)), "      " + reference);
            lines.removeAll(options);
        }
        return String.join("\n", lines) + "\n";
    }

    private static String section(String title, String help) {
        return "\n## " + title + "\n\n```text\n" + help + "```\n";
    }
}
