package dev.topoxy.core.log;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.kafka.common.cache.LRUCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs each distinct message at most once per interval. When a message is logged again, it says how many repetitions
 * were suppressed. The total number of messages per interval is also limited. Thread-safe.
 */
public final class RateLimitedLog {

    private static final int DEFAULT_MAX_MESSAGES = 20;
    private static final int MAX_REMEMBERED = 1024;

    private final Logger log;
    private final Duration interval;
    private final int maxMessages;
    private final LongSupplier nanoClock;

    /**
     * The recently logged messages. The keys are hash codes rather than texts, because clients can make messages long.
     */
    private final LRUCache<Long, Message> messages = new LRUCache<>(MAX_REMEMBERED);

    private long intervalStart;
    private int logged;
    private long suppressed;

    public RateLimitedLog(Logger log, Duration interval) {
        this(log, interval, DEFAULT_MAX_MESSAGES);
    }

    /**
     * @param maxMessages how many messages to log per interval in total
     */
    public RateLimitedLog(Logger log, Duration interval, int maxMessages) {
        this(log, interval, maxMessages, System::nanoTime);
    }

    RateLimitedLog(Logger log, Duration interval, int maxMessages, LongSupplier nanoClock) {
        this.log = log;
        this.interval = interval;
        this.maxMessages = maxMessages;
        this.nanoClock = nanoClock;
        intervalStart = nanoClock.getAsLong();
    }

    /** Logs a warning like {@link #log}. */
    public void warn(String key, String format, Object... arguments) {
        log(Level.WARN, key, format, arguments);
    }

    /**
     * Logs a message, unless it has already been logged in this interval.
     *
     * @param key distinguishes messages with the same format; must not contain values that always differ, like a port
     */
    public void log(Level level, String key, String format, Object... arguments) {
        if (!log.isEnabledForLevel(level)) {
            return;
        }
        String suffix = tryAcquire(((long) format.hashCode() << Integer.SIZE) ^ key.hashCode());
        if (suffix != null) {
            log.atLevel(level).log(format + suffix, arguments);
        }
    }

    /** Returns a suffix for the message, or null to suppress it. */
    private synchronized @Nullable String tryAcquire(long id) {
        long now = nanoClock.getAsLong();
        if (now - intervalStart >= interval.toNanos()) {
            intervalStart = now;
            logged = 0;
        }
        Message message = messages.get(id);
        boolean repeated = message != null && now - message.loggedNanos < interval.toNanos();
        if (repeated || logged >= maxMessages) {
            if (message == null) {
                suppressed++;
            } else {
                message.repeats++;
            }
            return null;
        }
        logged++;
        String suffix = suffix(message == null ? 0 : message.repeats);
        messages.put(id, new Message(now));
        suppressed = 0;
        return suffix;
    }

    private String suffix(long repeats) {
        return (repeats == 0 ? "" : " (and " + repeats + " more like this)")
                + (suppressed == 0 ? "" : " (" + suppressed + " other messages were suppressed)");
    }

    private static final class Message {
        private final long loggedNanos;
        private long repeats;

        Message(long loggedNanos) {
            this.loggedNanos = loggedNanos;
        }
    }
}
