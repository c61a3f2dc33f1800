package dev.topoxy.filters.support;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/**
 * The result of one POST request that Topoxy has sent: the server's response, or status 0 if no response arrived.
 *
 * @param status the HTTP status, or 0 if there was no response
 * @param body the beginning of the body
 * @param retryAfter the time that the server asks clients to wait, or zero
 */
@SuppressWarnings("ArrayRecordComponent") // Replies are not compared.
public record HttpReply(int status, byte[] body, Duration retryAfter) {

    static final HttpReply NONE = new HttpReply(0, new byte[0], Duration.ZERO);

    private static final int MAX_BODY_BYTES = 16 * 1024;
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(5);

    /** Reads a response, and discards the rest of a long body. */
    static HttpResponse.BodySubscriber<HttpReply> read(HttpResponse.ResponseInfo response) {
        Duration retryAfter = response.headers()
                .firstValue("Retry-After")
                .map(header -> retryAfter(header, Instant.now()))
                .orElse(Duration.ZERO);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        return HttpResponse.BodySubscribers.mapping(
                HttpResponse.BodySubscribers.ofByteArrayConsumer(chunk -> chunk.ifPresent(
                        bytes -> body.write(bytes, 0, Math.min(bytes.length, MAX_BODY_BYTES - body.size())))),
                end -> new HttpReply(response.statusCode(), body.toByteArray(), retryAfter));
    }

    /** Converts a {@code Retry-After} header, which is a number of seconds or a date. Anything else counts as zero. */
    static Duration retryAfter(String header, Instant now) {
        String text = header.strip();
        Duration wait;
        try {
            wait = text.matches("\\d{1,18}")
                    ? Duration.ofSeconds(Long.parseLong(text))
                    : Duration.between(now, ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME));
        } catch (DateTimeParseException e) {
            return Duration.ZERO;
        }
        if (wait.isNegative()) {
            return Duration.ZERO;
        }
        return wait.compareTo(MAX_RETRY_AFTER) < 0 ? wait : MAX_RETRY_AFTER;
    }

    public boolean isSuccess() {
        return status / 100 == 2;
    }
}
