package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.wire.Field;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The names and partition counts of one cluster's topics, as brokers have reported them. Newer versions of Fetch,
 * Produce and OffsetCommit only name topics by id. Thread-safe; no method blocks.
 */
public final class TopicNames {
    /** An id that a broker did not resolve is not looked up again for this time. */
    private static final Duration LOOKUP_PAUSE = Duration.ofSeconds(5);

    /** The number of slots in a cache that are searched for one topic. */
    private static final int WAYS = 8;

    /** A cache gets one slot for this many bytes of the memory budget. */
    private static final int BYTES_PER_SLOT = 512;

    /** A topic, and when this proxy first learned its number of partitions. */
    record Topic(Uuid id, String name, int partitions, long learnedMillis) {}

    private final InstantSource clock;
    private final BoundedMap<Uuid, Topic> byId;
    private final BoundedMap<String, Topic> byName;
    private final BoundedMap<Uuid, CompletableFuture<Optional<String>>> lookups;

    // Every Fetch and Produce reads these caches, so they take no lock. Their elements are immutable, and a lost
    // update only causes a miss.
    private final @Nullable Topic[] recentIds;
    private final @Nullable String[] recentNames;

    public TopicNames(HeapShare share, LongSupplier nanoTime, InstantSource clock) {
        this.clock = clock;
        byId = new BoundedMap<>(share);
        byName = new BoundedMap<>(share);
        lookups = new BoundedMap<>(share, LOOKUP_PAUSE, nanoTime);
        int slots = Integer.highestOneBit((int) Math.max(256, Math.min(8192, share.capacity() / BYTES_PER_SLOT)));
        recentIds = new Topic[slots];
        recentNames = new String[slots];
    }

    /**
     * Returns the name of the topic that is currently being read from a request or response. Returns null if the
     * message only has a topic id, and that id is unknown. In that case, call {@link #lookUp}. For a recently used
     * topic, this method takes no lock and allocates nothing.
     *
     * @param id null if no version of the API has topic ids
     */
    public @Nullable String nameIn(Exchange exchange, Field name, @Nullable Field id) {
        return id == null || exchange.number(name) > 0 ? intern(exchange, name) : nameIn(exchange, id);
    }

    /** Like {@link #nameIn(Exchange, Field, Field)}, for an API that only has ids. */
    @Nullable
    String nameIn(Exchange exchange, Field id) {
        Topic topic = find(exchange.number(id), exchange.lowBits(id));
        return topic == null ? null : topic.name;
    }

    public Optional<String> nameOf(Uuid id) {
        return Optional.ofNullable(find(id.getMostSignificantBits(), id.getLeastSignificantBits()))
                .map(Topic::name);
    }

    Optional<Topic> topic(String name) {
        return byName.find(name);
    }

    /**
     * Asks the broker for the name of a topic that a client uses, on the client's connection. That is needed if the
     * client has got its metadata from another proxy. Only call it for an id that the broker knows.
     *
     * @return the name, or empty if the broker did not provide it. The future never fails.
     */
    public CompletableFuture<Optional<String>> lookUp(Uuid id, ClientConnection connection) {
        CompletableFuture<Optional<String>> lookup = lookups.get(id);
        if (lookup == null) {
            lookup = connection.describeTopic(id).thenAccept(this::learn).handle((none, failure) -> nameOf(id));
            lookups.put(id, lookup);
        }
        return lookup;
    }

    private void learn(MetadataResponseData metadata) {
        for (MetadataResponseData.MetadataResponseTopic topic : metadata.topics()) {
            if (topic.errorCode() == Errors.NONE.code() && topic.name() != null) {
                learn(topic.topicId(), topic.name(), topic.partitions().size());
            }
        }
    }

    /**
     * Records what a broker has said about a topic.
     *
     * @param id {@link Uuid#ZERO_UUID} if the response has no ids
     */
    public void learn(Uuid id, String name, int partitions) {
        Topic known = byName.use(name);
        boolean hasId = !id.equals(Uuid.ZERO_UUID);
        // A topic never shrinks. A lower number comes from a broker that is behind, or from one page of a response.
        boolean current = known != null
                && (hasId ? known.id.equals(id) && known.partitions >= partitions : known.partitions == partitions);
        Topic topic = known != null && current ? known : new Topic(id, name, partitions, clock.millis());
        if (!current) {
            byName.put(name, topic);
        }
        if (hasId && !topic.equals(byId.use(id))) {
            byId.put(id, topic);
        }
    }

    /** Records a number of partitions that came without the topic's id, unless the topic is known to have as many. */
    void learnAtLeast(String name, int partitions) {
        Optional<Topic> known = topic(name);
        if (known.filter(topic -> topic.partitions >= partitions).isEmpty()) {
            learn(known.map(Topic::id).orElse(Uuid.ZERO_UUID), name, partitions);
        }
    }

    private @Nullable Topic find(long high, long low) {
        int hash = Long.hashCode(high ^ low);
        for (int way = 0; way < WAYS; way++) {
            Topic topic = recentIds[slot(hash, way)];
            if (topic != null
                    && topic.id.getMostSignificantBits() == high
                    && topic.id.getLeastSignificantBits() == low) {
                return topic;
            }
        }
        Topic topic = byId.use(new Uuid(high, low));
        if (topic != null) {
            recentIds[freeSlot(recentIds, hash)] = topic;
        }
        return topic;
    }

    private String intern(Exchange exchange, Field field) {
        int hash = exchange.textHash(field);
        for (int way = 0; way < WAYS; way++) {
            String name = recentNames[slot(hash, way)];
            if (name != null && name.hashCode() == hash && exchange.textEquals(field, name)) {
                return name;
            }
        }
        String name = exchange.text(field);
        recentNames[freeSlot(recentNames, hash)] = name;
        return name;
    }

    private int freeSlot(@Nullable Object[] cache, int hash) {
        for (int way = 0; way < WAYS; way++) {
            if (cache[slot(hash, way)] == null) {
                return slot(hash, way);
            }
        }
        return slot(hash, ThreadLocalRandom.current().nextInt(WAYS));
    }

    private int slot(int hash, int way) {
        // Similar names have neighboring hashes, which the multiplication spreads.
        return (((hash * 0x9E3779B9) >>> Short.SIZE) + way) & (recentIds.length - 1);
    }
}
