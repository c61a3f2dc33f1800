package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The open transactions of all producers that use this proxy, whether or not a producer belongs to a known application.
 * Thread-safe.
 */
public final class OpenTransactions {
    /** Longer than brokers let a transaction last by default. */
    private static final Duration EXPIRY = Duration.ofHours(1);

    /** Any client can name any transactional id in a request that fails, so the client is part of the key. */
    record Key(String transactionalId, String clientId, ClientAttribution.Key client) {}

    private final BoundedMap<Key, Producer> producers;

    /** The group of each transactional id whose offsets are committed through another proxy. */
    private final BoundedMap<String, String> groupsElsewhere;

    OpenTransactions(HeapShare share, LongSupplier nanoTime) {
        this.producers = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.groupsElsewhere = new BoundedMap<>(share, EXPIRY, nanoTime);
    }

    /**
     * Returns the transactional id of the open transaction that holds back the last stable offset of a partition. Empty
     * unless this proxy has relayed the transaction's first write to that partition.
     */
    public Optional<String> ownerOf(String topic, int partition, long lastStableOffset) {
        return producers.entries().stream()
                .filter(entry -> entry.getValue().startsAt(topic, partition, lastStableOffset))
                .map(entry -> entry.getKey().transactionalId)
                .findFirst();
    }

    /** Returns a producer whose request a broker has accepted, and adds it if it is new. */
    Producer producer(Key key) {
        Producer producer = producers.use(key);
        if (producer == null) {
            Runnable measure = () -> producers.compute(key, same -> same);
            producer = producers.compute(key, known -> known == null ? new Producer(measure) : known);
        }
        return Objects.requireNonNull(producer);
    }

    Optional<Producer> find(Key key) {
        return producers.find(key);
    }

    /** Learns from other proxies for which group a producer commits offsets. */
    void learn(String transactionalId, String groupId) {
        groupsElsewhere.put(transactionalId, groupId);
    }

    /**
     * Returns the group of a producer whose client id does not show it. The group is known from the producer's offset
     * commits, at any proxy.
     */
    Optional<String> groupOf(String transactionalId, Producer producer) {
        return producer.groupId.or(() -> groupsElsewhere.find(transactionalId));
    }

    /**
     * The current transaction of one producer. Times are milliseconds since the epoch. Only the code that observes
     * relayed traffic changes this object. The object's lock guards the first offsets, which other threads read.
     */
    static final class Producer {
        /**
         * The default transaction timeout of Kafka Streams. It is assumed for a producer that started before this
         * proxy.
         */
        private static final int DEFAULT_TIMEOUT_MILLIS = 10_000;

        /** A transaction starts at the coordinator a little before its first write. */
        private static final int HEAD_START_MILLIS = 500;

        private static final int MAX_GROUP_CHARS = 249;
        private static final int MAX_TOPICS = 100;
        private static final int MAX_PARTITIONS = 4096;
        private static final long NONE = -1;

        /** The offset of the transaction's first record in each partition of a topic. */
        private final Map<String, long[]> firstOffsets = new HashMap<>();

        private final transient Runnable grown;
        private int timeoutMillis = DEFAULT_TIMEOUT_MILLIS;
        private long openSince = NONE;
        private boolean timedOut;
        private long transaction;
        private Optional<String> groupId = Optional.empty();

        private Producer(Runnable grown) {
            this.grown = grown;
        }

        /**
         * Records the group whose offsets the coordinator has accepted from this producer. Returns whether the group
         * has changed.
         */
        boolean commitsFor(String group) {
            boolean isNew = group.length() <= MAX_GROUP_CHARS && !group.equals(groupId.orElse(""));
            if (isNew) {
                groupId = Optional.of(group);
                grown.run();
            }
            return isNew;
        }

        /** Records a write. Allocates only for a partition that is new to this producer. */
        void wrote(String topic, int partition, long offset, long now) {
            if (addWrite(topic, partition, offset, now)) {
                grown.run();
            }
        }

        private synchronized boolean addWrite(String topic, int partition, long offset, long now) {
            openSince = openSince == NONE ? now : openSince;
            timedOut = false;
            long[] offsets = firstOffsets.get(topic);
            if (partition < 0
                    || partition >= MAX_PARTITIONS
                    || (offsets == null && firstOffsets.size() == MAX_TOPICS)) {
                return false;
            }
            int known = offsets == null ? 0 : offsets.length;
            if (offsets == null || partition >= known) {
                offsets = Arrays.copyOf(offsets == null ? new long[0] : offsets, 2 * partition + 1);
                Arrays.fill(offsets, known, offsets.length, NONE);
                firstOffsets.put(topic, offsets);
            }
            offsets[partition] = offsets[partition] == NONE ? offset : offsets[partition];
            return partition >= known;
        }

        private synchronized boolean startsAt(String topic, int partition, long offset) {
            long[] offsets = firstOffsets.get(topic);
            return offsets != null && partition < offsets.length && offset != NONE && offsets[partition] == offset;
        }

        /** Records a new epoch of the producer, which aborts any open transaction. */
        void initialized(int timeout) {
            timeoutMillis = timeout;
            ended();
            timedOut = false;
        }

        /** Returns a number that changes when a transaction ends. */
        long transaction() {
            return transaction;
        }

        synchronized void ended() {
            transaction++;
            openSince = NONE;
            firstOffsets.values().forEach(offsets -> Arrays.fill(offsets, NONE));
        }

        /**
         * Ends the open transaction if it has outlasted its timeout. Returns that timeout, or 0 if no transaction was
         * ended.
         */
        int expire(long now) {
            if (openSince == NONE || now - openSince + HEAD_START_MILLIS < timeoutMillis) {
                return 0;
            }
            ended();
            timedOut = true;
            return timeoutMillis;
        }

        /** Returns whether the latest transaction has timed out. */
        boolean hasTimedOut() {
            return timedOut;
        }
    }
}
