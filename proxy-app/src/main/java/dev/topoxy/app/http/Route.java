package dev.topoxy.app.http;

import dev.topoxy.app.http.AccessControl.Access;
import dev.topoxy.app.http.Workers.Work;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An endpoint for requests with a certain method and path.
 *
 * @param pattern segments of the path; a segment in braces matches any text
 * @param work type of work, which selects the threads
 */
public record Route(String method, List<String> pattern, Access access, Work work, Endpoint endpoint) {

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
            case PAGE, DATA -> Work.DATA;
        };
        return new Route("GET", parts(path), access, work, endpoint);
    }

    /** Returns a route whose requests need much memory or time. They are handled one at a time. */
    public static Route heavy(String path, Endpoint endpoint) {
        return new Route("GET", parts(path), Access.DATA, Work.HEAVY, endpoint);
    }

    public static Route put(String path, Endpoint endpoint) {
        return new Route("PUT", parts(path), Access.DATA, Work.DATA, endpoint);
    }

    private static List<String> parts(String path) {
        return path.equals("/") ? List.of() : List.of(path.substring(1).split("/", -1));
    }

    /** Returns the path segments by the names in braces that they match, or empty if the path does not match. */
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
