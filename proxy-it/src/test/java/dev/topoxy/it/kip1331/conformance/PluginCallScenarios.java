package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/** Compares the writes and deletions that the plugin gets. Each instance of an application has a new proxy. */
final class PluginCallScenarios {

    private static final int HEARTBEAT_VERSION = 1;
    private static final String CREATED = "calls when the group is created";

    /** How long an instance sends heartbeats, so that a proxy has time to read from the plugin, and to ask it. */
    private static final Duration RUNNING = Duration.ofMillis(600);

    private final ScenarioRun run;
    private final String group;
    private int instances;
    private int recorded;

    private PluginCallScenarios(ScenarioRun run) {
        this.run = run;
        this.group = run.group("recorded-");
    }

    static List<Scenario> all() {
        return List.of(
                new Scenario("calls-in-a-rollout-that-is-undone", run -> new PluginCallScenarios(run).undoRollout()),
                new Scenario("calls-when-the-group-is-deleted", run -> new PluginCallScenarios(run).deleteGroup()),
                new Scenario(
                        "calls-when-the-group-is-deleted-at-the-broker",
                        run -> new PluginCallScenarios(run).deleteGroupAtTheBroker()),
                new Scenario("calls-when-the-group-is-reset", run -> new PluginCallScenarios(run).resetGroup()),
                new Scenario("calls-for-a-user-without-read", run -> new PluginCallScenarios(run).joinWithoutRead()));
    }

    private void undoRollout() throws IOException {
        String first = create("v1");
        String canary = start("v2");
        leave(canary);
        start("v1");
        leave(first);
        record("calls in the rollout", "");
    }

    private void deleteGroup() throws IOException {
        leave(create("v1"));
        send(run.target().sidecars().get(instances++), Requests.delete(group), 2);
        record("calls when the group is deleted", "delete");
        create("v2");
    }

    private void deleteGroupAtTheBroker() throws IOException {
        leave(create("v1"));
        send(run.target().cluster().bootstrap(KafkaBroker.INTERNAL), Requests.delete(group), 2);
        start("v2");
        record("calls until the group runs again", "delete, set v2");
    }

    /** Resets the group as a deployment of changed topics does. */
    private void resetGroup() throws IOException {
        leave(create("v1"));
        var reset = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(45_000)
                .setRebalanceTimeoutMs(45_000)
                .setMemberId("")
                .setProtocolType("consumer");
        send(run.target().bootstrap(), reset, 9);
        start("v2");
        record("calls until the group runs again", "delete, set v2");
    }

    private void joinWithoutRead() throws Exception {
        AccessScenarios.grant(run, group, "looker", AclOperation.DESCRIBE);
        try (RawClient client = AccessScenarios.login(run, "looker")) {
            run.expect(
                    Errors.GROUP_AUTHORIZATION_FAILED.code(),
                    ScenarioMember.over(client, run, group, "refused", HEARTBEAT_VERSION)
                            .join()
                            .errorCode());
        }
        Awaitility.await().during(RUNNING).until(() -> newCalls().isEmpty());
        record("calls for a refused client", "");
    }

    private String create(String version) throws IOException {
        String member = start(version);
        record(CREATED, "set " + version);
        return member;
    }

    /** Starts an instance that sends its description whenever it is asked. Returns the id of its member. */
    private String start(String version) throws IOException {
        String id = "member-" + instances;
        TopologyDescription description = SampleDescriptions.small();
        description.subtopologies().get(0).nodes().forEach(node -> node.setName(version));
        try (RawClient client = RawClient.connect(run.target().sidecars().get(instances++))) {
            var next = new AtomicReference<>(Requests.join(group, id));
            Awaitility.await().pollInSameThread().during(RUNNING).until(() -> {
                var response = client.call(Objects.requireNonNull(next.get()), HEARTBEAT_VERSION)
                        .as(StreamsGroupHeartbeatResponseData.class);
                run.expect(Errors.NONE.code(), response.errorCode());
                next.set(Requests.heartbeat(group, id, response.memberEpoch()));
                if (response.topologyDescriptionRequired()) {
                    client.call(Requests.push(group, id, 0, description), 0);
                }
                return !response.topologyDescriptionRequired();
            });
        }
        return id;
    }

    private void leave(String member) throws IOException {
        send(run.target().bootstrap(), Requests.heartbeat(group, member, -1), HEARTBEAT_VERSION);
    }

    private static void send(String address, ApiMessage request, int version) throws IOException {
        try (RawClient client = RawClient.connect(address)) {
            client.call(request, version);
        }
    }

    /** Waits for the expected calls, and records all calls since the last ones. */
    private void record(String label, String expected) throws IOException {
        Awaitility.await(label).until(() -> String.join(", ", newCalls()).endsWith(expected));
        List<String> calls = newCalls();
        recorded += calls.size();
        run.record(label, String.join(", ", calls));
    }

    private List<String> newCalls() throws IOException {
        Path file = run.target().calls().resolve(group);
        List<String> calls = Files.exists(file) ? Files.readAllLines(file) : List.of();
        return calls.subList(recorded, calls.size());
    }
}
