package dev.topoxy.core.filter;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.wire.MalformedFrameException;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.LoggerFactory;

/**
 * Catches, logs and counts the exceptions of observers, the code that watches a client's traffic. A failing observer
 * therefore cannot affect the client's connection. Thread-safe.
 */
public final class ObserverGuard {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(ObserverGuard.class), Duration.ofMinutes(1));
    private static final LongAdder FAILURES = new LongAdder();

    private ObserverGuard() {}

    /** Returns how often an observer has failed in this process. */
    public static long failures() {
        return FAILURES.sum();
    }

    /**
     * Runs a call to an observer, and catches its exceptions. Code that runs for each request must not allocate a
     * lambda, so such code catches the exceptions itself and calls {@link #failed}.
     */
    public static void run(String subject, Runnable observation) {
        try {
            observation.run();
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            failed(subject, e);
        }
    }

    /** Logs and counts an exception that the caller has caught. */
    public static void failed(ApiKeys api, Throwable failure) {
        // It is up to the broker to reject an invalid request.
        if (!(failure instanceof MalformedFrameException)) {
            failed(api.name(), failure);
        }
    }

    private static void failed(String subject, Throwable failure) {
        FAILURES.increment();
        log.warn(subject, "An observer of {} failed. Clients were not affected.", subject, failure);
    }
}
