package dev.topoxy.filters.description.store.kafka;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/** Receives the records of a {@link SharedTopic}. */
public interface TopicSink {

    /**
     * Handles a record. Records of a partition arrive in order. Normally called on the reader thread. A record that
     * this proxy wrote, but could not read back in time, is passed on another thread.
     *
     * @throws KafkaException if the record must be read again later
     */
    void read(TopicRecord record);

    /** Handles a record that was read before. Later records with the same key may have been read since. */
    default void readAgain(TopicRecord record) {}

    /** Called when the reader has caught up with the records that existed when it started. */
    default void readAll() {}

    /** Returns whether to read the topic again from its beginning. If true, the caller must do so. */
    default boolean shouldReread() {
        return false;
    }

    /**
     * Called when the records read so far have become invalid. The records that still exist are then read again.
     */
    default void startOver() {}

    /** Called when the records of a group that were read so far have become invalid. */
    default void forget(String groupId) {}

    /** Returns a record that is about to be written, with the topic and the partition that it belongs in. */
    default ProducerRecord<String, byte[]> route(ProducerRecord<String, byte[]> record) {
        return record;
    }
}
