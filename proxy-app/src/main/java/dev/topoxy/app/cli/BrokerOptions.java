package dev.topoxy.app.cli;

import dev.topoxy.app.config.CommandLineSetting;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.share.fleet.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** The options of the commands that query the brokers with the user's own credentials, and need no running proxy. */
final class BrokerOptions {

    /** The default request timeout of Kafka's clients. Some managed services need more than 20 seconds. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** What the commands that Topoxy prints pass as {@code --command-config} if the user has no such file. */
    private static final String NO_FILE = "/dev/null";

    private BrokerOptions() {}

    static Options options() {
        return new Options()
                .addOption(RunOptions.option(CommandLineSetting.BOOTSTRAP_SERVERS))
                .addOption(RunOptions.option(CommandLineSetting.COMMAND_CONFIG))
                .addOption(RunOptions.option(CommandLineSetting.ALLOW_PLAINTEXT));
    }

    /**
     * Builds the cluster's configuration from the options. It uses the mode {@code viewer} with discovery enabled,
     * because that mode also relays no clients and queries the brokers with Topoxy's own login.
     *
     * @param warnings gets the warnings about the user's {@code --command-config}
     */
    static ClusterConfig cluster(CommandLine options, Map<String, String> environment, Consumer<String> warnings)
            throws CommandException {
        Map<CommandLineSetting, String> settings = new RunOptions(options).settings();
        settings.remove(CommandLineSetting.COMMAND_CONFIG, NO_FILE);
        if (settings.isEmpty()) {
            throw CommandException.usage(
                    "set --bootstrap-servers to a broker address, or --command-config to a client.properties");
        }
        settings.put(CommandLineSetting.MODE, JsonRecords.word(Mode.VIEWER));
        settings.put(CommandLineSetting.DISCOVER, "true");
        // This port is never opened. It is set so that the environment variable for the admin address, which may be
        // meant for a proxy, cannot make the configuration invalid.
        settings.put(CommandLineSetting.ADMIN_LISTEN, "127.0.0.1:9190");
        try {
            ProxyConfig config = new ConfigLoader(RunOptions.home(), environment, true).fromOptions(settings);
            Optional.ofNullable(settings.get(CommandLineSetting.COMMAND_CONFIG))
                    .ifPresent(file -> config.warnings().stream()
                            .filter(warning -> isAboutReading(Path.of(file), warning))
                            .forEach(warnings));
            return config.clusters().get(0);
        } catch (InvalidConfigException e) {
            throw CommandException.usage("the configuration is invalid:\n" + String.join("\n", e.errors()));
        }
    }

    /** Returns false for the warnings about running a proxy and about its clients, which a command does not have. */
    private static boolean isAboutReading(Path file, String warning) {
        return warning.contains(file.getFileName() + ":")
                && !warning.contains(CommandLineSetting.CLIENT_LOGIN.option());
    }

    /**
     * Explains a failure by running the checks of {@code topoxy doctor}, because Kafka's clients do not tell which step
     * of a connection has failed. The exception's message is not shown, because login errors may contain secrets.
     */
    static String explain(ClusterConfig cluster, Exception failure) {
        try {
            return new Doctor(cluster, Mode.VIEWER, Optional.empty())
                    .whyNoAccess()
                    .map(DoctorFinding::sentences)
                    .orElse("the brokers have not answered ("
                            + failure.getClass().getSimpleName()
                            + "). Try again, or raise -Xmx in TOPOXY_JVM_OPTS if the cluster is very large.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }
}
