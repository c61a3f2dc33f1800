package dev.topoxy.app.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.app.cli.TopologyCheck.Forecast;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.Rejection;
import java.util.Optional;

/** Formats the result of {@code check-topology}. */
final class CheckReport {

    private static final String NOT_COMPARED =
            "\nNot compared: the partition counts, retention times and logging of internal"
                    + " topics. `Topology#describe()` does not contain them.\n";

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private CheckReport() {}

    static String text(String group, TopologyCheck check) {
        StringBuilder summary = new StringBuilder();
        if (check.isRollback()) {
            summary.append("This is a rollback: the version has run before.\n");
        }
        Optional<Rejection> rejection = Rejection.of(group, check.diff().consequences());
        rejection.ifPresent(loss -> summary.append("Cause: " + loss.cause() + ".\nFix: " + loss.fix() + "\n"));
        check.forecast().ifPresent(forecast -> summary.append(sentence(forecast, rejection.isPresent())));
        return check.diff() + (summary.isEmpty() ? "" : "\n" + summary) + NOT_COMPARED;
    }

    private static String sentence(Forecast forecast, boolean isLoss) {
        return "With topology.changes: %s, the %s would %s.\n"
                .formatted(
                        TopologyBaseline.word(forecast.allowed()),
                        forecast.allowed() == TopologyChanges.REJECT ? "broker" : "proxy",
                        forecast.isAccepted()
                                ? "let this version through" + (isLoss ? " despite the loss" : "")
                                : "reject this version");
    }

    /**
     * Returns the result as JSON.
     *
     * @param check the comparison with the running version; empty if there is no running version
     */
    static String json(String group, boolean passed, Optional<TopologyCheck> check) {
        ObjectNode json = MAPPER.createObjectNode().put("group", group).put("passed", passed);
        ArrayNode consequences = json.putArray("consequences");
        json.put("changes", check.map(each -> each.diff().toString()).orElse(""));
        json.put("rollback", check.filter(TopologyCheck::isRollback).isPresent());
        check.ifPresent(result -> {
            for (Consequence consequence : result.diff().consequences()) {
                consequences
                        .addObject()
                        .put("severity", consequence.severity().level())
                        .put("title", consequence.title())
                        .put("text", consequence.text());
            }
            Rejection.of(group, result.diff().consequences())
                    .ifPresent(loss -> json.put("cause", loss.cause()).put("fix", loss.fix()));
            result.forecast()
                    .ifPresent(forecast -> json.put("topologyChanges", TopologyBaseline.word(forecast.allowed()))
                            .put("accepted", forecast.isAccepted()));
        });
        try {
            return MAPPER.writerWithDefaultPrettyPrinter()
                            .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                            .writeValueAsString(json)
                    + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the tree cannot be written", e);
        }
    }
}
