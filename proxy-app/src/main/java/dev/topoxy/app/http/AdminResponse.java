package dev.topoxy.app.http;

import dev.topoxy.app.json.Json;
import dev.topoxy.app.text.TextOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A response to a request.
 *
 * @param type media type of the body
 * @param tagged whether clients may cache the response and check with its ETag whether it has changed
 * @param version version of the data in the body, if known; the body is then written only for clients that do not have
 *     it
 * @param headers additional headers
 */
public record AdminResponse(
        int status, String type, Body body, boolean tagged, Optional<String> version, Map<String, String> headers) {

    /** Writes the body. Called once, with output whose memory is limited. */
    @FunctionalInterface
    public interface Body {
        void write(TextOutput out);
    }

    public static final String JSON = "application/json";
    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String SVG = "image/svg+xml";

    private static final Map<Integer, String> TITLES = Map.of(
            400, "Bad Request",
            401, "Unauthorized",
            403, "Forbidden",
            404, "Not Found",
            405, "Method Not Allowed",
            409, "Conflict",
            413, "Content Too Large",
            500, "Internal Server Error",
            501, "Not Implemented",
            503, "Service Unavailable");

    /** Returns a response that clients may cache. */
    public static AdminResponse ok(String type, String body) {
        return ok(type, out -> out.append(body));
    }

    public static AdminResponse ok(String type, Body body) {
        return new AdminResponse(200, type, body, true, Optional.empty(), Map.of());
    }

    /** Returns the same response with a version, which must contain only letters, digits and '-'. */
    public AdminResponse version(String known) {
        return new AdminResponse(status, type, body, tagged, Optional.of(known), headers);
    }

    public static AdminResponse json(Object value) {
        return ok(JSON, out -> Json.write(value, out));
    }

    /** Returns a server-sent event. The connection receives another one whenever the response changes. */
    public static AdminResponse event(String name, Object value) {
        return ok(EventStreams.TYPE, out -> {
            out.append("event: ").append(name).append("\ndata: ");
            Json.write(value, out);
            out.append('\n');
        });
    }

    /** Returns a response that is valid only at this moment, so clients must not cache it. */
    public static AdminResponse uncached(int status, String type, String body) {
        return new AdminResponse(status, type, out -> out.append(body), false, Optional.empty(), Map.of());
    }

    /** Returns an error response in the format of RFC 9457. */
    public static AdminResponse problem(int status, String detail) {
        return problem(status, detail, Map.of());
    }

    public static AdminResponse problem(int status, String detail, Map<String, String> headers) {
        return new AdminResponse(
                status,
                "application/problem+json",
                out -> Json.write(
                        Json.object()
                                .with("title", TITLES.getOrDefault(status, "Error"))
                                .with("status", status)
                                .with("detail", detail),
                        out),
                false,
                Optional.empty(),
                headers);
    }

    /** Returns an error response for a request that may succeed later. */
    static AdminResponse retryLater(int seconds, String detail) {
        return problem(503, detail, Map.of("Retry-After", Integer.toString(seconds)));
    }

    static AdminResponse wrongMethod(List<String> allowed) {
        String methods = String.join(", ", allowed);
        return problem(405, "Use one of these methods: " + methods + ".", Map.of("Allow", methods));
    }
}
