package dev.topoxy.testkit.topics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.harness.CommandResult;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** One answer of {@code topoxy topic --partitions}, as a program reads it. {@code change} is that field of the JSON. */
record PrintedPlan(String topic, int partitions, JsonNode change) {

    /** The conditions that remove steps or obstacles. */
    private static final Set<String> WAIVERS = Set.of("late_records", "any_order", "no_idling", "fixed_partitions");

    record Condition(String application, String name, String statement) {}

    /** Absent fields are empty. */
    record Step(JsonNode json) {

        int number() {
            return json.path("number").asInt();
        }

        String name() {
            return text("name");
        }

        String application() {
            return text("application");
        }

        String text() {
            return text("text");
        }

        String command() {
            return text("command");
        }

        List<String> code() {
            return json.path("code").valueStream().map(JsonNode::asText).toList();
        }

        String condition() {
            return text("condition");
        }

        String confirmation() {
            return text("confirmation");
        }

        boolean isDue() {
            return json.path("isDue").asBoolean();
        }

        boolean hasFailed() {
            return text("status").equals("failed");
        }

        boolean needsConfirmation() {
            return text("status").equals("not_visible") && !confirmation().isEmpty();
        }

        /** Returns what stays the same from one answer to the next. */
        String identity() {
            return application() + ":" + name() + code() + command();
        }

        private String text(String field) {
            return json.path(field).asText();
        }
    }

    /** Reads an answer, and checks that its exit code agrees with its steps. */
    static PrintedPlan of(String topic, int partitions, CommandResult answer) {
        PrintedPlan plan = new PrintedPlan(topic, partitions, answer.json().path("change"));
        boolean isReady = plan.change.path("stage").asText().equals("after")
                ? plan.openSteps().isEmpty() && !plan.hasObstacles()
                : plan.openSteps().stream()
                        .anyMatch(step -> step.isDue() && step.name().equals("add_partitions"));
        assertThat(answer.exitCode() == 0).as("%s", answer).isEqualTo(isReady);
        return plan;
    }

    boolean hasObstacles() {
        return !change.path("obstacles").isEmpty();
    }

    List<Step> openSteps() {
        return change.path("steps")
                .valueStream()
                .map(Step::new)
                .filter(step -> !step.text("status").equals("done"))
                .toList();
    }

    List<Condition> waivers() {
        return conditions().filter(each -> WAIVERS.contains(each.name)).toList();
    }

    /** Returns what the user states by confirming a step. */
    String statementOf(Step step) {
        return conditions()
                .filter(each -> each.application.equals(step.application()) && each.name.equals(step.condition()))
                .map(Condition::statement)
                .findFirst()
                .orElse(step.text());
    }

    private Stream<Condition> conditions() {
        return change.path("impacts")
                .valueStream()
                .flatMap(impact -> impact.path("conditions")
                        .valueStream()
                        .map(each -> new Condition(
                                impact.path("application").asText(),
                                each.path("name").asText(),
                                each.path("statement").asText())));
    }
}
