package dev.topoxy.it.health.day;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.ProxyBuilder;
import dev.topoxy.testkit.harness.TestEnvironment;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A process of Topoxy, as its users see it through the API and the commands. Keeps its answers for the {@link Laws}. */
final class View {

    /** The place of a process in the fleet. */
    enum Role {
        /**
         * Reviews deployments, and shares the {@code kafka} store with the viewer. It requests the metrics of stream threads,
         * without which each output rate is an estimate.
         */
        GATEWAY,
        VIEWER,
        /** Has the {@code memory} store, so it forgets everything in a restart. */
        LONE_GATEWAY
    }

    private final Role role;
    private final Proxy proxy;
    private final List<Answer> answers = new CopyOnWriteArrayList<>();
    private final List<JsonNode> timelines = new CopyOnWriteArrayList<>();
    private final List<JsonNode> charts = new CopyOnWriteArrayList<>();
    private volatile Instant remembersSince = Instant.EPOCH;

    View(Role role, TestEnvironment environment, Path directory) {
        this.role = role;
        ProxyBuilder builder = environment
                .newProxy(KafkaBroker.CLIENT)
                .mode(role == Role.VIEWER ? Mode.VIEWER : Mode.GATEWAY)
                .store(isDurable() ? "kafka" : "memory");
        if (role == Role.GATEWAY) {
            builder = builder.clusterSettings("topology.changes: allow-safe").threadMetrics();
        }
        proxy = builder.start(
                directory.resolve(role + ".yaml"), Workspace.target("logs").resolve("day-" + role + ".log"));
    }

    Role role() {
        return role;
    }

    ProxyProcess process() {
        return proxy.process();
    }

    boolean isDurable() {
        return role != Role.LONE_GATEWAY;
    }

    boolean shows(Facts application) {
        return application.gateway() == (role == Role.VIEWER ? Role.GATEWAY : role);
    }

    /** Starts the process again, after a graceful stop if it still runs. */
    void restart() {
        process().restart();
        remembersSince = isDurable() ? remembersSince : Instant.now();
    }

    Instant remembersSince() {
        return remembersSince;
    }

    /** Asks the API for the list of applications. A process that is down or too busy gives no answer. */
    Optional<Answer> poll() {
        Instant at = Instant.now();
        return proxy.api().getIfOk("applications").map(list -> keep(at, list));
    }

    private Answer keep(Instant at, JsonNode list) {
        Answer answer = new Answer(at, list);
        answers.add(answer);
        return answer;
    }

    Answer top() {
        return keep(Instant.now(), command("top"));
    }

    /** Returns the fields {@code application} and {@code timeline}. */
    JsonNode explain(Facts application) {
        JsonNode both = command("explain", "--group=" + application.name());
        if (!both.hasNonNull("timeline")) {
            throw new AssertionError("topoxy explain printed no timeline: " + both);
        }
        timelines.add(both.required("timeline"));
        return both;
    }

    /** Returns the timeline of an application, and keeps it for the law about its chart. */
    JsonNode chart(Facts application) {
        JsonNode timeline = explain(application).required("timeline");
        charts.add(timeline);
        return timeline;
    }

    /** Returns the JSON that a command prints, whatever its exit code. Throws an {@link AssertionError} without any. */
    JsonNode command(String name, String... options) {
        CommandResult result = proxy.run(
                name,
                Stream.concat(Stream.of(options), Stream.of("--format=json")).toList());
        try {
            return result.json();
        } catch (UncheckedIOException e) {
            throw new AssertionError("topoxy " + name + " printed: " + result, e);
        }
    }

    List<Answer> answers() {
        return answers;
    }

    List<JsonNode> timelines() {
        return timelines;
    }

    List<JsonNode> charts() {
        return charts;
    }

    /** Writes the answers next to the log of the process. */
    void saveAnswers() throws IOException {
        Files.write(
                Workspace.target("logs").resolve("day-" + role + "-answers.jsonl"),
                Stream.concat(answers.stream().map(Answer::list), timelines.stream())
                        .map(JsonNode::toString)
                        .toList());
    }
}
