package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.client.RawClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;

/** Requests of users with different ACLs on the group of a scenario. */
final class AccessScenarios {

    /** Users whose only permissions are those from {@link #grantTopics} and the scenario. */
    private static final List<String> USERS = List.of("reader", "looker", "member", "nobody", "topicless");

    private AccessScenarios() {}

    static BrokerSasl users() {
        BrokerSasl sasl = BrokerSasl.withAdmin();
        for (String user : USERS) {
            sasl = sasl.withPlainUser(user, password(user));
        }
        return sasl;
    }

    private static String password(String user) {
        return user + "-secret";
    }

    /** Allows all but one user to describe the input topic. */
    static void grantTopics(ConformanceTarget target) throws Exception {
        List<AclBinding> acls = USERS.stream()
                .filter(user -> !user.equals("topicless") && !user.equals("nobody"))
                .map(user -> acl(
                        ResourceType.TOPIC,
                        ConformanceTarget.INPUT,
                        user,
                        AclOperation.DESCRIBE,
                        AclPermissionType.ALLOW))
                .toList();
        create(target, acls);
    }

    static List<Scenario> all() {
        return List.of(
                new Scenario("access-of-a-reader", run -> {
                    grant(run, "reader", AclOperation.READ);
                    execute(run, "reader", Errors.NONE);
                }),
                new Scenario("access-of-a-reader-denied-to-describe", run -> {
                    grant(run, "reader", AclOperation.READ);
                    deny(run, "reader", AclOperation.DESCRIBE);
                    execute(run, "reader", Errors.NONE);
                }),
                new Scenario("access-of-a-looker", run -> {
                    grant(run, "looker", AclOperation.DESCRIBE);
                    execute(run, "looker", Errors.GROUP_AUTHORIZATION_FAILED);
                }),
                new Scenario("access-of-a-deleter", run -> {
                    grant(run, "looker", AclOperation.DELETE);
                    execute(run, "looker", Errors.GROUP_AUTHORIZATION_FAILED);
                }),
                new Scenario("access-of-nobody", run -> execute(run, "nobody", Errors.GROUP_AUTHORIZATION_FAILED)),
                new Scenario("access-of-a-denied-reader", run -> {
                    grant(run, "reader", AclOperation.ALL);
                    deny(run, "reader", AclOperation.READ);
                    execute(run, "reader", Errors.GROUP_AUTHORIZATION_FAILED);
                }),
                new Scenario("access-of-admin", run -> execute(run, "admin", Errors.NONE)),
                new Scenario("access-of-a-reader-without-topics", run -> {
                    grant(run, "topicless", AclOperation.READ);
                    execute(run, "topicless", Errors.NONE);
                }),
                new Scenario("access-to-an-unknown-group", run -> {
                    grant(run, "reader", AclOperation.READ);
                    for (String user : List.of("reader", "nobody", "admin")) {
                        try (RawClient client = login(run, user)) {
                            requestAll(run, client, "nobody");
                        }
                    }
                }),
                new Scenario("access-of-a-member", run -> {
                    grant(run, "member", AclOperation.READ);
                    joinAndPush(run);
                }),
                new Scenario("access-of-a-member-denied-to-describe", run -> {
                    grant(run, "member", AclOperation.READ);
                    deny(run, "member", AclOperation.DESCRIBE);
                    joinAndPush(run);
                }),
                new Scenario("access-denied-comes-before-other-faults", run -> {
                    try (RawClient client = login(run, "nobody")) {
                        push(run, client, "");
                        push(run, client, "wrong");
                    }
                }));
    }

    /** Pushes for a member that another user has joined, then describes the group and tries to delete it. */
    private static void execute(ScenarioRun run, String user, Errors expected) throws Exception {
        try (RawClient admin = login(run, "admin");
                RawClient client = login(run, user)) {
            ScenarioMember member =
                    ScenarioMember.over(admin, run, run.group(), "m", 1).joined();
            run.record("pushed", push(run, client, member.id()) == expected.code() ? "as expected" : "otherwise");
            requestAll(run, client, member.id());
            member.heartbeat();
            run.call(admin, Requests.describe(run.group()), 1, StreamsGroupDescribeResponseData.class);
        }
    }

    /** Joins a member and pushes for it as the same user, as an application does. */
    private static void joinAndPush(ScenarioRun run) throws Exception {
        try (RawClient client = login(run, "member")) {
            ScenarioMember member = ScenarioMember.over(client, run, run.group(), "m", 1)
                    .joined()
                    .pushed();
            member.heartbeat();
            requestAll(run, client, member.id());
        }
    }

    private static void requestAll(ScenarioRun run, RawClient client, String member) throws Exception {
        push(run, client, member);
        push(run, client, "wrong");
        run.call(
                client,
                Requests.describe(run.group()).setIncludeAuthorizedOperations(true),
                1,
                StreamsGroupDescribeResponseData.class);
        ScenarioMember.over(client, run, run.group(), "other", 1).join();
        run.call(client, Requests.delete(run.group()), 2, DeleteGroupsResponseData.class);
    }

    private static short push(ScenarioRun run, RawClient client, String member) throws Exception {
        return run.call(
                        client,
                        Requests.push(run.group(), member, 0, SampleDescriptions.small()),
                        0,
                        StreamsGroupTopologyDescriptionUpdateResponseData.class)
                .errorCode();
    }

    static RawClient login(ScenarioRun run, String user) throws Exception {
        RawClient client = RawClient.connect(run.target().secured());
        run.expect(Errors.NONE.code(), client.login(user, password(user)).errorCode());
        return client;
    }

    private static void grant(ScenarioRun run, String user, AclOperation operation) throws Exception {
        grant(run, run.group(), user, operation);
    }

    static void grant(ScenarioRun run, String group, String user, AclOperation operation) throws Exception {
        create(run.target(), List.of(acl(ResourceType.GROUP, group, user, operation, AclPermissionType.ALLOW)));
    }

    private static void deny(ScenarioRun run, String user, AclOperation operation) throws Exception {
        create(run.target(), List.of(acl(ResourceType.GROUP, run.group(), user, operation, AclPermissionType.DENY)));
    }

    private static AclBinding acl(
            ResourceType type, String name, String user, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, permission));
    }

    private static void create(ConformanceTarget target, List<AclBinding> acls) throws Exception {
        try (Admin admin = target.cluster().admin()) {
            admin.createAcls(acls).all().get(30, TimeUnit.SECONDS);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .pollDelay(Duration.ZERO)
                    .until(() -> admin.describeAcls(AclBindingFilter.ANY)
                            .values()
                            .get(30, TimeUnit.SECONDS)
                            .containsAll(acls));
        }
    }
}
