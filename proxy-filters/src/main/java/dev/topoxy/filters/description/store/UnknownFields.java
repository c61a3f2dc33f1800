package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The fields that a later release has added to an object of a stored document. They are written back unchanged.
 *
 * @param values the values by name
 */
public record UnknownFields(Map<String, PackedJson> values) {

    public static final UnknownFields NONE = new UnknownFields(Map.of());

    public UnknownFields {
        values = values.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /** Returns these fields, and those that only the other object has. */
    UnknownFields mergedWith(UnknownFields other) {
        Map<String, PackedJson> all = new LinkedHashMap<>(other.values);
        all.putAll(values);
        return new UnknownFields(all);
    }

    void write(JsonGenerator json) throws IOException {
        for (Map.Entry<String, PackedJson> field : values.entrySet()) {
            json.writeFieldName(field.getKey());
            field.getValue().copyTo(json);
        }
    }
}
