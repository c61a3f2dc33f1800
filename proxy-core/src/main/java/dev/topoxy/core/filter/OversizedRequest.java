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

    /**
     * The maximum size of a request that a filter can get in full, whatever the filter's own limit is. Requests in
     * normal use are smaller.
     */
    public static final int MAX_FRAME_BYTES = 4 * 1024 * 1024;

    /**
     * Returns a message that says which limit the request exceeds, and how to fix the problem.
     *
     * @param maxRequestBytes the {@linkplain Filter#maxRequestBytes limit of the filter}
     */
    public String problem(int maxRequestBytes) {
        int limit = Math.min(maxRequestBytes, MAX_FRAME_BYTES);
        return frameBytes > limit
                ? "The request of " + frameBytes + " bytes exceeds " + limit
                        + " bytes, the most that the proxy accepts. Make it smaller."
                : "The request of " + frameBytes + " bytes is larger than the proxy accepts with its heap. Raise -Xmx"
                        + " of the proxy.";
    }
}
