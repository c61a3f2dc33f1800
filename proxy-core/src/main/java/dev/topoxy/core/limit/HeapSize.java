package dev.topoxy.core.limit;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures how much heap plain data uses: records and other classes of the program and its libraries, strings, arrays,
 * buffers, collections, maps and optionals. Lambdas and all other JDK objects count as small objects, and their
 * references are not followed. The result errs on the high side. The time that a measurement takes depends on the
 * number of objects, not on their size.
 *
 * <p>Mark a field as {@code transient} if it refers to something that the object does not own. This class synchronizes
 * on a mutable object while it measures that object.
 */
public final class HeapSize {
    private static final int HEADER_BYTES = 16;
    private static final int REFERENCE_BYTES = 4;
    private static final int SMALL_OBJECT_BYTES = 32;
    private static final int STRING_BYTES = 48;
    private static final int CONTAINER_BYTES = 64;
    private static final int LIST_ELEMENT_BYTES = 6;
    private static final int HASH_ENTRY_BYTES = 48;
    private static final char LAST_LATIN1 = 0xFF;

    /** The size of an object itself, and its fields that refer to other objects. */
    private record Shape(long bytes, List<Field> references, boolean isContainer) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return shapeOf(type);
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private HeapSize() {}

    /** Returns the size of an object and of all that it refers to, in bytes. Shared objects count once. */
    public static long of(@Nullable Object value) {
        return value instanceof String text ? ofText(text) : new HeapSize().measure(value);
    }

    private static long ofText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LAST_LATIN1) {
                return STRING_BYTES + 2L * text.length();
            }
        }
        return (long) STRING_BYTES + text.length();
    }

    private long measure(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            // An optional is too small to be worth a look into the objects seen, which is the slowest step.
            return optional.isEmpty() ? 0 : HEADER_BYTES + measure(optional.get());
        } else if (value == null || value instanceof Enum<?> || !seen.add(value)) {
            return 0;
        } else if (value instanceof String text) {
            return ofText(text);
        } else if (value instanceof ByteBuffer buffer) {
            return CONTAINER_BYTES + (long) buffer.capacity();
        } else if (value instanceof SizedValue<?> measured) {
            return SMALL_OBJECT_BYTES + measured.bytes();
        } else if (value instanceof MeasuredMap<?, ?> map) {
            return 2L * CONTAINER_BYTES + map.bytes();
        }
        // An instanceof check for an interface is slow if it fails, so these checks are made once per class and cached.
        Shape shape = SHAPES.get(value.getClass());
        if (shape.isContainer) {
            return measureContainer(value);
        } else if (value instanceof Record || shape.references.isEmpty()) {
            return measureFields(value, shape);
        }
        synchronized (value) {
            return measureFields(value, shape);
        }
    }

    private long measureContainer(Object value) {
        if (value instanceof Map<?, ?> map) {
            return measureAll(map.keySet(), HASH_ENTRY_BYTES) + measureAll(map.values(), 0);
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return SMALL_OBJECT_BYTES + measure(entry.getKey()) + measure(entry.getValue());
        } else if (value instanceof Collection<?> elements) {
            return measureAll(elements, elements instanceof Set<?> ? HASH_ENTRY_BYTES : LIST_ELEMENT_BYTES);
        } else if (value instanceof Object[] elements) {
            return measureAll(Arrays.asList(elements), REFERENCE_BYTES);
        }
        return HEADER_BYTES
                + (long) Array.getLength(value) * bytesOf(value.getClass().getComponentType());
    }

    private long measureAll(Collection<?> elements, int bytesPerElement) {
        long bytes = elements.isEmpty() ? HEADER_BYTES : CONTAINER_BYTES;
        for (Object element : elements) {
            bytes += bytesPerElement + measure(element);
        }
        return bytes;
    }

    private long measureFields(Object value, Shape shape) {
        long bytes = shape.bytes;
        try {
            for (Field field : shape.references) {
                bytes += measure(field.get(value));
            }
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read the fields of " + value.getClass(), e);
        }
        return bytes;
    }

    private static Shape shapeOf(Class<?> type) {
        boolean isContainer = type.isArray()
                || Stream.of(Map.class, Map.Entry.class, Collection.class)
                        .anyMatch(each -> each.isAssignableFrom(type));
        if (isContainer || type.getModule().isNamed() || type.isHidden()) {
            return new Shape(SMALL_OBJECT_BYTES, List.of(), isContainer);
        }
        long bytes = HEADER_BYTES;
        List<Field> references = new ArrayList<>();
        for (Class<?> each = type; each != null && !each.getModule().isNamed(); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                bytes += bytesOf(field.getType());
                boolean owned = !Modifier.isTransient(field.getModifiers()) && !field.isSynthetic();
                if (owned && !field.getType().isPrimitive() && field.trySetAccessible()) {
                    references.add(field);
                }
            }
        }
        return new Shape((bytes + Long.BYTES - 1) / Long.BYTES * Long.BYTES, List.copyOf(references), false);
    }

    private static int bytesOf(Class<?> type) {
        if (type == long.class || type == double.class) {
            return Long.BYTES;
        }
        return type == byte.class || type == boolean.class ? Byte.BYTES : Integer.BYTES;
    }
}
