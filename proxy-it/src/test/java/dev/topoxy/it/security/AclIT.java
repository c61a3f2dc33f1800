package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.security.SecuredTargets.SecuredTarget;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the authorizer of the broker decides who may push through the proxy, as on a native broker. */
class AclIT {

    private static SecuredTargets targets;

    @BeforeAll
    static void start() throws Exception {
        targets = SecuredTargets.start();
    }

    @AfterAll
    static void stop() {
        targets.close();
    }

    @ParameterizedTest
    @EnumSource
    void a_push_has_the_same_result_as_at_a_native_broker_with_the_same_ACLs(AclCase user) throws Exception {
        List<String> responses = new ArrayList<>();
        for (SecuredTarget target : targets.both()) {
            try (RawClient admin = login(target, "admin", "admin-secret");
                    RawClient client = login(target, user)) {
                RawMember member = RawMember.of(admin, user.user(), "member");
                assertThat(member.join(AclCase.INPUT).errorCode()).isZero();
                // If the user may not describe the group, this heartbeat proves the membership.
                member.over(client).heartbeat();
                responses.add(result(member.over(client).push(AclCase.INPUT)));
            }
        }

        assertThat(responses).first().asString().startsWith(user.expected.name() + " ");
        assertThat(responses.get(1)).isEqualTo(responses.get(0));
    }

    @ParameterizedTest
    @EnumSource
    void a_push_for_a_missing_group_has_the_same_result_as_at_a_native_broker(AclCase user) throws Exception {
        List<String> responses = new ArrayList<>();
        for (SecuredTarget target : targets.both()) {
            try (RawClient client = login(target, user)) {
                responses.add(
                        result(RawMember.of(client, absent(user), "member").push(AclCase.INPUT)));
            }
        }

        assertThat(responses.get(1)).isEqualTo(responses.get(0));
    }

    /** Returns a group id to which the same prefixed and wildcard ACLs apply. */
    private static String absent(AclCase user) {
        return user.user() + "-absent";
    }

    @ParameterizedTest
    @EnumSource(names = {"READ_WITHOUT_TOPICS", "READ_BUT_TOPICS_DENIED", "READ_BUT_DESCRIBE_DENIED"})
    void a_member_is_unknown_without_a_heartbeat_on_the_same_connection(AclCase user) throws Exception {
        SecuredTarget target = targets.proxied();
        try (RawClient admin = login(target, "admin", "admin-secret");
                RawClient client = login(target, user)) {
            RawMember member = RawMember.of(admin, user.user(), "other-connection-member");
            assertThat(member.join(AclCase.INPUT).errorCode()).isZero();

            assertThat(member.over(client).push(AclCase.INPUT).errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
            assertThat(member.over(client).heartbeat().errorCode()).isZero();
            assertThat(member.over(client).push(AclCase.INPUT).errorCode()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"READ_WITHOUT_TOPICS", "READ_BUT_DESCRIBE_DENIED"})
    void a_heartbeat_only_proves_the_membership_of_its_member_until_it_is_rejected(AclCase user) throws Exception {
        SecuredTarget target = targets.proxied();
        try (RawClient admin = login(target, "admin", "admin-secret");
                RawClient client = login(target, user)) {
            RawMember member = RawMember.of(admin, user.user(), "leaving-member");
            member.join(AclCase.INPUT);
            assertThat(member.over(client).heartbeat().errorCode()).isZero();

            RawMember otherMember = RawMember.of(client, user.user(), "other-member");
            assertThat(otherMember.push(AclCase.INPUT).errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
            member.leave();
            assertThat(member.over(client).heartbeat().errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
            assertThat(member.over(client).push(AclCase.INPUT).errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
        }
    }

    @Test
    void checking_the_READ_permission_does_not_change_or_create_a_group() throws Exception {
        SecuredTarget target = targets.proxied();
        AclCase user = AclCase.READ_BUT_DESCRIBE_DENIED;
        try (RawClient admin = login(target, "admin", "admin-secret");
                RawClient client = login(target, user);
                Admin direct = target.cluster().admin()) {
            // In the group of the user, the members of other tests time out and change the epoch.
            String unchanged = "unchanged";
            Grant.createAcls(
                    direct,
                    user.user(),
                    List.of(
                            Grant.onGroup(READ, unchanged),
                            Grant.onGroup(DESCRIBE, unchanged).denied()));
            RawMember member = RawMember.of(admin, unchanged, "member");
            member.join(AclCase.INPUT);
            StreamsGroupDescription before = describe(direct, unchanged);

            member.over(client).push(AclCase.INPUT);
            RawMember.of(client, absent(user), "member").push(AclCase.INPUT);

            StreamsGroupDescription after = describe(direct, unchanged);
            assertThat(after.groupEpoch()).isEqualTo(before.groupEpoch());
            assertThat(after.targetAssignmentEpoch()).isEqualTo(before.targetAssignmentEpoch());
            assertThat(after.members()).hasSameSizeAs(before.members());
            assertThat(direct.listGroups().all().get(30, TimeUnit.SECONDS))
                    .noneMatch(group -> group.groupId().equals(absent(user)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"READ_AND_TOPICS", "DESCRIBE_ONLY", "NOTHING", "READ_WITHOUT_TOPICS", "PREFIXED_BUT_DENIED"})
    void a_describe_has_the_same_result_as_at_a_native_broker(AclCase user) throws Exception {
        List<String> responses = new ArrayList<>();
        for (SecuredTarget target : targets.both()) {
            try (RawClient admin = login(target, "admin", "admin-secret");
                    RawClient client = login(target, user)) {
                RawMember member = RawMember.of(admin, user.user(), "described");
                member.join(AclCase.INPUT);
                assertThat(member.push(AclCase.INPUT).errorCode()).isZero();
                DescribedGroup group = client.call(
                                new StreamsGroupDescribeRequestData()
                                        .setGroupIds(List.of(user.user()))
                                        .setIncludeTopologyDescription(true),
                                1)
                        .as(StreamsGroupDescribeResponseData.class)
                        .groups()
                        .get(0);
                responses.add(Errors.forCode(group.errorCode()) + " " + group.errorMessage() + " "
                        + group.topologyDescriptionStatus() + " " + group.topologyDescription());
            }
        }

        assertThat(responses.get(1)).isEqualTo(responses.get(0));
    }

    private static RawClient login(SecuredTarget target, AclCase user) throws Exception {
        return login(target, user.user(), user.password());
    }

    private static RawClient login(SecuredTarget target, String user, String password) throws Exception {
        RawClient client = RawClient.connect(target.bootstrap());
        assertThat(client.login(user, password).errorCode()).isZero();
        return client;
    }

    private static String result(StreamsGroupTopologyDescriptionUpdateResponseData response) {
        return Errors.forCode(response.errorCode()) + " " + response.errorMessage();
    }

    private static StreamsGroupDescription describe(Admin admin, String group) throws Exception {
        return Objects.requireNonNull(admin.describeStreamsGroups(List.of(group))
                .all()
                .get(30, TimeUnit.SECONDS)
                .get(group));
    }
}
