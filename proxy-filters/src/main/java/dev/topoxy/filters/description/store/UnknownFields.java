package dev.topoxy.filters.description.store;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The JSON fields that a later release of Topoxy has added to a group's stored topology descriptions. This release
 * writes them back unchanged, so that proxies of different releases can share a description store.
 *
 * @param values the values by name
 */
public record UnknownFields(Map<String, PackedJson> values) {

    public static final UnknownFields NONE = new UnknownFields(Map.of());

    public UnknownFields {
        values = values.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /** Returns these fields together with the fields that only {@code other} has. */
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
