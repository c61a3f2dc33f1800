package dev.topoxy.core.limit;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads values that a {@link java.io.DataOutput} has written, from an untrusted source. Limits the heap that the values
 * use, so that compressed or invalid data cannot exhaust it. Not thread-safe.
 */
public final class BoundedInput {

    private static final int MAX_TEXT_LENGTH = 2_000;
    private static final int BYTES_PER_REFERENCE = 8;

    private final DataInputStream in;
    private final long maxHeapBytes;
    private final Map<String, String> texts = new HashMap<>();
    private long heapBytes;

    /**
     * Creates an input.
     *
     * @param maxHeapBytes maximum heap size of all values that are read
     */
    public BoundedInput(InputStream in, long maxHeapBytes) {
        this.in = new DataInputStream(in);
        this.maxHeapBytes = maxHeapBytes;
    }

    /**
     * Adds the size of an object to the heap size.
     *
     * @throws IOException if the values use too much heap
     */
    public void allocate(long bytes) throws IOException {
        heapBytes += bytes;
        if (heapBytes > maxHeapBytes) {
            throw new IOException("the values need more than " + maxHeapBytes + " bytes of heap");
        }
    }

    /** Returns the heap size of everything that was read, in bytes. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Reads a string that {@code writeUTF} has written. Returns the same object for equal strings. */
    public String readText() throws IOException {
        allocate(BYTES_PER_REFERENCE);
        String text = in.readUTF();
        String known = texts.putIfAbsent(text, text);
        if (known != null) {
            return known;
        }
        if (text.length() > MAX_TEXT_LENGTH) {
            throw new IOException("a string has " + text.length() + " characters, more than " + MAX_TEXT_LENGTH);
        }
        allocate(HeapSize.of(text));
        return text;
    }

    public boolean readBoolean() throws IOException {
        return in.readBoolean();
    }

    public byte readByte() throws IOException {
        return in.readByte();
    }

    public int readInt() throws IOException {
        return in.readInt();
    }

    public long readLong() throws IOException {
        return in.readLong();
    }

    public float readFloat() throws IOException {
        return in.readFloat();
    }

    public double readDouble() throws IOException {
        return in.readDouble();
    }
}
