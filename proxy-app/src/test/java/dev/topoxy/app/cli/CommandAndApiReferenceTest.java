package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.docs.GeneratedPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the generated parts of the references. To update them, run {@code docs/generate}. */
class CommandAndApiReferenceTest {
    @Test
    void the_command_line_reference_contains_the_help_of_all_commands() throws Exception {
        StringBuilder sections = new StringBuilder(section("run and check", Help.overview()));
        for (Command command : Command.all()) {
            sections.append(section(command.name(), command.run(List.of("--help"), Map.of())));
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

    private static String section(String title, String help) {
        return "\n## " + title + "\n\n```text\n" + help + "```\n";
    }
}
