package dev.topoxy.monitor.share.fleet;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Inflates and reads the binary format that {@code MessageOutput} writes. Topoxy uses this format for messages between
 * proxies and for state that it saves. The bytes are untrusted, so the inflated size and the number of list elements
 * are limited. Equal strings are returned as the same object, to save memory.
 */
final class MessageInput extends DataInputStream {

    static final int MAX_TEXT_LENGTH = 2_000;

    private static final int MAX_DEPTH = 32;

    /**
     * Limits the number of elements. Real elements are larger than this on average. A message full of tiny elements
     * would need many times its size on the heap.
     */
    private static final int MIN_BYTES_PER_ELEMENT = 32;

    /** Signals that a summary exceeds the limit. */
    static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** Reads one element of a list. */
    @FunctionalInterface
    interface ElementReader<T> {
        T read() throws IOException;
    }

    /** The texts that were read, by their bytes. Many are repeated, such as the names of topics. */
    private final Map<ByteBuffer, String> texts = new HashMap<>();

    /** The whole message, to look ahead without a copy. */
    private final ByteBuffer ahead;

    private int elementsLeft;

    /**
     * Inflates a summary.
     *
     * @param maxBytes maximum size after inflating
     */
    MessageInput(InputStream deflated, int maxBytes) throws IOException {
        this(deflated, maxBytes, new byte[0]);
    }

    /** Inflates a summary into the given buffer, if it fits. Do not change the buffer while you read the summary. */
    MessageInput(InputStream deflated, int maxBytes, byte[] buffer) throws IOException {
        this(inflate(deflated, maxBytes, buffer), maxBytes / MIN_BYTES_PER_ELEMENT);
    }

    private MessageInput(ByteBuffer bytes, int maxElements) {
        super(new ByteArrayInputStream(bytes.array(), bytes.arrayOffset(), bytes.capacity()));
        ahead = bytes;
        elementsLeft = maxElements;
    }

    private static ByteBuffer inflate(InputStream deflated, int maxBytes, byte[] buffer) throws IOException {
        try (InputStream inflated = new InflaterInputStream(deflated)) {
            int length = inflated.readNBytes(buffer, 0, Math.min(buffer.length, maxBytes));
            byte[] rest = inflated.readNBytes(length < buffer.length ? 0 : maxBytes - length);
            if (inflated.read() >= 0) {
                throw new TooLargeException();
            }
            return rest.length == 0
                    ? ByteBuffer.wrap(buffer, 0, length).slice()
                    : ByteBuffer.allocate(length + rest.length).put(buffer).put(rest);
        }
    }

    /**
     * Returns whether the current list has another element. Each element is preceded by true, and false ends the list.
     */
    boolean hasNext() throws IOException {
        boolean hasNext = readBoolean();
        if (hasNext && --elementsLeft < 0) {
            throw new TooLargeException();
        }
        return hasNext;
    }

    <T> List<T> readList(ElementReader<T> element) throws IOException {
        List<T> list = new ArrayList<>();
        while (hasNext()) {
            list.add(element.read());
        }
        return list;
    }

    <T> Map<String, T> readMap(ElementReader<T> value) throws IOException {
        Map<String, T> map = new LinkedHashMap<>();
        while (hasNext()) {
            map.put(readText(), value.read());
        }
        return map;
    }

    String readText() throws IOException {
        ByteBuffer encoded =
                peek(Short.BYTES + Short.toUnsignedInt(peek(Short.BYTES).getShort()));
        String text = texts.get(encoded);
        if (text != null) {
            skipNBytes(encoded.remaining());
            return text;
        }
        text = readUTF();
        if (text.length() > MAX_TEXT_LENGTH) {
            throw new IOException("a string has " + text.length() + " characters, more than " + MAX_TEXT_LENGTH);
        }
        texts.put(encoded.slice(), text);
        return text;
    }

    /** Skips the next text if it is the given one, which must be ASCII, and returns whether it is. */
    boolean skipText(String expected) throws IOException {
        if (peek(Short.BYTES).getShort() != expected.length()) {
            return false;
        }
        ByteBuffer encoded = peek(Short.BYTES + expected.length());
        for (int i = 0; i < expected.length(); i++) {
            if (encoded.get(encoded.position() + Short.BYTES + i) != expected.charAt(i)) {
                return false;
            }
        }
        skipNBytes(encoded.remaining());
        return true;
    }

    /** Returns the next bytes without reading them. The buffer is valid until the next call. */
    private ByteBuffer peek(int length) throws IOException {
        int position = ahead.capacity() - available();
        if (position + length > ahead.capacity()) {
            throw new EOFException();
        }
        return ahead.limit(position + length).position(position);
    }

    /** Returns whether the next value is of a kind. */
    boolean isNext(byte kind) throws IOException {
        return peek(1).get() == kind;
    }

    /** Skips the first byte of the next value if the value is of this kind, and returns whether it is. */
    boolean skipKind(byte kind) throws IOException {
        return isNext(kind) && readByte() == kind;
    }

    Optional<String> readOptionalText() throws IOException {
        return readBoolean() ? Optional.of(readText()) : Optional.empty();
    }

    /** Reads null, a boolean, a long, a double, a string, or a list or a map of such values. */
    @Nullable
    Object readValue() throws IOException {
        return readValue(MAX_DEPTH);
    }

    private @Nullable Object readValue(int depthLeft) throws IOException {
        if (depthLeft == 0) {
            throw new IOException("values are nested more than " + MAX_DEPTH + " levels deep");
        }
        byte kind = readByte();
        return switch (kind) {
            case MessageOutput.NULL -> null;
            case MessageOutput.FALSE -> false;
            case MessageOutput.TRUE -> true;
            case MessageOutput.LONG -> readLong();
            case MessageOutput.DOUBLE -> readDouble();
            case MessageOutput.TEXT -> readText();
            case MessageOutput.LIST -> readValues(depthLeft - 1);
            case MessageOutput.MAP -> readFields(depthLeft - 1);
            default -> throw new IOException("a value has the unknown kind " + kind);
        };
    }

    private List<@Nullable Object> readValues(int depthLeft) throws IOException {
        List<@Nullable Object> values = new ArrayList<>();
        while (hasNext()) {
            values.add(readValue(depthLeft));
        }
        return values;
    }

    private Map<String, @Nullable Object> readFields(int depthLeft) throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (hasNext()) {
            fields.put(readText(), readValue(depthLeft));
        }
        return fields;
    }
}
