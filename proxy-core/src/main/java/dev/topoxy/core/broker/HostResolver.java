package dev.topoxy.core.broker;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Resolves the host names of one cluster's brokers on background threads, because the system resolver may block for a
 * minute. Callers that wait for the same name share one lookup. A slow name therefore occupies one thread and does not
 * delay other names. Thread-safe.
 */
public final class HostResolver implements AutoCloseable {

    /**
     * Maximum number of concurrent lookups. If this many lookups hang, the system resolver is slow for all names, and
     * more threads would not help.
     */
    private static final int MAX_THREADS = 64;

    private static final Duration KEEP_IDLE_THREADS = Duration.ofSeconds(10);

    private final Lookup lookup;
    private final Duration timeout;
    private final ExecutorService threads;

    /** Pending results for each name that is being looked up. Guarded by this map. */
    private final Map<String, Set<CompletableFuture<List<InetAddress>>>> waiting = new HashMap<>();

    /** Returns all addresses of a host. May block. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /**
     * @param clusterName name of the cluster, used in thread names
     * @param timeout maximum time that a caller waits for a name
     */
    public HostResolver(String clusterName, Duration timeout) {
        this(clusterName, timeout, InetAddress::getAllByName);
    }

    HostResolver(String clusterName, Duration timeout, Lookup lookup) {
        this.lookup = lookup;
        this.timeout = timeout;
        threads = new ThreadPoolExecutor(
                0,
                MAX_THREADS,
                KEEP_IDLE_THREADS.toMillis(),
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                new DefaultThreadFactory("resolve-" + clusterName, true));
    }

    /**
     * Returns the addresses of a host in the order in which they should be tried. The future may complete on any
     * thread. It fails with a {@link TimeoutException} or an {@link UpstreamException}. Cancel the future when you no
     * longer need it. The resolver then drops its reference to the future, even if the lookup is still running.
     */
    public CompletableFuture<List<InetAddress>> resolve(String host) {
        CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
        boolean first;
        synchronized (waiting) {
            first = !waiting.containsKey(host);
            waiting.computeIfAbsent(host, name -> new HashSet<>()).add(result);
        }
        var unused = result.whenComplete((addresses, failure) -> forget(host, result));
        if (first) {
            start(host);
        }
        return result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity, as intended.
    private void forget(String host, CompletableFuture<List<InetAddress>> done) {
        synchronized (waiting) {
            Set<CompletableFuture<List<InetAddress>>> others = waiting.get(host);
            if (others != null) {
                others.remove(done);
            }
        }
    }

    private void start(String host) {
        try {
            threads.execute(() -> {
                try {
                    List<InetAddress> addresses = List.of(lookup.addressesOf(host));
                    finish(host).forEach(each -> each.complete(addresses));
                } catch (UnknownHostException e) {
                    fail(host, "unknown host", e);
                } catch (RuntimeException | Error e) {
                    fail(host, "its name could not be looked up: " + e, e);
                }
            });
        } catch (RejectedExecutionException e) {
            fail(host, "its name was not looked up, since " + MAX_THREADS + " other names are still being resolved", e);
        } catch (Error e) {
            // No thread could be created. Later requests for the name must not wait for this lookup.
            fail(host, "its name could not be looked up: " + e, e);
        }
    }

    private void fail(String host, String reason, Throwable cause) {
        UpstreamException failure = new UpstreamException(reason, cause);
        finish(host).forEach(each -> each.completeExceptionally(failure));
    }

    /** Ends a lookup and returns its pending results. The next request for the name starts a new lookup. */
    private List<CompletableFuture<List<InetAddress>>> finish(String host) {
        synchronized (waiting) {
            return List.copyOf(Objects.requireNonNullElse(waiting.remove(host), Set.of()));
        }
    }

    /** Returns immediately, without waiting for lookups in progress. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
