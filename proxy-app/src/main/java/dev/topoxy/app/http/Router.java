package dev.topoxy.app.http;

import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Finds and calls the endpoint for a request. Converts every failure to an error response. Thread-safe. */
final class Router {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(Router.class), Duration.ofMinutes(1));

    private final AccessControl accessControl;
    private final Workers workers;
    private final long maxResponseBytes;
    private final AdminServer.Failures failures;
    private volatile List<Route> routes = List.of();

    Router(AccessControl accessControl, Workers workers, long maxResponseBytes, AdminServer.Failures failures) {
        this.accessControl = accessControl;
        this.workers = workers;
        this.maxResponseBytes = maxResponseBytes;
        this.failures = failures;
    }

    /** Replaces the routes. Requests in progress still use the previous ones. */
    void serve(List<Route> others) {
        routes = List.copyOf(others);
    }

    /** Returns whether the request contains the token of the server. */
    boolean isAuthenticated(AdminRequest request) {
        return accessControl.isAuthenticated(request);
    }

    /** Handles a request, and passes the response to a callback on the event loop, unless that has stopped. */
    void handle(AdminRequest request, Executor eventLoop, Consumer<WrittenResponse> callback) {
        CompletableFuture<Void> unused = respond(request).thenAcceptAsync(callback, eventLoop);
    }

    /** Returns the response. The future never fails. */
    private CompletableFuture<WrittenResponse> respond(AdminRequest request) {
        Set<String> methods = new TreeSet<>();
        for (Route route : routes) {
            Optional<Map<String, String>> arguments = route.match(request.path());
            if (arguments.isPresent()) {
                methods.add(route.method());
                if (route.method().equals(request.method())) {
                    return respond(route, request.with(arguments.get()));
                }
            }
        }
        // Clients without access must not learn which paths exist.
        return completed(accessControl
                .rejection(request, AccessControl.Access.DATA)
                .orElseGet(() -> methods.isEmpty()
                        ? AdminResponse.problem(
                                404, "There is no such path. See /api/v1/openapi.json for the available paths.")
                        : AdminResponse.wrongMethod(allowed(methods))));
    }

    private static List<String> allowed(Set<String> methods) {
        List<String> allowed = new ArrayList<>(methods);
        if (methods.contains("GET")) {
            allowed.add("HEAD");
        }
        return allowed;
    }

    private CompletableFuture<WrittenResponse> respond(Route route, AdminRequest request) {
        Optional<AdminResponse> rejection = accessControl.rejection(request, route.access());
        if (rejection.isPresent()) {
            return completed(rejection.get());
        }
        try {
            return CompletableFuture.supplyAsync(() -> run(route, request), workers.of(route.work()));
        } catch (RejectedExecutionException e) {
            return completed(AdminResponse.retryLater(1, "Too many concurrent requests. Try again."));
        }
    }

    private static CompletableFuture<WrittenResponse> completed(AdminResponse response) {
        return CompletableFuture.completedFuture(WrittenResponse.of(response));
    }

    private WrittenResponse run(Route route, AdminRequest request) {
        try {
            return WrittenResponse.of(route.endpoint().handle(request), request.ifNoneMatch(), maxResponseBytes);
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
