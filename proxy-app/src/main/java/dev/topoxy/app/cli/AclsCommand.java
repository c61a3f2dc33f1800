package dev.topoxy.app.cli;

import dev.topoxy.app.cli.AclWriter.Grantee;
import dev.topoxy.app.cli.AclWriter.Resource;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.kafka.common.config.SaslConfigs;

/**
 * The command {@code topoxy acls}: prints the ACLs that Topoxy's own Kafka clients need with a given configuration, as a
 * shell script or for Strimzi. The command opens no connection.
 */
final class AclsCommand extends Command {

    private static final String PRINCIPAL = "principal";
    private static final String STORE_PRINCIPAL = "store-principal";
    private static final String NO_WILDCARDS = "no-wildcards";
    private static final String PREFIX = "prefix";
    private static final String STRIMZI = "strimzi";

    AclsCommand() {
        super("acls", "Print a script that grants the ACLs that Topoxy needs. Changes nothing.");
    }

    @Override
    Options options() {
        return RunOptions.configuration()
                .addOption(CommandArguments.value(
                        PRINCIPAL, "PRINCIPAL", "Topoxy's principal. Default: its SASL user name."))
                .addOption(CommandArguments.value(
                        STORE_PRINCIPAL, "PRINCIPAL", "Principal of the kafka store, if it differs."))
                .addOption(TeamOption.option())
                .addOption(CommandArguments.flag(NO_WILDCARDS, "Omit ACLs on wildcard and cluster resources."))
                .addOption(CommandArguments.value(
                        PREFIX, "PREFIX,...", "Like --no-wildcards, but add ACLs for these prefixes."))
                .addOption(CommandArguments.value(STRIMZI, "CLUSTER", "Print a Strimzi KafkaUser for this cluster."));
    }

    @Override
    Map<String, List<String>> choices() {
        return RunOptions.CHOICES;
    }

    @Override
    String notes() {
        return """
            Example: topoxy acls --config topoxy.yaml > acls.sh; sh acls.sh --command-config admin.properties
            The script never revokes access. If the brokers set allow.everyone.if.no.acl.found, the script skips
            resources without ACLs, and exits with 3. Brokers hide that setting's value, so if it is false, run
            ALLOW_EVERYONE=false sh acls.sh
            A team gets no ACLs on wildcard and cluster resources. Add --prefix for its own groups and topics.
            --principal defaults to the user name for PLAIN and SCRAM, and otherwise to User:topoxy.
            Exit codes: 0 printed, 2 invalid options or configuration.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        ProxyConfig config = new RunOptions(options).loadForCommand(environment);
        Optional<AclPrincipal> given = principal(options, PRINCIPAL);
        Optional<AclPrincipal> givenForStore = principal(options, STORE_PRINCIPAL);
        Optional<AclScope> chosen = scope(options);
        AclWriter out = writer(options);
        for (ClusterConfig cluster : config.clusters()) {
            AclPrincipal principal = given.or(() -> cluster.access().login().flatMap(AclPrincipal::of))
                    .orElse(AclPrincipal.ASSUMED);
            // A team gets its prefixes in any case, so that it needs no further rights for a plugin.
            boolean describes = options.hasOption(PREFIX) || cluster.queries() || cluster.hasPlugin();
            boolean needsAcls = cluster.kafkaStore().isPresent() || describes;
            out.heading("Cluster " + cluster.name() + (needsAcls ? "" : " needs no ACLs."));
            Optional<Map<String, String>> store = TeamOption.kafkaStore(cluster, options);
            Optional<KafkaTopologyStore.Topics> topics =
                    store.map(settings -> KafkaTopologyStore.topics(settings, cluster.access()));
            topics.ifPresent(used -> grantStore(
                    out,
                    used,
                    givenForStore.or(() -> store.flatMap(AclsCommand::ownUser)).orElse(principal)));
            var user = new Grantee(cluster.access().bootstrapServers(), principal);
            boolean isOfOneTeam =
                    topics.filter(KafkaTopologyStore.Topics::isOfOneTeam).isPresent();
            AclScope scope = chosen.orElse(isOfOneTeam ? AclScope.NOTHING : AclScope.EVERYTHING);
            if (scope.equals(AclScope.NOTHING)) {
                if (chosen.isEmpty() && describes) {
                    out.heading("To let this team describe its own groups and topics, add --prefix.");
                }
            } else if (cluster.queries()) {
                grantQueries(out, user, scope, config.mode());
                if (scope.equals(AclScope.EVERYTHING)) {
                    suggestTransactions(out, user);
                }
            } else if (describes) {
                out.grant(
                        "Expiry in a plugin that extends TopologyDescriptionStore. Other plugins need no ACLs.",
                        user,
                        scope.groupsAndTopics(),
                        "Describe");
            }
        }
        return out.text();
    }

    /** Returns the scope that the options choose, if any. */
    private static Optional<AclScope> scope(CommandLine options) throws CommandException {
        if (!options.hasOption(PREFIX)) {
            return options.hasOption(NO_WILDCARDS) ? Optional.of(AclScope.NOTHING) : Optional.empty();
        }
        List<String> prefixes = List.of(options.getOptionValue(PREFIX).split(",", -1));
        if (!prefixes.stream().allMatch(prefix -> prefix.matches("[\\w.][\\w.-]*"))) {
            throw CommandException.usage("--prefix is invalid: specify how the names of groups and topics start,"
                    + " without *, such as orders- or orders-,shipping-");
        }
        return Optional.of(AclScope.startingWith(prefixes));
    }

    private static AclWriter writer(CommandLine options) throws CommandException {
        String cluster = options.getOptionValue(STRIMZI);
        if (cluster == null) {
            return new AclScript();
        }
        if (!cluster.matches(StrimziUsers.NAME)) {
            throw CommandException.usage(
                    "--strimzi is invalid: specify the name of a Kafka resource, such as my-cluster");
        }
        return new StrimziUsers(cluster);
    }

    private static Optional<AclPrincipal> principal(CommandLine options, String option) throws CommandException {
        String principal = options.getOptionValue(option);
        if (principal != null && !principal.matches("\\w+:.+")) {
            throw CommandException.usage("--" + option + " is invalid: specify a type and a name, such as User:topoxy");
        }
        return Optional.ofNullable(principal).map(name -> new AclPrincipal(name, Optional.empty()));
    }

    /** Returns the user of a store that has its own login. */
    private static Optional<AclPrincipal> ownUser(Map<String, String> store) {
        return Optional.ofNullable(store.get("client." + SaslConfigs.SASL_JAAS_CONFIG))
                .flatMap(AclPrincipal::ofJaas);
    }

    private static void grantStore(AclWriter out, KafkaTopologyStore.Topics topics, AclPrincipal principal) {
        out.grant(
                "The kafka store. It needs Create only for topics that do not exist.",
                new Grantee(topics.bootstrapServers(), principal),
                topics.names().stream().map(Resource::topic).toList(),
                "Create",
                "Describe",
                "DescribeConfigs",
                "Read",
                "Write");
        if (!topics.teamPrefixes().isEmpty()) {
            out.grant(
                    "The topics of all teams.",
                    new Grantee(topics.bootstrapServers(), principal),
                    topics.teamPrefixes().stream()
                            .map(Resource::topicsStartingWith)
                            .toList(),
                    "Describe",
                    "Read",
                    "Write");
        }
    }

    private static void grantQueries(AclWriter out, Grantee user, AclScope scope, Mode mode) {
        out.grant(
                "Lag and offsets of applications that have stopped, are blocked or use no proxy.",
                user,
                scope.groupsAndTopics(),
                "Describe");
        out.grant("Risks in the settings of topics and brokers.", user, scope.clusterAndTopics(), "DescribeConfigs");
        if (mode != Mode.SIDECAR && !scope.cluster().isEmpty()) {
            out.grant("Sizes of topics.", user, scope.cluster(), "Describe");
        }
    }

    private static void suggestTransactions(AclWriter out, Grantee user) {
        out.suggest(
                "Optional: the open transaction that blocks an application. Read also gives access to records.",
                user,
                Resource.ALL_TOPICS,
                "Read");
        out.suggest("Optional: the name of that transaction.", user, Resource.ALL_TRANSACTIONS, "Describe");
    }
}
