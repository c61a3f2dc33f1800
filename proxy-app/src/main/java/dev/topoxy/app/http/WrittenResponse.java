package dev.topoxy.app.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * A response of the admin port whose body has been serialized to bytes, and is ready to be sent.
 *
 * @param tag ETag with which a client can check whether the body has changed
 */
record WrittenResponse(int status, String type, ByteBuffer body, Optional<String> tag, Map<String, String> headers) {

    /**
     * A prefix that makes version-based ETags unique to this process, because another release of Topoxy may write the
     * same data differently.
     */
    private static final String PROCESS = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);

    /**
     * Writes the body of a response, or returns status 304 if the client has already cached that body.
     *
     * @param ifNoneMatch If-None-Match header of the request
     * @param stopIfCancelled runs before each part of the body, and throws if nobody waits for it
     * @throws HttpException if the body has more than {@code maxBytes}
     */
    static WrittenResponse of(
            AdminResponse response, Optional<String> ifNoneMatch, long maxBytes, Runnable stopIfCancelled) {
        Optional<String> tag = response.version().map(known -> '"' + PROCESS + '-' + known + '"');
        if (!isKnown(tag, ifNoneMatch)) {
            byte[] body = write(response.body(), maxBytes, stopIfCancelled);
            tag = response.tagged() ? tag.or(() -> Optional.of(tag(body))) : Optional.empty();
            if (!isKnown(tag, ifNoneMatch)) {
                return new WrittenResponse(
                        response.status(), response.type(), ByteBuffer.wrap(body), tag, response.headers());
            }
        }
        return new WrittenResponse(304, response.type(), ByteBuffer.allocate(0), tag, response.headers());
    }

    /** Writes a response that is known to be small. */
    static WrittenResponse of(AdminResponse response) {
        return of(response, Optional.empty(), Long.MAX_VALUE, () -> {});
    }

    private static byte[] write(AdminResponse.Body body, long maxBytes, Runnable stopIfCancelled) {
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                stopIfCancelled.run();
                if ((long) count + length > maxBytes) {
                    throw new HttpException(
                            503,
                            "The response is larger than the " + maxBytes
                                    + " bytes that this heap allows. Raise -Xmx.");
                }
                super.write(bytes, offset, length);
            }
        };
        try {
            body.write(out);
        } catch (IOException e) {
            // Jackson wraps what the stream throws in the middle of a value.
            if (e.getCause() instanceof HttpException refusal) {
                throw refusal;
            }
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /**
     * Returns the whole response as raw HTTP/1.1, for writing without the HTTP codec. The caller must close the
     * connection afterwards.
     */
    ByteBuf toBytes() {
        String head = "HTTP/1.1 " + HttpResponseStatus.valueOf(status) + "\r\nConnection: close\r\nContent-Type: "
                + type + "\r\nContent-Length: " + body.remaining() + "\r\n\r\n";
        return Unpooled.wrappedBuffer(StandardCharsets.UTF_8.encode(head), body);
    }

    private static boolean isKnown(Optional<String> tag, Optional<String> ifNoneMatch) {
        return tag.isPresent()
                && ifNoneMatch.isPresent()
                && Arrays.stream(ifNoneMatch.get().split(",", -1))
                        .map(String::strip)
                        .anyMatch(each -> each.equals(tag.get()) || each.equals("W/" + tag.get()) || each.equals("*"));
    }

    private static String tag(byte[] body) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(body);
            return '"' + Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest, 15)) + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
