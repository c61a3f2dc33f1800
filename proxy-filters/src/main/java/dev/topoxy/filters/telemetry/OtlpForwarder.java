package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HttpSender;
import dev.topoxy.filters.support.NoResponseException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.shaded.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the metrics of clients to an OpenTelemetry collector, on a separate thread. Several pushes form one request.
 * The queue has a limited size. If it is full because the collector is slow or unavailable, new metrics are dropped.
 */
final class OtlpForwarder implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(OtlpForwarder.class);
    private static final int PARTS_OF_SHARE = 4;

    /** Part of the share that stays free for live metrics, as a divisor. */
    private static final int FREE_PARTS_OF_SHARE = 16;

    private static final int FULL_REQUEST_BYTES = 128 * 1024;
    private static final int GZIP_BUFFER_BYTES = 4096;
    private static final long CLOSE_TIMEOUT_MS = 2_000;
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(5);

    /** The status if a collector cannot decode a request. */
    private static final int BAD_REQUEST = 400;

    /** OTLP allows clients to retry a request only after these responses. */
    private static final Set<Integer> RETRIABLE = Set.of(429, 502, 503, 504);

    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/x-protobuf", "Content-Encoding", "gzip");

    /** Queued metrics, and the attributes that identify their client. */
    private record Waiting(Payload payload, Map<String, String> attributes) {

        /** Returns the heap size of the payload, its copy in a request, and the attributes. */
        private long heapBytes() {
            return 2L * payload.bytes().length + 2_000;
        }
    }

    private final String clusterName;
    private final OtlpSettings settings;
    private final Backoff backoff;
    private final HeapShare share;
    private final long capacity;
    private final TelemetryListener listener;
    private final HttpSender http;
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));
    private final Queue<Waiting> queue = new ArrayDeque<>();
    private final Thread thread;
    private long queuedBytes;
    private boolean closed;

    OtlpForwarder(
            String clusterName, OtlpSettings settings, Backoff backoff, HeapShare share, TelemetryListener listener) {
        this.clusterName = clusterName;
        this.settings = settings;
        this.backoff = backoff;
        this.share = share;
        this.capacity = share.capacity() / PARTS_OF_SHARE;
        this.listener = listener;
        this.http = new HttpSender(settings.url(), settings.token(), settings.timeout());
        this.thread = new Thread(this::run, "otlp-" + clusterName);
        this.thread.setDaemon(true);
        this.thread.start();
    }

    /**
     * Queues the metrics of one push. Does not block.
     *
     * @param attributes attributes that identify the client, see {@link ResourceAttributes}
     */
    void submit(Payload payload, Map<String, String> attributes) {
        if (enqueue(new Waiting(payload, attributes))) {
            return;
        }
        listener.forwardingFailed(1);
        // After a change of the settings, clients still use the old connections for a while.
        if (!isClosed()) {
            warnings.warn(
                    "full",
                    "Cluster '{}': dropped client metrics for {}, because the collector is too slow or unavailable.",
                    clusterName,
                    settings.url());
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized boolean enqueue(Waiting push) {
        long bytes = push.heapBytes();
        boolean crowded = share.used() + bytes > share.capacity() - share.capacity() / FREE_PARTS_OF_SHARE;
        if (closed || crowded || queuedBytes + bytes > capacity || !share.tryAcquireQuietly(bytes)) {
            return false;
        }
        queuedBytes += bytes;
        queue.add(push);
        notifyAll();
        return true;
    }

    private void run() {
        try {
            while (awaitPush()) {
                try {
                    sendNext();
                } catch (RuntimeException | StackOverflowError e) {
                    // Hostile metrics must not stop the thread.
                    warnings.warn("failed", "Cluster '{}': cannot forward client metrics", clusterName, e);
                }
            }
        } catch (InterruptedException e) {
            log.debug("Cluster '{}': forwarding to {} was interrupted", clusterName, settings.url());
        } finally {
            clear();
        }
    }

    private synchronized void clear() {
        queue.clear();
        release(queuedBytes);
    }

    /** Returns false if the forwarder is closed and the queue is empty. */
    private synchronized boolean awaitPush() throws InterruptedException {
        while (queue.isEmpty() && !closed) {
            wait();
        }
        return !queue.isEmpty();
    }

    /** Sends as many pushes as fit into one request. Releases their memory afterwards. */
    private void sendNext() throws InterruptedException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        List<Waiting> pushes = new ArrayList<>();
        long bytes = 0;
        try {
            for (Waiting push = poll(); push != null; push = body.size() < FULL_REQUEST_BYTES ? poll() : null) {
                bytes += push.heapBytes();
                if (append(push, body)) {
                    pushes.add(push);
                }
            }
            if (!pushes.isEmpty() && !deliver(body.toByteArray(), pushes.size())) {
                sendSeparately(pushes);
            }
        } finally {
            release(bytes);
        }
    }

    private void sendSeparately(List<Waiting> pushes) throws InterruptedException {
        for (Waiting push : pushes) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            if (append(push, body)) {
                boolean unused = deliver(body.toByteArray(), 1);
            }
        }
    }

    private synchronized @Nullable Waiting poll() {
        return queue.poll();
    }

    private synchronized void release(long bytes) {
        queuedBytes -= bytes;
        share.release(bytes);
    }

    /** Appends a push to a request. Gzip files and protobuf messages may both be concatenated. */
    private boolean append(Waiting push, ByteArrayOutputStream body) {
        ByteArrayOutputStream part = new ByteArrayOutputStream(push.payload().bytes().length + GZIP_BUFFER_BYTES);
        try (InputStream metrics = push.payload().open();
                GZIPOutputStream compressed = new GZIPOutputStream(part, GZIP_BUFFER_BYTES)) {
            CodedOutputStream out = CodedOutputStream.newInstance(compressed, GZIP_BUFFER_BYTES);
            new ResourceAttributes(push.attributes()).copy(metrics, out);
            out.flush();
        } catch (IOException e) {
            listener.forwardingFailed(1);
            log.debug("Cluster '{}': cannot forward malformed client metrics", clusterName, e);
            return false;
        }
        body.writeBytes(part.toByteArray());
        return true;
    }

    /**
     * Sends a request, and retries it while the collector is overloaded or unavailable. Returns false if the collector
     * cannot decode it, and it contains more than one push.
     */
    private boolean deliver(byte[] body, int pushes) throws InterruptedException {
        for (int failures = 0; ; failures++) {
            long delay = backoff.delayMs(failures);
            try {
                HttpSender.Response response = http.post(HEADERS, body);
                if (response.isSuccess()) {
                    listener.forwarded(pushes);
                    return true;
                }
                if (response.status() == BAD_REQUEST && pushes > 1) {
                    return false;
                }
                if (!RETRIABLE.contains(response.status())) {
                    warnings.warn(
                            "status" + response.status(),
                            "Cluster '{}': {} rejected client metrics with HTTP status {}. Dropped them. {}",
                            clusterName,
                            settings.url(),
                            response.status(),
                            response.status() == BAD_REQUEST
                                    ? "The log of the collector may contain the reason."
                                    : "Check telemetry.otlp.url and telemetry.otlp.token.");
                    listener.forwardingFailed(pushes);
                    return true;
                }
                warnings.warn(
                        "status" + response.status(),
                        "Cluster '{}': {} returned HTTP status {} for client metrics. Retrying.",
                        clusterName,
                        settings.url(),
                        response.status());
                // The header may contain 0, for example if a collector rounds a short time.
                long retryAfter = response.retryAfter()
                        .map(OtlpForwarder::retryAfterMillis)
                        .orElse(0L);
                delay = Math.max(delay, retryAfter);
            } catch (NoResponseException e) {
                warnings.warn(
                        "unavailable",
                        "Cluster '{}': cannot send client metrics to {} ({}). Retrying.",
                        clusterName,
                        settings.url(),
                        e.reason());
            }
            if (!pause(delay)) {
                listener.forwardingFailed(pushes);
                return true;
            }
        }
    }

    /** Converts the number of seconds in a {@code Retry-After} header. A date counts as the maximum. */
    private static long retryAfterMillis(String header) {
        try {
            long seconds = Long.parseLong(header.strip());
            return Math.max(0, Math.min(MAX_RETRY_AFTER.toSeconds(), seconds)) * 1_000;
        } catch (NumberFormatException e) {
            return MAX_RETRY_AFTER.toMillis();
        }
    }

    /** Waits for the given time. Returns false if the forwarder was closed. */
    private synchronized boolean pause(long millis) throws InterruptedException {
        long end = System.nanoTime() + millis * 1_000_000;
        for (long left = millis; !closed && left > 0; left = (end - System.nanoTime()) / 1_000_000) {
            wait(left);
        }
        return !closed;
    }

    /** Sends queued metrics, unless the collector is slow or unavailable. Returns within a few seconds. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            thread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
