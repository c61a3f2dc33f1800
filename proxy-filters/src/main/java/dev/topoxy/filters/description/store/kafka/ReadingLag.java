package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.TopologyHistory;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures how far the {@code kafka} description store lags behind the end of its topic, in records and in time. The
 * thread that reads the topic updates the lag every five seconds. Any thread can query the lag.
 */
final class ReadingLag {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier nanoTime;
    private volatile OptionalLong records = OptionalLong.empty();
    private volatile long completeAt;
    private long updatedAt;

    ReadingLag(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        completeAt = nanoTime.getAsLong();
        updatedAt = completeAt - INTERVAL_NANOS;
    }

    /**
     * Updates the lag if the interval has passed.
     *
     * @param unread supplies the number of unread records, or empty if that number is currently unavailable
     */
    void update(Supplier<OptionalLong> unread) {
        long now = nanoTime.getAsLong();
        if (now - updatedAt < INTERVAL_NANOS) {
            return;
        }
        updatedAt = now;
        OptionalLong count = unread.get();
        if (count.isPresent()) {
            records = count;
            if (count.getAsLong() == 0) {
                completeAt = now;
            }
        }
    }

    TopologyHistory.Lag current() {
        return new TopologyHistory.Lag(records, Duration.ofNanos(nanoTime.getAsLong() - completeAt));
    }
}
