package dev.topoxy.core.wire;

import io.netty.buffer.ByteBuf;

/**
 * Reads and writes Kafka's unsigned varints: seven bits per byte, low bits first. Rejects encodings that are longer
 * than necessary. Otherwise, the tag of the field that holds broker addresses could have a second encoding. The proxy
 * would not recognize that tag, and the addresses would reach the client unchanged.
 */
public final class Varints {

    private static final int LAST_SHIFT = 28;

    private Varints() {}

    public static int read(ByteBuf in) {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            checkMayContinue(shift);
            if (!in.isReadable()) {
                throw new MalformedFrameException("a varint is truncated");
            }
            byte next = in.readByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                checkLastByte(next, shift);
                return value;
            }
        }
    }

    /** Skips a section of tagged fields. */
    public static void skipTaggedFields(ByteBuf in) {
        int count = read(in);
        checkLength(in, count);
        for (int i = 0; i < count; i++) {
            read(in);
            int size = read(in);
            checkLength(in, size);
            in.skipBytes(size);
        }
    }

    /** Checks a length or an element count. Each element takes at least one byte. */
    private static void checkLength(ByteBuf in, int length) {
        if (length < 0 || length > in.readableBytes()) {
            throw new MalformedFrameException("a length of " + Integer.toUnsignedString(length) + ", but only "
                    + in.readableBytes() + " bytes are left");
        }
    }

    public static void write(ByteBuf out, int value) {
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            out.writeByte(rest | 0x80);
            rest >>>= 7;
        }
        out.writeByte(rest);
    }

    public static int sizeOf(int value) {
        int size = 1;
        for (int rest = value >>> 7; rest != 0; rest >>>= 7) {
            size++;
        }
        return size;
    }

    /** Rejects a last byte that is superfluous or has bits beyond the 32nd. */
    static void checkLastByte(byte last, int shift) {
        if ((shift > 0 && last == 0) || (shift == LAST_SHIFT && last > 0x0f)) {
            throw new MalformedFrameException("a varint that is longer than its value needs, or more than 32 bits");
        }
    }

    static void checkMayContinue(int shift) {
        if (shift > LAST_SHIFT) {
            throw new MalformedFrameException("a varint of more than five bytes");
        }
    }
}
