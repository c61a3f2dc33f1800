package dev.topoxy.it.kip1331.conformance;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Streams group requests for groups of other types. */
final class OtherGroupScenarios {

    private OtherGroupScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("other-classic-group", run -> {
                    OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic()
                            .setName(ConformanceTarget.INPUT)
                            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(0)));
                    OffsetCommitRequestData commit = new OffsetCommitRequestData()
                            .setGroupId(run.group())
                            .setTopics(List.of(topic));
                    run.call(commit, 8, OffsetCommitResponseData.class);
                    treatAsStreamsGroup(run);
                }),
                new Scenario("other-consumer-group", run -> {
                    ConsumerGroupHeartbeatRequestData join = new ConsumerGroupHeartbeatRequestData()
                            .setGroupId(run.group())
                            .setMemberId("consumer")
                            .setRebalanceTimeoutMs(60_000)
                            .setSubscribedTopicNames(List.of(ConformanceTarget.INPUT))
                            .setTopicPartitions(List.of());
                    short error = run.client()
                            .call(join, 1)
                            .as(ConsumerGroupHeartbeatResponseData.class)
                            .errorCode();
                    run.expect(Errors.NONE.code(), error);
                    treatAsStreamsGroup(run);
                }),
                new Scenario("other-share-group", run -> {
                    ShareGroupHeartbeatRequestData join = new ShareGroupHeartbeatRequestData()
                            .setGroupId(run.group())
                            .setMemberId("AAAAAAAAAAAAAAAAAAAAAQ")
                            .setSubscribedTopicNames(List.of(ConformanceTarget.INPUT));
                    short error = run.client()
                            .call(join, 1)
                            .as(ShareGroupHeartbeatResponseData.class)
                            .errorCode();
                    run.expect(Errors.NONE.code(), error);
                    treatAsStreamsGroup(run);
                }));
    }

    private static void treatAsStreamsGroup(ScenarioRun run) throws IOException {
        GroupDescriptions.of(run, run.group());
        run.call(
                Requests.describe(run.group()).setIncludeTopologyDescription(false),
                0,
                StreamsGroupDescribeResponseData.class);
        run.call(
                Requests.push(run.group(), "consumer", 0, SampleDescriptions.small()),
                0,
                StreamsGroupTopologyDescriptionUpdateResponseData.class);
        ScenarioMember.of(run, run.group()).join();
        GroupDescriptions.of(run, run.group());
    }
}
