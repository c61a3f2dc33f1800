package dev.topoxy.app.cli;

import dev.topoxy.app.config.schema.Suggestion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tells the user which commands exist, and what they do. */
public final class Help {

    private static final Map<String, String> PROXY_COMMANDS = new TreeMap<>(Map.of(
                    "run", "Run the proxy. This is the default command.",
                    "check", "Check the configuration, print a summary and exit."))
            .descendingMap();

    private static final Map<String, String> SHELL_COMMANDS = new TreeMap<>(Map.of(
            "completion", "Print a script for tab completion in bash or zsh.",
            "help", "Print the help of a command."));

    /**
     * The largest edit distance at which a command is suggested for a misspelled name. Two swapped letters count as two
     * edits.
     */
    private static final int MAX_TYPOS = 2;

    private static final String INTRODUCTION = """
            Topoxy is a Kafka proxy for Kafka Streams applications, which only change bootstrap.servers.
            It adds the topology descriptions of KIP-1331 to brokers that lack them. It also shows what is
            wrong with an application, and what a change to a topic or a topology would break.

            Start with these:
              topoxy --bootstrap-servers broker1:9092  Run the proxy. Clients connect to 127.0.0.1:19092.
              topoxy describe GROUP                    Print the topology of an application.
              topoxy top                               Show all applications and their problems.
              topoxy topic TOPIC                       See who uses a topic, before you change it.

            """;

    private static final String RUN_USAGE =
            "Usage: topoxy [run|check] --bootstrap-servers HOST:PORT | --command-config FILE | --config FILE\n";

    private static final String COMPLETION = """
            Usage: topoxy completion [bash|zsh]
            Print a script for tab completion. Default: bash

            Example: source <(topoxy completion zsh)
            Exit codes: 0 printed, 2 invalid options.
            """;

    private Help() {}

    /** Returns the text of {@code topoxy --help}: an introduction, all commands, and the options of the proxy. */
    public static String overview() {
        StringBuilder text = new StringBuilder(INTRODUCTION)
                .append(RUN_USAGE)
                .append("       topoxy COMMAND [OPTIONS]\n")
                .append(list("Run the proxy", PROXY_COMMANDS));
        Command.categories().forEach(each -> text.append(list(each.heading(), summaries(each.commands()))));
        return text + list("Other commands", SHELL_COMMANDS) + "\nOptions of run and check:\n" + RunOptions.help();
    }

    /** Returns the text of {@code topoxy help COMMAND}. */
    public static String of(String name) throws CommandException {
        return switch (name) {
            case "run", "check" -> RUN_USAGE + PROXY_COMMANDS.get(name) + "\n\n" + RunOptions.help();
            case "completion" -> COMPLETION;
            case "help", "--help", "-h" -> overview();
            default ->
                Command.named(name).orElseThrow(() -> unknownCommand(name)).help();
        };
    }

    /**
     * Returns the error for an unknown command. The message suggests a command with a similar name, if there is one.
     */
    public static CommandException unknownCommand(String name) {
        return CommandException.usage("unknown command '" + name + "'"
                + Suggestion.closest(name, List.copyOf(summaries().keySet()), MAX_TYPOS)
                        .map(similar -> " (did you mean " + similar + "?)")
                        .orElse(""));
    }

    /** Returns what each command does, by name, in the order of the help. */
    static Map<String, String> summaries() {
        Map<String, String> all = new LinkedHashMap<>(PROXY_COMMANDS);
        all.putAll(summaries(Command.all()));
        all.putAll(SHELL_COMMANDS);
        return all;
    }

    private static Map<String, String> summaries(List<Command> commands) {
        Map<String, String> summaries = new LinkedHashMap<>();
        commands.forEach(command -> summaries.put(command.name(), command.summary()));
        return summaries;
    }

    private static String list(String heading, Map<String, String> summaries) {
        StringBuilder list = new StringBuilder("\n" + heading + ":\n");
        summaries.forEach((name, summary) -> list.append("  %-17s %s\n".formatted(name, summary)));
        return list.toString();
    }
}
