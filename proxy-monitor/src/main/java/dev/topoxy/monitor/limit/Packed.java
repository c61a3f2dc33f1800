package dev.topoxy.monitor.limit;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.limit.SizedValue;
import java.lang.ref.WeakReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds an immutable Java record in two arrays, instead of as a tree of small objects. Use it for state that the
 * monitor replaces every few seconds. Thread-safe.
 *
 * <p>Such state never gets old enough to leave the young generation. So each garbage collection copies all of it,
 * object by object, while no traffic flows. The snapshot of an application with 20 partitions has hundreds of objects.
 * Packed, it has five.
 *
 * <p>Do not keep the result of {@link #get}, or the garbage collector has to copy it after all. {@link HeapSize} counts
 * the size of the unpacked record, so that a heap share also bounds what readers can unpack.
 */
public final class Packed<T extends Record> implements Supplier<T> {

    private static final PackedFormat ANY_RECORD = PackedFormat.of(Record.class);

    private final SizedValue<byte[]> numbers;
    private final transient Object[] references;

    /** Lets readers share one unpacked record until the next garbage collection. */
    private transient volatile @Nullable WeakReference<T> unpacked;

    private Packed(PackedOutput content) {
        references = content.references();
        numbers = new SizedValue<>(content.numbers(), content.unpackedBytes() + HeapSize.of(references));
    }

    public static <T extends Record> Packed<T> of(T value) {
        PackedOutput out = new PackedOutput();
        ANY_RECORD.write(value, out);
        Packed<T> packed = new Packed<>(out);
        assert packed.get().equals(value) : "A constructor has changed its own components in " + value;
        return packed;
    }

    /** Returns a record that equals the packed one. Its collections have the same order, and are unmodifiable. */
    @Override
    @SuppressWarnings("unchecked")
    public T get() {
        WeakReference<T> shared = unpacked;
        T value = shared == null ? null : shared.get();
        if (value == null) {
            value = (T) ANY_RECORD.read(new PackedInput(numbers.value(), references));
            unpacked = new WeakReference<>(value);
        }
        return value;
    }
}
