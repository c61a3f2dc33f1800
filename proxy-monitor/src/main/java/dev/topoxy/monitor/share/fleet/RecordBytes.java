package dev.topoxy.monitor.share.fleet;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serializes Java records to compressed bytes that other proxies and later releases can read, and reads them back.
 * {@link Fleet#share} lists the types that such a record may contain.
 */
public final class RecordBytes {

    private static final int MAX_INFLATED_BYTES = 1 << 20;

    private static final RecordCodec CODEC = new RecordCodec(UnaryOperator.identity());

    private RecordBytes() {}

    public static byte[] of(Record value) throws IOException {
        return encode(value);
    }

    /** Serializes several named records. Equal maps with the same iteration order give equal bytes. */
    public static byte[] ofAll(Map<String, Record> values) throws IOException {
        return encode(values);
    }

    private static byte[] encode(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (MessageOutput out = new MessageOutput(bytes)) {
            RecordCodec.write(value, out);
        }
        return bytes.toByteArray();
    }

    /** Decodes a record from untrusted bytes. Returns empty if the bytes are damaged or exceed the size limit. */
    public static <T extends Record> Optional<T> read(byte[] bytes, Class<T> type) {
        try (MessageInput in = open(bytes)) {
            return CODEC.read(in, type);
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Decodes the result of {@link #ofAll}. Skips records that are unreadable, or for whose name {@code types} returns null.
     */
    public static Map<String, Record> readAll(byte[] bytes, Function<String, @Nullable Class<? extends Record>> types) {
        try (MessageInput in = open(bytes)) {
            return CODEC.readAll(in, types);
        } catch (IOException damaged) {
            return new HashMap<>();
        }
    }

    /**
     * Checks that all values of a type can be converted.
     *
     * @throws IllegalArgumentException if they cannot
     */
    public static void check(Class<? extends Record> type) {
        RecordCodec.check(type);
    }

    private static MessageInput open(byte[] bytes) throws IOException {
        return new MessageInput(new ByteArrayInputStream(bytes), MAX_INFLATED_BYTES);
    }
}
