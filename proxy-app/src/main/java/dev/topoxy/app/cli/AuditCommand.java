package dev.topoxy.app.cli;

import dev.topoxy.app.config.CommandLineSetting;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.query.BrokerClientConnector;
import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.report.command.ClusterAudit;
import dev.topoxy.monitor.share.fleet.Mode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.kafka.common.KafkaException;

/**
 * The command {@code topoxy audit}: prints the lag of a cluster's Streams applications and their risks, such as topic
 * settings that can lead to data loss. The command only queries the brokers, and needs no running proxy.
 */
final class AuditCommand extends Command {

    /** The exit code if an application may lose data. */
    private static final int LOSES_DATA = 4;

    private static final List<String> FORMATS = List.of("text", "json");
    private static final String APPLICATIONS = "applications";
    private static final String IGNORE = "ignore";
    private static final String WINDOWED = "windowed";

    /** Limits a broker's response to 1/16 of the heap, because a decoded response is several times larger. */
    private static final int RESPONSE_DIVISOR = 16;

    /** The default request timeout of Kafka's clients. Some managed services need more than 20 seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    AuditCommand() {
        super("audit", "Print the risks and the lag of a cluster's applications. Changes nothing.");
    }

    @Override
    Options options() {
        return new Options()
                .addOption(RunOptions.option(CommandLineSetting.BOOTSTRAP_SERVERS))
                .addOption(RunOptions.option(CommandLineSetting.COMMAND_CONFIG))
                .addOption(RunOptions.option(CommandLineSetting.ALLOW_PLAINTEXT))
                .addOption(CommandArguments.value(APPLICATIONS, "IDS", "Only these applications, separated by commas."))
                .addOption(
                        CommandArguments.value(IGNORE, "KINDS", "Kinds of risks that you accept, separated by commas."))
                .addOption(
                        CommandArguments.value(
                                WINDOWED,
                                "TOPICS",
                                "Changelogs whose records are meant to expire (window or session stores), separated by commas."))
                .addOption(CommandArguments.choice("format", "FORMAT", FORMATS));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of("format", FORMATS);
    }

    @Override
    String notes() {
        return """
            Example: topoxy audit --bootstrap-servers broker1:9092
            Exit codes: 0 no risk of losing data, 1 audit incomplete, 2 invalid options, 4 data may be lost.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        boolean json = choice(options, "format").equals("json");
        Set<Risk.Kind> ignored = ignored(options);
        Set<String> wanted = list(options, APPLICATIONS);
        Set<String> windowed = list(options, WINDOWED);
        ClusterConfig cluster = cluster(options, environment);
        Optional<String> login =
                Optional.ofNullable(options.getOptionValue(CommandLineSetting.COMMAND_CONFIG.option()));
        MutedLog log = new MutedLog(environment);
        AuditReport report;
        try {
            report = AuditReport.of(
                    audit(cluster, wanted),
                    ignored,
                    windowed,
                    ModelClock.SYSTEM.instant().truncatedTo(ChronoUnit.SECONDS),
                    command -> ShellCommand.connecting(command, cluster.access().bootstrapServers(), login));
        } finally {
            log.restore();
        }
        String output = json ? json(report) : AuditText.of(report);
        if (report.losesData() || !report.complete()) {
            throw CommandException.rejection(
                    report.losesData() ? LOSES_DATA : CommandException.FAILED, output, report.verdict());
        }
        return output;
    }

    private static Set<String> list(CommandLine options, String option) throws CommandException {
        if (!options.hasOption(option)) {
            return Set.of();
        }
        Set<String> items = Stream.of(options.getOptionValue(option).split(",", -1))
                .map(String::strip)
                .collect(Collectors.toSet());
        if (items.contains("")) {
            throw CommandException.usage("--" + option + " has an empty name");
        }
        return items;
    }

    private static Set<Risk.Kind> ignored(CommandLine options) throws CommandException {
        Set<Risk.Kind> kinds = EnumSet.noneOf(Risk.Kind.class);
        for (String name : list(options, IGNORE)) {
            kinds.add(Stream.of(Risk.Kind.values())
                    .filter(kind -> JsonRecords.word(kind).equals(name))
                    .findFirst()
                    .orElseThrow(() -> CommandException.usage("--ignore " + LogText.quoted(name)
                            + " is invalid: use some of "
                            + Stream.of(Risk.Kind.values())
                                    .map(JsonRecords::word)
                                    .collect(Collectors.joining(", ")))));
        }
        return kinds;
    }

    /**
     * Builds the cluster's configuration from the options. It uses the mode {@code viewer} with discovery enabled,
     * because that mode also relays no clients and queries the brokers with Topoxy's own login.
     */
    private static ClusterConfig cluster(CommandLine options, Map<String, String> environment) throws CommandException {
        Map<CommandLineSetting, String> settings = new RunOptions(options).settings();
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
            return new ConfigLoader(RunOptions.home(), environment, true)
                    .fromOptions(settings)
                    .clusters()
                    .get(0);
        } catch (InvalidConfigException e) {
            throw CommandException.usage("the configuration is invalid:\n" + String.join("\n", e.errors()));
        }
    }

    private ClusterAudit audit(ClusterConfig cluster, Set<String> wanted) throws CommandException {
        int maxResponseBytes =
                (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / RESPONSE_DIVISOR);
        try (ProgressLine progress = progress();
                Brokers brokers = new BrokerClientConnector(cluster.access(), TIMEOUT).open(maxResponseBytes);
                AdminConnection connection =
                        new AdminConnection(cluster.name(), TIMEOUT, ModelClock.SYSTEM::nanoTime)) {
            connection.configure(Optional.of(cluster.access()));
            return ClusterAudit.run(brokers, new AdminQueries(connection), wanted, ModelClock.SYSTEM, progress::show);
        } catch (IOException | KafkaException e) {
            throw CommandException.failure("cannot audit the cluster: " + explain(cluster, e));
        }
    }

    /**
     * Explains a failure by running the checks of {@code topoxy doctor}, because Kafka's clients do not tell which step
     * of a connection has failed. The exception's message is not shown, because login errors may contain secrets.
     */
    private static String explain(ClusterConfig cluster, Exception failure) {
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

    private static String json(AuditReport report) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            JsonRecords.write(report, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }
}
