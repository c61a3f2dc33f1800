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
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the Java records that proxies exchange or store, and deserializes them from the values that
 * {@link MessageInput#readValue} returns. It uses reflection. Fields and enum constants are identified by their names,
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

    private record Field(String name, Type type, Method accessor) {}

    private record Shape(List<Field> fields, Constructor<?> constructor) {}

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
            try {
                Object value = plain(field.accessor().invoke(record));
                if (value != null) {
                    out.startField(field.name());
                    write(value, out);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Could not read " + field.accessor(), e);
            }
        }
        out.endFields();
    }

    private static long millis(Duration duration) {
        long max = MAX_DURATION.toMillis();
        return Math.max(-max, Math.min(max, TimeUnit.MILLISECONDS.convert(duration)));
    }

    /** Returns the record that a plain value stands for, or empty if it is unreadable. */
    <T extends Record> Optional<T> read(@Nullable Object plain, Class<T> type) {
        return Optional.ofNullable(type.cast(readValue(plain, type)));
    }

    private @Nullable Object readValue(@Nullable Object plain, Type type) {
        Class<?> raw = raw(type);
        if (raw == Optional.class) {
            return Optional.ofNullable(plain == null ? null : readValue(plain, argument(type, 0)));
        } else if (raw == List.class) {
            return List.copyOf(readElements(plain, argument(type, 0)));
        } else if (raw == Set.class) {
            return Collections.unmodifiableSet(new LinkedHashSet<>(readElements(plain, argument(type, 0))));
        } else if (raw == Map.class) {
            return readMap(plain, argument(type, 1));
        } else if (raw.isEnum()) {
            return readConstant(plain, raw);
        } else if (plain == null) {
            return DEFAULTS.get(raw);
        } else if (plain instanceof Map<?, ?> fields && raw.isRecord()) {
            return readRecord(fields, SHAPES.get(raw));
        } else if (plain instanceof Number number) {
            return readNumber(number, raw);
        }
        return raw.isInstance(plain) || (raw == boolean.class && plain instanceof Boolean) ? plain : null;
    }

    private List<Object> readElements(@Nullable Object plain, Type type) {
        List<Object> elements = new ArrayList<>();
        if (plain instanceof List<?> list) {
            list.stream()
                    .map(each -> readValue(each, type))
                    .filter(Objects::nonNull)
                    .forEach(elements::add);
        }
        return elements;
    }

    private Map<Object, Object> readMap(@Nullable Object plain, Type type) {
        Map<Object, Object> entries = new LinkedHashMap<>();
        if (plain instanceof Map<?, ?> map) {
            map.forEach((key, each) -> entries.computeIfAbsent(key, any -> readValue(each, type)));
        }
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

    private @Nullable Object readRecord(Map<?, ?> plain, Shape shape) {
        List<Object> arguments = new ArrayList<>();
        for (Field field : shape.fields()) {
            Object value = readValue(plain.get(field.name()), field.type());
            if (value == null) {
                return null;
            }
            arguments.add(value);
        }
        try {
            return shape.constructor().newInstance(arguments.toArray());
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
            fields.add(new Field(component.getName(), component.getGenericType(), component.getAccessor()));
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new Shape(List.copyOf(fields), constructor);
        } catch (NoSuchMethodException e) {
            throw new LinkageError(type + " has no canonical constructor", e);
        }
    }
}
