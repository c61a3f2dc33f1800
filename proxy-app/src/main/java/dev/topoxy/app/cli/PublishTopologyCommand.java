package dev.topoxy.app.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.coordinator.version.Publication;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * The command {@code topoxy publish-topology}: uploads the output of {@code Topology#describe()} to a proxy. It is for
 * applications whose clients cannot send their topology description themselves (KIP-1331).
 */
final class PublishTopologyCommand extends Command {

    private static final String TOPOLOGY = "topology";
    private static final String RUNNING = "running";
    private static final String FORMAT = "format";
    private static final List<String> FORMATS = List.of("text", "json");

    PublishTopologyCommand() {
        super("publish-topology", "Upload the output of Topology#describe() to get a complete drawing.");
    }

    @Override
    Options options() {
        return new Options()
                .addOption(CommandArguments.group())
                .addOption(
                        CommandArguments.value(TOPOLOGY, "SOURCE", "A file, an http(s) URL, or - for standard input."))
                .addOption(CommandArguments.flag(
                        RUNNING, "Mark the topology as already deployed. Implied if SOURCE is a URL."))
                .addOptions(AdminClient.options())
                .addOption(AdminClient.clusterOption())
                .addOption(CommandArguments.choice(FORMAT, "FORMAT", FORMATS));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of(FORMAT, FORMATS);
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + "If the URL needs an Authorization header, set its value in "
                + TopologySource.AUTHORIZATION_VARIABLE + ".\n" + """
                Example: topoxy publish-topology orders --topology target/topology.txt
                Exit codes: 0 stored, 1 not stored, 2 invalid options or file.
                """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        String group = CommandArguments.required(options, CommandArguments.GROUP);
        boolean json = choice(options, FORMAT).equals("json");
        TopologySource source = new TopologySource(CommandArguments.required(options, TOPOLOGY), options);
        String text = source.read(group, environment);
        AdminClient client = new AdminClient(options, environment);
        JsonNode response = AdminClient.json(client.post(
                "clusters/" + AdminClient.encode(client.cluster()) + "/groups/" + AdminClient.encode(group)
                        + "/topology?running=" + (options.hasOption(RUNNING) || source.isUrl()),
                text));
        Publication result = client.read(response, Publication.class);
        return json
                ? AdminClient.text(response)
                : "Published the topology of " + LogText.quoted(group) + ". " + Terminal.printable(result.text())
                        + "\n";
    }
}
