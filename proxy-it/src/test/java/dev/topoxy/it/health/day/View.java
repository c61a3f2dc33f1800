package dev.topoxy.it.health.day;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.CommandScreen;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A process of Topoxy, as its users see it through the API and the commands. Keeps its answers for the {@link Laws}. */
final class View implements AutoCloseable {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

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
    private final String admin = "127.0.0.1:" + FreePorts.one();
    private final ProxyProcess process;
    private final List<Answer> answers = new CopyOnWriteArrayList<>();
    private final List<JsonNode> timelines = new CopyOnWriteArrayList<>();
    private final List<JsonNode> charts = new CopyOnWriteArrayList<>();
    private volatile Instant remembersSince = Instant.EPOCH;

    View(Role role, String brokers, Path directory) throws IOException {
        this.role = role;
        String listen = role == Role.VIEWER ? admin : "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String settings = switch (role) {
            case GATEWAY ->
                "listen: " + listen + "\n    topology.changes: allow-safe"
                        + "\n    telemetry.accept.rocksdb.crash.risk: true";
            case LONE_GATEWAY -> "listen: " + listen;
            case VIEWER -> "";
        };
        String config = """
                mode: %s
                admin: {listen: '%s'}
                clusters:
                  - bootstrap.servers: %s
                    topology.description: {group.streams.topology.description.class: %s}
                    %s
                """.formatted(
                role == Role.VIEWER ? "viewer" : "gateway", admin, brokers, isDurable() ? "kafka" : "memory", settings);
        process = ProxyProcess.withConfig(
                Files.writeString(directory.resolve(role + ".yaml"), config),
                listen,
                Workspace.target("logs").resolve("day-" + role + ".log"));
    }

    Role role() {
        return role;
    }

    ProxyProcess process() {
        return process;
    }

    boolean isDurable() {
        return role != Role.LONE_GATEWAY;
    }

    boolean shows(Facts application) {
        return application.gateway() == (role == Role.VIEWER ? Role.GATEWAY : role);
    }

    /** Starts the process again, after a graceful stop if it still runs. */
    void restart() {
        process.restart();
        remembersSince = isDurable() ? remembersSince : Instant.now();
    }

    Instant remembersSince() {
        return remembersSince;
    }

    /** Asks the API for the list of applications. A process that is down or too busy gives no answer. */
    Optional<Answer> poll() {
        Instant at = Instant.now();
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + admin + "/api/v1/clusters/main/applications"))
                .timeout(Duration.ofSeconds(10))
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200
                    ? Optional.of(keep(at, MAPPER.readTree(response.body())))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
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
        String screen = CommandScreen.of(
                name,
                Stream.concat(Stream.of(options), Stream.of("--admin=http://" + admin, "--format=json"))
                        .toArray(String[]::new));
        try {
            return MAPPER.readTree(screen);
        } catch (IOException e) {
            throw new AssertionError("topoxy " + name + " printed: " + screen, e);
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

    /** Ends the process, and writes its answers next to its log. */
    @Override
    public void close() throws IOException {
        process.kill9();
        Files.write(
                Workspace.target("logs").resolve("day-" + role + "-answers.jsonl"),
                Stream.concat(answers.stream().map(Answer::list), timelines.stream())
                        .map(JsonNode::toString)
                        .toList());
    }
}
