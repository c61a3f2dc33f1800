package dev.topoxy.filters.description.store.kafka;

import java.util.OptionalLong;

/**
 * The consumer with which a {@link SharedTopic} reads the records that proxies have written. An implementation chooses
 * the partitions and offsets to read. Not thread-safe, except for {@link #wakeUp}.
 */
public interface SharedTopicReader extends AutoCloseable {

    /**
     * Passes the next records to the sink. Waits up to one second if no record is available. Can be called again after a
     * failure.
     *
     * @return whether the reader has caught up with the records that it had to read when it started
     * @throws org.apache.kafka.clients.consumer.OffsetOutOfRangeException if the topic has lost records; this reader
     *     can then no longer be used
     */
    boolean poll();

    /** Goes back to where a new reader would start, so that later polls return those records again. */
    default void startOver() {}

    /** Returns the number of unread records. Empty if the number is unknown. */
    default OptionalLong unread() {
        return OptionalLong.empty();
    }

    /** Interrupts a poll in progress, which then fails. */
    void wakeUp();

    @Override
    void close();
}
