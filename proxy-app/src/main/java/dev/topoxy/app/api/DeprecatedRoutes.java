package dev.topoxy.app.api;

import dev.topoxy.app.http.Route;
import java.util.List;

/**
 * Keeps the deprecated API paths {@code outline.*} working, as aliases of {@code partial-topology.*}. A partial
 * topology has the topics of an application, but not its processors.
 */
final class DeprecatedRoutes {

    private DeprecatedRoutes() {}

    /** Returns the routes for partial topologies under their former paths. */
    static List<Route> of(List<Route> routes) {
        return routes.stream()
                .filter(route -> route.pattern().stream().anyMatch(part -> part.startsWith("partial-topology.")))
                .map(DeprecatedRoutes::renamed)
                .toList();
    }

    private static Route renamed(Route route) {
        List<String> pattern = route.pattern().stream()
                .map(part -> part.replace("partial-topology.", "outline."))
                .toList();
        return route.at(pattern);
    }
}
