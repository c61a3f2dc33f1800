package dev.topoxy.filters.cluster;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Diagnoses the applications of a cluster at regular intervals. */
final class DiagnosisTimer implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(DiagnosisTimer.class), Duration.ofMinutes(10));

    private final TaskQueue queue;
    private final Supplier<Optional<Applications>> cluster;

    /** Starts a timer. */
    DiagnosisTimer(String clusterName, Supplier<Optional<Applications>> cluster, TaskRunner runner) {
        this.cluster = cluster;

        this.queue = runner.newQueue("diagnosis-" + clusterName);
        queue.repeat(() -> Applications.INTERVAL, this::run);
    }

    void run() {

        for (Applications applications : cluster.get().stream().toList()) {
            applications.tick();
            try {
                applications.diagnose();
            } catch (RuntimeException e) {
                String cluster = applications.groups().cluster();
                log.warn(
                        cluster,
                        "Cannot diagnose the applications of cluster {}. The web page and metrics may show old"
                                + " problems.",
                        cluster,
                        e);
            }
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
