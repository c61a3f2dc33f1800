package dev.topoxy.app.cli;

import dev.topoxy.app.config.CommandLineSetting;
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
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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

    AuditCommand() {
        super("audit", "Print the risks and the lag of a cluster's applications. Changes nothing.");
    }

    @Override
    Options options() {
        return BrokerOptions.options()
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
        ClusterConfig cluster = BrokerOptions.cluster(options, environment, this::warn);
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

    private ClusterAudit audit(ClusterConfig cluster, Set<String> wanted) throws CommandException {
        int maxResponseBytes =
                (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / RESPONSE_DIVISOR);
        try (ProgressLine progress = progress();
                Brokers brokers =
                        new BrokerClientConnector(cluster.access(), BrokerOptions.TIMEOUT).open(maxResponseBytes);
                AdminConnection connection =
                        new AdminConnection(cluster.name(), BrokerOptions.TIMEOUT, ModelClock.SYSTEM::nanoTime)) {
            connection.configure(Optional.of(cluster.access()));
            return ClusterAudit.run(brokers, new AdminQueries(connection), wanted, ModelClock.SYSTEM, progress::show);
        } catch (IOException | KafkaException e) {
            throw CommandException.failure("cannot audit the cluster: " + BrokerOptions.explain(cluster, e));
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
