package dev.topoxy.monitor.limit;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the numbers and the references of a {@link Packed} record, for a {@link PackedInput} to read. */
final class PackedOutput {

    static final int NANOS_PER_MILLI = 1_000_000;

    private static final int MAX_BYTES_PER_NUMBER = 10;

    private final List<Object> references = new ArrayList<>();
    private final Map<String, Integer> indexOfText = new HashMap<>();
    private byte[] numbers = new byte[512];
    private int length;
    private long lastSecond;
    private long unpackedBytes;

    /** Writes a number like Kafka's VARLONG, so that those near zero take one byte. */
    void writeNumber(long number) {
        if (numbers.length - length < MAX_BYTES_PER_NUMBER) {
            numbers = Arrays.copyOf(numbers, 2 * length);
        }
        long rest = (number << 1) ^ (number >> 63);
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            numbers[length++] = (byte) (rest | 0x80);
        }
        numbers[length++] = (byte) rest;
    }

    /** Writes the distance from the previous instant, which is usually short. */
    void writeInstant(Instant time) {
        writeNumber(time.getEpochSecond() - lastSecond);
        writeNanos(time.getNano());
        lastSecond = time.getEpochSecond();
    }

    /** Writes the fraction of a second: whole milliseconds as a positive number, and nanoseconds as a negative one. */
    void writeNanos(int nanos) {
        writeNumber(nanos % NANOS_PER_MILLI == 0 ? nanos / NANOS_PER_MILLI : -nanos);
    }

    void writeBoolean(boolean value) {
        writeNumber(value ? 1 : 0);
    }

    /**
     * Keeps an object as it is. A text is interned: most are names that the previous version of the record had too, and
     * the garbage collector no longer copies those.
     */
    void writeReference(Object value) {
        if (value instanceof String text) {
            Integer index = indexOfText.get(text);
            if (index == null) {
                index = add(text.intern());
                indexOfText.put(text, index);
            }
            writeNumber(index);
        } else {
            writeNumber(add(value));
        }
    }

    private int add(Object reference) {
        references.add(reference);
        return references.size() - 1;
    }

    /** Counts the heap of an object that unpacking will create. */
    void countUnpacked(long bytes) {
        unpackedBytes += bytes;
    }

    long unpackedBytes() {
        return unpackedBytes;
    }

    byte[] numbers() {
        return Arrays.copyOf(numbers, length);
    }

    Object[] references() {
        return references.toArray();
    }
}
