package dev.topoxy.app.http;

import dev.topoxy.app.text.TextOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A response whose body has been written.
 *
 * @param tag ETag with which a client can check whether the body has changed
 */
record WrittenResponse(int status, String type, TextOutput body, Optional<String> tag, Map<String, String> headers) {

    /** Distinguishes the ETags of this process. Another program version may write the same document differently. */
    private static final String PROCESS = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);

    /**
     * Writes the body of a response, unless the client already has it.
     *
     * @param ifNoneMatch If-None-Match header of the request
     * @param memory reserves memory for the body
     */
    static WrittenResponse of(AdminResponse response, Optional<String> ifNoneMatch, LongConsumer memory) {
        Optional<String> version = response.version().map(known -> '"' + PROCESS + '-' + known + '"');
        if (isKnown(version, ifNoneMatch)) {
            return notModified(response, version);
        }
        TextOutput body = new TextOutput(memory);
        response.body().write(body);
        Optional<String> tag = response.tagged() ? version.or(() -> Optional.of(tag(body))) : Optional.empty();
        return isKnown(tag, ifNoneMatch)
                ? notModified(response, tag)
                : new WrittenResponse(response.status(), response.type(), body, tag, response.headers());
    }

    private static WrittenResponse notModified(AdminResponse response, Optional<String> tag) {
        return new WrittenResponse(304, response.type(), TextOutput.unlimited(), tag, response.headers());
    }

    /** Writes a small response that needs no reservation. */
    static WrittenResponse of(AdminResponse response) {
        return of(response, Optional.empty(), bytes -> {});
    }

    /** Returns the complete response for a connection that has no HTTP codec and is closed afterwards. */
    ByteBuf toBytes() {
        String head = "HTTP/1.1 " + HttpResponseStatus.valueOf(status) + "\r\nConnection: close\r\nContent-Type: "
                + type + "\r\nContent-Length: " + body.size() + "\r\n\r\n";
        return Unpooled.copiedBuffer(head + body, StandardCharsets.UTF_8);
    }

    private static boolean isKnown(Optional<String> tag, Optional<String> ifNoneMatch) {
        return tag.isPresent()
                && ifNoneMatch.isPresent()
                && Arrays.stream(ifNoneMatch.get().split(",", -1))
                        .map(String::strip)
                        .anyMatch(each -> each.equals(tag.get()) || each.equals("W/" + tag.get()) || each.equals("*"));
    }

    private static String tag(TextOutput body) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            body.forEachArray(digest::update);
            return '"'
                    + Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest.digest(), 15))
                    + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
