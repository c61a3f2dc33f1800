package dev.topoxy.monitor.report.alert;

import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.support.Wildcard;
import java.util.List;
import java.util.Optional;

/**
 * The settings for alerts: which webhook is told about the problems of which applications, and the address of the web
 * page that the messages link to.
 *
 * @param page builds the links to the web page; empty if the admin port is off
 * @param routes the webhooks. An application belongs to the first route that matches its name.
 */
public record AlertSettings(Optional<PageLinks> page, List<Route> routes) {

    public AlertSettings {
        routes = List.copyOf(routes);
    }

    /**
     * A webhook and its applications.
     *
     * @param applications patterns in which {@code *} stands for any text
     */
    public record Route(List<String> applications, HttpEndpoint endpoint) {

        public Route {
            applications = List.copyOf(applications);
        }

        boolean matches(String application) {
            return applications.stream().anyMatch(pattern -> Wildcard.matches(pattern, application));
        }

        boolean matchesAll() {
            return applications.contains("*");
        }
    }

    Optional<Route> routeOf(String application) {
        return routes.stream().filter(route -> route.matches(application)).findFirst();
    }

    /** Returns whether one of the routes matches all the names that a pattern matches. */
    public static boolean covers(List<Route> routes, String pattern) {
        // Match the pattern as if it were a name. An asterisk in it can then only be matched by an asterisk in the
        // route.
        return routes.stream().anyMatch(route -> route.matches(pattern));
    }

    /** Returns the patterns of a route that no earlier route covers. */
    public List<String> effectivePatterns(Route route) {
        List<Route> earlier = routes.subList(0, routes.indexOf(route));
        return route.applications.stream()
                .filter(pattern -> !covers(earlier, pattern))
                .toList();
    }
}
