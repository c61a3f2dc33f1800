package dev.topoxy.filters.support;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.RateLimitedLog;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Posts queued items to one HTTP server, on a separate thread. It backs off while the server is unavailable or
 * overloaded. The queue is bounded, so a slow server loses items but never delays clients. Thread-safe.
 *
 * @param <T> the items; plain data
 */
public final class HttpWorker<T> implements AutoCloseable {

    /** Backoff for retries: one second after the first failure, and up to a minute. */
    public static final Backoff RETRY_BACKOFF = Backoff.of(1_000, 60_000, 0.2);

    private static final Logger log = LoggerFactory.getLogger(HttpWorker.class);
    private static final long CLOSE_TIMEOUT_MS = 2_000;
    private static final long MAX_RETRY_AFTER_SECONDS = 300;

    /**
     * The server and its protocol.
     *
     * @param content what the items are, for logs
     * @param token the bearer token for each request; never logged
     * @param timeout the time limit for a complete exchange
     * @param retriable tests whether a request may be sent again after a response with this status
     */
    public record Target(
            String clusterName,
            String content,
            URI url,
            Optional<String> token,
            Duration timeout,
            Map<String, String> headers,
            IntPredicate retriable) {

        @Override
        public String toString() {
            return url.toString();
        }
    }

    /** Turns items into requests, on the thread of the worker. */
    @FunctionalInterface
    public interface Sender<T> {
        /** Sends an item with {@link HttpWorker#post}. May add further items from {@link HttpWorker#poll}. */
        void send(T item) throws InterruptedException;
    }

    private record Queued<T>(T item, long bytes) {}

    private final Target target;
    private final Backoff backoff;
    private final HeapShare share;
    private final HttpClient client;
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));
    private final Map<Object, Queued<T>> queue = new LinkedHashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Thread thread;

    /** The number of failed attempts in a row. Only the thread of the worker uses it. */
    private int failures;

    /**
     * Creates a worker without a thread or a connection.
     *
     * @param share the heap for the queue
     */
    public HttpWorker(Target target, Backoff backoff, HeapShare share) {
        this.target = target;
        this.backoff = backoff;
        this.share = share;
        // The client does not follow redirects, because they could send the token to another server.
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(target.timeout)
                .build();
    }

    public void start(String threadName, Sender<T> sender) {
        Thread started = new Thread(() -> run(sender), threadName);
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    /**
     * Adds an item at the end of the queue, and removes an older one with the same key. Does not block.
     *
     * @return false if the share is full or the worker is closed
     */
    public synchronized boolean offer(Object key, T item) {
        remove(key);
        long bytes = HeapSize.of(Map.entry(key, item));
        if (isClosed() || !share.tryAcquire(bytes)) {
            return false;
        }
        queue.put(key, new Queued<>(item, bytes));
        notifyAll();
        return true;
    }

    /** Removes the oldest item from the queue. Does not block. */
    public synchronized Optional<T> poll() {
        return queue.keySet().stream().findFirst().flatMap(this::remove);
    }

    private Optional<T> remove(Object key) {
        Optional<Queued<T>> removed = Optional.ofNullable(queue.remove(key));
        removed.ifPresent(queued -> share.release(queued.bytes));
        return removed.map(Queued::item);
    }

    public synchronized boolean contains(Object key) {
        return queue.containsKey(key);
    }

    public synchronized int size() {
        return queue.size();
    }

    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void run(Sender<T> sender) {
        try {
            for (Optional<T> next = take(); next.isPresent(); next = take()) {
                try {
                    sender.send(next.get());
                } catch (RuntimeException | StackOverflowError e) {
                    // Hostile content must not stop the thread.
                    warnings.warn("failed", "Cluster '{}': cannot send {}", target.clusterName, target.content, e);
                }
            }
        } catch (InterruptedException e) {
            log.debug("Cluster '{}': sending to {} was interrupted", target.clusterName, target.url);
        }
    }

    /** Waits for the next item. Returns empty if the worker is closed and the queue is empty. */
    private synchronized Optional<T> take() throws InterruptedException {
        while (queue.isEmpty() && !isClosed()) {
            wait();
        }
        return poll();
    }

    /**
     * Sends one request. Only a {@link Sender} may call this method.
     *
     * @return the status of the response, or empty if the request should be sent again and the backoff has passed
     * @throws InterruptedException if the worker was closed before the request succeeded
     */
    public OptionalInt post(byte[] body) throws InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(target.url).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        target.headers.forEach(request::header);
        target.token.ifPresent(token -> request.header("Authorization", "Bearer " + token));
        CompletableFuture<HttpResponse<Void>> pending =
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding());
        long delayMs = backoff.delayMs(failures++);
        try {
            HttpResponse<Void> response = pending.get(target.timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (!target.retriable.test(response.statusCode())) {
                failures = 0;
                return OptionalInt.of(response.statusCode());
            }
            warnings.warn(
                    "status",
                    "Cluster '{}': {} returned HTTP status {} for {}. Retrying.",
                    target.clusterName,
                    target.url,
                    response.statusCode(),
                    target.content);
            // The header may contain 0, for example if a server rounds a short time.
            delayMs = Math.max(
                    delayMs,
                    response.headers()
                            .firstValue("Retry-After")
                            .map(HttpWorker::retryAfterMs)
                            .orElse(0L));
        } catch (ExecutionException | TimeoutException e) {
            String reason =
                    Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
            warnings.warn(
                    "unavailable",
                    "Cluster '{}': cannot send {} to {} ({}). Retrying.",
                    target.clusterName,
                    target.content,
                    target.url,
                    reason);
        } finally {
            pending.cancel(true);
        }
        if (closed.await(delayMs, TimeUnit.MILLISECONDS)) {
            throw new InterruptedException("closed");
        }
        return OptionalInt.empty();
    }

    /** Converts the number of seconds in a {@code Retry-After} header. A date counts as the maximum. */
    private static long retryAfterMs(String header) {
        try {
            return Math.max(0, Math.min(MAX_RETRY_AFTER_SECONDS, Long.parseLong(header.strip()))) * 1_000;
        } catch (NumberFormatException e) {
            return MAX_RETRY_AFTER_SECONDS * 1_000;
        }
    }

    /** Sends the queued items, unless the server is slow or unavailable. Returns within a few seconds. */
    @Override
    public void close() {
        synchronized (this) {
            closed.countDown();
            notifyAll();
        }
        Thread started = thread;
        if (started != null) {
            try {
                started.join(CLOSE_TIMEOUT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            started.interrupt();
        }
        int left = 0;
        while (poll().isPresent()) {
            left++;
        }
        if (left > 0) {
            log.warn(
                    "Cluster '{}': stopped before all {} were sent ({} left)",
                    target.clusterName,
                    target.content,
                    left);
        }
    }
}
