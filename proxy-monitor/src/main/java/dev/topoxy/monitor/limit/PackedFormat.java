package dev.topoxy.monitor.limit;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the values of one declared type in a {@link Packed} record. Records, optionals, lists, sets, maps,
 * enums, times and numbers are taken apart. A value of any other type is kept as a reference.
 */
interface PackedFormat {

    int SMALL_OBJECT_BYTES = 16;
    int NUMBER_OBJECT_BYTES = 24;
    int HASH_ENTRY_BYTES = 48;
    int CONTAINER_BYTES = 64;

    void write(Object value, PackedOutput out);

    Object read(PackedInput in);

    default void writeNullable(@Nullable Object value, PackedOutput out) {
        out.writeBoolean(value != null);
        if (value != null) {
            write(value, out);
        }
    }

    default @Nullable Object readNullable(PackedInput in) {
        return in.readBoolean() ? read(in) : null;
    }

    static PackedFormat of(Type type) {
        if (type instanceof ParameterizedType generic) {
            return ofGeneric(generic.getRawType(), generic.getActualTypeArguments());
        } else if (type instanceof Class<?> raw && Record.class.isAssignableFrom(raw)) {
            return new PackedRecordFormat(raw);
        } else if (type instanceof Class<?> raw && raw.isEnum()) {
            return new OfEnum(List.of(raw.getEnumConstants()));
        }
        for (Simple each : Simple.values()) {
            if (each.type == type) {
                return each;
            }
        }
        return Simple.REFERENCE;
    }

    private static PackedFormat ofGeneric(Type raw, Type[] arguments) {
        if (raw == Optional.class) {
            return new OfOptional(of(arguments[0]));
        } else if (raw == List.class || raw == Set.class) {
            return new OfCollection(of(arguments[0]), raw == Set.class);
        }
        return raw == Map.class ? new OfMap(of(arguments[0]), of(arguments[1])) : of(raw);
    }

    /** The formats that need no other format. */
    enum Simple implements PackedFormat {
        BOOLEAN(boolean.class),
        INT(int.class),
        LONG(long.class),
        DOUBLE(double.class),
        BOXED_LONG(Long.class),
        OPTIONAL_INT(OptionalInt.class),
        OPTIONAL_LONG(OptionalLong.class),
        OPTIONAL_DOUBLE(OptionalDouble.class),
        INSTANT(Instant.class),
        DURATION(Duration.class),
        REFERENCE(Object.class);

        private final Class<?> type;

        Simple(Class<?> type) {
            this.type = type;
        }

        @Override
        public void write(Object value, PackedOutput out) {
            switch (this) {
                case BOOLEAN -> out.writeBoolean((boolean) value);
                case INT -> out.writeNumber((int) value);
                case LONG -> out.writeNumber((long) value);
                case DOUBLE -> out.writeNumber(Double.doubleToRawLongBits((double) value));
                case BOXED_LONG -> {
                    out.writeNumber((long) value);
                    out.countUnpacked(SMALL_OBJECT_BYTES);
                }
                case OPTIONAL_INT -> {
                    OptionalInt number = (OptionalInt) value;
                    writeOptional(number.isPresent(), number.orElse(0), out);
                }
                case OPTIONAL_LONG -> {
                    OptionalLong number = (OptionalLong) value;
                    writeOptional(number.isPresent(), number.orElse(0), out);
                }
                case OPTIONAL_DOUBLE -> {
                    OptionalDouble number = (OptionalDouble) value;
                    writeOptional(number.isPresent(), Double.doubleToRawLongBits(number.orElse(0)), out);
                }
                case INSTANT -> {
                    out.writeInstant((Instant) value);
                    out.countUnpacked(value.equals(Instant.EPOCH) ? 0 : NUMBER_OBJECT_BYTES);
                }
                case DURATION -> {
                    Duration duration = (Duration) value;
                    out.writeNumber(duration.toSeconds());
                    out.writeNanos(duration.toNanosPart());
                    out.countUnpacked(duration.isZero() ? 0 : NUMBER_OBJECT_BYTES);
                }
                case REFERENCE -> out.writeReference(value);
            }
        }

        private static void writeOptional(boolean isPresent, long number, PackedOutput out) {
            out.writeBoolean(isPresent);
            if (isPresent) {
                out.writeNumber(number);
                out.countUnpacked(NUMBER_OBJECT_BYTES);
            }
        }

        @Override
        public Object read(PackedInput in) {
            return switch (this) {
                case BOOLEAN -> in.readBoolean();
                case INT -> in.readInt();
                case LONG, BOXED_LONG -> in.readNumber();
                case DOUBLE -> Double.longBitsToDouble(in.readNumber());
                case OPTIONAL_INT -> in.readBoolean() ? OptionalInt.of(in.readInt()) : OptionalInt.empty();
                case OPTIONAL_LONG -> in.readBoolean() ? OptionalLong.of(in.readNumber()) : OptionalLong.empty();
                case OPTIONAL_DOUBLE ->
                    in.readBoolean()
                            ? OptionalDouble.of(Double.longBitsToDouble(in.readNumber()))
                            : OptionalDouble.empty();
                case INSTANT -> in.readInstant();
                case DURATION -> Duration.ofSeconds(in.readNumber(), in.readNanos());
                case REFERENCE -> in.readReference();
            };
        }
    }

    record OfEnum(List<?> constants) implements PackedFormat {

        @Override
        @SuppressWarnings("EnumOrdinal") // The number never leaves the process.
        public void write(Object value, PackedOutput out) {
            out.writeNumber(((Enum<?>) value).ordinal());
        }

        @Override
        public Object read(PackedInput in) {
            return constants.get(in.readInt());
        }
    }

    record OfOptional(PackedFormat content) implements PackedFormat {

        @Override
        public void write(Object value, PackedOutput out) {
            Optional<?> optional = (Optional<?>) value;
            content.writeNullable(optional.orElse(null), out);
            out.countUnpacked(optional.isPresent() ? SMALL_OBJECT_BYTES : 0);
        }

        @Override
        public Object read(PackedInput in) {
            return Optional.ofNullable(content.readNullable(in));
        }
    }

    record OfCollection(PackedFormat element, boolean isSet) implements PackedFormat {

        @Override
        public void write(Object value, PackedOutput out) {
            Collection<?> elements = (Collection<?>) value;
            out.writeNumber(elements.size());
            if (!elements.isEmpty()) {
                for (Object each : elements) {
                    element.writeNullable(each, out);
                }
                out.countUnpacked(
                        CONTAINER_BYTES + (long) elements.size() * (isSet ? HASH_ENTRY_BYTES : Integer.BYTES));
            }
        }

        @Override
        public Object read(PackedInput in) {
            int size = in.readInt();
            if (size == 0) {
                return isSet ? Set.of() : List.of();
            }
            Object first = element.readNullable(in);
            if (size == 1 && first != null) {
                // Most collections have one element, and the constructors of records need not copy these forms.
                return isSet ? Set.of(first) : List.of(first);
            }
            List<@Nullable Object> elements = new ArrayList<>(size);
            elements.add(first);
            for (int i = 1; i < size; i++) {
                elements.add(element.readNullable(in));
            }
            return isSet
                    ? Collections.unmodifiableSet(new LinkedHashSet<>(elements))
                    : Collections.unmodifiableList(elements);
        }
    }

    record OfMap(PackedFormat keys, PackedFormat values) implements PackedFormat {

        @Override
        public void write(Object value, PackedOutput out) {
            Map<?, ?> map = (Map<?, ?>) value;
            out.writeNumber(map.size());
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                keys.write(entry.getKey(), out);
                values.writeNullable(entry.getValue(), out);
            }
            out.countUnpacked(CONTAINER_BYTES + (long) map.size() * HASH_ENTRY_BYTES);
        }

        @Override
        public Object read(PackedInput in) {
            Map<Object, @Nullable Object> map = new LinkedHashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                map.put(keys.read(in), values.readNullable(in));
            }
            return Collections.unmodifiableMap(map);
        }
    }
}
