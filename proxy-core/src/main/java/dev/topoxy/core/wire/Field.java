package dev.topoxy.core.wire;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A field of an API's requests or responses. Its path consists of the names in Kafka's protocol guide, such as {@code
 * responses.partitions.high_watermark}. Tagged fields have no path. There is one object for each field, so compare
 * fields with {@code ==}.
 */
public final class Field {
    /** The fields that the program uses, for each API, in the order of their {@code slot} numbers. */
    private static final Map<ApiKeys, List<Field>> IN_USE = new EnumMap<>(ApiKeys.class);

    private final ApiKeys api;
    private final boolean inRequest;
    private final String path;
    private final int slot;

    private Field(ApiKeys api, boolean inRequest, String path, int slot) {
        this.api = api;
        this.inRequest = inRequest;
        this.path = path;
        this.slot = slot;
    }

    /** Returns a field of the API's requests. The field must exist in at least one version. */
    public static Field inRequest(ApiKeys api, String path) {
        return of(api, true, path);
    }

    /** Returns a field of the API's responses. The field must exist in at least one version. */
    public static Field inResponse(ApiKeys api, String path) {
        return of(api, false, path);
    }

    private static synchronized Field of(ApiKeys api, boolean inRequest, String path) {
        List<Field> known = inUse(api, inRequest);
        for (Field field : known) {
            if (field.path.equals(path)) {
                return field;
            }
        }
        if (!FieldLayout.exists(api, inRequest, path)) {
            throw new IllegalArgumentException("No version of " + api + " has the field " + path);
        }
        if (known.size() == Long.SIZE) {
            throw new IllegalStateException("More than " + Long.SIZE + " fields of " + api + " are in use");
        }
        Field field = new Field(api, inRequest, path, known.size());
        IN_USE.computeIfAbsent(api, any -> new ArrayList<>()).add(field);
        return field;
    }

    static synchronized List<Field> inUse(ApiKeys api, boolean inRequest) {
        List<Field> fields = new ArrayList<>(IN_USE.getOrDefault(api, List.of()));
        fields.removeIf(field -> field.inRequest != inRequest);
        return fields;
    }

    public ApiKeys api() {
        return api;
    }

    public boolean isInRequest() {
        return inRequest;
    }

    public String path() {
        return path;
    }

    /**
     * Returns the field's index, from 0 to 63. The index is unique among the fields of the same request or response.
     */
    int slot() {
        return slot;
    }

    /** Returns this field's bit in a set of fields. */
    long bit() {
        return 1L << slot;
    }

    @Override
    public String toString() {
        return api + (inRequest ? " request " : " response ") + path;
    }
}
