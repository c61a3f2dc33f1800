package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Hides the committed offsets of deleted topics. Kafka normally deletes these offsets together with their topic, but a
 * group coordinator that is restarting misses the deletion, and keeps them until they expire.
 *
 * <p>Only {@code UNKNOWN_TOPIC_OR_PARTITION} shows a deletion. A partition without a leader causes a timeout instead,
 * and a missing ACL causes an authorization error whether or not the topic exists. Thread-safe.
 */
final class DeletedTopics {

    /** How long a topic must stay unknown, because the metadata of a single broker can be behind. */
    private static final Duration CONFIRMATION = Duration.ofSeconds(30);

    private final BoundedMap<String, Long> unknownSince;
    private final LongSupplier millis;

    DeletedTopics(BoundedMap<String, Long> unknownSince, LongSupplier millis) {
        this.unknownSince = unknownSince;
        this.millis = millis;
    }

    /** Queries the end offsets of partitions, and remembers the topics that the brokers do not know. Blocks. */
    Answers<TopicPartition, Long> queryEnds(BrokerQueries brokers, Set<TopicPartition> partitions) {
        Answers<TopicPartition, Long> ends = brokers.offsets(partitions, Bound.END);
        long now = millis.getAsLong();
        for (TopicPartition each : partitions) {
            if (ends.errors().get(each) instanceof UnknownTopicOrPartitionException) {
                unknownSince.compute(each.topic(), since -> Objects.requireNonNullElse(since, now));
            } else {
                unknownSince.remove(each.topic());
            }
        }
        return ends;
    }

    /**
     * Returns whether an offset belongs to a topic that the last query did not find. Do not record such an offset: as
     * the latest observation, it would overrule a proxy that has already confirmed the deletion. Does not block.
     */
    boolean mayBeLeftOver(CommittedOffset commit) {
        return commit.offset() >= 0 && unknownSince.get(commit.topic()) != null;
    }

    /** Returns whether a topic is deleted, and was first missed after the given time. */
    boolean wasDeletedAfter(String topic, long time) {
        return isDeleted(topic)
                && unknownSince.find(topic).filter(since -> since > time).isPresent();
    }

    private boolean isDeleted(String topic) {
        Long since = unknownSince.get(topic);
        return since != null && millis.getAsLong() - since >= CONFIRMATION.toMillis();
    }

    /**
     * Returns the offsets of groups as if the brokers had deleted them with their topics. Blocks to query these topics
     * once more, because they may have been created again.
     *
     * @param asked the partitions that the request has named. Brokers list only these without an offset.
     */
    <V> Answers<String, Map<TopicPartition, Optional<V>>> hideOffsets(
            BrokerQueries brokers,
            Map<String, Set<TopicPartition>> asked,
            Answers<String, Map<TopicPartition, Optional<V>>> groups) {
        Set<TopicPartition> leftOver = groups.values().values().stream()
                .flatMap(offsets -> offsets.entrySet().stream())
                .filter(each ->
                        each.getValue().isPresent() && isDeleted(each.getKey().topic()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        if (leftOver.isEmpty()) {
            return groups;
        }
        queryEnds(brokers, leftOver);
        Map<String, Map<TopicPartition, Optional<V>>> visible = new HashMap<>();
        groups.values().forEach((id, offsets) -> {
            Map<TopicPartition, Optional<V>> copy = new HashMap<>();
            offsets.forEach((name, offset) -> {
                if (!leftOver.contains(name) || !isDeleted(name.topic())) {
                    copy.put(name, offset);
                } else if (asked.getOrDefault(id, Set.of()).contains(name)) {
                    copy.put(name, Optional.empty());
                }
            });
            visible.put(id, copy);
        });
        return new Answers<>(visible, groups.errors(), groups.late());
    }
}
