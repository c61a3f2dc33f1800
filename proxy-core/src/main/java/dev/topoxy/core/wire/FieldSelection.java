package dev.topoxy.core.wire;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The set of fields that a {@code FieldObserver} wants to read from the requests and responses of one API. Immutable.
 */
public final class FieldSelection {
    private final ApiKeys api;
    private final long inRequest;
    private final long inResponse;

    private FieldSelection(ApiKeys api, long inRequest, long inResponse) {
        this.api = api;
        this.inRequest = inRequest;
        this.inResponse = inResponse;
    }

    public static FieldSelection of(Field... fields) {
        return of(List.of(fields));
    }

    /** Selects at least one field. All must belong to the same API. */
    public static FieldSelection of(List<Field> fields) {
        ApiKeys api = fields.get(0).api();
        long inRequest = 0;
        long inResponse = 0;
        for (Field field : fields) {
            if (field.api() != api) {
                throw new IllegalArgumentException(field + " is not a field of " + api);
            } else if (field.isInRequest()) {
                inRequest |= field.bit();
            } else {
                inResponse |= field.bit();
            }
        }
        return new FieldSelection(api, inRequest, inResponse);
    }

    public static Builder builder(ApiKeys api) {
        return new Builder(api);
    }

    public ApiKeys api() {
        return api;
    }

    public boolean contains(Field field) {
        return (bits(field.isInRequest()) & field.bit()) != 0;
    }

    /**
     * Returns the selected fields of either the request or the response, as a set of bits. You can combine several sets
     * with {@code |} for a {@link FieldReader}.
     */
    public long bits(boolean ofRequest) {
        return ofRequest ? inRequest : inResponse;
    }

    /**
     * Builds a selection from all fields that its methods {@code request} and {@code response} have returned. An
     * observer therefore declares each field once, and need not list the fields again.
     */
    public static final class Builder {

        private final ApiKeys api;
        private final List<Field> fields = new ArrayList<>();

        private Builder(ApiKeys api) {
            this.api = api;
        }

        public Field request(String path) {
            return select(Field.inRequest(api, path));
        }

        public Field response(String path) {
            return select(Field.inResponse(api, path));
        }

        private Field select(Field field) {
            fields.add(field);
            return field;
        }

        public List<Field> fields() {
            return List.copyOf(fields);
        }

        public FieldSelection build() {
            return of(fields);
        }
    }
}
