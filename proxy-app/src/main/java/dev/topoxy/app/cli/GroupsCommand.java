package dev.topoxy.app.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.core.log.LogText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** Lists the Streams groups of a cluster. */
final class GroupsCommand extends Command {

    private static final List<String> FORMATS = List.of("text", "json");
    private static final ObjectMapper MAPPER = new ObjectMapper();

    GroupsCommand() {
        super("groups", "List the Streams groups and the state of their topology descriptions.");
    }

    @Override
    Options options() {
        return AdminClient.options()
                .addOption(AdminClient.clusterOption())
                .addOption(CommandArguments.choice("format", "FORMAT", FORMATS));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of("format", FORMATS);
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + """
                Example: topoxy groups --format json
                Exit codes: 0 success, 1 no connection, 2 invalid options.
                """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        boolean json = choice(options, "format").equals("json");
        AdminClient client = new AdminClient(options, environment);
        String path = "clusters/" + AdminClient.encode(client.cluster()) + "/groups";
        List<JsonNode> groups = new ArrayList<>();
        int total;
        do {
            JsonNode page = AdminClient.json(client.get(path + "?limit=1000&offset=" + groups.size()));
            total = page.path("total").asInt();
            if (page.path("groups").isEmpty()) {
                break;
            }
            page.path("groups").forEach(groups::add);
        } while (groups.size() < total);
        return json ? json(groups) : table(groups);
    }

    /** Returns one line per group. Names are escaped, because clients choose them. */
    private static String table(List<JsonNode> groups) {
        return groups.isEmpty()
                ? "No Streams groups yet.\n"
                : groups.stream()
                        .map(group -> LogText.quoted(group.path("group").asText()) + "  "
                                + group.path("state").asText() + "  "
                                + LogText.escape(group.path("reason").asText()) + "\n")
                        .collect(Collectors.joining());
    }

    /** Returns the groups as one response of the API. Everything that is not ASCII is escaped. */
    private static String json(List<JsonNode> groups) {
        ObjectNode all = MAPPER.createObjectNode().put("total", groups.size()).put("offset", 0);
        all.set("groups", MAPPER.createArrayNode().addAll(groups));
        try {
            return MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(all) + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the tree cannot be written", e);
        }
    }
}
