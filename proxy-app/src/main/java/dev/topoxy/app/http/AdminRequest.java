package dev.topoxy.app.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A parsed HTTP request to the admin port, as an endpoint receives it.
 *
 * @param method the HTTP method; HEAD is replaced by GET
 * @param path decoded segments of the path, which may contain any characters, including slashes
 * @param crossOrigin whether a browser sent the request for a page of another origin
 * @param body content, up to the limit of the route
 * @param arguments the values of the route's path variables, such as {@code {group}}, by name
 * @param isUnwanted whether the caller has closed the connection; present while the endpoint runs
 */
public record AdminRequest(
        String method,
        List<String> path,
        Map<String, List<String>> query,
        Optional<String> host,
        Caller caller,
        Optional<String> ifNoneMatch,
        boolean crossOrigin,
        String body,
        Map<String, String> arguments,
        Optional<BooleanSupplier> isUnwanted) {

    /** Parses the head of a request. Returns empty if the path or query is not encoded correctly. */
    static Optional<AdminRequest> of(HttpRequest http, Caller caller) {
        String method = http.method().name();
        try {
            QueryStringDecoder uri = new QueryStringDecoder(http.uri(), StandardCharsets.UTF_8, true, 64);
            return Optional.of(new AdminRequest(
                    method.equals("HEAD") ? "GET" : method,
                    parts(uri.rawPath()),
                    uri.parameters(),
                    Optional.ofNullable(http.headers().get(HttpHeaderNames.HOST)),
                    caller,
                    Optional.ofNullable(http.headers().get(HttpHeaderNames.IF_NONE_MATCH)),
                    isCrossOrigin(http.headers()),
                    "",
                    Map.of(),
                    Optional.empty()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    AdminRequest withBody(String content) {
        return new AdminRequest(
                method, path, query, host, caller, ifNoneMatch, crossOrigin, content, arguments, isUnwanted);
    }

    AdminRequest with(Map<String, String> matched) {
        return new AdminRequest(method, path, query, host, caller, ifNoneMatch, crossOrigin, body, matched, isUnwanted);
    }

    AdminRequest until(BooleanSupplier hasCallerGone) {
        return new AdminRequest(
                method,
                path,
                query,
                host,
                caller,
                ifNoneMatch,
                crossOrigin,
                body,
                arguments,
                Optional.of(hasCallerGone));
    }

    /** Throws if nobody waits for the response. Never throws for a change, which must not be left half done. */
    public void stopIfCancelled() {
        if (!isChange() && isUnwanted.filter(BooleanSupplier::getAsBoolean).isPresent()) {
            throw new HttpException(503, "The caller has closed the connection.");
        }
    }

    /**
     * Returns this request without its If-None-Match header and its caller's name. Equal requests of callers with the
     * same roles can then share one response.
     */
    AdminRequest repeatable() {
        Caller nameless = new Caller("", caller.login(), caller.grants());
        return new AdminRequest(
                method, path, query, host, nameless, Optional.empty(), crossOrigin, body, arguments, Optional.empty());
    }

    boolean isChange() {
        return !method.equals("GET");
    }

    /** Returns the application that the path names, if it names one. */
    Optional<String> application() {
        return Optional.ofNullable(arguments.getOrDefault("application", arguments.get("group")));
    }

    /** Returns the value of the path variable that is written as {@code {name}} in the route's pattern. */
    public String argument(String name) {
        return Objects.requireNonNull(arguments.get(name), name);
    }

    private static List<String> parts(String rawPath) {
        String path = rawPath.startsWith("/") ? rawPath.substring(1) : rawPath;
        if (path.isEmpty()) {
            return List.of();
        }
        return Arrays.stream(path.split("/", -1))
                // URLDecoder decodes a plus sign as a space, which is correct only in a query.
                .map(part -> URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8))
                .toList();
    }

    /**
     * Returns whether a browser sent the request for a page of another origin. A different port on this host is a
     * different origin.
     *
     * <p>Neither of the two relevant headers is enough alone. Browsers send Sec-Fetch-Site only to loopback addresses
     * and over TLS. They send Origin with every request that may change something, but Origin must be compared with the
     * Host header, which a reverse proxy may have replaced.
     */
    private static boolean isCrossOrigin(HttpHeaders headers) {
        String site = headers.get("Sec-Fetch-Site", "none");
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        String host = headers.get(HttpHeaderNames.HOST, "");
        boolean ownOrigin = origin == null
                || origin.equalsIgnoreCase("http://" + host)
                || origin.equalsIgnoreCase("https://" + host);
        return !site.equals("same-origin") && !(ownOrigin && site.equals("none"));
    }

    /** Returns a query parameter, or empty if it is absent or has no value. */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(query.get(name)).map(values -> values.get(0)).filter(value -> !value.isEmpty());
    }

    /** Returns a numeric query parameter. */
    public int number(String name, int defaultValue, int min, int max) {
        Optional<String> text = parameter(name);
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            int value = Integer.parseInt(text.get());
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw HttpException.badRequest(name + " must be a number from " + min + " to " + max + ".");
    }
}
