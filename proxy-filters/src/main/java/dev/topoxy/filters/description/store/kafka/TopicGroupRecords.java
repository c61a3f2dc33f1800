package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.description.store.kafka.RecordIndex.Place;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one record for each group in the topic of the {@code kafka} description store, next to the topology
 * descriptions. Topoxy's application monitor uses one instance for the event timelines of applications, and another
 * instance for the state that the monitor restores after a restart.
 *
 * <p>Earlier Topoxy releases skip the keys of these records. A proxy remembers only the position of each record, and
 * fetches the record when it is needed.
 *
 * <p>If the topic has checkpoints of more groups than a sidecar can index in its heap, each sidecar that starts deletes
 * only some of the expired checkpoints and timelines. A viewer with a larger heap deletes the rest.
 */
final class TopicGroupRecords implements GroupRecords {

    static final String TIMELINE = "timeline";
    static final String CHECKPOINT = "checkpoint";

    private static final Logger log = LoggerFactory.getLogger(TopicGroupRecords.class);

    private final String kind;
    private final ClusterIdentity cluster;
    private final Supplier<WritableTopic> topic;
    private final TopicDocuments.Records records;
    private final RecordIndex places;
    private final InstantSource clock;

    /**
     * Creates an empty index.
     *
     * @param kind the first word of the record keys, such as {@code timeline}
     */
    TopicGroupRecords(
            String kind,
            ClusterIdentity cluster,
            Supplier<WritableTopic> topic,
            TopicDocuments.Records records,
            HeapShare share,
            InstantSource clock) {
        this.clock = clock;
        this.kind = kind;
        this.cluster = cluster;
        this.topic = topic;
        this.records = records;
        this.places = new RecordIndex(share);
    }

    private String prefix() {
        return kind + "@" + cluster.id() + ":";
    }

    /**
     * Returns a sink that remembers the partition and offset of each record of this kind, and passes all records on to
     * {@code next}.
     */
    TopicSink before(TopicSink next) {
        return new TopicSink() {
            @Override
            public void read(TopicRecord record) {
                note(record);
                next.read(record);
            }

            @Override
            public void readAgain(TopicRecord record) {
                next.readAgain(record);
            }

            @Override
            public void readAll() {
                next.readAll();
            }

            @Override
            public boolean shouldReread() {
                return next.shouldReread();
            }

            @Override
            public void startOver() {
                places.clear();
                next.startOver();
            }

            @Override
            public void forget(String groupId) {
                places.remove(groupId);
                next.forget(groupId);
            }
        };
    }

    private synchronized void note(TopicRecord record) {
        if (!record.key().startsWith(prefix())) {
            return;
        }
        String groupId = record.key().substring(prefix().length());
        if (!places.find(groupId).map(known -> isNewer(record, known)).orElse(true)) {
            return;
        }
        if (record.value().isEmpty()) {
            places.remove(groupId);
        } else {
            places.put(new Place(groupId, record.partition(), record.offset(), record.timestampMs()));
        }
    }

    /**
     * Offsets can only be compared within a partition. A key can move to another partition when partitions are added,
     * and the timestamp then decides.
     */
    private static boolean isNewer(TopicRecord record, Place known) {
        return known.partition() == record.partition()
                ? record.offset() > known.offset()
                : record.value().isPresent() && record.timestampMs() > known.timestampMs();
    }

    @Override
    public boolean isLoaded() {
        return topic.get().ready().isDone() && !topic.get().ready().isCompletedExceptionally();
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public long revision(String groupId) {
        return places.find(groupId).map(Place::offset).orElse(-1L);
    }

    @Override
    public Optional<byte[]> read(String groupId) {
        return places.find(groupId).flatMap(place -> records.read(place.partition(), place.offset()));
    }

    @Override
    public void readAll(Consumer<byte[]> reader) {
        places.all().forEach(place -> read(place.groupId()).ifPresent(reader));
    }

    @Override
    public long write(String groupId, byte[] value) throws IOException {
        return write(new ProducerRecord<>(topic.get().name(), prefix() + groupId, value));
    }

    /** Removes a record only if it also has the required age by the broker's clock. */
    @Override
    public void removeBefore(Instant time) throws IOException {
        List<Place> old = places.all().stream()
                .filter(each -> each.timestampMs() < time.toEpochMilli())
                .toList();
        if (old.isEmpty()) {
            return;
        }
        Duration age = Duration.between(time, clock.instant());
        long limitMs = await(topic.get().brokerTime()).minus(age).toEpochMilli();
        for (Place place : old) {
            if (place.timestampMs() < limitMs && places.find(place.groupId()).equals(Optional.of(place))) {
                write(new ProducerRecord<>(topic.get().name(), place.partition(), prefix() + place.groupId(), null));
                log.info(
                        "Deleted the {} of group {}, because it was last written at {}.",
                        kind,
                        LogText.quoted(place.groupId()),
                        Instant.ofEpochMilli(place.timestampMs()));
            }
        }
    }

    private long write(ProducerRecord<String, byte[]> record) throws IOException {
        return await(topic.get().write(record)).offset();
    }

    private static <T> T await(Future<T> result) throws IOException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Releases the memory. */
    void clear() {
        places.clear();
    }
}
