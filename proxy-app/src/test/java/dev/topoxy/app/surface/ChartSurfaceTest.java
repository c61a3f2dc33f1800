package dev.topoxy.app.surface;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ChartSurfaceTest {

    private static final Path CHART = Path.of("..", "helm", "topoxy");
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final Surface surface = new Surface();

    @Test
    void values_and_their_defaults_are_kept() throws IOException {
        JsonNode schema = MAPPER.readTree(CHART.resolve("values.schema.json").toFile());
        new Schemas(schema, surface, false).addFields("values", schema);
        addDefaults("values", yaml("values.yaml"));
        surface.assertMatches("chart.txt");
    }

    private void addDefaults(String heading, JsonNode values) {
        values.properties().forEach(value -> {
            if (!value.getValue().asText().isEmpty()) {
                surface.add(
                        heading, value.getKey() + " default " + value.getValue().asText());
            }
            addDefaults(heading + "." + value.getKey(), value.getValue());
        });
    }

    @Test
    void alerts_and_their_severities_are_kept() throws IOException {
        for (JsonNode rule : yaml("files/prometheus-alerts.yaml").findParents("alert")) {
            surface.add(
                    "alerts",
                    rule.get("alert").asText() + " "
                            + rule.at("/labels/severity").asText());
        }
        surface.assertMatches("alerts.txt");
    }

    private static JsonNode yaml(String file) throws IOException {
        Load load = new Load(LoadSettings.builder().build());
        return MAPPER.valueToTree(load.loadFromString(Files.readString(CHART.resolve(file))));
    }
}
