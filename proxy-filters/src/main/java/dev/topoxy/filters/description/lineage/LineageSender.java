package dev.topoxy.filters.description.lineage;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.DamagedDocumentException;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HttpSender;
import dev.topoxy.filters.support.NoResponseException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends job events to a data catalog, one at a time on a separate thread. If the catalog is unavailable or responds
 * with 5xx or 429, the event is retried with exponential backoff. Other errors are not retried. {@link #send} never
 * blocks and is thread-safe.
 */
final class LineageSender implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LineageSender.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    private static final long CLOSE_TIMEOUT_MS = 2_000;

    private final OpenLineageSettings settings;
    private final Backoff backoff;
    private final String clusterName;
    private final JobEventWriter events;
    private final LineageQueue queue;
    private final RateLimitedLog warnings = new RateLimitedLog(log, LOG_INTERVAL);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final HttpSender http;
    private final Thread thread;

    LineageSender(String clusterName, OpenLineageSettings settings, Backoff backoff, HeapShare share) {
        this.settings = settings;
        this.backoff = backoff;
        this.clusterName = clusterName;
        events = new JobEventWriter(settings.namespace(), settings.datasetNamespace());
        queue = new LineageQueue(settings.queue(), share);
        http = new HttpSender(settings.url(), settings.token(), settings.timeout());
        thread = new Thread(this::run, "openlineage-" + clusterName);
        thread.setDaemon(true);
        thread.start();
    }

    /** Queues a description. */
    void send(StoredDescription description) {
        queue.put(description).ifPresent(this::onDropped);
    }

    long sent() {
        return sent.get();
    }

    long dropped() {
        return dropped.get();
    }

    long rejected() {
        return rejected.get();
    }

    private void run() {
        int failures = 0;
        try {
            Optional<StoredDescription> next = queue.take();
            while (next.isPresent()) {
                if (trySend(next.get())) {
                    failures = 0;
                } else {
                    queue.putBack(next.get()).ifPresent(this::onDropped);
                    if (!queue.pause(backoff.delayMs(failures++))) {
                        return;
                    }
                }
                next = queue.take();
            }
        } catch (InterruptedException e) {
            log.debug("Cluster '{}': sending lineage to {} was interrupted", clusterName, settings.url());
        }
    }

    /** Returns false if the event must be retried. */
    private boolean trySend(StoredDescription description) throws InterruptedException {
        try {
            HttpSender.Response response = http.post(
                    Map.of("Content-Type", "application/json"),
                    events.write(description).getBytes(StandardCharsets.UTF_8));
            if (response.isSuccess()) {
                sent.incrementAndGet();
                return true;
            }
            int status = response.status();
            if (status / 100 == 5 || status == 429) {
                warnings.warn(
                        "retry",
                        "Cluster '{}': {} returned HTTP status {}. Lineage events are retried.",
                        clusterName,
                        settings.url(),
                        status);
                return false;
            }
            rejected.incrementAndGet();
            warnings.warn(
                    "rejected" + status,
                    "Cluster '{}': {} rejected a lineage event with HTTP status {}. The event is not retried. Check"
                            + " openlineage.url and openlineage.token.",
                    clusterName,
                    settings.url(),
                    status);
            return true;
        } catch (NoResponseException e) {
            warnings.warn(
                    "retry",
                    "Cluster '{}': cannot connect to {} ({}). Lineage events are retried.",
                    clusterName,
                    settings.url(),
                    e.reason());
            return false;
        } catch (DamagedDocumentException | RuntimeException e) {
            // An event that cannot be written must not stop the thread.
            rejected.incrementAndGet();
            warnings.warn("invalid", "Cluster '{}': cannot send a lineage event", clusterName, e);
            return true;
        }
    }

    private void onDropped(StoredDescription description) {
        long count = dropped.incrementAndGet();
        warnings.warn(
                "dropped",
                "Cluster '{}': dropped the lineage event of a group, because the queue or the heap share is full ({}"
                        + " dropped in total). Raise openlineage.queue, which is {}, or -Xmx.",
                clusterName,
                count,
                settings.queue());
        log.debug(
                "Cluster '{}': dropped the lineage event of topology {}",
                clusterName,
                description.version().id());
    }

    /** Sends queued events, unless the server is unavailable or slow. Returns within a few seconds in any case. */
    @Override
    public void close() {
        queue.close();
        try {
            thread.join(CLOSE_TIMEOUT_MS);
            thread.interrupt();
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
        int left = queue.clear();
        if (left > 0) {
            log.warn("Cluster '{}': stopped before the lineage events of {} groups were sent", clusterName, left);
        }
    }
}
