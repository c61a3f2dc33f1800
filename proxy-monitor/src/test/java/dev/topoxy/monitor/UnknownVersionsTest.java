package dev.topoxy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.judge.diagnosis.UnknownStatusReason;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.testkit.TestModel;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Tests clients that use versions of an API which Topoxy has not offered and cannot read. */
class UnknownVersionsTest {
    private static final int NEXT_JOIN = ApiKeys.JOIN_GROUP.latestVersion() + 1;
    private static final Duration DIAGNOSIS = Duration.ofSeconds(10);

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private final ClusterModel model = TestModel.on(time.newRunner()).start();

    /** Observers select fields by name. One that a new version has replaced is absent, and nothing else would fail. */
    @Test
    void the_observers_have_been_reviewed_for_the_newest_version_of_each_api() {
        assertThat(model.observedApis())
                .extracting(api -> api.name + " " + api.latestVersion())
                .as("See 'A new kafka-clients' in CONTRIBUTING.md")
                .containsExactlyInAnyOrder(
                        "AddOffsetsToTxn 4",
                        "AddPartitionsToTxn 5",
                        "ConsumerGroupHeartbeat 1",
                        "CreateTopics 7",
                        "DeleteGroups 3",
                        "DeleteRecords 2",
                        "DescribeTopicPartitions 0",
                        "EndTxn 5",
                        "Fetch 18",
                        "FindCoordinator 6",
                        "Heartbeat 4",
                        "InitProducerId 6",
                        "JoinGroup 9",
                        "LeaveGroup 5",
                        "ListOffsets 11",
                        "Metadata 13",
                        "OffsetCommit 10",
                        "OffsetDelete 0",
                        "OffsetFetch 10",
                        "Produce 13",
                        "PushTelemetry 0",
                        "ShareAcknowledge 2",
                        "ShareFetch 2",
                        "ShareGroupHeartbeat 1",
                        "StreamsGroupHeartbeat 1",
                        "SyncGroup 5",
                        "TxnOffsetCommit 6");
    }

    @Test
    void only_the_apis_of_the_coordinator_are_restricted_while_monitoring_is_off() {
        model.configure(Optional.empty(), Optional.empty());

        assertThat(model.observedApis()).containsExactly(ApiKeys.STREAMS_GROUP_HEARTBEAT);
    }

    @Test
    void a_request_that_cannot_be_read_makes_only_its_application_unknown() {
        join("old").sendUnknownVersion(ApiKeys.OFFSET_COMMIT, 1);
        join("new").sendUnknownVersion(ApiKeys.OFFSET_COMMIT, 99);
        join("shop");
        time.advance(DIAGNOSIS);

        assertThat(UnknownStatusReason.reason(find("old"))).contains("OffsetCommit v1,", "Upgrade that client");
        assertThat(UnknownStatusReason.reason(find("new"))).contains("OffsetCommit v99", "Upgrade Topoxy");
        assertThat(find("shop").observed().whyIncomplete()).isEmpty();
        assertThat(model.applications().orElseThrow().whyIncomplete()).isEmpty();
    }

    @Test
    void a_join_that_cannot_be_read_may_be_of_any_application() {
        join("shop");
        RelayedConnection stranger = connect("stranger");
        stranger.brokerSupports(new BrokerApis(Map.of(ApiKeys.JOIN_GROUP.id, ApiVersionRange.of(0, NEXT_JOIN))));
        stranger.sendUnknownVersion(ApiKeys.JOIN_GROUP, NEXT_JOIN);
        time.advance(DIAGNOSIS);

        assertThat(UnknownStatusReason.reason(find("shop"))).contains("JoinGroup v" + NEXT_JOIN);
        assertThat(model.applications().orElseThrow().whyIncomplete().orElseThrow())
                .contains("JoinGroup v" + NEXT_JOIN);

        time.advance(Duration.ofMinutes(1));
        assertThat(model.applications().orElseThrow().whyIncomplete()).isEmpty();
    }

    @Test
    void neither_an_old_producer_nor_a_join_that_the_broker_rejects_affects_an_application() {
        join("shop");
        connect("stranger").sendUnknownVersion(ApiKeys.PRODUCE, 2);
        connect("stranger").sendUnknownVersion(ApiKeys.JOIN_GROUP, NEXT_JOIN);
        time.advance(DIAGNOSIS);

        assertThat(find("shop").observed().whyIncomplete()).isEmpty();
        assertThat(model.applications().orElseThrow().whyIncomplete()).isEmpty();
    }

    private Application find(String name) {
        return model.applications().orElseThrow().find(name).orElseThrow().application();
    }

    private RelayedConnection connect(String clientId) {
        return new RelayedConnection(model, clientId, "ANONYMOUS", "127.0.0.1");
    }

    private RelayedConnection join(String group) {
        RelayedConnection member = connect(group);
        member.pass(
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setProtocolType("consumer")
                        .setSessionTimeoutMs(45_000),
                new JoinGroupResponseData()
                        .setGenerationId(1)
                        .setProtocolName("range")
                        .setMemberId("member"));
        return member;
    }
}
