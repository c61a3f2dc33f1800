package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.api.TopicUsers;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.Step;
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
                .addOption(
                        CommandArguments.value(PARTITIONS, "N", "Print the way to N partitions, and how far you are."))
                .addOption(CommandArguments.value(
                        CONFIRM, "LIST", "The conditions that hold, each as APPLICATION:CONDITION."))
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
        if (!response.has("uses")) {
            throw CommandException.failure("the proxy does not support this command: upgrade it");
        }
        String output = json ? AdminClient.text(response) : text(users);
        TopicUsers.Change change = users.change();
        if (change == null) {
            return output;
        }
        return switch (change.result()) {
            case SAFE -> output;
            case BREAKS ->
                throw CommandException.rejection(
                        BREAKS,
                        output,
                        "the change " + (isMade(change) ? "has broken" : "would break") + " an application");
            case UNKNOWN ->
                throw CommandException.rejection(
                        CommandException.FAILED,
                        output,
                        "cannot tell whether the change is " + (isMade(change) ? "complete" : "safe"));
        };
    }

    private static String query(CommandLine options) throws CommandException {
        String partitions = options.getOptionValue(PARTITIONS);
        if (partitions == null) {
            if (options.hasOption(CONFIRM)) {
                throw CommandException.usage("--confirm needs --partitions");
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

    private static String text(TopicUsers users) {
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
            add(change, text);
            addPlan(change, text);
        }
        text.add("");
        text.add("What may be missing");
        Stream.concat(users.gaps().stream(), users.limits().stream()).forEach(each -> text.paragraph(INDENT, each));
        return text.toString();
    }

    private static void add(TopicUsers.Change change, PlainText text) {
        text.add("");
        text.add(
                switch (change.result()) {
                    case SAFE ->
                        isMade(change)
                                ? "The change is complete for the applications that Topoxy can see"
                                : "The change is safe for the applications that Topoxy can see";
                    case BREAKS ->
                        isMade(change) ? "The change has broken applications" : "The change would break applications";
                    case UNKNOWN ->
                        "Topoxy cannot tell whether the change is " + (isMade(change) ? "complete" : "safe");
                });
        for (TopicUsers.Impact impact : change.impacts()) {
            text.addWithoutPrompt(INDENT + LogText.escapeName(impact.application()) + ": " + words(impact.outcome()));
            text.paragraph(INDENT + INDENT, impact.reason());
            for (TopicUsers.Condition each : impact.conditions()) {
                text.paragraph(
                        INDENT + INDENT,
                        (each.confirmed() ? "Confirmed " : "Condition ") + each.name() + ": " + each.statement());
            }
        }
    }

    /** Returns whether the topic already has the partitions. */
    private static boolean isMade(TopicUsers.Change change) {
        return change.steps().stream()
                .anyMatch(step -> step.kind() == Step.Kind.ADD_PARTITIONS && step.status() == Step.Status.DONE);
    }

    private static void addPlan(TopicUsers.Change change, PlainText text) {
        if (!change.obstacles().isEmpty()) {
            text.add("");
            text.add("There is no safe way to add partitions to this topic");
            change.obstacles().forEach(each -> text.paragraph(INDENT, each));
            text.add(INDENT + "Create a new topic with enough partitions, and start new applications on it.");
        } else if (!change.steps().isEmpty()) {
            text.add("");
            text.add(
                    "Steps. Run this command again after each, and add --confirm APPLICATION:CONDITION for what holds.");
            for (int i = 0; i < change.steps().size(); i++) {
                add(i + 1, change.steps().get(i), text);
            }
        }
    }

    private static void add(int number, TopicUsers.Step step, PlainText text) {
        String application = step.application();
        String body = INDENT.repeat(3);
        text.add("%4d. [%s]%s"
                .formatted(
                        number,
                        words(step.status()),
                        application == null ? "" : " " + LogText.escapeName(application)));
        text.paragraph(body, step.text());
        step.code().forEach(line -> text.addWithoutPrompt(body + INDENT + line));
        String command = step.command();
        if (command != null && !command.isEmpty()) {
            text.add(body + INDENT + "$ " + command);
        }
    }

    private static String words(Enum<?> value) {
        return JsonRecords.word(value).replace('_', ' ');
    }
}
