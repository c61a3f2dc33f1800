package dev.topoxy.app.http;

import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.json.Json;
import dev.topoxy.app.json.JsonRecords;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The response of an endpoint of the admin port. Its body is written later, and only if it is needed.
 *
 * @param type media type of the body
 * @param tagged whether clients may cache the response and check with its ETag whether it has changed
 * @param version identifies the data in the body, if known, and becomes part of the ETag. The body is then not written
 *     for a client that has already cached this version.
 * @param headers additional headers
 */
public record AdminResponse(
        int status, String type, Body body, boolean tagged, Optional<String> version, Map<String, String> headers) {

    /** Writes the body. Called at most once, with a stream that throws if the body gets too large. */
    @FunctionalInterface
    public interface Body {
        void write(OutputStream out) throws IOException;
    }

    public static final String JSON = "application/json";
    public static final String TEXT = "text/plain; charset=utf-8";

    static final AdminResponse LOW_MEMORY =
            retryLater(2, "Other requests are using the admin port's memory. Try again in a moment, or raise -Xmx.");

    /** Returns a response that clients may cache. */
    public static AdminResponse ok(String type, String body) {
        return ok(type, bytes(body));
    }

    public static AdminResponse ok(String type, Body body) {
        return new AdminResponse(200, type, body, true, Optional.empty(), Map.of());
    }

    /** Returns the same response with a version, which must contain only letters, digits and '-'. */
    public AdminResponse version(String known) {
        return new AdminResponse(status, type, body, tagged, Optional.of(known), headers);
    }

    /**
     * Returns this response with the caller's visible applications mixed into its version, so that callers who may view
     * different applications get different ETags.
     */
    AdminResponse seenBy(Caller caller) {
        String visible = Integer.toHexString(caller.patterns(Role.VIEW).hashCode());
        return version.map(known -> version(known + "-" + visible)).orElse(this);
    }

    /** Returns the same response with its additional headers replaced. */
    public AdminResponse headers(Map<String, String> others) {
        return new AdminResponse(status, type, body, tagged, version, others);
    }

    public static AdminResponse json(Record value) {
        return json(() -> value);
    }

    /** Returns a response whose content is only computed if the client has not cached its {@link #version}. */
    public static AdminResponse json(Supplier<Record> value) {
        return ok(JSON, out -> JsonRecords.write(value.get(), out));
    }

    /** Returns a response with text in UTF-8. */
    public static AdminResponse text(String type, Consumer<PrintWriter> text) {
        return ok(type, out -> {
            PrintWriter writer = new PrintWriter(out, false, StandardCharsets.UTF_8);
            text.accept(writer);
            writer.flush();
        });
    }

    /** Returns a server-sent event. The connection receives another event whenever the response changes. */
    public static AdminResponse event(String name, Record value) {
        return ok(EventStreams.TYPE, out -> {
            bytes("event: " + name + "\ndata: ").write(out);
            JsonRecords.write(value, out);
            out.write('\n');
        });
    }

    private static Body bytes(String text) {
        return out -> out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a response that is valid only at this moment, so clients must not cache it. */
    public static AdminResponse uncached(int status, String type, String body) {
        return new AdminResponse(status, type, bytes(body), false, Optional.empty(), Map.of());
    }

    /** Returns an error response in the format of RFC 9457. */
    public static AdminResponse problem(int status, String detail) {
        return problem(status, detail, Map.of());
    }

    public static AdminResponse problem(int status, String detail, Map<String, String> headers) {
        String body = Json.object(json -> {
            json.writeStringField("title", HttpResponseStatus.valueOf(status).reasonPhrase());
            json.writeNumberField("status", status);
            json.writeStringField("detail", detail);
        });
        return new AdminResponse(status, "application/problem+json", bytes(body), false, Optional.empty(), headers);
    }

    /** Returns an error response for a request that may succeed later. */
    public static AdminResponse retryLater(int seconds, String detail) {
        return problem(503, detail, Map.of("Retry-After", Integer.toString(seconds)));
    }

    static AdminResponse wrongMethod(List<String> allowed) {
        String methods = String.join(", ", allowed);
        return problem(405, "Use one of these methods: " + methods + ".", Map.of("Allow", methods));
    }
}
