package dev.topoxy.testkit.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.testkit.harness.ProxyApi;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** Checks the expectations of a script against the API of a running proxy. */
public final class LiveWatch extends Watch {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Set<String> ALARMS = Set.of("critical", "warning");

    /** More than the promised time, for a loaded machine. Replays check the promise. */
    private static final Duration END_TIMEOUT = END_BOUND.plusSeconds(30);

    private final Duration answerTimeout;
    private final List<Consumer<JsonNode>> invariants = new ArrayList<>();
    private Instant lastRecovery = Instant.EPOCH;
    private JsonNode problem = MissingNode.getInstance();
    private Optional<Duration> timeToDiagnosis = Optional.empty();
    private Optional<Duration> timeToEnd = Optional.empty();

    /**
     * Creates a watch.
     *
     * @param answerTimeout time for which the proxy may restart, or be too busy to answer
     */
    LiveWatch(String application, ProxyApi proxy, Duration answerTimeout) {
        super(application, proxy);
        this.answerTimeout = answerTimeout;
    }

    @Override
    public void awaitHealthy() {
        await(Scene.PATIENCE, LiveWatch::assertHealthy);
    }

    @Override
    public void expect(String kind, String... words) {
        problem = await(Scene.PATIENCE, details -> assertLeading(details, kind, words))
                .at("/problems/0");
        assertThat(Instant.parse(problem.path("since").asText()))
                .as("start of a problem after a recovery")
                .isAfter(lastRecovery);
        timeToDiagnosis = timeToDiagnosis.or(
                () -> Optional.of(Duration.between(evidenceTime().orElseGet(Instant::now), Instant.now())));
    }

    @Override
    void expectLasting(String kind, String... words) {
        expect(kind, words);
        during(EFFECTS, details -> assertLeading(details, kind, words));
    }

    @Override
    void expectOnce(String kind, String... words) {
        expect(kind, words);
    }

    @Override
    void expectOffset(String topic, long offset) {
        assertThat(problem.path("offset").asLong(-1)).isEqualTo(offset);
        assertThat(problem.path("command").asText())
                .startsWith("kafka-console-consumer.sh")
                .contains("--topic " + topic + " --partition 0 --offset " + offset);
    }

    @Override
    void expectEnd() {
        note("recovered");
        lastRecovery = Instant.now();
        await(END_TIMEOUT, details -> {
            assertHealthy(details);
            assertThat(details.path("problems")).as("problems").isEmpty();
        });
        timeToEnd = Optional.of(Duration.between(lastRecovery, Instant.now()));
        forgetEvidence();
    }

    @Override
    void expectQuiet(Duration time) {
        during(time, details -> assertThat(isAlarm(details)).as("an alarm").isFalse());
    }

    @Override
    void expectNever(String kind) {
        checkAlways(details ->
                assertThat(details.path("problems").findValuesAsText("kind")).doesNotContain(kind));
    }

    @Override
    void expectFigure(Quantity quantity, double min, double max) {
        await(
                Scene.PATIENCE,
                details ->
                        assertThat(figure(details, quantity)).as("%s", quantity).isBetween(min, max));
    }

    @Override
    void expectTasks(int running, int total) {
        JsonNode details = answer();
        assertThat(figure(details, Quantity.RUNNING_TASKS)).as("running tasks").isEqualTo(running);
        assertThat(figure(details, Quantity.TASKS)).as("tasks").isEqualTo(total);
    }

    /** Returns a number from the details, or -1 if it is unknown. */
    private static double figure(JsonNode details, Quantity quantity) {
        return switch (quantity) {
            case LAG -> details.path("lag").asDouble(-1);
            case RECORDS_IN_PER_SECOND -> details.path("recordsInPerSecond").asDouble(-1);
            case DROPPED_RECORDS ->
                details.path("taskStates")
                        .valueStream()
                        .mapToDouble(task -> task.path("dropped").asDouble(-1))
                        .max()
                        .orElse(-1);
            case TASKS -> details.at("/tasks/total").asDouble(-1);
            case RUNNING_TASKS -> details.at("/tasks/running").asDouble(-1);
            case STOPPED -> details.path("stopped").asDouble(-1);
        };
    }

    @Override
    void pass(Duration time) {
        during(time, details -> {});
    }

    @Override
    void checkAlways(Consumer<JsonNode> check) {
        invariants.add(check);
    }

    @Override
    Optional<Duration> timeToDiagnosis() {
        return timeToDiagnosis;
    }

    @Override
    Optional<Duration> timeToEnd() {
        return timeToEnd;
    }

    public static boolean isAlarm(JsonNode details) {
        return ALARMS.contains(details.path("status").asText());
    }

    private static void assertHealthy(JsonNode details) {
        assertThat(details.path("status").asText()).as("status").isEqualTo("healthy");
    }

    private static void assertLeading(JsonNode details, String kind, String... words) {
        assertThat(details.at("/problems/0/kind").asText())
                .as("leading problem")
                .isEqualTo(kind);
        assertThat(words)
                .allSatisfy(
                        word -> assertThat(sentences(details.at("/problems/0"))).contains(word));
        // A thread that was replaced must page nobody.
        assertThat(isAlarm(details)).as("an alarm").isEqualTo(!kind.equals("thread_died"));
        assertThat(details.path("problems"))
                .as("problems of other kinds")
                .allMatch(other -> other.path("effect").asBoolean()
                        || other.path("kind").asText().equals(kind));
    }

    /** Waits until the details pass a check, and returns them. */
    private JsonNode await(Duration timeout, Consumer<JsonNode> check) {
        Instant end = Instant.now().plus(timeout);
        while (true) {
            JsonNode details = answer();
            try {
                check.accept(details);
                return details;
            } catch (AssertionError e) {
                if (Instant.now().isAfter(end)) {
                    throw e;
                }
            }
            Scene.take(POLL_INTERVAL);
        }
    }

    /** Checks the details again and again for some time. */
    private void during(Duration time, Consumer<JsonNode> check) {
        Instant end = Instant.now().plus(time);
        check.accept(answer());
        while (Instant.now().isBefore(end)) {
            Scene.take(POLL_INTERVAL);
            check.accept(answer());
        }
    }

    /** Returns the details as soon as the proxy answers. Its silence must not count as the absence of a problem. */
    private JsonNode answer() {
        JsonNode details = Awaitility.await("an answer of the proxy")
                .atMost(answerTimeout)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .until(this::look, answer -> !answer.isMissingNode());
        invariants.forEach(check -> check.accept(details));
        return details;
    }
}
