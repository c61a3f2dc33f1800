package dev.topoxy.core.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * A reusable buffer for the first 500 bytes of a string field that a {@link FieldReader} reads. Values such as topic
 * names mostly repeat, so this class only creates a new {@link String} when the bytes have changed.
 */
final class FieldText {
    private static final int MAX_BYTES = 500;

    private byte[] bytes = {};
    private int length;
    private String decoded = "";

    void clear() {
        length = 0;
    }

    void append(ByteBuf chunk, int from, int to) {
        int count = Math.min(to - from, MAX_BYTES - length);
        if (length + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, length + count);
        }
        chunk.getBytes(from, bytes, length, count);
        length += count;
    }

    /** Returns whether the buffer contains the given ASCII text. */
    boolean is(String text) {
        if (text.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (text.charAt(i) != bytes[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the {@link String#hashCode} of ASCII text. */
    int hash() {
        int hash = 0;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + bytes[i];
        }
        return hash;
    }

    String decode() {
        if (length == 0) {
            return "";
        }
        if (!is(decoded)) {
            decoded = new String(bytes, 0, length, UTF_8);
        }
        return decoded;
    }
}
