package dev.topoxy.app.http;

import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Finds and calls the endpoint for a request to the admin port. Converts every failure to an error response.
 * Thread-safe.
 */
final class Router {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(Router.class), Duration.ofMinutes(1));

    private final Workers workers;
    private final long maxResponseBytes;
    private final long maxRequestBytes;
    private final AdminServer.Failures failures;
    private volatile AccessControl accessControl;
    private volatile List<Route> routes = List.of();
    private volatile boolean expectsRoutes;

    Router(
            AccessControl accessControl,
            Workers workers,
            long maxRequestBytes,
            long maxResponseBytes,
            AdminServer.Failures failures) {
        this.accessControl = accessControl;
        this.workers = workers;
        this.maxRequestBytes = maxRequestBytes;
        this.maxResponseBytes = maxResponseBytes;
        this.failures = failures;
    }

    /** Replaces the routes. Requests in progress still use the previous ones. */
    void serve(List<Route> others) {
        routes = List.copyOf(others);
        expectsRoutes = false;
    }

    void expectRoutes() {
        expectsRoutes = true;
    }

    /** Returns whether the request has no route, but may get one with the next call of {@link #serve}. */
    boolean isTooEarly(AdminRequest request) {
        return expectsRoutes && route(request).isEmpty();
    }

    /** Applies changed settings, and reads the token files again. May block. */
    synchronized void configure(AdminConfig config) {
        accessControl = accessControl.with(config);
    }

    Caller identify(RequestCredentials credentials) {
        return accessControl.identify(credentials);
    }

    /**
     * Returns how large the body of a request may be. Only a caller who may use the route gets more than the small
     * default limit.
     */
    long maxBodyBytes(AdminRequest request) {
        return route(request)
                .filter(route -> rejection(request).isEmpty())
                .map(route -> Math.min(route.maxBodyBytes(), maxRequestBytes))
                .orElse((long) Route.SMALL_BODY_BYTES);
    }

    /** Returns the response to a request whose body is larger than {@link #maxBodyBytes}. */
    AdminResponse refuseBody(AdminRequest request) {
        if (isTooEarly(request)) {
            return AdminResponse.retryLater(1, "Topoxy is starting. Try again.");
        }
        long limit = maxBodyBytes(request);
        String fix = limit == maxRequestBytes ? " Raise -Xmx." : "";
        return rejection(request)
                .orElseGet(() -> AdminResponse.problem(413, "The body may have at most " + limit + " bytes." + fix));
    }

    private Optional<Route> route(AdminRequest request) {
        return routes.stream()
                .filter(route -> route.method().equals(request.method())
                        && route.match(request.path()).isPresent())
                .findFirst();
    }

    private Optional<AdminResponse> rejection(AdminRequest request) {
        Optional<Route> route = route(request);
        // Clients without access must not learn which paths exist.
        return route.isEmpty()
                ? accessControl.rejection(request, AccessControl.Access.DATA)
                : accessControl.rejection(matched(request, route.get()), route.get());
    }

    private static AdminRequest matched(AdminRequest request, Route route) {
        return request.with(route.match(request.path()).orElseThrow());
    }

    /**
     * Handles a request, and passes the response to a callback on the event loop. The callback is not called if the
     * event loop has shut down.
     *
     * @return a future to cancel if the caller has gone. A request that waits for a thread is then dropped, without a
     *     callback. A running request stops early, unless it is a change.
     */
    Future<?> handle(AdminRequest request, Party party, Executor eventLoop, Consumer<WrittenResponse> callback) {
        CompletableFuture<WrittenResponse> response = respond(request, party);
        CompletableFuture<Void> unused = response.thenAcceptAsync(callback, eventLoop);
        return response;
    }

    /** Returns the response. The future never fails. */
    private CompletableFuture<WrittenResponse> respond(AdminRequest request, Party party) {
        Optional<Route> route = route(request);
        return route.isPresent()
                ? respond(route.get(), matched(request, route.get()), party)
                : completed(rejection(request).orElseGet(() -> noRoute(request)));
    }

    private AdminResponse noRoute(AdminRequest request) {
        Set<String> methods = routes.stream()
                .filter(route -> route.match(request.path()).isPresent())
                .map(Route::method)
                .collect(Collectors.toCollection(TreeSet::new));
        return methods.isEmpty()
                ? AdminResponse.problem(404, "There is no such path. See /api/v1/openapi.json for the available paths.")
                : AdminResponse.wrongMethod(allowed(methods));
    }

    private static List<String> allowed(Set<String> methods) {
        List<String> allowed = new ArrayList<>(methods);
        if (methods.contains("GET")) {
            allowed.add("HEAD");
        }
        return allowed;
    }

    private CompletableFuture<WrittenResponse> respond(Route route, AdminRequest request, Party party) {
        Optional<AdminResponse> rejection = accessControl.rejection(request, route);
        if (rejection.isPresent()) {
            return completed(rejection.get());
        }
        try {
            return workers.submit(route.work(), party, isUnwanted -> run(route, request.until(isUnwanted)));
        } catch (RejectedExecutionException e) {
            return completed(AdminResponse.retryLater(1, "Too many concurrent requests. Try again."));
        }
    }

    private static CompletableFuture<WrittenResponse> completed(AdminResponse response) {
        return CompletableFuture.completedFuture(WrittenResponse.of(response));
    }

    private WrittenResponse run(Route route, AdminRequest request) {
        try {
            AdminResponse response = route.endpoint().handle(request).seenBy(request.caller());
            return WrittenResponse.of(response, request.ifNoneMatch(), maxResponseBytes, request::stopIfCancelled);
        } catch (HttpException e) {
            return WrittenResponse.of(e.response());
        } catch (RuntimeException | Error e) {
            return WrittenResponse.of(failures.explain(e).orElseGet(() -> unexpected(route, e)));
        }
    }

    private static AdminResponse unexpected(Route route, Throwable failure) {
        warnings.warn(
                failure.getClass().getName(),
                "The admin server failed to handle a request for /{}",
                String.join("/", route.pattern()),
                failure);
        return AdminResponse.problem(500, "The request failed. See the proxy log.");
    }
}
