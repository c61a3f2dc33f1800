package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;

/** Plugins that fail in different ways, and the effects on members of the group. */
final class PluginScenarios {

    /** The minimum delay before a push is requested again after a failure: 30 s minus the maximum jitter. */
    private static final Duration FIRST_WINDOW = Duration.ofSeconds(24);

    private PluginScenarios() {}

    /** Returns the scenarios that take a long time. */
    static List<Scenario> longRunning() {
        return List.of(new Scenario("plugin-fails-for-now-and-is-asked-again", run -> {
            ScenarioMember member =
                    ScenarioMember.of(run, run.group("fail-transient-")).joined();
            member.push(SampleDescriptions.small());
            run.expect(false, member.heartbeat().topologyDescriptionRequired());
            long failed = System.nanoTime();
            Awaitility.await()
                    .pollInterval(Duration.ofSeconds(1))
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> member.unrecordedHeartbeat().topologyDescriptionRequired());
            run.expect(true, System.nanoTime() - failed >= FIRST_WINDOW.toNanos());
            run.record("asked again", "after the window");
            member.heartbeat();
        }));
    }

    static List<Scenario> all() {
        return List.of(
                fails("plugin-fails-for-good", "fail-permanent-"),
                fails("plugin-fails-for-now", "fail-transient-"),
                fails("plugin-finds-it-invalid", "invalid-"),
                fails("plugin-fails-without-a-cause", "no-cause-"),
                fails("plugin-wraps-its-failure", "wrapped-"),
                fails("plugin-throws", "throw-"),
                fails("plugin-gives-null", "null-"),
                new Scenario("plugin-is-slow", run -> succeeds(run, "slow-")),
                new Scenario("plugin-blocks", run -> succeeds(run, "block-")),
                new Scenario("plugin-never-answers", run -> {
                    String group = run.group("never-");
                    ScenarioMember member = ScenarioMember.of(run, group).joined();
                    try (RawClient pusher = run.target().connect()) {
                        run.callWithTimeout(
                                pusher,
                                Requests.push(group, member.id(), 0, SampleDescriptions.small()),
                                0,
                                responseTimeoutMs(run));
                    }
                    member.heartbeat();
                    GroupDescriptions.of(run, group);
                }),
                new Scenario("plugin-never-answers-a-look", run -> {
                    String group = run.group("get-never-");
                    ScenarioMember.of(run, group).joined().pushed();
                    try (RawClient describer = run.target().connect()) {
                        run.callWithTimeout(describer, Requests.describe(group), 1, responseTimeoutMs(run));
                    }
                }),
                new Scenario("plugin-fails-for-good-and-others-push", run -> {
                    String group = run.group("fail-permanent-");
                    ScenarioMember first = ScenarioMember.of(run, group).joined();
                    first.push(SampleDescriptions.small());
                    ScenarioMember second = ScenarioMember.of(run, group, "second", 1);
                    run.expect(false, second.join().topologyDescriptionRequired());
                    second.push(SampleDescriptions.small());
                    run.expect(false, second.heartbeat().topologyDescriptionRequired());
                }),
                new Scenario("plugin-fails-for-good-and-the-group-empties", run -> {
                    String group = run.group("fail-permanent-");
                    ScenarioMember member = ScenarioMember.of(run, group).joined();
                    member.push(SampleDescriptions.small());
                    member.leave();
                    member.join();
                    member.heartbeat();
                }),
                new Scenario("plugin-is-slow-while-the-member-beats", run -> {
                    String group = run.group("slow-");
                    ScenarioMember member = ScenarioMember.of(run, group).joined();
                    try (RawClient pusher = run.target().connect()) {
                        pusher.send(Requests.push(group, member.id(), 0, SampleDescriptions.small()), 0);
                        run.expect(false, member.heartbeat().topologyDescriptionRequired());
                        run.record(pusher.read().body(), 0);
                        member.heartbeat();
                        GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, group);
                    }
                }));
    }

    /** A native broker never responds without its plugin, so only the wait for the proxy can be long at no cost. */
    private static int responseTimeoutMs(ScenarioRun run) {
        return run.target().name().equals("proxy") ? 30_000 : ConformanceTargets.PLUGIN_TIMEOUT_MS + 2_000;
    }

    private static Scenario fails(String name, String prefix) {
        return new Scenario(name, run -> {
            String group = run.group(prefix);
            ScenarioMember member = ScenarioMember.of(run, group).joined();
            run.expect(
                    Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.code(),
                    member.push(SampleDescriptions.small()).errorCode());
            for (int i = 0; i < 3; i++) {
                run.expect(false, member.heartbeat().topologyDescriptionRequired());
            }
            GroupDescriptions.expect(GroupDescriptions.NOT_STORED, run, group);
            member.push(SampleDescriptions.small());
            member.heartbeat();
        });
    }

    private static void succeeds(ScenarioRun run, String prefix) throws IOException {
        String group = run.group(prefix);
        ScenarioMember member = ScenarioMember.of(run, group).joined().pushed();
        run.expect(false, member.heartbeat().topologyDescriptionRequired());
        GroupDescriptions.expect(GroupDescriptions.AVAILABLE, run, group);
    }
}
