package dev.topoxy.it.health.day;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.it.health.day.Facts.Fault;
import dev.topoxy.it.health.day.Facts.Run;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A true statement about an application that a view must eventually make after a step. Without claims, a view
 * could keep all {@link Laws} by knowing nothing.
 *
 * @param check throws an {@link AssertionError} as long as the view does not make the statement
 */
record Claim(String name, Check check) {

    interface Check {
        void verify(View view, Facts application, Instant stepEnd);
    }

    /** The problem that goes on is reported. Without one, the application is healthy, or only the machine is busy. */
    static final Claim STATUS = new Claim("the status", (view, facts, after) -> {
        JsonNode shown = lastShown(view, facts, after);
        Optional<Fault> fault = facts.openFault();
        if (fault.isPresent() && looksLikeRetiredTopic(view, fault.get())) {
            assertThat(shown.path("status").asText()).isNotEqualTo("healthy");
            assertThat(shown.path("whyUnknown").asText() + shown.path("problems"))
                    .contains(facts.inputs().get(facts.inputs().size() - 1));
        } else if (fault.isPresent()) {
            assertThat(Answer.alarms(shown))
                    .as("%s", outline(shown))
                    .containsAnyElementsOf(fault.get().trouble().names());
        } else {
            assertThat(Answer.alarms(shown)).isEmpty();
            assertThat(shown.path("status").asText()).as("%s", outline(shown)).isIn("healthy", "warning");
        }
    });

    /** {@code top} has the lag and the rates. Only the output rate may be an estimate. The laws check the values. */
    static final Claim NUMBERS = new Claim("the lag and the rates", (view, facts, after) -> {
        JsonNode shown = shownIn(view.top(), facts, after);
        assertThat(shown.fieldNames()).toIterable().contains("lag");
        if (facts.lastRun().isPresent() && !facts.isDead()) {
            assertThat(shown.fieldNames()).toIterable().contains("recordsInPerSecond", "recordsOutPerSecond");
        }
        assertThat(Answer.items(shown.path("estimates")))
                .map(JsonNode::asText)
                .doesNotContain("lag", "recordsInPerSecond");
    });

    static final Claim VERSIONS = new Claim("the versions", Claim::verifyVersions);
    static final Claim TOPICS = new Claim("the topics", Claim::verifyTopics);
    static final Claim TIMELINE = new Claim("the timeline", Claim::verifyTimeline);

    static final List<Claim> EVERYTHING = List.of(STATUS, NUMBERS, VERSIONS, TOPICS, TIMELINE);

    /** For an application that has kept up with the {@link Feed} for more than a minute. */
    static final Claim STEADY_RATES = about(
            "the rates within 20 %",
            shown -> {
                for (String field : List.of("recordsInPerSecond", "recordsOutPerSecond")) {
                    assertThat(shown.path(field).asDouble())
                            .as(field)
                            .isCloseTo(Feed.RECORDS_PER_SECOND, withinPercentage(20));
                }
            });

    static final Claim NO_ACTIVITY = about("no all-clear and no rates", shown -> {
        assertThat(shown.path("status").asText()).isNotEqualTo("healthy");
        assertThat(shown.path("recordsInPerSecond").asDouble()).as("input rate").isZero();
        assertThat(shown.path("recordsOutPerSecond").asDouble())
                .as("output rate")
                .isZero();
    });

    /** The viewer gets its news through the broker, so it only has to say that it knows nothing. */
    static final Claim DEAD_BROKER = new Claim("the dead broker", (view, facts, after) -> {
        JsonNode shown = lastShown(view, facts, after);
        if (view.role() != View.Role.VIEWER || !shown.has("whyUnknown")) {
            assertThat(Answer.alarms(shown)).as("%s", outline(shown)).contains("broker_unavailable");
        }
    });

    /** The chart has a line. The laws check its last point, from the first request on. */
    static final Claim CHART = new Claim(
            "a line in the chart",
            (view, facts, after) ->
                    assertThat(ChartPoint.lastSampleOf(view.chart(facts))).isPresent());

    /** For an application that runs: if the timeline says that it has disappeared in a period, it has come back since. */
    static Claim returnAfter(Period outage) {
        return new Claim("the return", (view, facts, after) -> {
            List<JsonNode> entries = Answer.items(view.explain(facts).at("/timeline/events"));
            entries.stream()
                    .filter(entry -> entry.required("type").asText().equals("timed_out"))
                    .map(entry -> Answer.time(entry.required("last")))
                    .filter(outage.from()::isBefore)
                    .forEach(gone -> assertThat(entries)
                            .withFailMessage("no return after %s in %s", gone, entries)
                            .anyMatch(entry -> entry.required("title").asText().contains("came back")
                                    && !Answer.time(entry.required("last")).isBefore(gone)));
        });
    }

    /** For the time when no more records arrive. */
    static Claim exactLag(TrueOffsets offsets) {
        return new Claim(
                "the exact lag",
                (view, facts, after) -> assertThat(
                                lastShown(view, facts, after).path("lag").asLong(-1))
                        .isEqualTo(offsets.latest(facts).lag()));
    }

    /** A proxy that has never seen the consumer of a topic cannot tell whether the topic still needs one. */
    private static boolean looksLikeRetiredTopic(View view, Fault fault) {
        return fault.trouble() == Trouble.LOST_CONSUMER
                && view.remembersSince().isAfter(fault.period().from());
    }

    private static Claim about(String name, Consumer<JsonNode> check) {
        return new Claim(name, (view, facts, after) -> check.accept(lastShown(view, facts, after)));
    }

    private static String outline(JsonNode shown) {
        return shown.path("status").asText() + " " + shown.path("whyUnknown").asText();
    }

    private static JsonNode lastShown(View view, Facts facts, Instant after) {
        List<Answer> answers = view.answers();
        assertThat(answers).isNotEmpty();
        return shownIn(answers.get(answers.size() - 1), facts, after);
    }

    private static JsonNode shownIn(Answer answer, Facts facts, Instant after) {
        return answer.about(facts.name())
                .filter(shown -> shown.has("diagnosedAt")
                        && Answer.time(shown.path("diagnosedAt")).isAfter(after))
                .orElseThrow(() -> new AssertionError("no new diagnosis: " + answer.outline(facts.name())));
    }

    /** Plain consumers have no topology, and only a store keeps that of a dead application. */
    private static boolean canKnowTopology(View view, Facts facts) {
        return facts.lastRun().isPresent() && (view.isDurable() || !facts.isDead());
    }

    private static void verifyVersions(View view, Facts facts, Instant after) {
        if (!canKnowTopology(view, facts)) {
            return;
        }
        Run current = facts.lastRun().orElseThrow();
        JsonNode shown = lastShown(view, facts, after);
        assertThat(shown.at("/version/number").asInt()).as("version").isEqualTo(current.number());
        if (!facts.isDead()) {
            assertThat(shown.path("protocol").asText()).isEqualTo(current.protocol());
        }
        List<String> history = new ArrayList<>();
        facts.runs().forEach(run -> history.add((run.isReturn() ? "returned " : "deployed ") + run.number()));
        facts.faults().stream()
                .filter(fault -> fault.trouble() == Trouble.REFUSED_VERSION)
                .forEach(refusal -> history.add("rejected "));
        assertThat(Answer.items(
                        view.command("versions", "--group=" + facts.name()).path("versions")))
                .map(entry -> entry.path("event").asText() + " "
                        + entry.path("number").asText())
                .containsExactlyInAnyOrderElementsOf(history);
    }

    private static void verifyTopics(View view, Facts facts, Instant after) {
        if (!canKnowTopology(view, facts)) {
            return;
        }
        String name = facts.name();
        Pipeline code = facts.lastRun().orElseThrow().code();
        List<String> listed = Answer.items(view.explain(facts).at("/application/topics")).stream()
                .filter(topic -> !topic.path("kind").asText().equals("internal"))
                .map(topic ->
                        topic.path("kind").asText() + " " + topic.path("topic").asText())
                .toList();
        assertThat(listed)
                .containsAll(externalTopics(name, Stream.of(code)))
                .isSubsetOf(externalTopics(name, facts.runs().stream().map(Run::code)));

        JsonNode input = view.command("topic", "--topic=" + Pipeline.input(name), "--delete");
        assertUsers(input, "readers", name);
        assertThat(input.path("partitions").asInt()).isEqualTo(TrueOffsets.PARTITIONS);
        assertThat(input.at("/change/result").asText()).isEqualTo("breaks");
        code.outputs(name).forEach(topic -> assertUsers(view.command("topic", "--topic=" + topic), "writers", name));
        code.changelogs(name)
                .forEach(topic -> assertUsers(view.command("topic", "--topic=" + topic), "internalTo", name));
    }

    private static List<String> externalTopics(String name, Stream<Pipeline> versions) {
        Stream<String> outputs =
                versions.flatMap(code -> code.outputs(name).stream()).map(topic -> "output " + topic);
        return Stream.concat(Stream.of("input " + Pipeline.input(name)), outputs)
                .toList();
    }

    /** Asserts that a topic has one user, in one role. */
    private static void assertUsers(JsonNode topic, String role, String application) {
        List<String> users = new ArrayList<>();
        for (String each : List.of("readers", "writers", "internalTo")) {
            topic.path(each).forEach(user -> users.add(each + " " + user.asText()));
        }
        assertThat(users).as(topic.path("topic").asText()).containsExactly(role + " " + application);
    }

    private static void verifyTimeline(View view, Facts facts, Instant after) {
        List<JsonNode> entries = Answer.items(view.explain(facts).at("/timeline/events"));
        facts.events().stream()
                .filter(event -> event.isVisible() && event.period().from().isAfter(view.remembersSince()))
                .forEach(event -> assertThat(entries)
                        .withFailMessage(
                                "no %s %s at %s in %s",
                                event.type(), event.words(), event.period().from(), entries)
                        .anyMatch(entry -> EventLaws.isSame(entry, event)));
        for (Fault fault : facts.faults()) {
            List<String> names = fault.trouble().names();
            List<String> states = entries.stream()
                    .filter(entry -> names.contains(entry.path("kind").asText()))
                    .map(entry -> entry.path("state").asText())
                    .toList();
            if (!names.isEmpty() && !looksLikeRetiredTopic(view, fault)) {
                assertThat(states).as("problems for %s", fault.trouble()).isNotEmpty();
                assertThat(states.contains("open"))
                        .as("%s is open", fault.trouble())
                        .isEqualTo(fault.period().goesOn());
            }
        }
    }
}
