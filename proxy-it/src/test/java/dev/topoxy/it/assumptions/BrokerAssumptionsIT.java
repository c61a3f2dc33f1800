package dev.topoxy.it.assumptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.TopologyMismatch;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks, without a proxy, behavior of brokers that Topoxy relies on although the protocol does not promise it.
 * docs/kafka-assumptions.md names the code that a failure affects.
 */
class BrokerAssumptionsIT {

    private static final ClusterSpec RELEASE = ClusterSpec.of(KafkaArtifacts.checkedOr(KafkaArtifacts.V4_4));
    private static final List<Integer> BOTH_TASKS = List.of(0, 1);

    private final KafkaCluster cluster =
            SharedBrokers.of(RELEASE.withSasl(BrokerSasl.withAdmin().withPlainUser("nobody", "secret"))
                    .withProperty("group.streams.assignment.interval.ms", "0"));
    private final String group = "assumed-" + UUID.randomUUID();
    private final String input = group + "-input";
    private RawClient client;
    private RawMember first;
    private RawMember second;

    @BeforeEach
    void connect() throws IOException {
        cluster.createTopics(2, input);
        client = RawClient.connect(cluster.bootstrap(KafkaBroker.INTERNAL));
        first = RawMember.older(client, group, "first");
        second = RawMember.older(client, group, "second");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    @Test
    void another_topology_gets_a_known_error() throws IOException {
        first.join(input);

        StreamsGroupHeartbeatResponseData response = second.join(input, "other");

        assertThat(response)
                .matches(each -> TopologyMismatch.isReportedBy(error(each).name(), each.errorMessage()));
    }

    @Test
    void an_invalid_classic_join_resets_only_an_empty_group() throws IOException {
        assertThat(commit("first", startFirst())).isEqualTo(Errors.NONE);

        assertThat(joinWithoutProtocols()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(error(first.heartbeat())).isEqualTo(Errors.NONE);

        first.leave();
        assertThat(joinWithoutProtocols()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        // The broker responds before it has committed the change.
        await().until(() -> describeAsClassic().groupState().equals("Empty"));
        assertThat(error(first.heartbeat())).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        assertThat(error(second.join(input, "other"))).isEqualTo(Errors.NONE);
        assertThat(fetchOffsets(new OffsetFetchRequestGroup()).topics()).hasSize(1);
    }

    @Test
    void a_member_may_commit_partitions_of_others() throws IOException {
        startFirst();
        StreamsGroupHeartbeatResponseData joined = second.join(input);

        assertThat(joined.activeTasks()).isEmpty();
        assertThat(commit("second", joined.memberEpoch())).isEqualTo(Errors.NONE);
    }

    @Test
    void an_unreachable_epoch_is_fenced() throws IOException {
        startFirst();

        assertThat(error(report(Integer.MAX_VALUE, BOTH_TASKS))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    }

    @Test
    void a_member_is_described_with_its_tags_right_after_its_join() throws IOException {
        send(first.joinRequest(input)
                .setClientTags(List.of(new KeyValue().setKey("unknown").setValue("kept"))));

        assertThat(describe().members().get(0).clientTags())
                .map(tag -> tag.value())
                .containsExactly("kept");
    }

    @Test
    void a_revoking_member_stays_below_the_assignment_epoch() throws IOException {
        int epoch = startFirst();
        List<Integer> kept = revokeOneTask();

        assertThat(first.confirm(BOTH_TASKS).memberEpoch())
                .isEqualTo(epoch)
                .isLessThan(describe().assignmentEpoch());
        assertThat(describe().members())
                .filteredOn(member -> member.memberId().equals("first"))
                .singleElement()
                .satisfies(member -> {
                    assertThat(member.assignment().activeTasks().get(0).partitions())
                            .containsAll(kept);
                    assertThat(member.targetAssignment().activeTasks().get(0).partitions())
                            .isEqualTo(kept);
                });
        assertThat(first.confirm(kept).memberEpoch()).isEqualTo(describe().assignmentEpoch());
    }

    @Test
    void an_old_epoch_is_accepted_only_without_revoked_tasks() throws IOException {
        int epoch = startFirst();
        List<Integer> kept = revokeOneTask();
        // Without its input, the member must also give up its other task, and learns that with its next epoch.
        try (var admin = cluster.admin()) {
            admin.deleteTopics(List.of(input));
            await().until(() -> !second.heartbeat().status().isEmpty() && isTargetEmpty());
        }
        StreamsGroupHeartbeatResponseData missed = first.confirm(kept);
        assertThat(missed.activeTasks()).isEmpty();
        assertThat(missed.memberEpoch())
                .isGreaterThan(epoch)
                .isLessThan(describe().assignmentEpoch());

        assertThat(error(report(epoch, kept))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
        assertThat(report(epoch, List.of()).memberEpoch()).isEqualTo(describe().assignmentEpoch());
    }

    @Test
    void stale_members_get_the_errors_that_are_repaired() throws IOException {
        int epoch = startFirst();
        var removed = new OffsetFetchRequestGroup().setMemberId("removed").setMemberEpoch(epoch);

        assertThat(error(first.join(input))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(Errors.forCode(fetchOffsets(removed).errorCode())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void authorization_precedes_validation() throws IOException {
        try (RawClient denied = RawClient.connect(cluster.bootstrap())) {
            denied.login("nobody", "secret");
            var classic =
                    denied.call(new HeartbeatRequestData().setGroupId(group), 4).as(HeartbeatResponseData.class);

            assertThat(Errors.forCode(classic.errorCode())).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
            assertThat(error(RawMember.older(denied, group, "").heartbeat()))
                    .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        }
        assertThat(error(RawMember.older(client, group, "").heartbeat())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void an_old_describe_returns_the_rights_on_a_streams_group() throws IOException {
        first.join(input);

        DescribeGroupsResponseData.DescribedGroup described = describeAsClassic();

        assertThat(described.errorCode()).isZero();
        assertThat(described.groupState()).isEqualTo("Dead");
        assertThat(described.authorizedOperations()).isPositive();
    }

    @Test
    void the_check_for_a_plugin_precedes_validation() throws IOException {
        try (RawClient withPlugin = connectToBrokerWithPlugin()) {
            assertThat(Errors.forCode(
                            RawMember.of(client, group, "").push(input).errorCode()))
                    .isEqualTo(Errors.UNSUPPORTED_VERSION);
            assertThat(Errors.forCode(
                            RawMember.of(withPlugin, group, "").push(input).errorCode()))
                    .isEqualTo(Errors.INVALID_REQUEST);
        }
    }

    @Test
    void a_push_with_another_epoch_gets_a_known_error() throws IOException {
        try (RawClient withPlugin = connectToBrokerWithPlugin()) {
            RawMember member = RawMember.of(withPlugin, group, "member");
            member.join(input);

            withPlugin.send(member.pushRequest(RawMember.describing(input)).setTopologyEpoch(1), 0);

            assertThat(Errors.forCode(member.readPush().errorCode()))
                    .isIn(Errors.INVALID_REQUEST, Errors.STREAMS_INVALID_TOPOLOGY_EPOCH);
        }
    }

    @Test
    void a_status_names_missing_topics() throws IOException {
        assertThat(first.join("absent").status().toString()).contains("Source topics absent are missing");
    }

    @Test
    void a_status_names_wrong_partition_counts() throws IOException {
        String changelog = group + "-changelog";
        cluster.createTopics(3, changelog);
        StreamsGroupHeartbeatRequestData join = first.joinRequest(input);
        Objects.requireNonNull(join.topology())
                .subtopologies()
                .get(0)
                .setStateChangelogTopics(List.of(new TopicInfo().setName(changelog)));

        await().untilAsserted(() -> assertThat(send(join).status().toString())
                .contains("topic " + changelog + " has different number of partitions: expected 2, found 3"));
    }

    /** Makes the first member the owner of both tasks, and returns its epoch. */
    private int startFirst() throws IOException {
        first.join(input);
        await().until(() -> first.heartbeat().status().isEmpty() && !isTargetEmpty());
        return first.confirm(BOTH_TASKS).memberEpoch();
    }

    /** Lets the second member join, and returns the partitions that the first one keeps. */
    private List<Integer> revokeOneTask() throws IOException {
        second.join(input);
        return await().until(first::heartbeat, response -> response.activeTasks() != null)
                .activeTasks()
                .get(0)
                .partitions();
    }

    private boolean isTargetEmpty() throws IOException {
        return describe().members().stream()
                .allMatch(member -> member.targetAssignment().activeTasks().isEmpty());
    }

    /** Sends a heartbeat of the first member with any epoch. */
    private StreamsGroupHeartbeatResponseData report(int epoch, List<Integer> partitions) throws IOException {
        TaskIds tasks = new TaskIds().setSubtopologyId("0").setPartitions(partitions);
        return send(new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("first")
                .setMemberEpoch(epoch)
                .setActiveTasks(partitions.isEmpty() ? List.of() : List.of(tasks))
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of()));
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) throws IOException {
        return client.call(request, 0).as(StreamsGroupHeartbeatResponseData.class);
    }

    private Errors joinWithoutProtocols() throws IOException {
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(45_000)
                .setRebalanceTimeoutMs(45_000)
                .setProtocolType("consumer");
        return Errors.forCode(
                client.call(join, 9).as(JoinGroupResponseData.class).errorCode());
    }

    private Errors commit(String memberId, int epoch) throws IOException {
        var offset = new OffsetCommitRequestTopic()
                .setName(input)
                .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(1)));
        var commit = new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(offset));
        var response = client.call(commit, 9).as(OffsetCommitResponseData.class);
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    private OffsetFetchResponseData.OffsetFetchResponseGroup fetchOffsets(OffsetFetchRequestGroup asker)
            throws IOException {
        var request = new OffsetFetchRequestData()
                .setGroups(List.of(asker.setGroupId(group).setTopics(null)));
        return client.call(request, 9)
                .as(OffsetFetchResponseData.class)
                .groups()
                .get(0);
    }

    private DescribedGroup describe() throws IOException {
        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(group));
        return client.call(request, 0)
                .as(StreamsGroupDescribeResponseData.class)
                .groups()
                .get(0);
    }

    private DescribeGroupsResponseData.DescribedGroup describeAsClassic() throws IOException {
        var request = new DescribeGroupsRequestData().setGroups(List.of(group)).setIncludeAuthorizedOperations(true);
        return client.call(request, GroupQueries.DESCRIBE_GROUPS_VERSION)
                .as(DescribeGroupsResponseData.class)
                .groups()
                .get(0);
    }

    private RawClient connectToBrokerWithPlugin() throws IOException {
        var apis = client.apiVersions(3).as(ApiVersionsResponseData.class).apiKeys();
        assumeTrue(apis.find(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id) != null, "Plugins need Kafka 4.4");
        return RawClient.connect(SharedBrokers.of(RELEASE.withTopologyPlugin()).bootstrap());
    }

    private static Errors error(StreamsGroupHeartbeatResponseData response) {
        return Errors.forCode(response.errorCode());
    }
}
