package dev.topoxy.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.monitor.judge.diagnosis.MissingAcls;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.OperatorShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ACLs that Topoxy prints, on a cluster that allows everyone where no ACL exists. */
class AclScriptIT {

    private static final ClusterSpec OPEN_CLUSTER = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withSasl(BrokerSasl.withAdmin()
                    .withPlainUser("operator", "secret")
                    .withPlainUser("neighbour", "secret")
                    .withPlainUser("topoxy", "secret"))
            .withProperty("allow.everyone.if.no.acl.found", "true");

    @TempDir
    Path directory;

    @Test
    void printed_acls_take_no_right_from_a_neighbour_or_an_administrator() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(OPEN_CLUSTER);
                Admin operator = login(cluster, "operator");
                Admin neighbour = login(cluster, "neighbour");
                Admin topoxy = login(cluster, "topoxy")) {
            cluster.createTopics(1, "orders", "shared", "guarded-fleet");
            operator.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "guarded-", PatternType.PREFIXED),
                            new AccessControlEntry("User:operator", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
            await().until(() ->
                    !operator.describeAcls(AclBindingFilter.ANY).values().get().isEmpty());
            List<Set<AclOperation>> ofOperator = rights(operator);
            List<Set<AclOperation>> ofNeighbour = rights(neighbour);

            OperatorShell shell = operatorShell(cluster);
            String output = shell.paste(
                    "/bin/sh '" + script(cluster) + "' --command-config \"$COMMAND_CONFIG\" || echo exit code $?");
            assertThat(shell.paste(commandForDeniedApplication())).contains("Skipped");

            await().ignoreExceptions()
                    .until(() -> rights(topoxy, "guarded-fleet").contains(AclOperation.WRITE));
            assertThat(rights(topoxy, "shared")).contains(AclOperation.READ, AclOperation.WRITE);
            assertThat(rights(operator)).isEqualTo(ofOperator);
            assertThat(rights(neighbour)).isEqualTo(ofNeighbour).allMatch(each -> each.contains(AclOperation.ALTER));
            assertThat(operator.describeAcls(AclBindingFilter.ANY).values().get())
                    .allMatch(acl -> acl.pattern().name().startsWith("guarded-"));
            assertThat(output)
                    .contains("Skipped topic *", "Skipped group *", "Skipped cluster", "ALLOW_EVERYONE=false")
                    .contains("exit code 3");
        }
    }

    /** Returns the advice for a denied transactional id. It names a prefix, which would close the ids of others. */
    private static String commandForDeniedApplication() {
        Failure denial = Failure.of(
                Failure.Target.of(Operation.JOIN, "orders"),
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.name(),
                "",
                new Failure.Source(ClientRole.PRODUCER, "orders", "orders-1", "127.0.0.1"),
                Instant.now());
        return MissingAcls.of(new RejectedClient("orders-1", denial, Optional.of("orders"), List.of(denial)))
                .flatMap(MissingAcls::command)
                .orElseThrow();
    }

    private Path script(KafkaCluster cluster) throws Exception {
        String config = """
                clusters:
                  - bootstrap.servers: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {topic: shared, fleet.topic: guarded-fleet}
                """.formatted(cluster.bootstrap());
        return Files.writeString(
                directory.resolve("acls.sh"),
                Command.named("acls").orElseThrow().run(List.of(), Map.of("TOPOXY_CONFIG", config)));
    }

    private OperatorShell operatorShell(KafkaCluster cluster) throws Exception {
        Path login = Files.write(
                directory.resolve("admin.properties"),
                BrokerSasl.plainClient("operator", "secret").entrySet().stream()
                        .map(Object::toString)
                        .toList());
        return new OperatorShell(
                directory, Map.of("BOOTSTRAP_SERVERS", cluster.bootstrap(), "COMMAND_CONFIG", login.toString()));
    }

    private static Admin login(KafkaCluster cluster, String user) {
        Map<String, Object> settings = new HashMap<>(BrokerSasl.plainClient(user, "secret"));
        settings.put("bootstrap.servers", cluster.bootstrap());
        return Admin.create(settings);
    }

    /** Returns what a user may do with the cluster, with an application's topic, and with a topic of the store. */
    private static List<Set<AclOperation>> rights(Admin user) throws Exception {
        return List.of(
                user.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .get(),
                rights(user, "orders"),
                rights(user, "shared"));
    }

    private static Set<AclOperation> rights(Admin user, String topic) throws Exception {
        return user.describeTopics(List.of(topic), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .authorizedOperations();
    }
}
