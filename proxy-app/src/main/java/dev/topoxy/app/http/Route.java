package dev.topoxy.app.http;

import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.AccessControl.Access;
import dev.topoxy.app.http.Workers.Work;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maps an HTTP method and a path of the admin port to an endpoint, with the role that callers need.
 *
 * @param pattern segments of the path; a segment in braces matches any text
 * @param role the role that the caller needs. A role above {@link Role#VIEW} must cover the {@code {application}} or
 *     {@code {group}} in the path, or all applications if the path names none.
 * @param maxBodyBytes size of the largest body
 * @param work the type of work, which selects the thread pool
 */
public record Route(
        String method, List<String> pattern, Access access, Role role, int maxBodyBytes, Work work, Endpoint endpoint) {

    /** The largest body that the server reads from any caller, even from one without a login. */
    static final int SMALL_BODY_BYTES = 16 * 1024;

    /** Handles requests. Throws {@link HttpException} to return an error. */
    @FunctionalInterface
    public interface Endpoint {
        AdminResponse handle(AdminRequest request);
    }

    /** Returns a route that reads data. */
    public static Route get(String path, Endpoint endpoint) {
        return get(path, Access.DATA, endpoint);
    }

    /** Returns a route for GET requests. Health checks run on the event loop, so they must not block. */
    public static Route get(String path, Access access, Endpoint endpoint) {
        Work work = switch (access) {
            case HEALTH -> Work.IMMEDIATE;
            case METRICS -> Work.METRICS;
            case PAGE -> Work.FILES;
            case DATA -> Work.DATA;
        };
        return new Route("GET", parts(path), access, Role.VIEW, SMALL_BODY_BYTES, work, endpoint);
    }

    /** Returns a route whose requests need much memory or time. They are handled one at a time. */
    public static Route heavy(String path, Endpoint endpoint) {
        return new Route("GET", parts(path), Access.DATA, Role.VIEW, SMALL_BODY_BYTES, Work.HEAVY, endpoint);
    }

    /** Returns a route whose requests query the brokers. They are handled one at a time, and delay no other route. */
    public static Route querying(String path, Endpoint endpoint) {
        return new Route("GET", parts(path), Access.DATA, Role.VIEW, SMALL_BODY_BYTES, Work.QUERIES, endpoint);
    }

    /** Returns a route that changes something. Its requests are logged with their caller. */
    public static Route put(String path, Role role, Endpoint endpoint) {
        return new Route("PUT", parts(path), Access.DATA, role, SMALL_BODY_BYTES, Work.DATA, endpoint);
    }

    /** Like {@link #put}, for the method POST. */
    public static Route post(String path, Role role, Endpoint endpoint) {
        return new Route("POST", parts(path), Access.DATA, role, SMALL_BODY_BYTES, Work.DATA, endpoint);
    }

    /** Like {@link #put}, for the method DELETE. */
    public static Route delete(String path, Role role, Endpoint endpoint) {
        return new Route("DELETE", parts(path), Access.DATA, role, SMALL_BODY_BYTES, Work.DATA, endpoint);
    }

    /** Returns a copy of this route that requires a different role. */
    public Route requiring(Role other) {
        return new Route(method, pattern, access, other, maxBodyBytes, work, endpoint);
    }

    /**
     * Returns a copy of this route that accepts a large body, as far as the admin port's heap budget allows. A large
     * body is only read from callers who have the route's role. The route's requests are handled one at a time.
     */
    public Route accepting(int bodyBytes) {
        return new Route(method, pattern, access, role, bodyBytes, Work.HEAVY, endpoint);
    }

    private static List<String> parts(String path) {
        return path.equals("/") ? List.of() : List.of(path.substring(1).split("/", -1));
    }

    /** Matches a path. Returns the values of the path variables by name, or empty if the path does not match. */
    Optional<Map<String, String>> match(List<String> path) {
        if (path.size() != pattern.size()) {
            return Optional.empty();
        }
        Map<String, String> arguments = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            String expected = pattern.get(i);
            if (expected.startsWith("{")) {
                arguments.put(expected.substring(1, expected.length() - 1), path.get(i));
            } else if (!expected.equals(path.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(arguments);
    }
}
