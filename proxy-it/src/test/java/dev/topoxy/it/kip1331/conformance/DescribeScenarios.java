package dev.topoxy.it.kip1331.conformance;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;

/** Describes groups with all statuses of topology descriptions, and groups that do not exist. */
final class DescribeScenarios {

    private DescribeScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("describe-before-any-push", run -> {
                    ScenarioMember.of(run, run.group()).joined();
                    GroupDescriptions.expect(GroupDescriptions.NOT_STORED, run, run.group());
                }),
                new Scenario("describe-after-a-push", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("describe-not-requested", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    describe(run, false, 1, run.group());
                }),
                new Scenario("describe-v0", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    describe(run, false, 0, run.group());
                }),
                new Scenario("describe-with-authorized-operations", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    describe(run, true, 1, run.group());
                    describe(run, true, 0, run.group());
                }),
                new Scenario("describe-unknown-group", run -> {
                    GroupDescriptions.expect(GroupDescriptions.NOT_REQUESTED, run, run.group());
                    describe(run, false, 0, run.group());
                }),
                new Scenario("describe-empty-group-id", run -> GroupDescriptions.of(run, "")),
                new Scenario("describe-no-group", run -> GroupDescriptions.of(run)),
                new Scenario("describe-a-group-twice", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    GroupDescriptions.of(run, run.group(), run.group());
                }),
                new Scenario("describe-groups-of-every-kind", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed();
                    ScenarioMember.of(run, run.group("get-fail-")).joined().pushed();
                    ScenarioMember.of(run, run.group("without-")).joined();
                    GroupDescriptions.of(
                            run, run.group("without-"), run.group("unknown-"), run.group(), run.group("get-fail-"), "");
                }),
                new Scenario("describe-a-hundred-groups", DescribeScenarios::hundredGroups),
                new Scenario("describe-an-emptied-group", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed().leave();
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("describe-a-group-with-tasks", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group()).joined().pushed();
                    member.heartbeat();
                    member.ownBothTasks();
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                status("describe-get-fails", "get-fail-", GroupDescriptions.ERROR),
                status("describe-get-throws", "get-throw-", GroupDescriptions.ERROR),
                status("describe-get-gives-null", "get-null-", GroupDescriptions.ERROR),
                status("describe-get-gives-nothing", "get-empty-", GroupDescriptions.NOT_STORED),
                status("describe-get-is-slow", "get-slow-", GroupDescriptions.AVAILABLE));
    }

    private static Scenario status(String name, String prefix, byte status) {
        return new Scenario(name, run -> {
            ScenarioMember.of(run, run.group(prefix)).joined().pushed();
            GroupDescriptions.expect(status, run, run.group(prefix));
        });
    }

    private static void hundredGroups(ScenarioRun run) throws IOException {
        String[] groups =
                IntStream.range(0, 100).mapToObj(i -> run.group() + "-" + i).toArray(String[]::new);
        for (int i = 0; i < groups.length; i += 10) {
            ScenarioMember.of(run, groups[i]).joined().pushed();
        }
        GroupDescriptions.of(run, groups);
    }

    private static void describe(ScenarioRun run, boolean operations, int version, String... groups)
            throws IOException {
        StreamsGroupDescribeRequestData request = new StreamsGroupDescribeRequestData()
                .setGroupIds(List.of(groups))
                .setIncludeAuthorizedOperations(operations);
        run.call(request, version, StreamsGroupDescribeResponseData.class);
    }
}
