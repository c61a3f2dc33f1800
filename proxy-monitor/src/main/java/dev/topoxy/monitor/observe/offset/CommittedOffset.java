package dev.topoxy.monitor.observe.offset;

import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The committed offset of one partition.
 *
 * @param offset negative if there is none
 * @param streamTime the Kafka Streams timestamp in the commit's metadata, or -1; see {@link StreamTime}
 */
record CommittedOffset(String topic, int partition, long offset, long streamTime) implements PartitionScoped {

    static CommittedOffset of(String topic, int partition, long offset, @Nullable String metadata) {
        return new CommittedOffset(topic, partition, offset, StreamTime.of(metadata));
    }

    static CommittedOffset of(TopicPartition name, Optional<OffsetAndMetadata> offset) {
        return of(
                name.topic(),
                name.partition(),
                offset.map(OffsetAndMetadata::offset).orElse(-1L),
                offset.map(OffsetAndMetadata::metadata).orElse(null));
    }
}
