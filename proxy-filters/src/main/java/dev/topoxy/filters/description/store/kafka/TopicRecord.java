package dev.topoxy.filters.description.store.kafka;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * A Kafka record in a topic that Topoxy proxies share. Topoxy's two record headers, {@code after} and {@code cluster},
 * are decoded.
 *
 * @param value the value; empty if the record is a tombstone
 * @param timestampMs the time of the write, in milliseconds since the epoch
 * @param after the offset of the last record with this key that the writing proxy had read, or -1 if it had read no
 *     such record; empty if the header is missing
 * @param clusterId the id of the cluster that the record belongs to; empty if the header is missing
 */
public record TopicRecord(
        String key,
        Optional<byte[]> value,
        int partition,
        long offset,
        long timestampMs,
        OptionalLong after,
        Optional<String> clusterId) {

    /** The name of the header that contains {@link #clusterId}. */
    static final String CLUSTER = "cluster";

    /** The name of the header that contains {@link #after}. */
    private static final String AFTER = "after";

    public static TopicRecord of(ConsumerRecord<String, byte[]> record) {
        return new TopicRecord(
                record.key(),
                Optional.ofNullable(record.value()),
                record.partition(),
                record.offset(),
                record.timestamp(),
                after(record.headers()),
                clusterId(record.headers()));
    }

    /** Returns the record as it was written. */
    static TopicRecord of(ProducerRecord<String, byte[]> record, RecordMetadata written) {
        return new TopicRecord(
                record.key(),
                Optional.ofNullable(record.value()),
                written.partition(),
                written.offset(),
                written.timestamp(),
                after(record.headers()),
                clusterId(record.headers()));
    }

    public TopicRecord withoutValue() {
        return new TopicRecord(key, Optional.empty(), partition, offset, timestampMs, after, clusterId);
    }

    private static Optional<String> clusterId(Headers headers) {
        return Optional.ofNullable(headers.lastHeader(CLUSTER))
                .map(Header::value)
                .map(id -> new String(id, StandardCharsets.UTF_8));
    }

    private static OptionalLong after(Headers headers) {
        Header header = headers.lastHeader(AFTER);
        byte[] value = header == null ? null : header.value();
        return value == null || value.length != Long.BYTES
                ? OptionalLong.empty()
                : OptionalLong.of(ByteBuffer.wrap(value).getLong());
    }

    /** Adds {@link #after} to a record that is about to be written. */
    static void addAfter(ProducerRecord<String, byte[]> record, long offset) {
        record.headers()
                .add(AFTER, ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
    }
}
