package dev.topoxy.app.cli;

import dev.topoxy.app.config.CommandLineSetting;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/** The options that run the proxy or check its configuration. */
public final class RunOptions {
    private static final String CONFIG = "config";
    private static final String CHECK = "check";
    private static final String PROFILE = "profile";
    private static final String HELP = "help";
    private static final String VERSION = "version";

    private static final Options ALL = define();

    private final CommandLine parsed;

    private RunOptions(CommandLine parsed) {
        this.parsed = parsed;
    }

    public static RunOptions parse(String... arguments) throws CommandException {
        CommandLine parsed = CommandArguments.parse(ALL, List.of(arguments));
        if (parsed.hasOption(PROFILE)) {
            // The start script has removed it.
            throw CommandException.usage(
                    "--profile selects JVM options, but the JVM is already running. In a container, set"
                            + " JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 for a sidecar");
        }
        return new RunOptions(parsed);
    }

    static Collection<Option> all() {
        return ALL.getOptions();
    }

    public boolean isHelp() {
        return parsed.hasOption(HELP);
    }

    public boolean isVersion() {
        return parsed.hasOption(VERSION);
    }

    public boolean isCheck() {
        return parsed.hasOption(CHECK);
    }

    /** Returns the path of the configuration file. */
    public Optional<String> configFile() {
        return Optional.ofNullable(parsed.getOptionValue(CONFIG));
    }

    /** Returns the settings that are given as options. */
    public Map<CommandLineSetting, String> settings() {
        Map<CommandLineSetting, String> settings = new EnumMap<>(CommandLineSetting.class);
        for (CommandLineSetting setting : CommandLineSetting.values()) {
            if (parsed.hasOption(setting.option())) {
                settings.put(setting, parsed.getOptionValue(setting.option()));
            }
        }
        return settings;
    }

    /** Returns the text that {@code topoxy --help} prints. */
    public static String help() {
        return """
                Usage: topoxy [run] --bootstrap-servers HOST:PORT[,...] [OPTIONS]
                       topoxy [run|check] --config FILE
                       topoxy top|groups|describe|diff|check-topology|health|ping [--help]
                       topoxy completion bash|zsh
                A Kafka proxy that shows what your Kafka Streams applications are doing.

                """ + CommandArguments.help(ALL) + """

                Example: topoxy --bootstrap-servers broker1:9092,broker2:9092 --listen 127.0.0.1:19092
                  Then set bootstrap.servers=127.0.0.1:19092 in your Streams application.
                Exit codes: 0 stopped, 1 could not start, 2 invalid options or configuration, 3 out of heap memory.
                """;
    }

    private static Options define() {
        Options all = new Options();
        for (CommandLineSetting setting : CommandLineSetting.values()) {
            all.addOption(CommandArguments.value(setting.option().substring(2), setting.placeholder(), setting.help()));
        }
        return all.addOption(CommandArguments.value(CONFIG, "FILE", "Read the configuration from a YAML file."))
                .addOption(CommandArguments.value(PROFILE, "PROFILE", "JVM options: gateway (default) or sidecar."))
                .addOption(CommandArguments.flag(CHECK, "Check the configuration, print a summary and exit."))
                .addOption(CommandArguments.flag("h", HELP, "Print this help."))
                .addOption(CommandArguments.flag("V", VERSION, "Print the version."));
    }
}
