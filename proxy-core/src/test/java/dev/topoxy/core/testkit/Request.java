package dev.topoxy.core.testkit;

import java.nio.ByteBuffer;

/** A request that a broker has received. */
public final class Request {

    private final byte[] frame;

    public Request(byte[] frame) {
        this.frame = frame;
    }

    /** Returns the complete frame, including its size field. */
    public byte[] frame() {
        return frame;
    }

    public short apiKey() {
        return ByteBuffer.wrap(frame).getShort(4);
    }

    public short version() {
        return ByteBuffer.wrap(frame).getShort(6);
    }

    public int correlationId() {
        return ByteBuffer.wrap(frame).getInt(8);
    }
}
