package dev.topoxy.app.cli;

import static dev.topoxy.app.cli.PlainText.INDENT;
import static dev.topoxy.monitor.judge.impact.Step.CHECK_RECORDS;

import dev.topoxy.app.api.TopicUsers;
import dev.topoxy.app.api.TopicUsers.Change;
import dev.topoxy.app.api.TopicUsers.Impact;
import dev.topoxy.app.api.TopicUsers.Result;
import dev.topoxy.app.api.TopicUsers.Step;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.CommandTemplate;
import dev.topoxy.monitor.judge.impact.Growth.Stage;
import dev.topoxy.monitor.judge.impact.MoveCase;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The text of {@code topoxy topic --partitions}: the verdict, each team's next step, and the command to run next. */
final class GrowthText {

    /**
     * What the user has asked.
     *
     * @param confirmed the value of {@code --confirm}
     * @param connection the options that name the proxy, as words for a shell
     */
    record Question(int partitions, String confirmed, List<String> connection, boolean listsAllSteps) {}

    /** Up to this step, a check can show that the state cannot stay in place. */
    private static final int LAST_CHECK = CHECK_RECORDS.number();

    private final TopicUsers users;
    private final Change change;
    private final Question question;
    private final Map<String, Impact> impacts;
    private final Set<String> topicUsers;
    private final List<Step> due;
    private final PlainText text = new PlainText();

    GrowthText(TopicUsers users, Change change, Question question) {
        this.users = users;
        this.change = change;
        this.question = question;
        impacts = change.impacts().stream().collect(Collectors.toMap(Impact::application, each -> each, (a, b) -> a));
        topicUsers = users.uses().stream().map(TopicUsers.Use::application).collect(Collectors.toSet());
        due = change.steps().stream().filter(Step::isDue).toList();
        text.paragraph("", verdict());
        change.obstacles().forEach(each -> text.paragraph(INDENT, each));
        if (question.listsAllSteps) {
            addAll();
        } else {
            due.forEach(this::addDue);
            change.impacts().stream().filter(any -> isComplete()).forEach(this::addImpact);
        }
        text.add("");
        Stream<String> notes = Stream.concat(Stream.of(idleTeams(), moves()), users.limits().stream());
        text.paragraph("", words(notes.filter(note -> !note.isEmpty())));
        addNextCommand();
    }

    private boolean isComplete() {
        return change.stage() == Stage.AFTER && change.result() == Result.SAFE;
    }

    private String verdict() {
        String topic = LogText.escapeName(users.topic());
        if (!change.obstacles().isEmpty()) {
            return "There is no safe way to add partitions to " + topic + ". Move to a new topic: docs/move.md";
        }
        if (change.stage() == Stage.BEFORE) {
            return switch (change.result()) {
                case SAFE -> "Add the partitions to " + topic + " now. All applications that Topoxy can see are ready.";
                case BREAKS -> "Do not add partitions to " + topic + " yet: that would break " + broken() + ".";
                case UNKNOWN -> "Do not add partitions to " + topic + " yet: Topoxy cannot tell whether that is safe.";
            };
        }
        return topic + " has " + HumanReadable.plural(question.partitions, "partition")
                + switch (change.result()) {
                    case SAFE -> ", and all applications that Topoxy can see are fine with them.";
                    case BREAKS -> ", and that has broken " + broken() + ".";
                    case UNKNOWN -> ". Topoxy cannot tell yet whether all applications are fine with them.";
                };
    }

    private String broken() {
        return HumanReadable.names(change.impacts().stream()
                .filter(each -> each.outcome().breaks())
                .map(each -> LogText.escapeName(each.application()))
                .toList());
    }

    private void addDue(Step step) {
        Impact impact = impacts.get(step.application());
        text.add("");
        text.addWithoutPrompt(teamOf(step) + ", step " + step.number() + ": " + step.title());
        if (impact != null && needsReason(impact)) {
            text.paragraph(INDENT, impact.reason());
        }
        addInstruction(step);
    }

    /** Says what is broken, and why an application downstream is concerned. What would break is only said if there is room. */
    private boolean needsReason(Impact impact) {
        if (impact.outcome().breaks()) {
            return change.stage() == Stage.AFTER || (isFirstAnswer() && due.size() == 1);
        }
        return !topicUsers.contains(impact.application());
    }

    private boolean isFirstAnswer() {
        return question.confirmed.isEmpty();
    }

    private void addInstruction(Step step) {
        text.paragraph(INDENT, step.text());
        step.code().forEach(line -> text.addWithoutPrompt(INDENT + INDENT + line));
        String command = step.command();
        if (command != null && !command.isEmpty()) {
            text.add(INDENT + INDENT + "$ " + withConnection(command));
        }
    }

    /** All of Topoxy's commands in a step ask the same proxy, except the one that connects to the brokers. */
    private String withConnection(String command) {
        boolean asksProxy = command.startsWith("topoxy ") && !command.startsWith("topoxy check-copy ");
        return asksProxy ? words(Stream.concat(Stream.of(command), question.connection.stream())) : command;
    }

    private String idleTeams() {
        Set<String> busy =
                due.stream().map(Step::application).filter(Objects::nonNull).collect(Collectors.toSet());
        List<String> idle = change.impacts().stream()
                .map(Impact::application)
                .filter(name -> !busy.contains(name))
                .map(LogText::escapeName)
                .toList();
        return idle.isEmpty() || due.isEmpty() ? "" : "No step is due for " + HumanReadable.names(idle) + ".";
    }

    private void addAll() {
        for (Impact impact : change.impacts()) {
            addImpact(impact);
            impact.conditions().forEach(each -> addCondition(impact, each));
        }
        for (Step step : change.steps()) {
            // The topic may always have had its partitions.
            if (change.stage() == Stage.AFTER && step.kind() == Kind.ADD_PARTITIONS) {
                continue;
            }
            String status = step.isDue() && step.status() != Status.FAILED ? "due" : TopicCommand.words(step.status());
            text.add("");
            text.add("Step " + step.number() + " [" + status + "] " + teamOf(step) + ": " + step.title());
            if (step.status() != Status.DONE) {
                addInstruction(step);
            }
        }
    }

    private void addImpact(Impact impact) {
        text.add("");
        text.addWithoutPrompt(LogText.escapeName(impact.application()) + ": " + TopicCommand.words(impact.outcome()));
        text.paragraph(INDENT, impact.reason());
    }

    private void addCondition(Impact impact, TopicUsers.Condition condition) {
        String item = LogText.escapeName(impact.application()) + ":" + condition.name();
        text.paragraph(
                INDENT,
                condition.confirmed() ? "Confirmed " + item : "Condition " + item + ": " + condition.statement());
    }

    private String teamOf(Step step) {
        String application = Objects.requireNonNullElse(step.application(), "");
        return application.isEmpty()
                ? "Owner of " + LogText.escapeName(users.topic())
                : LogText.escapeName(application);
    }

    /** Returns the ways of a move, as long as a user may still choose or need one. */
    private String moves() {
        boolean mayMove = due.isEmpty()
                || due.stream().anyMatch(step -> step.number() <= LAST_CHECK || step.status() == Status.FAILED);
        if (change.moves().isEmpty() || isComplete() || !(mayMove || isFirstAnswer())) {
            return "";
        }
        List<String> ways = new ArrayList<>();
        for (MoveCase each : MoveCase.values()) {
            List<String> names = change.moves().stream()
                    .filter(move -> move.cases().contains(each))
                    .map(move -> LogText.escapeName(move.application()))
                    .toList();
            if (!names.isEmpty()) {
                ways.add(each.guide() + " for " + HumanReadable.names(names));
            }
        }
        String reason = change.obstacles().isEmpty() ? "Only a move gives state more tasks. " : "";
        return reason + "To move, see " + String.join(", and ", ways) + ". " + records();
    }

    private String records() {
        Boolean hasAll = change.hasAllRecords();
        if (hasAll == null) {
            return "Topoxy cannot see whether the topic still has all its records.";
        }
        return hasAll ? "The topic still has all its records." : "The topic no longer has all its records.";
    }

    private void addNextCommand() {
        if (isComplete() || !change.obstacles().isEmpty()) {
            return;
        }
        List<String> added = due.stream()
                .map(Step::confirmation)
                .filter(item -> item != null && !item.isEmpty() && !isConfirmed(item))
                .toList();
        String confirmed = Stream.concat(Stream.of(question.confirmed).filter(all -> !all.isEmpty()), added.stream())
                .collect(Collectors.joining(","));
        String topic = CommandTemplate.quote(users.topic());
        text.add("");
        text.add((added.isEmpty() ? "Then ask again." : "Then ask again, but only confirm what holds and is done.")
                + (question.listsAllSteps ? "" : " --all-steps lists all steps."));
        text.add(INDENT + "$ "
                + withConnection("topoxy topic " + (topic.startsWith("-") ? "--topic=" : "") + topic + " --partitions "
                        + question.partitions)
                + (confirmed.isEmpty() ? "" : " --confirm " + CommandTemplate.quote(confirmed)));
    }

    private boolean isConfirmed(String item) {
        return ("," + question.confirmed + ",").contains("," + item + ",");
    }

    private static String words(Stream<String> words) {
        return words.collect(Collectors.joining(" "));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
