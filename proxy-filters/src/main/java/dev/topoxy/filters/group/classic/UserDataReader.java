package dev.topoxy.filters.group.classic;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads numbers and strings from the subscriptions and assignments that clients embed in JoinGroup and SyncGroup.
 * Brokers do not validate these bytes, so each length is checked against the remaining bytes before anything is
 * allocated.
 */
final class UserDataReader {

    /** The oldest version of Kafka Streams' user data that can be decoded. Kafka 2.6 introduced it. */
    static final int OLDEST_STREAMS_VERSION = 7;

    static final int NEWEST_STREAMS_VERSION = 11;

    /** From this version on, a task may belong to a named topology. */
    static final int NAMED_TOPOLOGIES = 10;

    private static final int MAX_TOPIC_CHARS = 249;

    private final ByteBuffer bytes;

    private UserDataReader(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Applies a decoder. Returns empty if the bytes end early, or if a {@link #check} in the decoder fails. */
    static <T> Optional<T> decode(ByteBuffer bytes, Function<UserDataReader, T> decoder) {
        try {
            return Optional.of(decoder.apply(new UserDataReader(bytes.slice())));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static void check(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("malformed user data");
        }
    }

    int int16() {
        return bytes.getShort();
    }

    int int32() {
        return bytes.getInt();
    }

    long int64() {
        return bytes.getLong();
    }

    /** Reads a number between zero and a maximum. */
    int upTo(int max) {
        int number = int32();
        check(number >= 0 && number <= max);
        return number;
    }

    /** Reads the number of elements that follow, each of which has at least one byte. */
    int count() {
        return upTo(bytes.remaining());
    }

    /**
     * Reads the version of Kafka Streams' user data. Skips the next field, which is the sender's latest supported
     * version.
     */
    int streamsVersion() {
        int version = int32();
        check(version >= OLDEST_STREAMS_VERSION && version <= NEWEST_STREAMS_VERSION);
        skip(Integer.BYTES);
        return version;
    }

    String topic() {
        int length = int16();
        check(length > 0 && length <= MAX_TOPIC_CHARS);
        return text(length);
    }

    String text(int length) {
        return StandardCharsets.UTF_8.decode(next(length)).toString();
    }

    void skip(long length) {
        check(length >= 0 && length <= bytes.remaining());
        bytes.position(bytes.position() + (int) length);
    }

    ByteBuffer next(int length) {
        int start = bytes.position();
        skip(length);
        return bytes.slice(start, length);
    }

    int remaining() {
        return bytes.remaining();
    }
}
