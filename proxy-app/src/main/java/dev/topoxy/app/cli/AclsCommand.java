package dev.topoxy.app.cli;

import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.monitor.share.fleet.Mode;
import dev.topoxy.filters.support.KafkaAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** Prints the ACLs that Topoxy's own clients need for a configuration, as a shell script. It connects to nothing. */
final class AclsCommand extends Command {

    private static final String PRINCIPAL = "principal";
    private static final String STORE_PRINCIPAL = "store-principal";
    private static final String ALL_TOPICS = "--topic '*'";

    /** A user of a cluster. */
    private record Grantee(String servers, String principal) {
        String command(String resources, String... operations) {
            return "kafka-acls.sh --bootstrap-server %s \"$@\" --add --allow-principal %s %s --operation %s"
                    .formatted(quoted(servers), quoted(principal), resources, String.join(" --operation ", operations));
        }
    }

    AclsCommand() {
        super("acls", "Print a script that grants the ACLs that Topoxy needs. Changes nothing.");
    }

    @Override
    Options options() {
        return RunOptions.configuration()
                .addOption(CommandArguments.value(PRINCIPAL, "PRINCIPAL", "Topoxy's user. Default: User:topoxy"))
                .addOption(CommandArguments.value(
                        STORE_PRINCIPAL, "PRINCIPAL", "User of the kafka store, if it differs."));
    }

    @Override
    Map<String, List<String>> choices() {
        return RunOptions.CHOICES;
    }

    @Override
    String notes() {
        return """
            Example: topoxy acls --config topoxy.yaml > acls.sh; sh acls.sh --command-config admin.properties
            Exit codes: 0 printed, 2 invalid options or configuration.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        ProxyConfig config;
        try {
            config = new RunOptions(options).load(new ConfigLoader(RunOptions.home(), environment), environment);
        } catch (InvalidConfigException e) {
            throw CommandException.usage("the configuration is invalid:\n" + String.join("\n", e.errors()));
        }
        String principal = principal(options, PRINCIPAL, "User:topoxy");
        String storePrincipal = principal(options, STORE_PRINCIPAL, principal);
        List<String> script = new ArrayList<>(
                List.of("# Arguments are passed to kafka-acls.sh. Applications keep their own ACLs.", "set -e"));
        for (ClusterConfig cluster : config.clusters()) {
            List<String> lines = new ArrayList<>();
            cluster.kafkaStore().ifPresent(store -> lines.addAll(forStore(store, cluster.access(), storePrincipal)));
            if (cluster.queries()) {
                lines.addAll(forQueries(new Grantee(cluster.access().bootstrapServers(), principal), config.mode()));
            }
            script.add("\n# Cluster " + cluster.name() + (lines.isEmpty() ? " needs no ACLs." : ""));
            script.addAll(lines);
        }
        return String.join("\n", script) + "\n";
    }

    private static String principal(CommandLine options, String option, String defaultValue) throws CommandException {
        String principal = options.getOptionValue(option, defaultValue);
        if (!principal.matches("\\w+:.+")) {
            throw CommandException.usage("--" + option + " is invalid: specify a type and a name, such as User:topoxy");
        }
        return principal;
    }

    private static List<String> forStore(Map<String, String> store, KafkaAccess cluster, String principal) {
        KafkaTopologyStore.Topics topics = KafkaTopologyStore.topics(store, cluster);
        String resources =
                topics.names().stream().map(name -> "--topic " + quoted(name)).collect(Collectors.joining(" "));
        return List.of(
                "# The kafka store. It needs Create only for topics that do not exist.",
                new Grantee(topics.bootstrapServers(), principal)
                        .command(resources, "Create", "Describe", "DescribeConfigs", "Read", "Write"));
    }

    private static List<String> forQueries(Grantee user, Mode mode) {
        List<String> lines = new ArrayList<>(List.of(
                "# Lag and offsets of applications that have stopped, are blocked or use no proxy.",
                user.command("--group '*' " + ALL_TOPICS, "Describe"),
                "# Risks in the settings of topics and brokers.",
                user.command("--cluster " + ALL_TOPICS, "DescribeConfigs")));
        if (mode != Mode.SIDECAR) {
            lines.addAll(List.of("# Sizes of topics.", user.command("--cluster", "Describe")));
        }
        lines.addAll(List.of(
                "# Optional: the name of an open transaction that blocks an application. Read also gives access to records.",
                "# " + user.command(ALL_TOPICS, "Read"),
                "# " + user.command("--transactional-id '*'", "Describe")));
        return lines;
    }

    private static String quoted(String word) {
        return word.matches("[\\w.,:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
