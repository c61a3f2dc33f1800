package dev.topoxy.app;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.cli.Completion;
import dev.topoxy.app.cli.Help;
import dev.topoxy.app.cli.RunOptions;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.logging.LogbackProvider;
import dev.topoxy.app.startup.ConfigFile;
import dev.topoxy.app.startup.ConfigSummary;
import dev.topoxy.app.startup.ProcessSignals;
import dev.topoxy.app.startup.RunningProxy;
import dev.topoxy.app.startup.StartOrderHint;
import dev.topoxy.core.server.ClassPreloader;
import dev.topoxy.filters.description.plugin.CommonPoolThreads;
import dev.topoxy.filters.description.plugin.PluginCheck;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.monitor.share.fleet.Mode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The {@code topoxy} program. Runs the proxy, checks its configuration, or runs a {@link Command}. User errors are
 * printed without a stack trace.
 *
 * <p>The exit code is 0 for success, 1 if the program could not run, and 2 for invalid options or an invalid
 * configuration. It is 4 if a check has answered no, as when a topology is rejected or data may be lost. If a second
 * SIGTERM or SIGINT cuts the shutdown short, the exit code is 128 plus the signal's number.
 */
public final class Topoxy {
    /** Starts a proxy with a valid configuration. */
    interface Starter {
        RunningProxy start(ProxyConfig config) throws IOException, PluginLoadException;
    }

    private static final int OK = 0;

    private final PrintWriter out;
    private final PrintWriter err;
    private final Map<String, String> environment;
    private final Path home;
    private final Starter starter;

    /** @param home installation directory, against which relative paths in the configuration are resolved */
    Topoxy(PrintWriter out, PrintWriter err, Map<String, String> environment, Path home, Starter starter) {
        this.out = out;
        this.err = err;
        this.environment = Map.copyOf(environment);
        this.home = home;
        this.starter = starter;
    }

    public static void main(String[] args) {
        CommonPoolThreads.install();
        LogbackProvider.use();
        tuneNetty();
        Topoxy topoxy = new Topoxy(
                new PrintWriter(System.out, true, Charset.defaultCharset()),
                new PrintWriter(System.err, true, Charset.defaultCharset()),
                System.getenv(),
                RunOptions.home(),
                RunningProxy::start);
        int exitCode = CommandException.FAILED;
        try {
            exitCode = topoxy.run(args);
        } catch (RuntimeException | Error e) {
            LoggerFactory.getLogger(Topoxy.class).error("Stopped because of an unexpected error", e);
        }
        // Returning would not end the process if a plugin has left a thread running.
        System.exit(exitCode);
    }

    /** Sets Netty's system properties, unless the user has set them. */
    private static void tuneNetty() {
        // Flight recorder events of the allocator would delay the start.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // Use chunks of 1 MiB instead of 4 MiB. Java zeroes each new chunk, so even a single connection uses the memory
        // of a whole chunk.
        System.getProperties().putIfAbsent("io.netty.allocator.maxOrder", "7");
        // Align buffers to cache lines. Otherwise, AMD processors need much longer to copy into them.
        System.getProperties().putIfAbsent("io.netty.allocator.directMemoryCacheAlignment", "64");
        // Sampling buffers for leaks costs CPU time in the relay. The tests check every buffer instead.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    }

    /** Runs the command in the arguments and returns the exit code. Blocks while a proxy runs. */
    int run(String... args) {
        try {
            if (args.length == 0 || args[0].startsWith("-")) {
                return runProxy(Optional.empty(), args);
            }
            String[] rest = Arrays.copyOfRange(args, 1, args.length);
            return switch (args[0]) {
                case "run", "check" -> runProxy(Optional.of(args[0]), rest);
                case "help" -> print(Help.of(rest.length == 0 ? "help" : rest[0]));
                case "completion" ->
                    print(
                            asksForHelp(rest)
                                    ? Help.of("completion")
                                    : completion(rest).script());
                default -> print(command(args[0]).withProgressTo(err).run(List.of(rest), environment));
            };
        } catch (CommandException e) {
            print(e.output());
            String help = args.length > 0 && Command.named(args[0]).isPresent() ? args[0] + " --help" : "--help";
            err.println("topoxy: " + e.getMessage() + (e.isUsageError() ? ". Try 'topoxy " + help + "'." : ""));
            return e.exitCode();
        }
    }

    /** Returns the version in the manifest of the JAR file, or {@code development} without a JAR file. */
    public static String version() {
        return Optional.ofNullable(Topoxy.class.getPackage().getImplementationVersion())
                .orElse("development");
    }

    /** Returns the Git commit in the manifest of the JAR file, or {@code unknown}. */
    private static String commit() {
        URL self = Objects.requireNonNull(Topoxy.class.getResource("Topoxy.class"));
        try {
            String commit = self.openConnection() instanceof JarURLConnection jar
                    ? jar.getMainAttributes().getValue("Build-Commit")
                    : null;
            return commit == null || commit.isEmpty() ? "unknown" : commit;
        } catch (IOException e) {
            return "unknown";
        }
    }

    private int print(String text) {
        out.print(text);
        out.flush();
        return OK;
    }

    private static Command command(String name) throws CommandException {
        return Command.named(name).orElseThrow(() -> Help.unknownCommand(name));
    }

    private static boolean asksForHelp(String... arguments) {
        return Arrays.stream(arguments).anyMatch(List.of("--help", "-h")::contains);
    }

    private static Completion completion(String... arguments) throws CommandException {
        String shell = arguments.length == 0 ? "bash" : arguments[0];
        return Arrays.stream(Completion.values())
                .filter(each -> arguments.length < 2 && each.name().equalsIgnoreCase(shell))
                .findFirst()
                .orElseThrow(() -> CommandException.usage("use 'topoxy completion bash' or 'topoxy completion zsh'"));
    }

    private int runProxy(Optional<String> command, String... args) throws CommandException {
        boolean check = command.equals(Optional.of("check"));
        if (!check) {
            ClassPreloader.start();
        }
        RunOptions options = RunOptions.parse(args);
        if (options.isHelp()) {
            return print(Help.of(command.orElse("help")));
        }
        if (options.isVersion()) {
            return print("topoxy " + version() + " (commit " + commit() + ")\n");
        }
        boolean checkOnly = check || options.isCheck();
        try {
            // Only a regular file is watched for changes, because a pipe can only be read once.
            Optional<ConfigFile> file = options.configFile()
                    .map(Path::of)
                    .filter(Files::isRegularFile)
                    .map(path -> new ConfigFile(path, new ConfigLoader(home, environment, true)));
            ProxyConfig config = options.load(new ConfigLoader(home, environment, checkOnly), environment);
            if (!checkOnly) {
                return serve(config, file);
            }
            return check(config);
        } catch (InvalidConfigException e) {
            int exitCode = reject(e.errors());
            e.mode().ifPresent(mode -> explainStartOrder(mode, e));
            return exitCode;
        }
    }

    /** Tries to start the plugins, and prints the errors or a summary of the configuration. */
    private int check(ProxyConfig config) {
        List<String> errors = new ArrayList<>();
        List<String> warnings = new ArrayList<>(ConfigSummary.warnings(config));
        for (ClusterConfig cluster : config.clusters()) {
            String prefix = "cluster '" + cluster.name() + "': ";
            cluster.defaultStoreProblem().ifPresent(errors::add);
            try {
                if (cluster.topologyDescription().isPresent()) {
                    PluginCheck.checkStart(cluster.topologyDescription().get())
                            .ifPresent(warning -> warnings.add(prefix + warning));
                }
            } catch (PluginLoadException e) {
                errors.add(prefix + e.getMessage());
            }
        }
        if (!errors.isEmpty()) {
            return reject(errors);
        }
        ConfigSummary.of(config).forEach(out::println);
        warnings.forEach(warning -> out.println("warning: " + warning));
        out.println("The configuration is valid.");
        return OK;
    }

    private int reject(List<String> errors) {
        errors.forEach(err::println);
        err.println("topoxy: the configuration has " + (errors.size() == 1 ? "1 error" : errors.size() + " errors"));
        return CommandException.INVALID;
    }

    private int serve(ProxyConfig config, Optional<ConfigFile> file) {
        // The signal handlers are registered first, because a signal may arrive during startup.
        try (ProcessSignals signals = ProcessSignals.listen(file.isPresent());
                RunningProxy proxy = starter.start(config)) {
            proxy.serve(file, signals);
        } catch (IOException | PluginLoadException e) {
            err.println("topoxy: " + e.getMessage());
            explainStartOrder(config.mode(), e);
            return CommandException.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return OK;
    }

    private void explainStartOrder(Mode mode, Exception failure) {
        StartOrderHint.of(mode, environment, failure).ifPresent(hint -> err.println("topoxy: " + hint));
    }
}
