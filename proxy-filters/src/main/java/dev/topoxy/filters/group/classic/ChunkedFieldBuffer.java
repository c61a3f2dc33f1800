package dev.topoxy.filters.group.classic;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Collects the bytes of one field of a Kafka message, such as a member's assignment in SyncGroup, while the message
 * passes through the proxy in chunks. The buffer keeps at most 128 KiB. If the field is larger, the buffer keeps its
 * beginning and its last 12 bytes, because a Kafka Streams assignment ends with an error code and the time of the next
 * rebalance.
 */
public final class ChunkedFieldBuffer {

    /**
     * The most bytes to keep. Large enough for the part of an assignment that lists the member's partitions and tasks.
     */
    private static final int MAX_BYTES = 128 * 1024;

    private static final int TAIL = MemberAssignment.TAIL_BYTES;
    private static final byte[] NONE = {};

    private byte[] bytes = NONE;
    private int length;
    private long received;

    public void append(ByteBuf chunk, int from, int to) {
        received += to - from;
        int fitting = Math.min(to - from, MAX_BYTES - length);
        if (length + fitting > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, Math.max(length + fitting, 2 * length)));
        }
        chunk.getBytes(from, bytes, length, fitting);
        length += fitting;
        int tail = Math.min(TAIL, to - from - fitting);
        if (tail > 0) {
            System.arraycopy(bytes, length - TAIL + tail, bytes, length - TAIL, TAIL - tail);
            chunk.getBytes(to - tail, bytes, length - tail, tail);
        }
    }

    /**
     * Returns the collected field, or empty if some of its chunks were missed. Resets the buffer for the next field.
     */
    public Optional<ByteBuffer> take(long fieldLength) {
        Optional<ByteBuffer> field =
                received == fieldLength ? Optional.of(ByteBuffer.wrap(bytes, 0, length)) : Optional.empty();
        bytes = NONE;
        length = 0;
        received = 0;
        return field;
    }
}
