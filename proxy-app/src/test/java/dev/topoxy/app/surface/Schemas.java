package dev.topoxy.app.surface;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * Lists the fields in the JSON schemas of a document, with their types and allowed values.
 *
 * @param output whether programs read these fields, and so rely on the required ones
 */
record Schemas(JsonNode document, Surface surface, boolean output) {

    /**
     * Adds a value under the heading of the object that contains it. Headings are paths, so that a schema can be renamed
     * or inlined.
     */
    void add(String heading, String name, JsonNode reference) {
        JsonNode schema = resolve(reference);
        schema.path("anyOf").forEach(alternative -> add(heading, name, alternative));
        for (JsonNode type : schema.path("type").isTextual() ? List.of(schema.get("type")) : schema.path("type")) {
            // The items of an array show that it is one.
            if (!schema.has("items") || !type.asText().equals("array")) {
                surface.add(heading, name + " " + type.asText());
            }
        }
        for (JsonNode value : schema.has("const") ? List.of(schema.get("const")) : schema.path("enum")) {
            surface.add(heading, name + " = " + (value.asText().isEmpty() ? value : value.asText()));
        }
        if (schema.has("items")) {
            add(heading, name + "[]", schema.get("items"));
        }
        addFields(heading + (name.startsWith("$") ? " " : ".") + name, schema);
    }

    void addFields(String heading, JsonNode schema) {
        schema.path("properties").properties().forEach(field -> add(heading, field.getKey(), field.getValue()));
        if (output) {
            schema.path("required").forEach(name -> surface.add(heading, "always " + name.asText()));
        }
        if (schema.path("additionalProperties").isObject()) {
            add(heading, "*", schema.get("additionalProperties"));
        }
    }

    JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? resolve(document.requiredAt(node.get("$ref").asText().substring(1)))
                : node;
    }
}
