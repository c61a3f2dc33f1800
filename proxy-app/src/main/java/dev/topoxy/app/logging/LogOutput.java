package dev.topoxy.app.logging;

import ch.qos.logback.classic.Logger;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Flushes the log on standard output, and reports how many messages were dropped. Does nothing if the user has
 * configured Logback with a file.
 */
public final class LogOutput {

    static final String APPENDER = "console";

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private LogOutput() {}

    /** Returns the number of messages that were dropped, because standard output was not read fast enough. */
    public static long dropped() {
        return appender().map(NonBlockingAppender::dropped).orElse(0L);
    }

    /** Waits briefly until all messages have been written. Call this before the process ends. */
    public static void flush() {
        Optional<NonBlockingAppender> appender = appender();
        try {
            if (appender.isPresent()) {
                appender.get().flush(FLUSH_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<NonBlockingAppender> appender() {
        return LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
                        && root.getAppender(APPENDER) instanceof NonBlockingAppender appender
                ? Optional.of(appender)
                : Optional.empty();
    }
}
