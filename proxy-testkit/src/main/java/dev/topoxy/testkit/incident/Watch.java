package dev.topoxy.testkit.incident;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.topoxy.monitor.recording.Mark.Habit;
import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.testkit.harness.ProxyApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What a script expects Topoxy to say about one application, and a journal of what happened. {@link LiveWatch} checks the
 * expectations against a running proxy. {@link RecordingWatch} writes them down for replays.
 */
public abstract class Watch {

    /** Problems end within this time after the application has recovered. */
    static final Duration END_BOUND = Duration.ofMinutes(2);

    /** Time within which the effects of a problem appear. */
    static final Duration EFFECTS = Duration.ofSeconds(70);

    private static final int REPETITIONS = 3;

    private final String application;
    private final List<String> journal = new CopyOnWriteArrayList<>();
    private final Map<Object, Integer> repetitions = new ConcurrentHashMap<>();
    private volatile ProxyApi proxy;
    private volatile JsonNode last = MissingNode.getInstance();
    private volatile Optional<Instant> evidence = Optional.empty();

    Watch(String application, ProxyApi proxy) {
        this.application = application;
        this.proxy = proxy;
    }

    /** Expects that the application, which has worked for a while, is healthy now. */
    public abstract void awaitHealthy();

    /** Expects the only cause: the leading problem, of which all others are effects. The fault stays in place. */
    public abstract void expect(String kind, String... words);

    /** Like {@link #expect}, and the problem still leads when its effects have appeared. */
    abstract void expectLasting(String kind, String... words);

    /** Like {@link #expect}, for a fault that passes. */
    abstract void expectOnce(String kind, String... words);

    /** Expects that the last expected problem and its command name an offset in partition 0 of a topic. */
    abstract void expectOffset(String topic, long offset);

    /** Expects the end of all problems. The application must have recovered. Another fault may follow. */
    abstract void expectEnd();

    /** Expects no alarm for some time. */
    abstract void expectQuiet(Duration time);

    /** Expects that no problem of a kind shows from now on. */
    abstract void expectNever(String kind);

    /** Expects a number within bounds, both inclusive. */
    abstract void expectFigure(Quantity quantity, double min, double max);

    /** Notes for how long the application lets its records wait while it is healthy. */
    void rhythm(Habit habit, Duration usualWait) {}

    /** Notes that the deployment of a version that reads one topic in place of another begins. */
    void inputChanges(String dropped, String added) {}

    /** Lets the first cycle of a healthy application pass, in which it cannot be told from a faulty one. */
    void passFirstCycle(Duration time) {
        pass(time);
    }

    /** Expects that only a part of the application's tasks run at this moment. */
    abstract void expectTasks(int running, int total);

    /** Lets time pass. */
    abstract void pass(Duration time);

    /** Notes that a disruption ends, in which an alarm was neither required nor wrong. */
    void tolerateAlarms() {}

    /** Lets the application work for long enough that a recording has healthy traffic before its fault. */
    void warmUp() {}

    /** Adds a check for all details that a live proxy shows from now on. */
    void checkAlways(Consumer<JsonNode> check) {}

    /** Notes that the proxy of some instances, which was stopped at a time, runs again. */
    void proxyRestarted(Instant stopped, List<Integer> instances) {
        note("the proxy of the instances " + instances + " has restarted");
    }

    /** Returns the time from the first evidence until the proxy showed the right problem, if that was measured. */
    Optional<Duration> timeToDiagnosis() {
        return Optional.empty();
    }

    /** Returns the time from the recovery until the proxy showed a healthy application, if that was measured. */
    Optional<Duration> timeToEnd() {
        return Optional.empty();
    }

    /** Ends a script that has succeeded. */
    public void finish() throws Exception {}

    void lookAt(ProxyApi other) {
        proxy = other;
    }

    /** Notes that the evidence of the fault crosses the wire now, or later. Only the first call counts. */
    void evidence() {
        if (evidence.isEmpty()) {
            evidence = Optional.of(Instant.now());
            note("evidence");
        }
    }

    Optional<Instant> evidenceTime() {
        return evidence;
    }

    /** Prepares for the next fault. */
    void forgetEvidence() {
        evidence = Optional.empty();
        repetitions.clear();
    }

    /** Notes one round of a loop. The third round of the same instance is the evidence. */
    void repetition(Object instance) {
        if (repetitions.merge(instance, 1, Integer::sum) >= REPETITIONS) {
            evidence();
        }
    }

    /** Notes an exception in the application. */
    void failed(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        note("the application failed: " + cause);
    }

    /** Notes a step of the story. */
    public void note(String event) {
        log(event);
    }

    private void log(String line) {
        journal.add(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }

    /** Returns the details of the application, or a missing node if the proxy does not answer. */
    public JsonNode look() {
        JsonNode details = proxy.details(application);
        if (!outline(details).equals(outline(last))) {
            log(outline(details)
                    + details.path("problems")
                            .valueStream()
                            .map(problem -> "\n    " + sentences(problem) + " "
                                    + problem.path("command").asText())
                            .collect(Collectors.joining()));
        }
        last = details;
        return details;
    }

    private static String outline(JsonNode details) {
        return details.path("status").asText("no answer") + " "
                + details.path("problems").findValuesAsText("kind");
    }

    static String sentences(JsonNode problem) {
        return problem.path("title").asText() + ". " + problem.path("text").asText();
    }

    String journal() {
        return String.join("\n", journal);
    }

    /** Writes the journal and the last details to a file with the name of the application. */
    void save(Path directory) throws IOException {
        Files.writeString(directory.resolve(application + ".txt"), journal() + "\n\n" + last + "\n");
    }
}
