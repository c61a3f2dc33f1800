package dev.topoxy.app.http;

import dev.topoxy.app.http.Workers.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An endpoint for requests with a certain method and path.
 *
 * @param pattern segments of the path; a segment in braces matches any text
 * @param work type of work, which selects the threads; empty if the endpoint returns immediately and runs on the event
 *     loop
 */
public record Route(
        String method, List<String> pattern, AccessControl.Access access, Optional<Work> work, Endpoint endpoint) {

    /** Handles requests. */
    @FunctionalInterface
    public interface Endpoint {

        /**
         * Returns the response to a request.
         *
         * @param arguments path segments that match the segments in braces
         */
        AdminResponse handle(AdminRequest request, List<String> arguments);
    }

    public static Route quick(String path, AccessControl.Access access, Endpoint endpoint) {
        return new Route("GET", parts(path), access, Optional.empty(), endpoint);
    }

    public static Route get(String path, AccessControl.Access access, Endpoint endpoint) {
        Work work = access == AccessControl.Access.METRICS ? Work.METRICS : Work.DATA;
        return new Route("GET", parts(path), access, Optional.of(work), endpoint);
    }

    public static Route heavy(String path, Endpoint endpoint) {
        return new Route("GET", parts(path), AccessControl.Access.DATA, Optional.of(Work.HEAVY), endpoint);
    }

    public static Route put(String path, AccessControl.Access access, Endpoint endpoint) {
        return new Route("PUT", parts(path), access, Optional.of(Work.DATA), endpoint);
    }

    private static List<String> parts(String path) {
        return path.equals("/") ? List.of() : List.of(path.substring(1).split("/", -1));
    }

    /** Returns the path segments that match the segments in braces, or empty if the path does not match. */
    Optional<List<String>> match(List<String> path) {
        if (path.size() != pattern.size()) {
            return Optional.empty();
        }
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i < path.size(); i++) {
            if (pattern.get(i).startsWith("{")) {
                arguments.add(path.get(i));
            } else if (!pattern.get(i).equals(path.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(arguments);
    }
}
