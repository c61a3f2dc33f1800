package dev.topoxy.testkit.harness;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A running proxy or viewer, with its API and its commands. A {@link ProxyBuilder} starts it. */
public record Proxy(ProxyProcess process, ProxyApi api) {

    /** Returns the address that clients set as {@code bootstrap.servers}. */
    public String bootstrap() {
        return process.bootstrap();
    }

    /** Runs a command of {@code bin/topoxy} in this JVM, against the admin address of this proxy. */
    public CommandResult run(String command, List<String> arguments) {
        List<String> all = new ArrayList<>(List.of("--admin=http://" + api.address()));
        all.addAll(arguments);
        try {
            return new CommandResult(0, Command.named(command).orElseThrow().run(all, Map.of()));
        } catch (CommandException e) {
            return new CommandResult(e.exitCode(), e.output().isEmpty() ? String.valueOf(e.getMessage()) : e.output());
        }
    }
}
