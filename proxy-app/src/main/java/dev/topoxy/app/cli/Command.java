package dev.topoxy.app.cli;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * A subcommand of {@code topoxy}, such as {@code topoxy health}, that prints a result and exits. Most commands query a
 * running proxy or the brokers.
 */
public abstract class Command {
    private final String name;
    private final String summary;
    private PrintWriter err = new PrintWriter(Writer.nullWriter());

    /**
     * @param summary what the command does, in one line
     */
    Command(String name, String summary) {
        this.name = name;
        this.summary = summary;
    }

    /** Commands for one kind of task, which the help lists together. */
    record Category(String heading, List<Command> commands) {
        Category(String heading, Command... commands) {
            this(heading, List.of(commands));
        }
    }

    static List<Category> categories() {
        return List.of(
                new Category(
                        "Look at applications",
                        new TopCommand(),
                        new ExplainCommand(),
                        new TopicCommand(),
                        new CheckCopyCommand(),
                        new AuditCommand()),
                new Category(
                        "Work with topologies",
                        new GroupsCommand(),
                        GroupDocumentCommand.describe(),
                        new ExportCommand(),
                        new VersionsCommand(),
                        GroupDocumentCommand.diff(),
                        new CheckTopologyCommand(),
                        new CheckProtocolCommand(),
                        new PublishTopologyCommand(),
                        new WithdrawTopologyCommand()),
                new Category(
                        "Set up and troubleshoot",
                        new DoctorCommand(),
                        new AclsCommand(),
                        new MoveGroupsCommand(),
                        new TestWebhookCommand(),
                        new TokenCommand(),
                        new HealthCommand(),
                        new PingCommand()));
    }

    /** Returns all commands in the order of the help. */
    static List<Command> all() {
        return categories().stream()
                .flatMap(category -> category.commands().stream())
                .toList();
    }

    /** Returns the command with the given name. */
    public static Optional<Command> named(String name) {
        return all().stream().filter(command -> command.name.equals(name)).findFirst();
    }

    /** Lets the command report its progress and its warnings, which are otherwise discarded. */
    public final Command withProgressTo(PrintWriter standardError) {
        err = standardError;
        return this;
    }

    final void warn(String text) {
        err.println("topoxy: warning: " + text);
        err.flush();
    }

    final ProgressLine progress() {
        return new ProgressLine(err);
    }

    /**
     * Runs the command and returns the text to print.
     *
     * @param arguments the arguments after the command's name
     */
    public final String run(List<String> arguments, Map<String, String> environment) throws CommandException {
        CommandLine options = CommandArguments.parse(allOptions(), arguments);
        return options.hasOption("help") ? help() : run(options, environment);
    }

    /** Returns the options of the command, without {@code --help}. */
    abstract Options options();

    /** Returns the allowed values by option name, for options that accept only certain values. */
    abstract Map<String, List<String>> choices();

    /** Returns an example and the exit codes, for the end of the help. */
    abstract String notes();

    abstract String run(CommandLine options, Map<String, String> environment) throws CommandException;

    /** Returns the value of an option in {@link #choices}. The default is the first allowed value. */
    final String choice(CommandLine options, String option) throws CommandException {
        List<String> allowed = choices().getOrDefault(option, List.of());
        String value = options.getOptionValue(option, allowed.get(0));
        if (!allowed.contains(value)) {
            throw CommandException.usage(
                    "--" + option + " " + value + " is invalid: use one of " + String.join(", ", allowed));
        }
        return value;
    }

    /** Returns whether the command covers all groups if it gets no positional argument. */
    boolean isOperandOptional() {
        return false;
    }

    /** Returns the placeholder of the positional argument, such as {@code GROUP}, if the command takes one. */
    final Optional<String> operand() {
        Options options = options();
        return Stream.of(CommandArguments.GROUP, CommandArguments.TOPIC)
                .filter(options::hasLongOption)
                .findFirst()
                .map(option -> options.getOption(option).getArgName());
    }

    final String name() {
        return name;
    }

    final String summary() {
        return summary;
    }

    final Options allOptions() {
        return options().addOption(CommandArguments.flag("h", "help", "Print this help."));
    }

    final String help() {
        return "Usage: topoxy " + name
                + operand()
                        .map(each -> isOperandOptional() ? " [" + each + "]" : " " + each)
                        .orElse("") + " [OPTIONS]\n" + summary + "\n\n" + CommandArguments.help(allOptions()) + "\n"
                + notes();
    }
}
