package dev.topoxy.core.wire;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link FieldReader} how to find the selected fields in one version of a request or response, and how to skip
 * the other fields. A layout ends at the last selected field. Layouts are compiled from the schemas in kafka-clients,
 * so they exist for all versions that this library knows. Immutable.
 */
final class FieldLayout {
    /** The reason why the {@code LayoutWalker}, which parses a frame, has stopped at a selected field. */
    enum Event {
        TEXT,
        BYTES,
        ARRAY,
        ELEMENT_END
    }

    record Stop(Event event, Field field) {}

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

    /**
     * The layouts built so far. There are few layouts, because the program selects only a few different sets of fields.
     * The array is copied on write.
     */
    private static volatile FieldLayout[] built = {};

    private final ApiKeys api;
    private final boolean inRequest;
    private final short version;
    private final long selected;
    private final MessageLayout instructions;
    private final Stop[] stops;
    private final long present;
    private final boolean endsAtTags;

    private FieldLayout(ApiKeys api, boolean inRequest, short version, long selected) {
        this.api = api;
        this.inRequest = inRequest;
        this.version = version;
        this.selected = selected;
        Compiler compiler = new Compiler(Field.inUse(api, inRequest), selected);
        BoundField[] body = schema(api, inRequest, version).fields();
        int count = compiler.upToLastSelected(body);
        instructions = MessageLayout.of(frame -> {
            if (inRequest) {
                frame.skip(FrameDecoder.REQUEST_HEADER_BYTES).classicString();
            } else {
                frame.skip(FrameDecoder.RESPONSE_HEADER_BYTES);
            }
            if (inRequest ? api.requestHeaderVersion(version) >= 2 : api.responseHeaderVersion(version) >= 1) {
                frame.tags();
            }
            for (int i = 0; i < count; i++) {
                compiler.add(frame, body[i].def.name, body[i].def.type);
            }
        });
        stops = new Stop[instructions.instructions().length];
        compiler.stops.forEach((index, stop) -> stops[index] = stop);
        present = compiler.present;
        endsAtTags = count < body.length && body[count].def.type instanceof TaggedFields;
    }

    /** Returns the layout for a set of fields. Allocates nothing, except the first time. */
    static FieldLayout of(ApiKeys api, boolean inRequest, short version, long selected) {
        for (FieldLayout layout : built) {
            if (layout.isFor(api, inRequest, version, selected)) {
                return layout;
            }
        }
        return remember(new FieldLayout(api, inRequest, version, selected));
    }

    private static synchronized FieldLayout remember(FieldLayout layout) {
        FieldLayout[] more = Arrays.copyOf(built, built.length + 1);
        more[built.length] = layout;
        built = more;
        return layout;
    }

    /** Returns whether any version of the request or response has a field with the given path. */
    static boolean exists(ApiKeys api, boolean inRequest, String path) {
        for (short version = api.latestVersion(); version >= api.oldestVersion(); version--) {
            Type type = schema(api, inRequest, version);
            for (String name : path.split("\\.", -1)) {
                type = type == null
                        ? null
                        : typeOf(name, type.arrayElementType().orElse(type));
            }
            if (type != null) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Type typeOf(String name, Type owner) {
        BoundField field = owner instanceof Schema struct ? struct.get(name) : null;
        return field == null ? null : field.def.type;
    }

    private static Schema schema(ApiKeys api, boolean inRequest, short version) {
        return (inRequest ? api.messageType.requestSchemas() : api.messageType.responseSchemas())[version];
    }

    boolean isFor(ApiKeys otherApi, boolean ofRequest, short otherVersion, long fields) {
        return api == otherApi && inRequest == ofRequest && version == otherVersion && selected == fields;
    }

    MessageLayout instructions() {
        return instructions;
    }

    /** Returns the field and the event that belong to an instruction at which the walker stops. */
    Stop stopAt(int instruction) {
        return stops[instruction];
    }

    /** Returns the selected fields that this version has, as a set of bits. */
    long present() {
        return present;
    }

    /** Returns whether this layout ends right before the tagged fields at the end of the message. */
    boolean endsAtTags() {
        return endsAtTags;
    }

    private static final class Compiler {
        private final Map<String, Field> selected = new HashMap<>();
        private final Map<Integer, Stop> stops = new HashMap<>();
        private long present;

        Compiler(List<Field> fields, long bits) {
            for (Field field : fields) {
                if ((bits & field.bit()) != 0) {
                    selected.put(field.path(), field);
                }
            }
        }

        int upToLastSelected(BoundField[] fields) {
            int count = fields.length;
            while (count > 0 && !hasSelected(fields[count - 1].def.name)) {
                count--;
            }
            return count;
        }

        private boolean hasSelected(String name) {
            return selected.keySet().stream().anyMatch(path -> path.equals(name) || path.startsWith(name + "."));
        }

        void add(MessageLayout.Builder layout, String path, Type type) {
            Field field = selected.get(path);
            if (field != null) {
                present |= field.bit();
            }
            if (type.isArray()) {
                addArray(layout, path, type, field);
            } else {
                addValue(layout, path, type, field);
            }
        }

        private void addArray(MessageLayout.Builder layout, String path, Type type, @Nullable Field field) {
            int head = layout.size();
            Type content = type.arrayElementType().orElseThrow();
            Field number = FIXED_BYTES.containsKey(content) ? field : null;
            Consumer<MessageLayout.Builder> element = each -> addValue(each, path, content, number);
            if (type instanceof CompactArrayOf) {
                layout.compactArray(element);
            } else {
                layout.classicArray(element);
            }
            stop(layout, head, Event.ARRAY, field);
            stop(layout, layout.size() - 1, Event.ELEMENT_END, field);
        }

        private void addValue(MessageLayout.Builder layout, String path, Type type, @Nullable Field field) {
            Integer bytes = FIXED_BYTES.get(type);
            if (type instanceof TaggedFields) {
                layout.tags();
            } else if (type instanceof Schema struct && !struct.isNullable()) {
                for (BoundField each : struct.fields()) {
                    add(layout, path + "." + each.def.name, each.def.type);
                }
            } else if (bytes == null) {
                String name = type.toString();
                addVariable(layout, path, name);
                stop(layout, layout.size() - 1, name.endsWith("STRING") ? Event.TEXT : Event.BYTES, field);
            } else if (field == null) {
                layout.skip(bytes);
            } else {
                layout.number(Math.min(bytes, Long.BYTES), FieldReader.index(field));
                if (bytes > Long.BYTES) {
                    layout.number(Long.BYTES, FieldReader.index(field) + 1);
                }
            }
        }

        private static void addVariable(MessageLayout.Builder layout, String path, String type) {
            if (type.startsWith("COMPACT_")) {
                layout.compact();
            } else if (type.endsWith("STRING")) {
                layout.classicString();
            } else if (type.endsWith("BYTES") || type.endsWith("RECORDS")) {
                layout.classicBytes();
            } else {
                throw new IllegalArgumentException("The field " + path + " cannot be skipped: " + type);
            }
        }

        private void stop(MessageLayout.Builder layout, int instruction, Event event, @Nullable Field field) {
            if (field != null) {
                layout.stopAfter(instruction);
                stops.put(instruction, new Stop(event, field));
            }
        }
    }
}
