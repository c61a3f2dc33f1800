package dev.topoxy.app.cli;

import dev.topoxy.app.cli.AclScript.Grantee;
import dev.topoxy.app.cli.AclScript.Resource;
import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.support.KafkaAccess;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * The command {@code topoxy acls}: prints a shell script that grants the ACLs that Topoxy's own Kafka clients need with
 * a given configuration. The command opens no connection.
 */
final class AclsCommand extends Command {

    private static final String PRINCIPAL = "principal";
    private static final String STORE_PRINCIPAL = "store-principal";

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
            The script takes no right from anybody. If the brokers set allow.everyone.if.no.acl.found, it skips the
            resources that have no ACL. Brokers hide that value, so if yours is false, run ALLOW_EVERYONE=false sh acls.sh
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
        AclScript script = new AclScript();
        for (ClusterConfig cluster : config.clusters()) {
            boolean needsAcls = cluster.kafkaStore().isPresent() || cluster.queries();
            script.heading("Cluster " + cluster.name() + (needsAcls ? "" : " needs no ACLs."));
            cluster.kafkaStore().ifPresent(store -> grantStore(script, store, cluster.access(), storePrincipal));
            if (cluster.queries()) {
                grantQueries(script, new Grantee(cluster.access().bootstrapServers(), principal), config.mode());
            }
        }
        return script.text();
    }

    private static String principal(CommandLine options, String option, String defaultValue) throws CommandException {
        String principal = options.getOptionValue(option, defaultValue);
        if (!principal.matches("\\w+:.+")) {
            throw CommandException.usage("--" + option + " is invalid: specify a type and a name, such as User:topoxy");
        }
        return principal;
    }

    private static void grantStore(AclScript script, Map<String, String> store, KafkaAccess cluster, String principal) {
        KafkaTopologyStore.Topics topics = KafkaTopologyStore.topics(store, cluster);
        Grantee user = new Grantee(topics.bootstrapServers(), principal);
        script.comment("The kafka store. It needs Create only for topics that do not exist.");
        script.grant(
                user,
                topics.names().stream().map(Resource::topic).toList(),
                "Create",
                "Describe",
                "DescribeConfigs",
                "Read",
                "Write");
    }

    private static void grantQueries(AclScript script, Grantee user, Mode mode) {
        script.comment("Lag and offsets of applications that have stopped, are blocked or use no proxy.");
        script.grant(user, List.of(Resource.ALL_GROUPS, Resource.ALL_TOPICS), "Describe");
        script.comment("Risks in the settings of topics and brokers.");
        script.grant(user, List.of(Resource.CLUSTER, Resource.ALL_TOPICS), "DescribeConfigs");
        if (mode != Mode.SIDECAR) {
            script.comment("Sizes of topics.");
            script.grant(user, List.of(Resource.CLUSTER), "Describe");
        }
        script.comment(
                "Optional: the name of an open transaction that blocks an application. Read also gives access to records.");
        script.suggest(user, Resource.ALL_TOPICS, "Read");
        script.suggest(user, Resource.ALL_TRANSACTIONS, "Describe");
    }
}
