package dev.topoxy.it.kip1331.conformance;

import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.SINK;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.node;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.processor;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.small;
import static dev.topoxy.it.kip1331.conformance.SampleDescriptions.source;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Pushes with all possible errors, and with several errors at once. */
final class PushScenarios {

    private static final byte UNKNOWN_TYPE = 9;

    private PushScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("push-to-unknown-group", run -> {
                    push(run, run.group(), "nobody", 0, small(), Errors.GROUP_ID_NOT_FOUND);
                }),
                new Scenario("push-with-empty-group-id", run -> {
                    push(run, "", "nobody", 0, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-with-blank-group-id", run -> {
                    push(run, " \t", "nobody", 0, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-with-empty-member-id", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), "", 0, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-with-blank-member-id", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), "  ", 0, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-without-any-id", run -> {
                    push(run, "", "", 0, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-without-member-id-to-unknown-group", run -> {
                    push(run, run.group(), "", 0, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-by-unknown-member", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), "nobody", 0, small(), Errors.UNKNOWN_MEMBER_ID);
                }),
                new Scenario("push-by-unknown-member-at-another-epoch", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), "nobody", 7, small(), Errors.UNKNOWN_MEMBER_ID);
                }),
                new Scenario("push-at-a-later-epoch", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), member.id(), 7, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-at-a-negative-epoch", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), member.id(), -1, small(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-by-a-member-that-left", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    ScenarioMember.of(run, run.group(), "stays", 1).joined();
                    member.leave();
                    push(run, run.group(), member.id(), 0, small(), Errors.UNKNOWN_MEMBER_ID);
                }),
                new Scenario("push-to-an-emptied-group", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.leave();
                    push(run, run.group(), member.id(), 0, small(), Errors.UNKNOWN_MEMBER_ID);
                }),
                new Scenario("push-to-a-deleted-group", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    member.leave();
                    run.call(Requests.delete(run.group()), 2, DeleteGroupsResponseData.class);
                    push(run, run.group(), member.id(), 0, small(), Errors.GROUP_ID_NOT_FOUND);
                }),
                new Scenario("push-of-unknown-node-type", run -> {
                    rejectedNode(run, node("odd", UNKNOWN_TYPE));
                }),
                new Scenario("push-of-node-type-zero", run -> rejectedNode(run, node("odd", (byte) 0))),
                new Scenario("push-of-negative-node-type", run -> rejectedNode(run, node("odd", (byte) -1))),
                new Scenario("push-of-unknown-node-type-to-unknown-group", run -> {
                    push(run, run.group(), "nobody", 0, invalid(), Errors.GROUP_ID_NOT_FOUND);
                }),
                new Scenario("push-of-unknown-node-type-by-unknown-member", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), "nobody", 0, invalid(), Errors.UNKNOWN_MEMBER_ID);
                }),
                new Scenario("push-of-unknown-node-type-at-another-epoch", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), member.id(), 3, invalid(), Errors.INVALID_REQUEST);
                }),
                new Scenario("push-of-two-faults-names-the-first", run -> {
                    rejectedNode(run, source("in", List.of("in")), node("odd", UNKNOWN_TYPE), node("odder", (byte) 8));
                }),
                new Scenario("push-of-global-store-the-wrong-way-round", run -> {
                    rejected(
                            run,
                            SampleDescriptions.ofGlobalStore(
                                    processor("p", List.of("s")), source("in", List.of("in"))));
                }),
                new Scenario("push-of-global-store-with-a-sink", run -> {
                    rejected(
                            run,
                            SampleDescriptions.ofGlobalStore(source("in", List.of("in"), "out"), node("out", SINK)));
                }),
                new Scenario("push-of-global-store-with-unknown-node-type", run -> {
                    rejected(
                            run,
                            SampleDescriptions.ofGlobalStore(source("in", List.of("in")), node("odd", UNKNOWN_TYPE)));
                }),
                new Scenario("push-of-global-store-without-types", run -> {
                    rejected(
                            run,
                            SampleDescriptions.ofGlobalStore(
                                    new TopologyDescriptionNode(), new TopologyDescriptionNode()));
                }),
                new Scenario("push-twice", run -> {
                    ScenarioMember member = ScenarioMember.of(run, run.group())
                            .joined()
                            .pushed()
                            .pushed();
                    member.heartbeat();
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("push-replaces-the-description", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group()).joined().pushed();
                    member.push(SampleDescriptions.chain(5));
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("push-rejected-leaves-the-description", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group()).joined().pushed();
                    member.push(invalid());
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("push-with-a-huge-group-id", run -> {
                    push(run, "g".repeat(30_000), "nobody", 0, small(), Errors.GROUP_ID_NOT_FOUND);
                }),
                new Scenario("push-with-a-huge-member-id", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    push(run, run.group(), "m".repeat(30_000), 0, small(), Errors.UNKNOWN_MEMBER_ID);
                }),
                new Scenario("push-with-a-unicode-group-id", run -> {
                    String group = run.group() + "-Ünïcode-日本-🎉";
                    ScenarioMember.of(run, group).joined().pushed();
                    GroupDescriptions.of(run, group);
                }));
    }

    private static TopologyDescription invalid() {
        return SampleDescriptions.of(node("odd", UNKNOWN_TYPE));
    }

    private static void rejectedNode(ScenarioRun run, TopologyDescriptionNode... nodes) throws IOException {
        rejected(run, SampleDescriptions.of(nodes));
    }

    private static void rejected(ScenarioRun run, TopologyDescription description) throws IOException {
        ScenarioMember member = ScenarioMember.of(run, run.group()).joined();
        run.expect(Errors.INVALID_REQUEST.code(), member.push(description).errorCode());
        member.heartbeat();
        GroupDescriptions.of(run, run.group());
    }

    private static void push(
            ScenarioRun run, String group, String member, int epoch, TopologyDescription description, Errors expected)
            throws IOException {
        short error = run.call(
                        Requests.push(group, member, epoch, description),
                        0,
                        StreamsGroupTopologyDescriptionUpdateResponseData.class)
                .errorCode();
        run.expect(expected.code(), error);
    }
}
