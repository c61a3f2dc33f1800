package dev.topoxy.app.cli;

import dev.topoxy.app.surface.Surface;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.junit.jupiter.api.Test;

class CommandSurfaceTest {

    private static final List<String> SOURCES = List.of("src/main/java", "src/main/dist", "../helm/topoxy/templates");

    private final Surface surface = new Surface();

    @Test
    void commands_options_exit_codes_and_variables_are_kept() throws IOException {
        Help.summaries().keySet().forEach(name -> surface.add("commands", name));
        add("run", RunOptions.all(), RunOptions.help());
        for (Command command : Command.all()) {
            add(command.name(), command.allOptions(), command.notes());
            command.choices().forEach((option, values) -> {
                surface.add("topoxy " + command.name(), "--" + option + " default " + values.get(0));
                values.forEach(value -> surface.add("topoxy " + command.name(), "--" + option + " = " + value));
            });
        }
        for (Completion shell : Completion.values()) {
            surface.add("topoxy completion", shell.name().toLowerCase(Locale.ROOT));
        }
        addVariables();
        surface.assertMatches("commands.txt");
    }

    private void add(String command, Options options, String help) {
        String heading = "topoxy " + command;
        for (Option option : options.getOptions()) {
            surface.add(heading, "--" + option.getLongOpt() + (option.hasArg() ? " VALUE" : ""));
            Stream.ofNullable(option.getOpt()).forEach(letter -> surface.add(heading, "-" + letter));
        }
        CommandArguments.aliases(options).keySet().forEach(alias -> surface.add(heading, "--" + alias + " VALUE"));
        matches("[:,] (\\d+) ", help.substring(help.indexOf("Exit codes:")))
                .forEach(code -> surface.add(heading, "exit " + code));
    }

    /** Adds the environment variables that Java code names in a string, or that scripts and templates expand. */
    private void addVariables() throws IOException {
        for (String directory : SOURCES) {
            try (Stream<Path> files = Files.walk(Path.of(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    matches("[\"{](TOPOXY_[A-Z_]+)", Files.readString(file))
                            .forEach(name -> surface.add("environment", name));
                }
            }
        }
    }

    private static Stream<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }
}
