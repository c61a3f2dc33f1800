package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Deletes groups and describes them afterwards. */
final class DeleteScenarios {

    private static final int OLDER_VERSION = 2;

    private DeleteScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("delete-unknown-group", run -> {
                    expect(Errors.GROUP_ID_NOT_FOUND, delete(run, run.group()), run);
                    newest(run, run.group());
                }),
                new Scenario("delete-empty-group-id", run -> delete(run, "")),
                new Scenario("delete-nothing", run -> delete(run)),
                new Scenario("delete-group-with-members", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group()).joined().pushed();
                    expect(Errors.NON_EMPTY_GROUP, delete(run, run.group()), run);
                    newest(run, run.group());
                    member.heartbeat();
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("delete-emptied-group", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed().leave();
                    expect(Errors.NONE, delete(run, run.group()), run);
                    GroupDescriptions.of(run, run.group());
                    expect(Errors.GROUP_ID_NOT_FOUND, delete(run, run.group()), run);
                }),
                new Scenario("delete-emptied-group-newest-version", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed().leave();
                    expect(Errors.NONE, newest(run, run.group()), run);
                    GroupDescriptions.of(run, run.group());
                }),
                new Scenario("delete-emptied-group-without-description", run -> {
                    ScenarioMember.of(run, run.group()).joined().leave();
                    expect(Errors.NONE, delete(run, run.group()), run);
                }),
                new Scenario("delete-a-group-twice-in-one-request", run -> {
                    ScenarioMember.of(run, run.group()).joined().pushed().leave();
                    delete(run, run.group(), run.group());
                }),
                new Scenario("delete-and-create-again", run -> {
                    ScenarioMember member =
                            ScenarioMember.of(run, run.group()).joined().pushed();
                    member.leave();
                    expect(Errors.NONE, delete(run, run.group()), run);
                    run.expect(true, member.join().topologyDescriptionRequired());
                    GroupDescriptions.expect(GroupDescriptions.NOT_STORED, run, run.group());
                    member.push(SampleDescriptions.chain(5));
                    member.heartbeat();
                    GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
                }),
                new Scenario("delete-at-the-broker-and-create-again", run -> recreate(run, 1)),
                new Scenario("delete-at-the-broker-and-create-again-by-older-client", run -> recreate(run, 0)),
                new Scenario("delete-and-create-again-after-a-permanent-failure", run -> {
                    String group = run.group("fail-permanent-");
                    ScenarioMember member = ScenarioMember.of(run, group).joined();
                    member.push(SampleDescriptions.small());
                    member.leave();
                    expect(Errors.NONE, delete(run, group), run);
                    run.expect(true, member.join().topologyDescriptionRequired());
                }),
                new Scenario("delete-groups-of-every-kind", run -> {
                    ScenarioMember.of(run, run.group("busy-")).joined().pushed();
                    ScenarioMember.of(run, run.group("emptied-"))
                            .joined()
                            .pushed()
                            .leave();
                    ScenarioMember.of(run, run.group("plain-")).joined().leave();
                    delete(run, run.group("busy-"), run.group("unknown-"), run.group("emptied-"), run.group("plain-"));
                    GroupDescriptions.of(run, run.group("busy-"), run.group("emptied-"));
                }),
                new Scenario("delete-where-the-plugin-fails", run -> pluginFails(run, "delete-fail-")),
                new Scenario("delete-where-the-plugin-throws", run -> pluginFails(run, "delete-throw-")));
    }

    /**
     * Deletes a group without the proxy and creates it again, optionally with an older client, which never pushes a new
     * description.
     */
    private static void recreate(ScenarioRun run, int version) throws IOException {
        ScenarioMember.of(run, run.group()).joined().pushed().leave();
        try (RawClient direct = RawClient.connect(run.target().cluster().bootstrap(KafkaBroker.INTERNAL))) {
            expect(
                    Errors.NONE,
                    direct.call(Requests.delete(run.group()), OLDER_VERSION).as(DeleteGroupsResponseData.class),
                    run);
        }
        ScenarioMember again = ScenarioMember.of(run, run.group(), "again", version);
        run.expect(version == 1, again.join().topologyDescriptionRequired());
        GroupDescriptions.expect(GroupDescriptions.NOT_STORED, run, run.group());
        ScenarioMember.of(run, run.group(), "newer", 1).joined().pushed();
        GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, run.group());
    }

    private static void pluginFails(ScenarioRun run, String prefix) throws IOException {
        ScenarioMember.of(run, run.group(prefix)).joined().pushed().leave();
        delete(run, run.group(prefix));
        GroupDescriptions.of(run, run.group(prefix));
    }

    private static DeleteGroupsResponseData delete(ScenarioRun run, String... groups) throws IOException {
        return run.call(Requests.delete(groups), OLDER_VERSION, DeleteGroupsResponseData.class);
    }

    /** Deletes groups with the newest version that the target supports. */
    private static DeleteGroupsResponseData newest(ScenarioRun run, String... groups) throws IOException {
        int version = run.newestVersion(Requests.delete().apiKey());
        DeleteGroupsResponseData response =
                run.client().call(Requests.delete(groups), version).as(DeleteGroupsResponseData.class);
        run.record("DeleteGroups newest", Normalizer.json(response, (short) version));
        return response;
    }

    private static void expect(Errors error, DeleteGroupsResponseData response, ScenarioRun run) {
        run.expect(error.code(), response.results().iterator().next().errorCode());
    }
}
