package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.coordinator.version.Withdrawal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** The command {@code topoxy withdraw-topology}: removes a description that was published by mistake from the history. */
final class WithdrawTopologyCommand extends Command {

    private static final String DIGEST = "digest";
    private static final int SHOWN_DIGEST_CHARS = 12;

    /** A published description, with its place in the history. */
    private record Published(String digest, String place, String time, String publisher) {

        static Published of(JsonNode version) {
            return new Published(
                    version.path(DIGEST).asText(),
                    version.has("number") ? "version " + version.path("number").asInt() : "not running yet",
                    version.path("storedAt").asText(),
                    version.path("principal").asText());
        }

        String line() {
            String shown = digest.substring(0, Math.min(digest.length(), SHOWN_DIGEST_CHARS));
            return INDENT + Terminal.printable(shown + "  " + time + "  " + place + ", published by " + publisher)
                    + "\n";
        }
    }

    WithdrawTopologyCommand() {
        super("withdraw-topology", "Remove a topology that was published by mistake from the history.");
    }

    @Override
    Options options() {
        return new Options()
                .addOption(CommandArguments.group())
                .addOption(CommandArguments.value(
                        DIGEST, "DIGEST", "The topology's digest, or its start. Leave it out to list the digests."))
                .addOptions(AdminClient.options())
                .addOption(AdminClient.clusterOption());
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of();
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + """
            Example: topoxy withdraw-topology orders --digest 3f9a1c07be52
            Exit codes: 0 withdrawn, 1 not withdrawn, 2 invalid options.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        String group = CommandArguments.required(options, CommandArguments.GROUP);
        AdminClient client = new AdminClient(options, environment);
        String path = "clusters/" + AdminClient.encode(client.cluster()) + "/groups/" + AdminClient.encode(group);
        List<Published> all = published(AdminClient.json(client.get(path + "/history")));
        if (all.isEmpty()) {
            throw CommandException.failure("the history of " + LogText.quoted(group) + " has no published topology");
        }
        String start = options.getOptionValue(DIGEST, "");
        List<String> digests = all.stream()
                .map(Published::digest)
                .filter(digest -> !start.isEmpty() && digest.startsWith(start))
                .distinct()
                .toList();
        if (digests.size() != 1) {
            throw CommandException.rejection(
                    CommandException.FAILED,
                    "Published topologies of " + LogText.quoted(group) + "\n"
                            + all.stream().map(Published::line).collect(Collectors.joining()),
                    "nothing was withdrawn: set --digest to one of the listed digests");
        }
        Withdrawal result = client.read(
                AdminClient.json(client.delete(path + "/topology?digest=" + AdminClient.encode(digests.get(0)))),
                Withdrawal.class);
        return (result.withdrawn() ? "Withdrew" : "Somebody else has just withdrawn")
                + " the topology from the history of " + LogText.quoted(group) + ".\n"
                + (result.remains()
                        ? "An earlier publication of the same topology stays. To remove that too, run the command again.\n"
                        : "");
    }

    private static List<Published> published(JsonNode history) {
        List<Published> all = new ArrayList<>();
        history.path("published").forEach(version -> all.add(Published.of(version)));
        for (JsonNode version : history.path("versions")) {
            if (version.path("origin").asText().equals("published")) {
                all.add(Published.of(version));
            }
        }
        return all;
    }
}
