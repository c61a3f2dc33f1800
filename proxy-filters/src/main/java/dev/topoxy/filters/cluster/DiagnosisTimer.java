package dev.topoxy.filters.cluster;

import dev.topoxy.core.log.RateLimitedLog;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Diagnoses the applications of all clusters at regular intervals, and notices when the proxy has missed some time. */
public final class DiagnosisTimer implements AutoCloseable {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(DiagnosisTimer.class), Duration.ofMinutes(10));

    /** More time between two runs means that the process was paused, or that its clock has jumped. */
    private static final Duration MAX_GAP = Applications.INTERVAL.plusSeconds(15);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("diagnosis", true));
    private final Supplier<List<Applications>> clusters;
    private final InstantSource clock;
    private Instant lastRun;

    /** Creates a timer that does nothing until it is started. */
    public DiagnosisTimer(Supplier<List<Applications>> clusters, InstantSource clock) {
        this.clusters = clusters;
        this.clock = clock;
        this.lastRun = clock.instant();
    }

    public void start() {
        lastRun = clock.instant();
        long millis = Applications.INTERVAL.toMillis();
        var unused = thread.scheduleWithFixedDelay(this::run, millis, millis, TimeUnit.MILLISECONDS);
    }

    void run() {
        Instant now = clock.instant();
        boolean interrupted = now.isBefore(lastRun) || now.isAfter(lastRun.plus(MAX_GAP));
        lastRun = now;
        for (Applications applications : clusters.get()) {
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
        thread.shutdownNow();
    }
}
