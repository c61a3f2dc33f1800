package dev.topoxy.monitor.round;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Tracks the health of the monitor's periodic diagnosis: how long a run takes, how often it throws an exception, and
 * when it last completed. One thread runs the diagnosis. The getters take no lock, so they return even while that
 * thread hangs.
 */
public final class DiagnosisHealth {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(DiagnosisHealth.class), Duration.ofMinutes(10));

    private final String cluster;
    private final LongSupplier nanoTime;
    private final LongAdder failures = new LongAdder();
    private volatile Duration duration = Duration.ZERO;
    private volatile long completedNanos;
    private boolean hasSkipped;

    DiagnosisHealth(String cluster, LongSupplier nanoTime) {
        this.cluster = cluster;
        this.nanoTime = nanoTime;
        completedNanos = nanoTime.getAsLong();
    }

    /** Runs one diagnosis of the cluster, and records its duration and any exception. */
    public void measure(Runnable tick) {
        long start = nanoTime.getAsLong();
        hasSkipped = false;
        try {
            tick.run();
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            report("its applications", e);
        }
        if (!hasSkipped) {
            duration = Duration.ofNanos(nanoTime.getAsLong() - start);
        }
    }

    /** Applies rules to one application. If a rule throws, logs and counts the exception, and returns empty. */
    <T> Optional<T> attempt(String application, Supplier<T> rules) {
        try {
            return Optional.of(rules.get());
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            report(LogText.quoted(application), e);
            return Optional.empty();
        }
    }

    private void report(String subject, Throwable failure) {
        failures.increment();
        log.warn(
                cluster + failure.getClass().getName(),
                "Cluster '{}': the diagnosis of {} failed. Clients are not affected. Please report this error.",
                cluster,
                subject,
                failure);
    }

    /** Records that the diagnosis of all applications that were due has completed. */
    void completed(boolean hasSkippedOthers) {
        hasSkipped = hasSkippedOthers;
        completedNanos = nanoTime.getAsLong();
    }

    /** Returns a message for the user if the last complete diagnosis is too old to be trusted. */
    public Optional<String> whyOverdue() {
        if (DiagnosisTimeouts.VERDICT.isOverAfter(age())) {
            return Optional.of("Topoxy has not completed a diagnosis for " + HumanReadable.duration(age())
                    + ", so what it shows may be out of date. Check its log, and restart it if this lasts.");
        }
        return Optional.empty();
    }

    /** Returns how long the last diagnosis of all applications took. */
    public Duration duration() {
        return duration;
    }

    /** Returns the time since the last complete diagnosis, or since the start if no diagnosis has completed. */
    public Duration age() {
        return Duration.ofNanos(nanoTime.getAsLong() - completedNanos);
    }

    public long failures() {
        return failures.sum();
    }
}
