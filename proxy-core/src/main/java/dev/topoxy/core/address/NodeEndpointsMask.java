package dev.topoxy.core.address;

import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Varints;
import io.netty.buffer.ByteBuf;

/**
 * Hides the broker addresses ({@code NodeEndpoints}) at the end of a response whose size has already been sent to the
 * client. It overwrites them in place, chunk by chunk: first with a prefix, then with zeros. The client sees an unknown
 * tagged field, which it skips, and the frame keeps its length.
 */
final class NodeEndpointsMask {

    /** A tag that no Kafka response uses. It is encoded in one byte, like tag 0, which it replaces. */
    static final int UNKNOWN_TAG = 0x7f;

    private static final byte[] NOTHING = {};
    private static final byte EMPTY_ARRAY = 1;

    private final byte[] first;
    private int firstWritten;
    private int zerosLeft;

    private NodeEndpointsMask(byte[] first, int zeros) {
        this.first = first;
        this.zerosLeft = zeros;
    }

    /** Returns a mask of zeros for the payload of a tagged field whose tag has already been replaced. */
    static NodeEndpointsMask payload(int bytes) {
        return new NodeEndpointsMask(NOTHING, bytes);
    }

    /**
     * Returns a mask with an empty array and a section of tagged fields that fills the rest of the frame.
     *
     * @param bytes number of bytes from the start of the array to the end of the frame
     */
    static NodeEndpointsMask emptyArrayAndTag(int bytes) {
        // For some lengths, no size field fits: the payload is too long for n bytes, but with n + 1 bytes, it is so
        // short that n would be enough. An empty tagged field before it then takes up two bytes.
        for (int tags = 1; tags <= 2; tags++) {
            int room = bytes - 2 - 2 * (tags - 1) - 1;
            for (int sizeBytes = 1; sizeBytes <= 5; sizeBytes++) {
                int zeros = room - sizeBytes;
                if (zeros >= 0 && Varints.sizeOf(zeros) == sizeBytes) {
                    return new NodeEndpointsMask(prefix(tags, zeros, sizeBytes), zeros);
                }
            }
        }
        throw new MalformedFrameException("node endpoints in the last " + bytes + " bytes of a frame");
    }

    private static byte[] prefix(int tags, int zeros, int sizeBytes) {
        byte[] bytes = new byte[2 + 2 * (tags - 1) + 1 + sizeBytes];
        int at = 0;
        bytes[at++] = EMPTY_ARRAY;
        bytes[at++] = (byte) tags;
        if (tags == 2) {
            bytes[at++] = UNKNOWN_TAG - 1;
            bytes[at++] = 0;
        }
        bytes[at++] = UNKNOWN_TAG;
        int rest = zeros;
        for (; at < bytes.length - 1; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at] = (byte) rest;
        return bytes;
    }

    /** Overwrites the section's bytes in the chunk from index {@code from}, inclusive, to {@code to}, exclusive. */
    void apply(ByteBuf chunk, int from, int to) {
        int at = from;
        while (at < to && firstWritten < first.length) {
            chunk.setByte(at++, first[firstWritten++]);
        }
        int zeros = Math.min(zerosLeft, to - at);
        chunk.setZero(at, zeros);
        zerosLeft -= zeros;
    }
}
