package dev.topoxy.filters.cluster;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Diagnoses the applications of a cluster at regular intervals, and notices when the proxy has missed some time. */
final class DiagnosisTimer implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(DiagnosisTimer.class), Duration.ofMinutes(10));

    /** More time between two runs means that the process was paused, or that its clock has jumped. */
    private static final Duration MAX_GAP = Applications.INTERVAL.plusSeconds(15);

    private final TaskQueue queue;
    private final Supplier<Optional<Applications>> cluster;
    private final InstantSource clock;
    private Instant lastRun;

    /** Starts a timer. */
    DiagnosisTimer(String clusterName, Supplier<Optional<Applications>> cluster, TaskRunner runner) {
        this.cluster = cluster;
        this.clock = runner.clock();
        this.lastRun = clock.instant();
        this.queue = runner.newQueue("diagnosis-" + clusterName);
        queue.repeat(() -> Applications.INTERVAL, this::run);
    }

    void run() {
        Instant now = clock.instant();
        boolean interrupted = now.isBefore(lastRun) || now.isAfter(lastRun.plus(MAX_GAP));
        lastRun = now;
        for (Applications applications : cluster.get().stream().toList()) {
            if (interrupted) {
                applications.interrupted();
            }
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
