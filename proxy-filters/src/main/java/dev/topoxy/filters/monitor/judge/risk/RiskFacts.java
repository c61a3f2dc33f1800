package dev.topoxy.filters.monitor.judge.risk;

import dev.topoxy.filters.monitor.observe.offset.LogSettings;
import dev.topoxy.filters.monitor.observe.offset.RequestedTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** What the rules know beyond the snapshot of an application. No method blocks. */
interface RiskFacts {

    /** Returns the number of brokers, including those that have been seen and are down now. */
    Fact<Integer> brokers();

    Fact<Duration> offsetsRetention();

    Fact<LogSettings> settings(String topic);

    Fact<Integer> replicas(String topic);

    /** Only known for groups with the streams protocol. */
    Fact<RequestedTopics> requestedTopics(String application);

    /** Returns the topics of the cluster whose names look like those of the application's internal topics. */
    Fact<Set<String>> topicsWithPrefix(String application);

    /** Returns the bytes in one replica of each of {@link #topicsWithPrefix}. */
    Fact<Map<String, Long>> sizes(String application);

    /** Returns the unread records that have used up much of their retention. */
    Fact<List<OldRecords>> oldRecords(String application);

    /** Only known for topics that are limited by size, and in which records wait. */
    Fact<Double> bytesPerOffset(String topic);

    /**
     * The records of a partition before an offset. Sidecars share these records, so their names must stay.
     *
     * @param expiry when all of them will be older than the retention that the topic had when this was asked
     */
    record OldRecords(String topic, int partition, long before, Duration retention, Instant expiry) {
        TopicPartition name() {
            return new TopicPartition(topic, partition);
        }
    }
}
