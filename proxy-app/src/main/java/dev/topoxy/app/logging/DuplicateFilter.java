package dev.topoxy.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Rate-limits the log messages of Kafka's clients and Netty: each logger may log ten different messages per minute,
 * each of them once. Without this limit, a Kafka client that cannot reach a broker would log every attempt, and remote
 * clients could flood the log with Netty's warnings.
 */
final class DuplicateFilter extends Filter<ILoggingEvent> {
    private static final List<String> LIBRARIES = List.of("org.apache.kafka.", "io.netty.");
    private static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int MAX_MESSAGES = 10;

    private final Map<String, Interval> intervals = new HashMap<>();

    /** The hash codes of the messages that a logger has logged since a point in time. */
    private record Interval(long startMs, Set<Integer> messages) {}

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (LIBRARIES.stream().noneMatch(event.getLoggerName()::startsWith)) {
            return FilterReply.NEUTRAL;
        }
        int message = String.valueOf(event.getFormattedMessage()).hashCode();
        return tryAcquire(event.getLoggerName(), message, event.getTimeStamp())
                ? FilterReply.NEUTRAL
                : FilterReply.DENY;
    }

    private synchronized boolean tryAcquire(String logger, int message, long nowMs) {
        Interval interval = intervals.get(logger);
        if (interval == null || nowMs - interval.startMs >= INTERVAL_MS) {
            interval = new Interval(nowMs, new HashSet<>());
            intervals.put(logger, interval);
        }
        return interval.messages.size() < MAX_MESSAGES && interval.messages.add(message);
    }
}
