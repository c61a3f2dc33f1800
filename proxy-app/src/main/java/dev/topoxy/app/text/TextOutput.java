package dev.topoxy.app.text;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Collects text as UTF-8 and reserves the memory for it as it grows. */
public final class TextOutput {

    private static final int FIRST_BYTES = 1024;
    private static final int MAX_BYTES = 64 * 1024;

    private final LongConsumer memory;
    private final List<byte[]> full = new ArrayList<>();
    private byte[] last = new byte[0];
    private int used;
    private long size;

    /**
     * Creates an empty output.
     *
     * @param memory called with a number of bytes before they are allocated; may throw to stop the writer
     */
    public TextOutput(LongConsumer memory) {
        this.memory = memory;
    }

    /** Returns an output without a size limit. */
    public static TextOutput unlimited() {
        return new TextOutput(bytes -> {});
    }

    /** Appends a string. A surrogate pair must not be split across calls. */
    public TextOutput append(String text) {
        return append(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Appends text that is encoded in UTF-8. */
    public TextOutput append(byte[] bytes) {
        append(bytes, 0, bytes.length);
        return this;
    }

    private void append(byte[] bytes, int start, int count) {
        int written = 0;
        while (written < count) {
            if (used == last.length) {
                grow();
            }
            int length = Math.min(count - written, last.length - used);
            System.arraycopy(bytes, start + written, last, used, length);
            written += length;
            used += length;
            size += length;
        }
    }

    /** Returns a stream that appends text in UTF-8. It does not have to be closed. */
    public OutputStream stream() {
        return new OutputStream() {
            @Override
            public void write(int octet) {
                append(new byte[] {(byte) octet}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int start, int count) {
                append(bytes, start, count);
            }
        };
    }

    /** Appends a character, which must not be a surrogate. */
    public TextOutput append(char character) {
        if (character >= 0x80) {
            return append(String.valueOf(character));
        }
        if (used == last.length) {
            grow();
        }
        last[used++] = (byte) character;
        size++;
        return this;
    }

    /** Appends a number in decimal digits. */
    public TextOutput append(long number) {
        return append(Long.toString(number));
    }

    private void grow() {
        int next = Math.min(MAX_BYTES, Math.max(FIRST_BYTES, last.length * 2));
        memory.accept(next);
        if (used > 0) {
            full.add(last);
        }
        last = new byte[next];
        used = 0;
    }

    /** Returns the number of bytes written. */
    public long size() {
        return size;
    }

    /** Receives a part of the text. */
    @FunctionalInterface
    public interface ArrayConsumer {
        void accept(byte[] array, int offset, int length);
    }

    /** Passes the arrays that contain the text to the consumer, in order. They must not be changed. */
    public void forEachArray(ArrayConsumer consumer) {
        full.forEach(array -> consumer.accept(array, 0, array.length));
        if (used > 0) {
            consumer.accept(last, 0, used);
        }
    }

    /** Returns the whole text in UTF-8. */
    public byte[] toBytes() {
        ByteArrayOutputStream all = new ByteArrayOutputStream(Math.toIntExact(size));
        forEachArray(all::write);
        return all.toByteArray();
    }

    /** Returns the whole text. */
    @Override
    public String toString() {
        return new String(toBytes(), StandardCharsets.UTF_8);
    }
}
