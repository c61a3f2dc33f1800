package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks responses against the OpenAPI document. Supports the part of JSON Schema that the document uses. */
final class OpenApi {

    private final JsonNode document;

    OpenApi(JsonNode document) {
        this.document = document;
    }

    Set<String> paths() {
        Set<String> paths = new TreeSet<>();
        document.get("paths").fieldNames().forEachRemaining(paths::add);
        return paths;
    }

    /** Returns the schema of successful responses for a path. */
    JsonNode schema(String path, String type) {
        return document.get("paths")
                .required(path)
                .required("get")
                .required("responses")
                .required("200")
                .required("content")
                .required(type)
                .required("schema");
    }

    String type(String path) {
        return document.get("paths")
                .required(path)
                .at("/get/responses/200/content")
                .fieldNames()
                .next();
    }

    void check(JsonNode value, JsonNode schema, String at) {
        if (schema.has("$ref")) {
            check(value, document.at(schema.get("$ref").textValue().substring(1)), at);
            return;
        }
        JsonNode type = schema.required("type");
        if (type.isArray() && value.isNull()) {
            assertThat(type.toString()).contains("null");
            return;
        }
        switch (type.isArray() ? type.get(0).textValue() : type.textValue()) {
            case "object" -> checkObject(value, schema, at);
            case "array" -> {
                assertThat(value.isArray()).as(at).isTrue();
                value.forEach(item -> check(item, schema.required("items"), at + "[]"));
            }
            case "integer" -> assertThat(value.isIntegralNumber()).as(at).isTrue();
            case "number" -> assertThat(value.isNumber()).as(at).isTrue();
            case "boolean" -> assertThat(value.isBoolean()).as(at).isTrue();
            default -> {
                assertThat(value.isTextual()).as(at).isTrue();
                if (schema.has("enum")) {
                    assertThat(schema.get("enum")).as(at).contains(value);
                }
            }
        }
    }

    private void checkObject(JsonNode value, JsonNode schema, String at) {
        assertThat(value.isObject()).as(at).isTrue();
        if (schema.path("additionalProperties").isObject()) {
            value.forEach(item -> check(item, schema.get("additionalProperties"), at + ".*"));
            return;
        }
        JsonNode properties = schema.required("properties");
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            assertThat(properties.has(field.getKey()))
                    .as("%s.%s is documented", at, field.getKey())
                    .isTrue();
            check(field.getValue(), properties.get(field.getKey()), at + "." + field.getKey());
        }
        schema.required("required")
                .forEach(name -> assertThat(value.has(name.textValue()))
                        .as("%s.%s is present", at, name.textValue())
                        .isTrue());
    }

    /** Checks that a schema has the same properties as a record has components, at every depth. */
    void checkType(Class<? extends Record> type, String schema) {
        checkType(type, document.requiredAt("/components/schemas/" + schema), schema);
    }

    private void checkType(Type type, JsonNode schema, String at) {
        if (schema.has("$ref")) {
            checkType(type, document.at(schema.get("$ref").textValue().substring(1)), at);
        } else if (type instanceof ParameterizedType generic && schema.has("items")) {
            checkType(generic.getActualTypeArguments()[0], schema.get("items"), at + "[]");
        } else if (type instanceof Class<?> plain && schema.has("properties")) {
            Map<String, Type> components = components(plain);
            assertThat(schema.get("properties").fieldNames())
                    .toIterable()
                    .as(at)
                    .containsExactlyInAnyOrderElementsOf(components.keySet());
            components.forEach((name, each) -> checkType(each, schema.at("/properties/" + name), at + "." + name));
        } else if (type instanceof ParameterizedType generic) {
            assertThat(generic.getRawType()).as(at).isEqualTo(Map.class);
        } else {
            JsonNode documented = schema.required("type");
            assertThat((documented.isArray() ? documented.get(0) : documented).asText())
                    .as(at)
                    .isEqualTo(jsonType((Class<?>) type));
        }
    }

    private static String jsonType(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "int", "long", "Integer", "Long" -> "integer";
            case "double", "Double" -> "number";
            case "boolean", "Boolean" -> "boolean";
            case "String", "Instant" -> "string";
            case "Point" -> "array";
            default -> type.isEnum() ? "string" : type.getName();
        };
    }

    /** Returns the fields that a record, or any record of a sealed type, has in JSON. */
    private static Map<String, Type> components(Class<?> type) {
        Map<String, Type> components = new HashMap<>();
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses()).forEach(each -> components.putAll(components(each)));
            return components;
        }
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                components.putAll(components(component.getType()));
            } else if (!component.getAccessor().isAnnotationPresent(JsonIgnore.class)) {
                components.put(component.getName(), component.getGenericType());
            }
        }
        return components;
    }
}
