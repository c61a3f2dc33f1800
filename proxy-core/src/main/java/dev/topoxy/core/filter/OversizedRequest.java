package dev.topoxy.core.filter;

import java.nio.ByteBuffer;

/**
 * The beginning of a request that is too large to decode.
 *
 * @param bodyStart the first bytes after the request header; may end anywhere; read-only
 * @param bodyBytes the size of the complete body
 * @param frameBytes the size of the complete frame, without the size field
 */
public record OversizedRequest(ByteBuffer bodyStart, int bodyBytes, int frameBytes) {

    /** The maximum size of the beginning, including the header. Enough for three strings of the maximum length. */
    public static final int MAX_START_BYTES = 100_000;
}
