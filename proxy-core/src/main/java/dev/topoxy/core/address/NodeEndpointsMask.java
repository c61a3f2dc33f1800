package dev.topoxy.core.address;

import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Varints;
import io.netty.buffer.ByteBuf;

/**
 * Hides the broker addresses ({@code NodeEndpoints}) at the end of a response. This class is used if the size of the
 * response has already been sent to the client, so that its length must not change.
 *
 * <p>The addresses are overwritten in place, chunk by chunk, so that they look like an unknown tagged field that is
 * filled with zeros. Clients skip unknown tagged fields.
 */
final class NodeEndpointsMask {

    /** A tag that no Kafka response uses. It replaces tag 0, and is also encoded in one byte. */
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
        // The payload's size is a varint, and for some lengths no varint fits. With a varint of n bytes, the payload is
        // too long for that varint. With n + 1 bytes, the payload is so short that its size must be encoded in n bytes.
        // An additional, empty tagged field then takes up two bytes, which makes the size fit.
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

    /** Applies the next part of the mask to a chunk, from index {@code from}, inclusive, to {@code to}, exclusive. */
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
