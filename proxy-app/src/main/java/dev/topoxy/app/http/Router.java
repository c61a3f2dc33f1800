package dev.topoxy.app.http;

import dev.topoxy.app.drawing.TooLargeToDrawException;
import dev.topoxy.core.limit.HeapReservation;
import dev.topoxy.core.limit.HeapShareFullException;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.application.NotAvailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Finds and calls the endpoint for a request. Converts every failure to an error response. */
public final class Router {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(Router.class), Duration.ofMinutes(1));

    /** Part of the heap share that is reserved for metrics requests, as a divisor. */
    private static final int METRICS_PART = 8;

    private final List<Route> permanent;
    private volatile List<Route> routes;
    private final AccessControl accessControl;
    private final Workers workers;
    private final Runnable onLowMemory;

    /**
     * Creates a router.
     *
     * @param permanent routes that are always available
     * @param workers threads for endpoints that may block
     * @param onLowMemory called after a request was rejected because memory is low
     */
    Router(List<Route> permanent, AccessControl accessControl, Workers workers, Runnable onLowMemory) {
        this.permanent = List.copyOf(permanent);
        this.routes = this.permanent;
        this.accessControl = accessControl;
        this.workers = workers;
        this.onLowMemory = onLowMemory;
    }

    /** Replaces all routes except the permanent ones. Requests in progress still use the previous ones. */
    void serve(List<Route> others) {
        routes = Stream.concat(permanent.stream(), others.stream()).toList();
    }

    /** Returns whether the request contains the token of the server. */
    boolean isAuthenticated(AdminRequest request) {
        return accessControl.isAuthenticated(request);
    }

    /**
     * Handles a request and passes the response to a callback on the event loop. The callback must release the memory
     * of the request, which includes that of the response. If the event loop has stopped in the meantime, this method
     * releases it instead.
     */
    void handle(AdminRequest request, Executor eventLoop, Consumer<WrittenResponse> callback) {
        respond(request).thenAcceptAsync(callback, eventLoop).whenComplete((done, failure) -> {
            if (failure != null) {
                request.memory().close();
            }
        });
    }

    /** Returns the response. The future never fails. */
    private CompletableFuture<WrittenResponse> respond(AdminRequest request) {
        Set<String> methods = new TreeSet<>();
        for (Route route : routes) {
            Optional<List<String>> arguments = route.match(request.path());
            if (arguments.isPresent()) {
                methods.add(route.method());
                if (route.method().equals(request.method())) {
                    return respond(route, request, arguments.get());
                }
            }
        }
        // Clients without access must not learn which paths exist.
        AdminResponse response = accessControl
                .rejection(request, AccessControl.Access.PAGE)
                .orElseGet(() -> methods.isEmpty()
                        ? AdminResponse.problem(
                                404, "There is no such path. See /api/v1/openapi.json for the available paths.")
                        : AdminResponse.wrongMethod(allowed(methods)));
        return CompletableFuture.completedFuture(WrittenResponse.of(response));
    }

    private static List<String> allowed(Set<String> methods) {
        List<String> allowed = new ArrayList<>(methods);
        if (methods.contains("GET")) {
            allowed.add("HEAD");
        }
        return allowed;
    }

    private CompletableFuture<WrittenResponse> respond(Route route, AdminRequest request, List<String> arguments) {
        Optional<AdminResponse> rejection = accessControl.rejection(request, route.access());
        if (rejection.isPresent()) {
            return CompletableFuture.completedFuture(WrittenResponse.of(rejection.get()));
        }
        if (route.work().isEmpty()) {
            return CompletableFuture.completedFuture(run(route, request, arguments));
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> run(route, request, arguments),
                    workers.of(route.work().get()));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(
                    WrittenResponse.of(AdminResponse.retryLater(1, "Too many concurrent requests. Try again.")));
        }
    }

    private WrittenResponse run(Route route, AdminRequest request, List<String> arguments) {
        HeapReservation memory = request.memory();
        if (route.access() == AccessControl.Access.DATA) {
            memory.setHeadroom(METRICS_PART);
        }
        LongConsumer bodyMemory = route.access() == AccessControl.Access.HEALTH ? bytes -> {} : memory::acquire;
        try {
            AdminResponse response = route.endpoint().handle(request, arguments);
            long before = memory.bytes();
            WrittenResponse written = WrittenResponse.of(response, request.ifNoneMatch(), bodyMemory);
            memory.shrinkTo(memory.bytes() - before);
            return written;
        } catch (BadRequestException e) {
            return failed(memory, AdminResponse.problem(400, String.valueOf(e.getMessage())));
        } catch (NotFoundException e) {
            return failed(memory, AdminResponse.problem(404, String.valueOf(e.getMessage())));
        } catch (NotAvailableException e) {
            String detail = String.valueOf(e.getMessage());
            return failed(
                    memory, e.isTemporary() ? AdminResponse.retryLater(5, detail) : AdminResponse.problem(503, detail));
        } catch (TooLargeToDrawException e) {
            return failed(memory, AdminResponse.problem(503, String.valueOf(e.getMessage())));
        } catch (HeapShareFullException e) {
            onLowMemory.run();
            return failed(memory, tooLarge(e));
        } catch (RuntimeException | Error e) {
            warnings.warn(
                    e.getClass().getName(),
                    "The admin server failed to handle a request for /{}",
                    String.join("/", route.pattern()),
                    e);
            return failed(memory, AdminResponse.problem(500, "The request failed. See the proxy log."));
        }
    }

    private static WrittenResponse failed(HeapReservation memory, AdminResponse response) {
        memory.close();
        return WrittenResponse.of(response);
    }

    private static AdminResponse tooLarge(HeapShareFullException e) {
        return e.isPermanent() ? AdminResponse.problem(503, detail(e)) : AdminResponse.retryLater(2, detail(e));
    }

    /** Explains to a user why there is too little memory. */
    public static String detail(HeapShareFullException e) {
        return e.isPermanent()
                ? "The request needs more memory than the admin port may use (" + e.capacity()
                        + " bytes, a share of the heap). Raise -Xmx."
                : "Other requests are using the admin port's memory. Try again in a moment, or raise -Xmx.";
    }
}
