package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks the part of the Helm chart's {@code values.schema.json} that lists the settings of Topoxy. It is generated
 * from the configuration schema. To update it, run the test with {@code -Dtopoxy.write.docs=true}.
 */
class ChartSchemaReferenceTest {
    private static final Path DOCUMENT = Path.of("..", "helm", "topoxy", "values.schema.json");
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** Settings that the chart derives from other values. */
    private static final Set<String> OF_THE_CHART = Set.of(
            "clusters",
            "admin",
            "shutdown.delay.ms",
            "shutdown.deadline.ms",
            "clusters[].name",
            "clusters[].bootstrap.servers",
            "clusters[].listen",
            "clusters[].advertised",
            "clusters[].brokers",
            "clusters[].tls",
            "clusters[].tls.ssl.certificate.location",
            "clusters[].tls.ssl.key.location",
            "clusters[].tls.ssl.client.auth",
            "clusters[].tls.ssl.truststore.location",
            "clusters[].topology.description.group.streams.topology.description.class",
            "clusters[].topology.description.group.streams.topology.description.plugin.class",
            "clusters[].topology.description.kafka.copy",
            "clusters[].topology.description.plugin.config");

    @Test
    void the_chart_supports_every_setting() throws IOException {
        ObjectNode document = (ObjectNode) MAPPER.readTree(DOCUMENT.toFile());
        ObjectNode definitions = (ObjectNode) document.get("$defs");
        definitions.set("settings", schema(""));
        definitions.set("clusterSettings", schema("clusters[]"));
        definitions.set("tlsSettings", schema("clusters[].tls"));
        String text = MAPPER.writer(printer()).writeValueAsString(document) + "\n";
        if (Boolean.getBoolean("topoxy.write.docs")) {
            Files.writeString(DOCUMENT, text);
        }
        assertThat(Files.readString(DOCUMENT)).isEqualTo(text);
    }

    private static DefaultPrettyPrinter printer() {
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        return new DefaultPrettyPrinter(Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withArrayEmptySeparator("")
                        .withObjectEmptySeparator(""))
                .withObjectIndenter(indenter)
                .withArrayIndenter(indenter);
    }

    private static ObjectNode schema(String path) {
        Section section = ProxySection.SECTION
                .all()
                .filter(candidate -> candidate.path().equals(path))
                .findFirst()
                .orElseThrow();
        ObjectNode schema = MAPPER.createObjectNode();
        schema.put("type", "object").put("additionalProperties", false);
        ObjectNode properties = schema.putObject("properties");
        for (ConfigKey<?> key : section.keys()) {
            put(properties, path, key.name(), value(key.type().description()));
            key.aliases()
                    .forEach(alias ->
                            put(properties, path, alias, value(key.type().description())));
        }
        for (Section inner : section.sections()) {
            if (!OF_THE_CHART.contains(inner.path().replaceFirst("\\[]$", ""))) {
                ObjectNode one = schema(inner.path());
                properties.set(
                        section.nameOf(inner),
                        inner.path().endsWith("[]")
                                ? MAPPER.createObjectNode().put("type", "array").set("items", one)
                                : one);
            }
        }
        return schema;
    }

    private static void put(ObjectNode properties, String path, String name, ObjectNode value) {
        if (!OF_THE_CHART.contains(path.isEmpty() ? name : path + "." + name)) {
            properties.set(name, value);
        }
    }

    /** Returns the JSON schema for a value with this description. Each value can also be a {@code ${VARIABLE}}. */
    private static ObjectNode value(String description) {
        ObjectNode value = MAPPER.createObjectNode();
        Optional<String> choice = description.startsWith("one of ")
                ? Optional.of(description.substring("one of ".length()))
                : Optional.of(description).filter("true or false"::equals).map(text -> "true, false");
        boolean isList = description.contains("as a list");
        if (choice.isPresent() && !isList) {
            ArrayNode any = value.putArray("anyOf");
            ArrayNode words = any.addObject().putArray("enum");
            Arrays.stream(choice.get().split(", ", -1)).forEach(words::add);
            if (description.startsWith("true")) {
                any.addObject().put("type", "boolean");
            }
            any.addObject().put("type", "string").put("pattern", "\\$\\{");
            return value;
        }
        boolean number = description.startsWith("a number") || description.startsWith("milliseconds");
        ArrayNode types = value.putArray("type").add("string").add(number ? "integer" : "number");
        if (isList) {
            types.add("array");
        }
        if (description.contains("a map of ")) {
            types.add("object");
        }
        return value;
    }
}
