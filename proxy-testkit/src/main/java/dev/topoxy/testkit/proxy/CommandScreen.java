package dev.topoxy.testkit.proxy;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import java.util.List;
import java.util.Map;

/** Runs a command of {@code bin/topoxy} in this JVM. */
public final class CommandScreen {

    private CommandScreen() {}

    /** Returns what the command prints, without repeated spaces, followed by a line such as {@code exit 0}. */
    public static String of(String command, String... options) {
        String screen;
        try {
            screen = Command.named(command).orElseThrow().run(List.of(options), Map.of()) + "exit 0";
        } catch (CommandException e) {
            screen = e.output() + e.getMessage() + "\nexit " + e.exitCode();
        }
        return screen.replaceAll(" +", " ");
    }
}
