package dev.topoxy.monitor.share.fleet;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the Java records that proxies exchange or store, and deserializes them.
 * It uses reflection. Fields and enum constants are identified by their names,
 * so records can change between releases:
 *
 * <ul>
 *   <li>An unknown field is skipped. A missing field becomes empty, zero or false.
 *   <li>An unknown enum constant becomes {@code UNKNOWN} or {@code OTHER}, if the enum has one of them.
 *   <li>If any other value cannot be read, or if the record's constructor throws, the whole record is unreadable.
 *   <li>A collection leaves out unreadable elements, and an optional with unreadable content becomes empty.
 * </ul>
 */
final class RecordCodec {

    /** Limit for times and durations, so that calculations with them cannot overflow, even in nanoseconds. */
    private static final Duration MAX_DURATION = Duration.ofDays(36_500);

    /**
     * The value that a missing field gets, by type. Generic types and types without a natural default are not listed.
     */
    private static final Map<Class<?>, Object> DEFAULTS = Map.ofEntries(
            Map.entry(String.class, ""),
            Map.entry(boolean.class, false),
            Map.entry(int.class, 0),
            Map.entry(short.class, (short) 0),
            Map.entry(long.class, 0L),
            Map.entry(float.class, 0f),
            Map.entry(double.class, 0d),
            Map.entry(Duration.class, Duration.ZERO),
            Map.entry(OptionalInt.class, OptionalInt.empty()),
            Map.entry(OptionalLong.class, OptionalLong.empty()),
            Map.entry(OptionalDouble.class, OptionalDouble.empty()));

    private static final Set<Class<?>> WITHOUT_DEFAULT =
            Set.of(Boolean.class, Integer.class, Short.class, Long.class, Float.class, Double.class, Instant.class);

    /** The value that a missing or unreadable container gets. */
    private static final Map<Class<?>, Object> EMPTY =
            Map.of(Optional.class, Optional.empty(), List.class, List.of(), Set.class, Set.of(), Map.class, Map.of());

    /** A component of a record. Its value in a message that lacks it is {@code ifMissing}, or null if it is required. */
    private record Field(
            int index, Type type, Method accessor, @Nullable Object ifMissing) {

        @Nullable
        Object of(Object record) {
            try {
                return accessor.invoke(record, NO_ARGUMENTS);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Could not read " + accessor, e);
            }
        }
    }

    private record Shape(List<Field> fields, Constructor<?> constructor) {

        /**
         * Reads the name of a field, and returns null if it is unknown. The search starts at the expected index,
         * because fields are written in their order.
         */
        @Nullable
        Field readName(MessageInput in, int expected) throws IOException {
            for (int i = 0; i < fields.size(); i++) {
                Field field = fields.get((expected + i) % fields.size());
                if (in.skipText(field.accessor().getName())) {
                    return field;
                }
            }
            in.readText();
            return null;
        }
    }

    private static final Object[] NO_ARGUMENTS = {};

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return shapeOf(type);
        }
    };

    private final UnaryOperator<Instant> localTime;

    /**
     * Creates a reader for the values of one message.
     *
     * @param localTime converts a time from the sender's clock to this proxy's clock
     */
    RecordCodec(UnaryOperator<Instant> localTime) {
        this.localTime = localTime;
    }

    /**
     * Checks that all values of a type can be converted. A record must not contain itself.
     *
     * @throws IllegalArgumentException if they cannot
     */
    static void check(Type type) {
        Class<?> raw = raw(type);
        if (raw.isRecord()) {
            SHAPES.get(raw).fields().forEach(field -> check(field.type()));
        } else if (raw == Optional.class || raw == List.class || raw == Set.class) {
            check(argument(type, 0));
        } else if (raw == Map.class && argument(type, 0) == String.class) {
            check(argument(type, 1));
        } else if (!raw.isEnum() && !DEFAULTS.containsKey(raw) && !WITHOUT_DEFAULT.contains(raw)) {
            throw new IllegalArgumentException("Proxies cannot share values of " + type.getTypeName());
        }
    }

    static void write(@Nullable Object value, MessageOutput out) throws IOException {
        Object plain = plain(value);
        if (plain instanceof Record record) {
            writeRecord(record, out);
        } else if (plain instanceof Map<?, ?> map) {
            out.startFields();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.startField(entry.getKey().toString());
                write(entry.getValue(), out);
            }
            out.endFields();
        } else if (plain instanceof Collection<?> elements) {
            out.writeValues(elements, element -> write(element, out));
        } else {
            out.writeScalar(plain);
        }
    }

    /** Unwraps an optional (to null if it is empty), and converts a time to milliseconds and an enum to its name. */
    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return plain(optional.orElse(null));
        } else if (value instanceof OptionalInt number) {
            return number.isPresent() ? number.getAsInt() : null;
        } else if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        } else if (value instanceof OptionalDouble number) {
            return number.isPresent() ? number.getAsDouble() : null;
        } else if (value instanceof Instant time) {
            return millis(Duration.between(Instant.EPOCH, time));
        } else if (value instanceof Duration duration) {
            return millis(duration);
        }
        return value instanceof Enum<?> constant ? constant.name() : value;
    }

    private static void writeRecord(Record record, MessageOutput out) throws IOException {
        out.startFields();
        for (Field field : SHAPES.get(record.getClass()).fields()) {
            Object value = plain(field.of(record));
            if (value != null) {
                out.startField(field.accessor().getName());
                write(value, out);
            }
        }
        out.endFields();
    }

    private static long millis(Duration duration) {
        long max = MAX_DURATION.toMillis();
        return Math.max(-max, Math.min(max, TimeUnit.MILLISECONDS.convert(duration)));
    }

    /** Reads the next value as a record. Returns empty if it is unreadable. */
    <T extends Record> Optional<T> read(MessageInput in, Class<T> type) throws IOException {
        return Optional.ofNullable(type.cast(readValue(in, type)));
    }

    /** Reads the next value as named records, into a new map. Skips those that are unreadable, or have no type. */
    Map<String, Record> readAll(MessageInput in, Function<String, @Nullable Class<? extends Record>> types)
            throws IOException {
        Map<String, Record> records = new HashMap<>();
        boolean hasFields = in.skipKind(MessageOutput.MAP);
        while (hasFields && in.hasNext()) {
            String name = in.readText();
            Class<? extends Record> type = types.apply(name);
            if (type == null) {
                in.readValue();
            } else if (readValue(in, type) instanceof Record record) {
                records.put(name, record);
            }
        }
        return records;
    }

    private @Nullable Object readValue(MessageInput in, Type type) throws IOException {
        Class<?> raw = raw(type);
        if (raw == Optional.class && !in.isNext(MessageOutput.NULL)) {
            return Optional.ofNullable(readValue(in, argument(type, 0)));
        } else if (raw == List.class && in.skipKind(MessageOutput.LIST)) {
            return List.copyOf(readElements(in, argument(type, 0)));
        } else if (raw == Set.class && in.skipKind(MessageOutput.LIST)) {
            return Collections.unmodifiableSet(new LinkedHashSet<>(readElements(in, argument(type, 0))));
        } else if (raw == Map.class && in.skipKind(MessageOutput.MAP)) {
            return readMap(in, argument(type, 1));
        } else if (raw.getSuperclass() == Record.class && in.skipKind(MessageOutput.MAP)) {
            return readRecord(in, SHAPES.get(raw));
        }
        return convert(in.readValue(), raw);
    }

    private @Nullable Object convert(@Nullable Object plain, Class<?> type) {
        if (plain == null || EMPTY.containsKey(type)) {
            return ifMissing(type);
        } else if (type.isEnum()) {
            return readConstant(plain, type);
        } else if (plain instanceof Number number) {
            return readNumber(number, type);
        }
        return type.isInstance(plain) || (type == boolean.class && plain instanceof Boolean) ? plain : null;
    }

    private static @Nullable Object ifMissing(Class<?> type) {
        return type.isEnum() ? readConstant(null, type) : EMPTY.getOrDefault(type, DEFAULTS.get(type));
    }

    private List<Object> readElements(MessageInput in, Type type) throws IOException {
        List<Object> elements = new ArrayList<>();
        while (in.hasNext()) {
            Object element = readValue(in, type);
            if (element != null) {
                elements.add(element);
            }
        }
        return elements;
    }

    private Map<String, ?> readMap(MessageInput in, Type type) throws IOException {
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        while (in.hasNext()) {
            entries.put(in.readText(), readValue(in, type));
        }
        entries.values().removeIf(Objects::isNull);
        return Collections.unmodifiableMap(entries);
    }

    private static @Nullable Object readConstant(@Nullable Object name, Class<?> type) {
        Object fallback = null;
        for (Object constant : type.getEnumConstants()) {
            String each = ((Enum<?>) constant).name();
            if (each.equals(name)) {
                return constant;
            } else if (each.equals("UNKNOWN") || each.equals("OTHER")) {
                fallback = constant;
            }
        }
        return fallback;
    }

    private @Nullable Object readRecord(MessageInput in, Shape shape) throws IOException {
        @Nullable Object[] arguments = new Object[shape.fields().size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = shape.fields().get(i).ifMissing();
        }
        int expected = 0;
        while (in.hasNext()) {
            Field field = shape.readName(in, expected);
            if (field == null) {
                in.readValue();
            } else {
                arguments[field.index()] = readValue(in, field.type());
                expected = field.index() + 1;
            }
        }
        try {
            return Arrays.asList(arguments).contains(null)
                    ? null
                    : shape.constructor().newInstance(arguments);
        } catch (ReflectiveOperationException rejected) {
            return null;
        }
    }

    private @Nullable Object readNumber(Number number, Class<?> type) {
        if (type == long.class || type == Long.class) {
            return number.longValue();
        } else if (type == int.class || type == Integer.class) {
            return number.intValue();
        } else if (type == short.class || type == Short.class) {
            return number.shortValue();
        } else if (type == double.class || type == Double.class) {
            return number.doubleValue();
        } else if (type == float.class || type == Float.class) {
            return number.floatValue();
        } else if (type == OptionalLong.class) {
            return OptionalLong.of(number.longValue());
        } else if (type == OptionalInt.class) {
            return OptionalInt.of(number.intValue());
        } else if (type == OptionalDouble.class) {
            return OptionalDouble.of(number.doubleValue());
        }
        long millis = millis(Duration.ofMillis(number.longValue()));
        if (type == Instant.class) {
            return localTime.apply(Instant.ofEpochMilli(millis));
        }
        return type == Duration.class ? Duration.ofMillis(millis) : null;
    }

    private static Class<?> raw(Type type) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        return raw instanceof Class<?> known ? known : Object.class;
    }

    private static Type argument(Type type, int index) {
        return type instanceof ParameterizedType generic ? generic.getActualTypeArguments()[index] : Object.class;
    }

    private static Shape shapeOf(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        List<Field> fields = new ArrayList<>();
        for (RecordComponent component : components) {
            component.getAccessor().setAccessible(true);
            var missing = ifMissing(component.getType());
            fields.add(new Field(fields.size(), component.getGenericType(), component.getAccessor(), missing));
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new Shape(fields, constructor);
        } catch (NoSuchMethodException e) {
            throw new LinkageError(type + " has no canonical constructor", e);
        }
    }
}
