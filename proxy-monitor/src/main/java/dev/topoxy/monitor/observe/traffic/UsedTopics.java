package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.traffic.TopicUse.Kind;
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
 * Records when and how one application last used each of its topics. {@link TopicUse} is the snapshot of this class.
 * Times are milliseconds since the epoch.
 *
 * <p>{@link #renew} runs for every Fetch and Produce, so it takes no lock. The methods that add topics or take a
 * snapshot must be called under the lock of the {@link GroupTraffic} that owns this object.
 */
@SuppressWarnings("EnumOrdinal") // Times are in an array, because an EnumMap would box one for each request.
final class UsedTopics {
    private static final Kind[] KINDS = Kind.values();

    /** If the limit of topics is reached, topics that have been unused for this time are removed. */
    private static final long IDLE_MILLIS = Duration.ofHours(1).toMillis();

    private static final class Topic {
        private final long[] lastUse = new long[KINDS.length];
        private Uuid id = Uuid.ZERO_UUID;
        private int partitions;
        private long partitionsLearned;
        private int partitionsWhenAssigned;
        private long namedInJoin;
        private Optional<TopicUse.Change> lastChange = Optional.empty();
        private volatile boolean subscribedElsewhere;

        void updatePartitions(TopicNames.Topic known) {
            boolean isRecreation = !id.equals(known.id())
                    && !id.equals(Uuid.ZERO_UUID)
                    && !known.id().equals(Uuid.ZERO_UUID);
            if (isRecreation || (partitions > 0 && known.partitions() > partitions)) {
                lastChange = Optional.of(
                        new TopicUse.Change(partitions, isRecreation, Instant.ofEpochMilli(known.learnedMillis())));
            }
            id = known.id();
            partitions = known.partitions();
            partitionsLearned = known.learnedMillis();
        }

        boolean isOnlyWritten() {
            return !subscribedElsewhere
                    && Arrays.stream(KINDS).allMatch(kind -> kind == Kind.WRITTEN || lastUse[kind.ordinal()] == 0);
        }

        long lastUse() {
            return Arrays.stream(lastUse).max().orElse(0);
        }
    }

    private final int maxTopics;
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private long lastJoin;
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

    /** Records which of the known topics a member has named in its join. */
    void joined(List<String> inputs, long now) {
        for (String name : inputs) {
            Topic topic = topics.get(name);
            if (topic != null) {
                topic.namedInJoin = now;
                lastJoin = now;
            }
        }
    }

    /**
     * Returns whether the application has given up a topic. Time alone shows that only for an output. An input or an
     * internal topic may be idle, and then appears in no request.
     */
    private boolean isAbandoned(String name, Topic topic, long now) {
        if (now - topic.lastUse() < RetentionPeriods.GROUP.toMillis()) {
            return false;
        }
        return topic.namedInJoin > 0
                ? topic.namedInJoin < lastJoin
                : topic.isOnlyWritten() && !name.endsWith("-changelog") && !InternalTopics.looksInternal(name);
    }

    boolean isSubscribed(String name) {
        Topic topic = topics.get(name);
        return topic != null && (topic.subscribedElsewhere || topic.lastUse[Kind.SUBSCRIBED.ordinal()] > 0);
    }

    /** Records an input that another proxy or a query has shown. Returns whether this object has grown. */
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

    /** Records the partition count that each topic had when a member got an assignment at the given time. */
    void assigned(TopicNames names, long time) {
        topics.forEach((name, topic) -> {
            names.topic(name).ifPresent(topic::updatePartitions);
            if (topic.partitionsLearned <= time) {
                topic.partitionsWhenAssigned = topic.partitions;
            }
        });
    }

    TopicUse snapshot(TopicNames names, Optional<TopicUse.Subscription> subscription, long now) {
        if (topics.size() >= maxTopics) {
            topics.values().removeIf(topic -> now - topic.lastUse() > IDLE_MILLIS);
        }
        topics.entrySet().removeIf(each -> isAbandoned(each.getKey(), each.getValue(), now));
        List<TopicUse.Use> uses = new ArrayList<>();
        List<TopicUse.Size> sizes = new ArrayList<>();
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
                        name,
                        id,
                        topic.partitions,
                        whenAssigned,
                        Instant.ofEpochMilli(topic.partitionsLearned),
                        topic.lastChange));
            }
        });
        return new TopicUse(uses, sizes, time(adminSeen), subscription);
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }
}
