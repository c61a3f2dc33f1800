package dev.topoxy.it.health.day;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** A list of applications that a proxy has returned for a request at a time. */
record Answer(Instant at, JsonNode list) {

    static List<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    static Instant time(JsonNode text) {
        return Instant.parse(text.asText());
    }

    static boolean isAlarm(JsonNode problem) {
        return List.of("critical", "warning")
                        .contains(problem.required("severity").asText())
                && !Trouble.OF_BUSY_MACHINE.contains(problem.path("kind").asText());
    }

    /** Returns the kinds of an application's critical problems and warnings, without those of a busy machine. */
    static List<String> alarms(JsonNode application) {
        return items(application.required("problems")).stream()
                .filter(Answer::isAlarm)
                .map(problem -> problem.path("kind").asText())
                .toList();
    }

    static boolean isEstimate(JsonNode application, String field) {
        return items(application.path("estimates")).stream()
                .anyMatch(each -> each.asText().equals(field));
    }

    Optional<JsonNode> about(String name) {
        return items(list.path("applications")).stream()
                .filter(each -> each.path("application").asText().equals(name))
                .findFirst();
    }

    /** Returns what is worth a line in the log when it changes. */
    String outline(String name) {
        return about(name)
                .map(each -> each.path("status").asText() + " "
                        + each.path("problems").findValuesAsText("kind") + " version "
                        + each.at("/version/number").asText("?") + " "
                        + each.path("whyUnknown").asText())
                .orElse(list.path("complete").asBoolean() ? "absent" : "absent from an incomplete list");
    }
}
