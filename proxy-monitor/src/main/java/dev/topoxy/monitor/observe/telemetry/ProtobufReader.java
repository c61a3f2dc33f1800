package dev.topoxy.monitor.observe.telemetry;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.nio.charset.StandardCharsets;

/**
 * Reads the fields of protobuf messages from a stream, with one small buffer for messages of any size. Protobuf's
 * generated classes are not used, because they create objects for all fields. With them, one megabyte of empty data
 * points would take 32 MB of heap.
 */
final class ProtobufReader {

    /** Receives the fields of a message in their order. A field whose value the handler does not read is skipped. */
    @FunctionalInterface
    interface FieldHandler {
        void field(int number) throws IOException;
    }

    static final int MAX_TEXT_BYTES = 512;

    private static final int MAX_VARINT_BITS = 64;

    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private final InputStream in;
    private final long maxBytes;
    private final byte[] buffer;
    private int position;
    private int limit;

    /** The number of bytes before those in the buffer. */
    private long discarded;

    private long messageEnd = Long.MAX_VALUE;
    private int wireType;
    private boolean valueRead;
    private boolean stopped;

    /**
     * Creates a reader.
     *
     * @param maxBytes maximum number of bytes to read from the stream
     * @param bufferBytes number of bytes to read ahead, at least {@link #MAX_TEXT_BYTES}
     */
    ProtobufReader(InputStream in, long maxBytes, int bufferBytes) {
        this.buffer = new byte[bufferBytes];
        this.in = in;
        this.maxBytes = maxBytes;
    }

    /** Reads the whole stream as one message. */
    void readStream(FieldHandler handler) throws IOException {
        while (!stopped && (position < limit || fill(1))) {
            readField(handler);
        }
    }

    /** Stops reading. The rest of the current message and of all enclosing messages is ignored. */
    void stop() {
        stopped = true;
    }

    /** Reads the current field as a message. */
    void readMessage(FieldHandler handler) throws IOException {
        long length = readLength();
        long outerEnd = messageEnd;
        messageEnd = offset() + length;
        while (!stopped && offset() < messageEnd) {
            readField(handler);
        }
        messageEnd = outerEnd;
    }

    private void readField(FieldHandler handler) throws IOException {
        long tag = readRawVarint();
        wireType = (int) tag & 7;
        valueRead = false;
        handler.field((int) (tag >>> 3));
        if (!valueRead && !stopped) {
            skipValue();
        }
        valueRead = true;
        if (offset() > messageEnd) {
            throw new StreamCorruptedException("a field exceeds its message");
        }
    }

    /** Reads the current field as a string. Returns only the beginning of a long string. */
    String readText() throws IOException {
        long length = readLength();
        int kept = (int) Math.min(length, MAX_TEXT_BYTES);
        require(kept);
        String text = new String(buffer, position, kept, StandardCharsets.UTF_8);
        position += kept;
        skip(length - kept);
        return text;
    }

    /** Reads the current field as an integer of variable length. */
    long readVarint() throws IOException {
        expect(VARINT);
        return readRawVarint();
    }

    /** Reads the current field as a 64-bit floating point number. */
    double readDouble() throws IOException {
        return Double.longBitsToDouble(readFixed64());
    }

    /** Reads the current field as an integer of fixed length. */
    long readFixed64() throws IOException {
        expect(FIXED_64);
        require(Long.BYTES);
        long value = 0;
        for (int i = Long.BYTES - 1; i >= 0; i--) {
            value = (value << Byte.SIZE) | (buffer[position + i] & 0xff);
        }
        position += Long.BYTES;
        return value;
    }

    private long readLength() throws IOException {
        expect(LENGTH_DELIMITED);
        long length = readRawVarint();
        if (length < 0 || length > messageEnd - offset()) {
            throw new StreamCorruptedException("invalid length " + length);
        }
        return length;
    }

    private void expect(int type) throws IOException {
        if (wireType != type) {
            throw new StreamCorruptedException("field has wire type " + wireType + " and not " + type);
        }
        valueRead = true;
    }

    private void skipValue() throws IOException {
        switch (wireType) {
            case VARINT -> {
                long unused = readRawVarint();
            }
            case FIXED_64 -> skip(Long.BYTES);
            case FIXED_32 -> skip(Integer.BYTES);
            default -> skip(readLength());
        }
    }

    private long readRawVarint() throws IOException {
        if (position < limit && buffer[position] >= 0) {
            return buffer[position++];
        }
        long value = 0;
        for (int shift = 0; shift < MAX_VARINT_BITS; shift += 7) {
            require(1);
            byte next = buffer[position++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new StreamCorruptedException("invalid integer");
    }

    private void skip(long bytes) throws IOException {
        long left = bytes;
        while (left > 0) {
            require(1);
            int step = (int) Math.min(left, limit - position);
            position += step;
            left -= step;
        }
    }

    private long offset() {
        return discarded + position;
    }

    private void require(int bytes) throws IOException {
        if (limit - position < bytes && !fill(bytes)) {
            throw new EOFException("the metrics end within a field");
        }
    }

    /** Fills the buffer until it has that many bytes. Returns false if the stream ends first. */
    private boolean fill(int bytes) throws IOException {
        System.arraycopy(buffer, position, buffer, 0, limit - position);
        discarded += position;
        limit -= position;
        position = 0;
        while (limit < bytes) {
            int read = in.read(buffer, limit, buffer.length - limit);
            if (read < 0) {
                return false;
            }
            limit += read;
            if (discarded + limit > maxBytes) {
                throw new PushTooLargeException("more than " + maxBytes + " bytes");
            }
        }
        return true;
    }
}
