package dev.topoxy.core.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/**
 * Some fields of an API's requests or responses. A path consists of the names in Kafka's protocol guide, such as {@code
 * responses.partitions.high_watermark}. Requests also have {@code client_id}. Tagged fields cannot be selected. The
 * layouts come from the schemas in kafka-clients, so they cover all versions that it knows. Immutable.
 */
public final class FieldSelection {
    /** How a field is encoded. */
    enum Encoding {
        FIXED,
        COMPACT,
        CLASSIC_STRING,
        CLASSIC_BYTES
    }

    /** A selected field in one version. In a layout, the mark {@code 2 * i} precedes field i, and the next one follows. */
    record Selected(String path, Encoding encoding) {}

    /** The layout of one version, up to the last selected field. */
    record Version(MessageLayout layout, List<Selected> fields) {}

    private static final Map<Type, Integer> FIXED_BYTES = Map.of(
            Type.BOOLEAN, 1,
            Type.INT8, 1,
            Type.INT16, 2,
            Type.UINT16, 2,
            Type.INT32, 4,
            Type.UNSIGNED_INT32, 4,
            Type.INT64, 8,
            Type.FLOAT64, 8,
            Type.UUID, 16);

    private final ApiKeys api;
    private final boolean inRequest;
    private final List<String> paths;
    private final List<Version> versions = new ArrayList<>();

    private FieldSelection(ApiKeys api, boolean inRequest, List<String> paths) {
        this.api = api;
        this.inRequest = inRequest;
        this.paths = paths;
        Set<String> unknown = new TreeSet<>(paths);
        for (short version = api.oldestVersion(); version <= api.latestVersion(); version++) {
            Version compiled = compile(version);
            compiled.fields.forEach(field -> unknown.remove(field.path));
            versions.add(compiled);
        }
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("No version of " + api + " has the fields " + unknown);
        }
    }

    /** Selects fields of requests. Each one must exist in some version. */
    public static FieldSelection inRequest(ApiKeys api, String... paths) {
        return new FieldSelection(api, true, List.of(paths));
    }

    /** Selects fields of responses. Each one must exist in some version. */
    public static FieldSelection inResponse(ApiKeys api, String... paths) {
        return new FieldSelection(api, false, List.of(paths));
    }

    public ApiKeys api() {
        return api;
    }

    public boolean isInRequest() {
        return inRequest;
    }

    /** Returns a reader for one frame in a version that kafka-clients knows. */
    public FieldReader reader(short version, Consumer<FieldValue> consumer) {
        return new FieldReader(versions.get(version - api.oldestVersion()), consumer);
    }

    private Version compile(short version) {
        List<Selected> fields = new ArrayList<>();
        Schema body = (inRequest ? api.messageType.requestSchemas() : api.messageType.responseSchemas())[version];
        MessageLayout layout = MessageLayout.of(frame -> {
            frame.skip(inRequest ? FrameDecoder.REQUEST_HEADER_BYTES : FrameDecoder.RESPONSE_HEADER_BYTES);
            if (inRequest) {
                add(frame, "client_id", Type.NULLABLE_STRING, fields);
            }
            if (inRequest ? api.requestHeaderVersion(version) >= 2 : api.responseHeaderVersion(version) >= 1) {
                frame.tags();
            }
            for (BoundField field : upToLastSelected(body.fields())) {
                add(frame, field.def.name, field.def.type, fields);
            }
        });
        return new Version(layout, List.copyOf(fields));
    }

    private BoundField[] upToLastSelected(BoundField[] fields) {
        int count = fields.length;
        while (count > 0 && !hasSelected(fields[count - 1].def.name)) {
            count--;
        }
        return Arrays.copyOf(fields, count);
    }

    private boolean hasSelected(String name) {
        return paths.stream().anyMatch(path -> path.equals(name) || path.startsWith(name + "."));
    }

    private void add(MessageLayout.Builder layout, String path, Type type, List<Selected> fields) {
        if (type instanceof TaggedFields) {
            layout.tags();
        } else if (type instanceof Schema struct && !struct.isNullable()) {
            for (BoundField field : struct.fields()) {
                add(layout, path + "." + field.def.name, field.def.type, fields);
            }
        } else if (type instanceof CompactArrayOf) {
            layout.compactArray(each -> add(each, path, type.arrayElementType().orElseThrow(), fields));
        } else if (type.isArray()) {
            layout.classicArray(each -> add(each, path, type.arrayElementType().orElseThrow(), fields));
        } else if (paths.contains(path)) {
            int mark = 2 * fields.size();
            fields.add(new Selected(path, skip(layout.mark(mark), type)));
            layout.mark(mark + 1);
        } else {
            skip(layout, type);
        }
    }

    private Encoding skip(MessageLayout.Builder layout, Type type) {
        String name = type.toString();
        Integer bytes = FIXED_BYTES.get(type);
        if (bytes != null) {
            layout.skip(bytes);
            return Encoding.FIXED;
        } else if (name.startsWith("COMPACT_")) {
            layout.compact();
            return Encoding.COMPACT;
        } else if (name.endsWith("STRING")) {
            layout.classicString();
            return Encoding.CLASSIC_STRING;
        } else if (name.endsWith("BYTES") || name.endsWith("RECORDS")) {
            layout.classicBytes();
            return Encoding.CLASSIC_BYTES;
        }
        throw new IllegalArgumentException(api + " has a field that cannot be skipped: " + name);
    }
}
