package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.api.TopicUsers;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.Growth.Stage;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * The command {@code topoxy topic}: asks a running proxy who uses a topic, and what more partitions or its deletion would
 * break.
 */
final class TopicCommand extends Command {

    private static final List<String> FORMATS = List.of("text", "json");
    private static final String PARTITIONS = "partitions";
    private static final String DELETE = "delete";
    private static final String CONFIRM = "confirm";
    private static final String ALL_STEPS = "all-steps";

    /** The exit code if the change would break an application. */
    private static final int BREAKS = 4;

    TopicCommand() {
        super("topic", "Print who uses a topic, and what a change would break. Changes nothing.");
    }

    @Override
    Options options() {
        return AdminClient.options()
                .addOption(AdminClient.clusterOption())
                .addOption(CommandArguments.topic())
                .addOption(CommandArguments.value(PARTITIONS, "N", "Print the next steps on the way to N partitions."))
                .addOption(CommandArguments.value(
                        CONFIRM, "LIST", "What you have checked or done, each as NAME:CONDITION."))
                .addOption(CommandArguments.flag(ALL_STEPS, "Print all steps, and not only the next ones."))
                .addOption(CommandArguments.flag(DELETE, "Check the deletion of the topic."))
                .addOption(CommandArguments.choice("format", "FORMAT", FORMATS));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of("format", FORMATS);
    }

    @Override
    String notes() {
        return AdminClient.TOKEN_NOTE + """
            Example: topoxy topic orders --partitions 12 --confirm billing:earliest,archive:earliest
            Exit codes: 0 safe, or no change given, 1 cannot tell, 2 invalid options, 4 an application would break.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        boolean json = choice(options, "format").equals("json");
        String topic = CommandArguments.required(options, CommandArguments.TOPIC);
        String query = query(options);
        AdminClient client = new AdminClient(options, environment);
        JsonNode response = AdminClient.json(client.get(
                "clusters/" + AdminClient.encode(client.cluster()) + "/topics/" + AdminClient.encode(topic) + query));
        TopicUsers users = client.read(response, TopicUsers.class);
        TopicUsers.Change change = users.change();
        if (!response.has("uses") || (change != null && !isCurrent(response.path("change"), options))) {
            throw CommandException.failure(
                    "the proxy is too old to give a true answer to this question: upgrade it to this command's release");
        }
        String output = json ? AdminClient.text(response) : text(users, options);
        if (change == null || change.result() == TopicUsers.Result.SAFE) {
            return output;
        }
        boolean isMade = change.stage() == Stage.AFTER;
        throw change.result() == TopicUsers.Result.BREAKS
                ? CommandException.rejection(
                        BREAKS, output, "the change " + (isMade ? "has broken" : "would break") + " an application")
                : CommandException.rejection(
                        CommandException.FAILED,
                        output,
                        "cannot tell whether the change is " + (isMade ? "complete" : "safe"));
    }

    /** Older proxies lack these fields, and call changes safe that lose records or state. */
    private static boolean isCurrent(JsonNode change, CommandLine options) {
        return change.has(options.hasOption(PARTITIONS) ? "stage" : "obstacles");
    }

    private static String query(CommandLine options) throws CommandException {
        String partitions = options.getOptionValue(PARTITIONS);
        if (partitions == null) {
            for (String option : List.of(CONFIRM, ALL_STEPS)) {
                if (options.hasOption(option)) {
                    throw CommandException.usage("--" + option + " needs --partitions");
                }
            }
            return options.hasOption(DELETE) ? "?ifDeleted=true" : "";
        }
        if (options.hasOption(DELETE)) {
            throw CommandException.usage("use either --partitions or --delete");
        }
        if (!partitions.matches("[1-9]\\d{0,8}")) {
            throw CommandException.usage(
                    "--partitions " + partitions + " is invalid: use the new number of partitions");
        }
        String confirmed = options.getOptionValue(CONFIRM, "");
        try {
            Confirmations.parse(confirmed);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--confirm is invalid: " + e.getMessage());
        }
        return "?ifPartitions=" + partitions + (confirmed.isEmpty() ? "" : "&confirm=" + AdminClient.encode(confirmed));
    }

    private static String text(TopicUsers users, CommandLine options) {
        TopicUsers.Change change = users.change();
        if (change == null || !options.hasOption(PARTITIONS)) {
            return usersText(users);
        }
        var question = new GrowthText.Question(
                Integer.parseInt(options.getOptionValue(PARTITIONS)),
                options.getOptionValue(CONFIRM, ""),
                AdminClient.connectionArguments(options),
                options.hasOption(ALL_STEPS));
        return new GrowthText(users, change, question).toString();
    }

    private static String usersText(TopicUsers users) {
        PlainText text = new PlainText();
        Integer partitions = users.partitions();
        text.add("Topic " + LogText.escapeName(users.topic())
                + (partitions == null ? "" : ", " + HumanReadable.plural(partitions, "partition")));
        for (TopicUsers.Use use : users.uses()) {
            text.addWithoutPrompt(INDENT + LogText.escapeName(use.application()) + ": " + words(use.role()) + " ("
                    + words(use.source()) + (use.lastSeen() == null ? "" : ", last seen " + use.lastSeen()) + ")");
        }
        if (users.hasUnknownWriter()) {
            text.add(INDENT + "A producer that Topoxy does not know has written the topic.");
        } else if (users.uses().isEmpty()) {
            text.add(INDENT + "Topoxy can show no user. See what may be missing.");
        }
        TopicUsers.Change change = users.change();
        if (change != null) {
            addDeletion(change, text);
        }
        text.add("");
        text.add("What may be missing");
        Stream.concat(users.gaps().stream(), users.limits().stream()).forEach(each -> text.paragraph(INDENT, each));
        return text.toString();
    }

    private static void addDeletion(TopicUsers.Change change, PlainText text) {
        text.add("");
        text.add(
                switch (change.result()) {
                    case SAFE -> "The change is safe for the applications that Topoxy can see";
                    case BREAKS -> "The change would break applications";
                    case UNKNOWN -> "Topoxy cannot tell whether the change is safe";
                });
        for (TopicUsers.Impact impact : change.impacts()) {
            text.addWithoutPrompt(INDENT + LogText.escapeName(impact.application()) + ": " + words(impact.outcome()));
            text.paragraph(INDENT + INDENT, impact.reason());
        }
    }

    static String words(Enum<?> value) {
        return JsonRecords.word(value).replace('_', ' ');
    }
}
