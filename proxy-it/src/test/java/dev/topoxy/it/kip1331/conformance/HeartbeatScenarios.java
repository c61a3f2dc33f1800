package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/** Joins, heartbeats and departures of members, and the push requests in the responses. */
final class HeartbeatScenarios {

    private static final int LEAVE = -1;
    private static final int LEAVE_STATIC = -2;

    private HeartbeatScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("heartbeat-asks-once-per-window", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group());
                    run.expect(true, member.join().topologyDescriptionRequired());
                    for (int i = 0; i < 5; i++) {
                        run.expect(false, member.heartbeat().topologyDescriptionRequired());
                    }
                }),
                new Scenario("heartbeat-v0", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group(), "old", 0).joined();
                    member.heartbeat();
                    member.ownBothTasks();
                    member.heartbeat();
                    member.leave();
                }),
                new Scenario("heartbeat-v1", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.heartbeat();
                    member.ownBothTasks();
                    member.heartbeat();
                    member.leave();
                }),
                new Scenario("heartbeat-v0-and-v1-in-one-group", run -> {
                    ScenarioMember older =
                            ScenarioMember.of(run, run.group(), "old", 0).joined();
                    try (RawClient other = run.target().connect()) {
                        ScenarioMember newer = ScenarioMember.over(other, run, run.group(), "new", 1);
                        newer.join();
                        older.heartbeat();
                        newer.heartbeat();
                        newer.pushed();
                        newer.heartbeat();
                        older.heartbeat();
                        GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                    }
                }),
                new Scenario("heartbeat-v0-member-pushes", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group(), "old", 0)
                            .joined()
                            .pushed();
                    member.heartbeat();
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("heartbeat-of-three-members-asks-one", run -> {
                    for (String id : List.of("one", "two", "three")) {
                        ScenarioMember.of(run, run.group(), id, 1).joined().heartbeat();
                    }
                }),
                new Scenario("heartbeat-of-members-after-the-push-asks-none", run -> {
                    ScenarioMember first = ScenarioMember.of(run, run.group(), "one", 1)
                            .joined()
                            .pushed();
                    ScenarioMember second = ScenarioMember.of(run, run.group(), "two", 1);
                    run.expect(false, second.join().topologyDescriptionRequired());
                    run.expect(false, first.heartbeat().topologyDescriptionRequired());
                }),
                new Scenario("heartbeat-of-a-new-process-that-is-reviewed", run -> {
                    ScenarioMember first = ScenarioMember.of(run, run.group(), "one", 1)
                            .joined()
                            .pushed();
                    ScenarioMember second = ScenarioMember.of(run, run.group(), "two", 1)
                            .joined()
                            .pushed();
                    run.expect(false, second.unrecordedHeartbeat().topologyDescriptionRequired());
                    run.expect(false, first.heartbeat().topologyDescriptionRequired());
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("heartbeat-second-member-pushes", run -> {
                    ScenarioMember first =
                            ScenarioMember.of(run, run.group(), "one", 1).joined();
                    ScenarioMember second = ScenarioMember.of(run, run.group(), "two", 1)
                            .joined()
                            .pushed();
                    run.expect(false, second.heartbeat().topologyDescriptionRequired());
                    run.expect(false, first.heartbeat().topologyDescriptionRequired());
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("heartbeat-leave-and-rejoin", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.leave();
                    member.join();
                    member.heartbeat();
                }),
                new Scenario("heartbeat-leave-and-rejoin-after-the-push", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group()).joined().pushed();
                    member.leave();
                    run.expect(false, member.join().topologyDescriptionRequired());
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("heartbeat-static-leave-and-rejoin", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group());
                    member.send(Requests.join(run.group(), member.id()).setInstanceId("static"));
                    member.heartbeat();
                    member.leave(LEAVE_STATIC);
                    member.send(Requests.join(run.group(), "member-b").setInstanceId("static"));
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("heartbeat-static-leave-with-instance-id", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group());
                    member.send(Requests.join(run.group(), member.id()).setInstanceId("static"));
                    member.send(Requests.heartbeat(run.group(), member.id(), LEAVE_STATIC)
                            .setInstanceId("static"));
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("heartbeat-leave-of-unknown-member", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    ScenarioMember.of(run, run.group(), "nobody", 1).leave(LEAVE);
                }),
                new Scenario("heartbeat-of-unknown-member", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    run.expect(
                            Errors.UNKNOWN_MEMBER_ID.code(),
                            ScenarioMember.of(run, run.group(), "nobody", 1)
                                    .send(Requests.heartbeat(run.group(), "nobody", 3))
                                    .errorCode());
                }),
                new Scenario("heartbeat-of-unknown-group", run -> {
                    ScenarioMember.of(run, run.group()).send(Requests.heartbeat(run.group(), "nobody", 3));
                }),
                new Scenario("heartbeat-at-a-wrong-epoch", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    run.expect(
                            Errors.FENCED_MEMBER_EPOCH.code(),
                            member.send(Requests.heartbeat(run.group(), member.id(), 99))
                                    .errorCode());
                }),
                rejected("heartbeat-with-empty-group-id", request -> request.setGroupId("")),
                rejected("heartbeat-with-empty-member-id", request -> request.setMemberId("")),
                rejected("heartbeat-without-topology", request -> request.setTopology(null)),
                rejected("heartbeat-with-an-impossible-epoch", request -> request.setMemberEpoch(-3)),
                rejected("heartbeat-without-rebalance-timeout", request -> request.setRebalanceTimeoutMs(-1)),
                rejected(
                        "heartbeat-join-with-tasks",
                        request -> request.setActiveTasks(
                                List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(0))))),
                sent(
                        "heartbeat-with-empty-task-offsets",
                        request -> request.setTaskOffsets(List.of()).setTaskEndOffsets(List.of())),
                sent(
                        "heartbeat-with-endpoint-tags-and-rack",
                        request -> request.setRackId("rack")
                                .setUserEndpoint(new Endpoint().setHost("host").setPort(4321))
                                .setClientTags(
                                        List.of(new KeyValue().setKey("zone").setValue("a")))),
                sent(
                        "heartbeat-with-missing-source-topic",
                        request -> request.setTopology(Requests.topology(0, "conformance-missing"))),
                new Scenario("heartbeat-with-missing-internal-topic", HeartbeatScenarios::missingInternalTopic),
                sent("heartbeat-with-topic-pattern", request -> {
                    request.topology().subtopologies().get(0).setSourceTopicRegex(List.of("conformance-in.*"));
                    return request;
                }),
                sent("heartbeat-with-faulty-topic-pattern", request -> {
                    request.topology().subtopologies().get(0).setSourceTopicRegex(List.of("([a-z"));
                    return request;
                }),
                sent("heartbeat-with-empty-topology", request -> {
                    request.topology().setSubtopologies(List.of());
                    return request;
                }),
                sent("heartbeat-that-shuts-down", request -> request.setShutdownApplication(true)),
                new Scenario("heartbeat-with-task-offsets", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.heartbeat();
                    member.ownBothTasks();
                    List<TaskOffset> offsets =
                            List.of(new TaskOffset().setSubtopologyId("0").setOffset(5));
                    member.send(Requests.heartbeat(run.group(), member.id(), 3)
                            .setTaskOffsets(offsets)
                            .setTaskEndOffsets(offsets));
                    member.heartbeat();
                }),
                new Scenario("heartbeat-with-warm-up-tasks", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.heartbeat();
                    TaskIds warmup = new TaskIds().setSubtopologyId("0").setPartitions(List.of(0));
                    run.expect(
                            Errors.NONE.code(),
                            member.ownBothTasks(List.of(warmup)).errorCode());
                    member.ownBothTasks();
                    member.heartbeat();
                }),
                new Scenario("heartbeat-v0-with-task-offsets", run -> {
                    ScenarioMember.of(run, run.group(), "old", 0)
                            .send(Requests.join(run.group(), "old")
                                    .setTaskOffsets(List.of(new TaskOffset()))
                                    .setTaskEndOffsets(List.of(new TaskOffset())));
                }),
                new Scenario("heartbeat-of-another-topology-at-the-same-epoch", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    ScenarioMember.of(run, run.group(), "member-b", 1)
                            .send(Requests.join(run.group(), "member-b")
                                    .setTopology(Requests.topology(0, ConformanceTarget.INPUT, "conformance-other")));
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("heartbeat-of-a-later-topology", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    ScenarioMember later = ScenarioMember.of(run, run.group(), "later", 1);
                    later.send(Requests.join(run.group(), later.id())
                            .setTopology(Requests.topology(1, ConformanceTarget.INPUT)));
                    later.push(1, SampleDescriptions.small());
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("heartbeat-of-a-stale-topology", HeartbeatScenarios::staleTopology));
    }

    private static void staleTopology(ScenarioRun run) throws IOException {
        ScenarioMember newer = ScenarioMember.of(run, run.group(), "newer", 1);
        newer.send(Requests.join(run.group(), newer.id()).setTopology(Requests.topology(5, ConformanceTarget.INPUT)));
        ScenarioMember older = ScenarioMember.of(run, run.group(), "older", 1);
        run.expect(
                false,
                older.send(Requests.join(run.group(), older.id())
                                .setTopology(Requests.topology(3, ConformanceTarget.INPUT)))
                        .topologyDescriptionRequired());
        older.heartbeat();
        newer.heartbeat();
        older.push(3, SampleDescriptions.small());
        newer.push(5, SampleDescriptions.small());
        older.heartbeat();
        newer.heartbeat();
        GroupDescriptions.of(run, run.group());
    }

    /**
     * The broker creates the topic in the background. Its responses in the meantime are not compared, because they may
     * or may not report that a second attempt has found the topic.
     */
    private static void missingInternalTopic(ScenarioRun run) throws IOException {
        ScenarioMember member = ScenarioMember.of(run, run.group());
        StreamsGroupHeartbeatResponseData waiting =
                member.send(withMissingInternalTopic(Requests.join(run.group(), member.id())));
        run.expect(
                "Internal topics are missing: conformance-changelog",
                waiting.status().get(0).statusDetail());
        GroupDescriptions.of(run, run.group());
        StreamsGroupHeartbeatResponseData assigned = Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(member::unrecordedHeartbeat, response -> response.memberEpoch() != waiting.memberEpoch());
        run.record(assigned, 1);
        run.expect(List.of(0, 1), assigned.activeTasks().get(0).partitions());
        GroupDescriptions.of(run, run.group());
    }

    private static StreamsGroupHeartbeatRequestData withMissingInternalTopic(StreamsGroupHeartbeatRequestData request) {
        request.topology()
                .subtopologies()
                .get(0)
                .setStateChangelogTopics(List.of(new TopicInfo()
                        .setName("conformance-changelog")
                        .setReplicationFactor((short) 1)
                        .setTopicConfigs(
                                List.of(new KeyValue().setKey("cleanup.policy").setValue("compact")))));
        return request;
    }

    @FunctionalInterface
    private interface Change {
        StreamsGroupHeartbeatRequestData of(StreamsGroupHeartbeatRequestData join);
    }

    /** Joins with a request that is rejected, in both versions, and describes the group afterwards. */
    private static Scenario rejected(String name, Change change) {
        return new Scenario(name, run -> {
            for (int version = 0; version <= 1; version++) {
                ScenarioMember member = ScenarioMember.of(run, run.group(), "member", version);
                short error = member.send(change.of(Requests.join(run.group(), member.id())))
                        .errorCode();
                run.expect(true, error != Errors.NONE.code());
            }
            GroupDescriptions.of(run, run.group());
        });
    }

    /** Joins, sends two heartbeats, and describes the group. */
    private static Scenario sent(String name, Change change) {
        return new Scenario(name, run -> {
            ScenarioMember member = ScenarioMember.of(run, run.group());
            member.send(change.of(Requests.join(run.group(), member.id())));
            member.heartbeat();
            member.heartbeat();
            GroupDescriptions.of(run, run.group());
        });
    }
}
