package dev.topoxy.filters.traffic;

import dev.topoxy.filters.traffic.TopicUse.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;

/**
 * The topics that one application uses. Times are milliseconds since the epoch. {@link #renew} runs for every Fetch and
 * Produce, so it takes no lock. The owner calls the other methods under its monitor.
 */
@SuppressWarnings("EnumOrdinal") // Times are in an array, because an EnumMap would box one for each request.
final class UsedTopics {
    private static final Kind[] KINDS = Kind.values();
    private static final int MAX_RESTORING_PARTITIONS = 2048;

    /** A restore consumer does not say when it is done with a partition. */
    private static final long RESTORE_MILLIS = Duration.ofSeconds(15).toMillis();

    /** Topics that are unused for this time make room for others. */
    private static final long IDLE_MILLIS = Duration.ofHours(1).toMillis();

    private static final class Topic {
        private final long[] lastUse = new long[KINDS.length];
        private Uuid id = Uuid.ZERO_UUID;
        private int partitions;
        private long partitionsLearned;
        private int partitionsWhenAssigned;
        private volatile boolean subscribedElsewhere;
        private Progress[] restores = {};

        void updatePartitions(TopicNames.Topic known) {
            id = known.id();
            partitions = known.partitions();
            partitionsLearned = known.learnedMillis();
        }

        long lastUse() {
            return Arrays.stream(lastUse).max().orElse(0);
        }
    }

    private static final class Progress {
        private long position = -1;
        private long end;
        private long seen;
    }

    private final int maxTopics;
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private int restoringPartitions;
    private volatile long adminSeen;

    UsedTopics(int maxTopics) {
        this.maxTopics = maxTopics;
    }

    /** Records another use of a topic. Returns false if the topic is new, and has to be passed to {@link #add}. */
    boolean renew(String name, Kind kind, long now) {
        Topic topic = topics.get(name);
        if (topic != null) {
            topic.lastUse[kind.ordinal()] = now;
        }
        return topic != null || topics.size() >= maxTopics;
    }

    void add(String name, Kind kind, long now) {
        if (!renew(name, kind, now)) {
            topics.computeIfAbsent(name, any -> new Topic()).lastUse[kind.ordinal()] = now;
        }
    }

    boolean isSubscribed(String name) {
        Topic topic = topics.get(name);
        return topic != null && (topic.subscribedElsewhere || topic.lastUse[Kind.SUBSCRIBED.ordinal()] > 0);
    }

    /** Records an input that another proxy has seen. Returns whether this object has grown. */
    boolean subscribedElsewhere(String name) {
        boolean isNew = !topics.containsKey(name);
        if (isNew && topics.size() >= maxTopics) {
            return false;
        }
        topics.computeIfAbsent(name, any -> new Topic()).subscribedElsewhere = true;
        return isNew;
    }

    void adminSeen(long now) {
        adminSeen = now;
    }

    /** Records the offset that a restore consumer asks for, in a partition that a broker has served to it before. */
    void restoringAt(String name, int partition, long position) {
        Topic topic = topics.get(name);
        if (topic != null && partition >= 0 && partition < topic.restores.length) {
            topic.restores[partition].position = position;
        }
    }

    /** Records the end of a partition that a restore consumer reads. Returns whether this object has grown. */
    boolean restoringUntil(String name, int partition, long end, long now) {
        Topic topic = topics.get(name);
        if (topic == null || partition < 0 || partition >= MAX_RESTORING_PARTITIONS) {
            return false;
        }
        int known = topic.restores.length;
        if (partition >= known) {
            if (restoringPartitions + partition + 1 - known > MAX_RESTORING_PARTITIONS) {
                return false;
            }
            restoringPartitions += partition + 1 - known;
            topic.restores = Arrays.copyOf(topic.restores, partition + 1);
            for (int i = known; i <= partition; i++) {
                topic.restores[i] = new Progress();
            }
        }
        topic.restores[partition].end = end;
        topic.restores[partition].seen = now;
        return partition >= known;
    }

    /** Remembers the partition counts with which an assignment has worked. */
    void assigned(TopicNames names, long time) {
        topics.forEach((name, topic) -> {
            names.topic(name).ifPresent(topic::updatePartitions);
            if (topic.partitionsLearned <= time) {
                topic.partitionsWhenAssigned = topic.partitions;
            }
        });
    }

    TopicUse snapshot(TopicNames names, long now) {
        if (topics.size() >= maxTopics) {
            topics.values().removeIf(topic -> now - topic.lastUse() > IDLE_MILLIS);
            restoringPartitions = topics.values().stream()
                    .mapToInt(topic -> topic.restores.length)
                    .sum();
        }
        List<TopicUse.Use> uses = new ArrayList<>();
        List<TopicUse.Size> sizes = new ArrayList<>();
        List<TopicUse.Restore> restores = new ArrayList<>();
        new TreeMap<>(topics).forEach((name, topic) -> {
            for (Kind kind : KINDS) {
                time(topic.lastUse[kind.ordinal()]).ifPresent(last -> uses.add(new TopicUse.Use(name, kind, last)));
            }
            names.topic(name).ifPresent(topic::updatePartitions);
            if (topic.partitions > 0) {
                int before = topic.partitionsWhenAssigned;
                OptionalInt whenAssigned = before > 0 ? OptionalInt.of(before) : OptionalInt.empty();
                String id = topic.id.equals(Uuid.ZERO_UUID) ? "" : topic.id.toString();
                sizes.add(new TopicUse.Size(
                        name, id, topic.partitions, whenAssigned, Instant.ofEpochMilli(topic.partitionsLearned)));
            }
            for (int partition = 0; partition < topic.restores.length; partition++) {
                Progress each = topic.restores[partition];
                if (each.position >= 0 && each.position < each.end && now - each.seen < RESTORE_MILLIS) {
                    restores.add(new TopicUse.Restore(name, partition, each.position, each.end));
                }
            }
        });
        return new TopicUse(uses, sizes, restores, time(adminSeen));
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }
}
