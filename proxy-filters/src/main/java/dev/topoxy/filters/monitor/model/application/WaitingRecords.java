package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.observe.offset.Arrivals.Arrival;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * What is known about the records that waited in a partition before this proxy started. Checkpoints contain this record,
 * so the names of its components must stay.
 *
 * @param offset the first waiting record
 * @param stalledSince since when the group had not advanced, if that is known
 * @param ends the end of the log over time, the earliest first
 */
record WaitingRecords(String topic, int partition, long offset, Optional<Instant> stalledSince, List<End> ends) {

    record End(Instant time, long offset) {}

    static WaitingRecords of(Arrival first) {
        TopicPartition name = first.partition();
        return new WaitingRecords(
                name.topic(),
                name.partition(),
                first.offset(),
                Optional.empty(),
                List.of(new End(first.time(), first.offset() + 1)));
    }

    TopicPartition name() {
        return new TopicPartition(topic, partition);
    }

    /** Returns whether the record at an offset is one of these. */
    boolean includes(long other) {
        return offset <= other && ends.stream().anyMatch(end -> other < end.offset);
    }
}
