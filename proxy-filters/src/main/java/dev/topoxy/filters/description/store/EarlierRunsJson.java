package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.topoxy.filters.topology.diff.StoresAndInputs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The JSON of {@link StoredDeployment#earlierRuns}: an array of objects such as
 * <code>{"stores":["counts"],"inputs":[],"globalStores":{}}</code>, with null for a version that could not be read.
 */
final class EarlierRunsJson {

    private static final String STORES = "stores";
    private static final String INPUTS = "inputs";
    private static final String GLOBAL_STORES = "globalStores";

    private EarlierRunsJson() {}

    static PackedJson write(List<StoresAndInputs> runs) {
        return PackedJson.written(json -> {
            json.writeStartArray();
            for (StoresAndInputs run : runs) {
                write(run, json);
            }
            json.writeEndArray();
        });
    }

    private static void write(StoresAndInputs run, JsonGenerator json) throws IOException {
        if (!run.isKnown()) {
            json.writeNull();
            return;
        }
        json.writeStartObject();
        write(STORES, run.stores(), json);
        write(INPUTS, run.inputs(), json);
        json.writeObjectFieldStart(GLOBAL_STORES);
        for (Map.Entry<String, Set<String>> store : new TreeMap<>(run.globalStores()).entrySet()) {
            write(store.getKey(), store.getValue(), json);
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void write(String field, Set<String> names, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart(field);
        for (String name : new TreeSet<>(names)) {
            json.writeString(name);
        }
        json.writeEndArray();
    }

    /** Returns empty if the JSON is damaged, or too large to unpack. */
    static Optional<List<StoresAndInputs>> read(PackedJson packed) {
        if (packed.sizeProblem().isPresent()) {
            return Optional.empty();
        }
        try (JsonParser json = PackedJson.parser(packed.open())) {
            require(json.nextToken(), JsonToken.START_ARRAY);
            List<StoresAndInputs> runs = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                runs.add(json.hasToken(JsonToken.VALUE_NULL) ? StoresAndInputs.UNKNOWN : run(json));
            }
            return Optional.of(runs);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static StoresAndInputs run(JsonParser json) throws IOException {
        require(json.currentToken(), JsonToken.START_OBJECT);
        Set<String> stores = Set.of();
        Set<String> inputs = Set.of();
        Map<String, Set<String>> globalStores = new HashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            switch (json.currentName()) {
                case STORES -> stores = names(json);
                case INPUTS -> inputs = names(json);
                case GLOBAL_STORES -> {
                    require(json.nextToken(), JsonToken.START_OBJECT);
                    while (json.nextToken() == JsonToken.FIELD_NAME) {
                        globalStores.put(json.currentName(), names(json));
                    }
                }
                default -> {
                    json.nextToken();
                    json.skipChildren();
                }
            }
        }
        return new StoresAndInputs(stores, inputs, globalStores);
    }

    private static Set<String> names(JsonParser json) throws IOException {
        require(json.nextToken(), JsonToken.START_ARRAY);
        Set<String> names = new HashSet<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            require(json.currentToken(), JsonToken.VALUE_STRING);
            names.add(json.getText());
        }
        return names;
    }

    private static void require(JsonToken found, JsonToken expected) throws IOException {
        if (found != expected) {
            throw new IOException("expected " + expected);
        }
    }
}
