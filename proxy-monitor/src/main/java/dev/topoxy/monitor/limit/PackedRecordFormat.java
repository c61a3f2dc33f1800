package dev.topoxy.monitor.limit;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import org.jspecify.annotations.Nullable;

/**
 * Writes a Java record as its components, and reads it back through its canonical constructor. That constructor must
 * not change the components of a record that it has made itself, as the contract of {@link Record} demands.
 *
 * @param declared the class of the records, or {@code Record} if each value may have another class
 */
record PackedRecordFormat(Class<?> declared) implements PackedFormat {

    private static final ClassValue<Components> COMPONENTS = new ClassValue<>() {
        @Override
        protected Components computeValue(Class<?> type) {
            try {
                return new Components(type);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("Cannot take " + type + " apart", e);
            }
        }
    };

    private static final class Components {

        private final Field[] fields;
        private final PackedFormat[] formats;
        private final Constructor<?> constructor;
        private final int recordBytes;

        Components(Class<?> type) throws ReflectiveOperationException {
            RecordComponent[] components = type.getRecordComponents();
            Class<?>[] types = new Class<?>[components.length];
            fields = new Field[components.length];
            formats = new PackedFormat[components.length];
            int bytes = SMALL_OBJECT_BYTES;
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                formats[i] = PackedFormat.of(components[i].getGenericType());
                // Java 17 would generate a class for each accessor method, but needs none for a field.
                fields[i] = type.getDeclaredField(components[i].getName());
                fields[i].setAccessible(true);
                bytes += types[i] == long.class || types[i] == double.class ? Long.BYTES : Integer.BYTES;
            }
            recordBytes = bytes;
            constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
        }
    }

    @Override
    public void write(Object value, PackedOutput out) {
        if (declared == Record.class) {
            out.writeReference(value.getClass());
        }
        Components components = COMPONENTS.get(value.getClass());
        out.countUnpacked(components.recordBytes);
        try {
            for (int i = 0; i < components.fields.length; i++) {
                components.formats[i].writeNullable(components.fields[i].get(value), out);
            }
        } catch (IllegalAccessException e) {
            throw new LinkageError("Cannot read the fields of " + value.getClass(), e);
        }
    }

    @Override
    public Object read(PackedInput in) {
        Class<?> type = declared == Record.class ? (Class<?>) in.readReference() : declared;
        Components components = COMPONENTS.get(type);
        @Nullable Object[] arguments = new Object[components.formats.length];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = components.formats[i].readNullable(in);
        }
        try {
            return components.constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The constructor of " + type + " has rejected its own components", e);
        }
    }
}
