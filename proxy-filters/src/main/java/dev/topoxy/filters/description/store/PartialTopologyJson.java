package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Defines the stored JSON format of a {@link PartialTopology}. The reader needs all fields, and ignores unknown ones.
 *
 * <p>Every sidecar that monitors an application stores its partial topology. This class therefore avoids Jackson's
 * object mapper, whose classes would take about 5 MiB in each of them.
 */
final class PartialTopologyJson {

    private PartialTopologyJson() {}

    static void write(PartialTopology topology, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart("subtopologies");
        for (Subtopology each : topology.subtopologies()) {
            json.writeStartObject();
            json.writeStringField("id", each.id());
            writeNames("sourceTopics", each.sourceTopics(), json);
            writeNames("sourcePatterns", each.sourcePatterns(), json);
            writeNames("repartitionSources", each.repartitionSources(), json);
            writeNames("repartitionSinks", each.repartitionSinks(), json);
            writeNames("changelogs", each.changelogs(), json);
            writeNames("outputs", each.outputs(), json);
            writeNames("unloggedStores", each.unloggedStores(), json);
            json.writeEndObject();
        }
        json.writeEndArray();
        writeNames("changelogs", topology.changelogs(), json);
        json.writeBooleanField("changelogsComplete", topology.changelogsComplete());
        writeNames("outputs", topology.outputs(), json);
        writeNames("globalTopics", topology.globalTopics(), json);
        json.writeBooleanField("classic", topology.classic());
        json.writeEndObject();
    }

    private static void writeNames(String field, List<String> names, JsonGenerator json) throws IOException {
        json.writeFieldName(field);
        json.writeArray(names.toArray(String[]::new), 0, names.size());
    }

    /**
     * Reads the parser's next value. The caller must limit its size.
     *
     * @throws IOException if the value is not a partial topology
     */
    static PartialTopology read(JsonParser json) throws IOException {
        json.nextToken();
        Map<String, Object> fields = readFields(json);
        return new PartialTopology(
                list(fields, "subtopologies", Subtopology.class),
                list(fields, "changelogs", String.class),
                (Boolean) value(fields, "changelogsComplete"),
                list(fields, "outputs", String.class),
                list(fields, "globalTopics", String.class),
                (Boolean) value(fields, "classic"));
    }

    private static Subtopology readSubtopology(JsonParser json) throws IOException {
        Map<String, Object> fields = readFields(json);
        return new Subtopology(
                (String) value(fields, "id"),
                list(fields, "sourceTopics", String.class),
                list(fields, "sourcePatterns", String.class),
                list(fields, "repartitionSources", String.class),
                list(fields, "repartitionSinks", String.class),
                list(fields, "changelogs", String.class),
                list(fields, "outputs", String.class),
                list(fields, "unloggedStores", String.class));
    }

    /** Reads the known fields of a topology or a subtopology, and checks their types. */
    private static Map<String, Object> readFields(JsonParser json) throws IOException {
        expect(JsonToken.START_OBJECT, json);
        Map<String, Object> fields = new HashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            switch (name) {
                case "id" -> fields.put(name, readName(json));
                case "changelogsComplete", "classic" -> fields.put(name, json.getBooleanValue());
                case "subtopologies" -> fields.put(name, readArray(json, PartialTopologyJson::readSubtopology));
                case "sourceTopics",
                        "sourcePatterns",
                        "repartitionSources",
                        "repartitionSinks",
                        "changelogs",
                        "outputs",
                        "unloggedStores",
                        "globalTopics" -> fields.put(name, readArray(json, PartialTopologyJson::readName));
                default -> json.skipChildren();
            }
        }
        return fields;
    }

    private static List<Object> readArray(JsonParser json, ElementReader element) throws IOException {
        expect(JsonToken.START_ARRAY, json);
        List<Object> elements = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            elements.add(element.read(json));
        }
        return elements;
    }

    private static String readName(JsonParser json) throws IOException {
        expect(JsonToken.VALUE_STRING, json);
        return json.getText();
    }

    private static void expect(JsonToken token, JsonParser json) throws IOException {
        if (!json.hasToken(token)) {
            throw new JsonParseException(json, "expected " + token + ", but found " + json.currentToken());
        }
    }

    private static Object value(Map<String, Object> fields, String name) throws IOException {
        Object value = fields.get(name);
        if (value == null) {
            throw new IOException("the field " + name + " is missing");
        }
        return value;
    }

    private static <T> List<T> list(Map<String, Object> fields, String name, Class<T> type) throws IOException {
        return ((List<?>) value(fields, name)).stream().map(type::cast).toList();
    }

    @FunctionalInterface
    private interface ElementReader {
        Object read(JsonParser json) throws IOException;
    }
}
