package dev.topoxy.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Checks what the API shows of one application, and keeps a journal of it. */
final class Watch {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Set<String> ALARMS = Set.of("critical", "warning");

    /** Twice the promised time, for a loaded machine. The benchmark reports the real one. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    /** Time for which a proxy may restart, or be too busy to answer. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    private static final int REPETITIONS = 3;

    private final String application;
    private final List<String> journal = new CopyOnWriteArrayList<>();
    private final Map<Object, Integer> repetitions = new ConcurrentHashMap<>();
    private volatile Proxy proxy;
    private volatile JsonNode last = MissingNode.getInstance();
    private volatile Optional<Instant> evidence = Optional.empty();
    private Optional<Duration> timeToDiagnosis = Optional.empty();
    private Optional<Duration> timeToEnd = Optional.empty();

    Watch(String application, Proxy proxy) {
        this.application = application;
        this.proxy = proxy;
    }

    void lookAt(Proxy other) {
        proxy = other;
    }

    /** Notes that the evidence of the incident crosses the wire now, or later. Only the first call counts. */
    void evidence() {
        if (evidence.isEmpty()) {
            evidence = Optional.of(Instant.now());
            note("evidence");
        }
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

    void note(String event) {
        journal.add(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + event);
    }

    /** Returns the details of the application. */
    JsonNode look() {
        JsonNode details = proxy.details(application);
        if (!outline(details).equals(outline(last))) {
            note(outline(details)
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

    private static String sentences(JsonNode problem) {
        return problem.path("title").asText() + ". " + problem.path("text").asText();
    }

    private static ConditionFactory polling(Duration timeout) {
        return Awaitility.await()
                .atMost(timeout)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .pollInSameThread();
    }

    /** Waits until the details pass a check. */
    void await(Consumer<JsonNode> check) {
        polling(Scene.PATIENCE).untilAsserted(() -> check.accept(look()));
    }

    /** Returns the details as soon as the proxy answers. Its silence must not count as the absence of a problem. */
    private JsonNode answer() {
        return polling(ANSWER_TIMEOUT)
                .alias("an answer of the proxy")
                .until(this::look, details -> !details.isMissingNode());
    }

    /** Checks the details again and again for some time. Fails if the proxy stops answering. */
    void during(Duration time, Consumer<JsonNode> check) {
        Instant end = Instant.now().plus(time);
        polling(time.plus(Scene.PATIENCE)).until(() -> {
            check.accept(answer());
            return Instant.now().isAfter(end);
        });
    }

    void awaitHealthy() {
        await(Watch::assertHealthy);
    }

    /** Waits for the only cause: the leading problem, of which all others are effects. Returns it. */
    JsonNode expect(String kind, String... names) {
        await(details -> assertLeading(details, kind, names));
        timeToDiagnosis = timeToDiagnosis.or(
                () -> Optional.of(Duration.between(evidence.orElseGet(Instant::now), Instant.now())));
        return last.at("/problems/0");
    }

    /** Like {@link #expect}, and the problem still leads when its effects have appeared. */
    void expectLasting(String kind, String... names) {
        expect(kind, names);
        during(Duration.ofSeconds(70), details -> assertLeading(details, kind, names));
    }

    private static void assertLeading(JsonNode details, String kind, String... names) {
        assertThat(details.at("/problems/0/kind").asText())
                .as("leading problem")
                .isEqualTo(kind);
        assertThat(sentences(details.at("/problems/0"))).contains(names);
        assertThat(details.path("status").asText()).isIn(ALARMS);
        assertThat(details.path("problems"))
                .as("problems of other kinds")
                .allMatch(problem -> problem.path("effect").asBoolean()
                        || problem.path("kind").asText().equals(kind));
    }

    /** Waits for the end of all problems. The application must have recovered. */
    void expectEnd() {
        note("recovered");
        Instant recovery = Instant.now();
        polling(END_TIMEOUT).untilAsserted(() -> assertHealthy(look()));
        timeToEnd = Optional.of(Duration.between(recovery, Instant.now()));
    }

    private static void assertHealthy(JsonNode details) {
        assertThat(details.path("status").asText()).as("status").isEqualTo("healthy");
    }

    void expectQuiet(Duration time) {
        during(time, details -> assertThat(isAlarm(details)).as("an alarm").isFalse());
    }

    static boolean isAlarm(JsonNode details) {
        return ALARMS.contains(details.path("status").asText());
    }

    Optional<Duration> timeToDiagnosis() {
        return timeToDiagnosis;
    }

    Optional<Duration> timeToEnd() {
        return timeToEnd;
    }

    String journal() {
        return String.join("\n", journal);
    }

    /** Writes the journal and the last details to a file with the name of the application. */
    void save(Path directory) throws IOException {
        Files.writeString(directory.resolve(application + ".txt"), journal() + "\n\n" + last + "\n");
    }
}
