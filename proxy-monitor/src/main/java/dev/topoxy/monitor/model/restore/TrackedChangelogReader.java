package dev.topoxy.monitor.model.restore;

import dev.topoxy.monitor.model.restore.ChangelogReader.Gain;
import dev.topoxy.monitor.model.restore.ChangelogReader.Owner;
import dev.topoxy.monitor.model.restore.ChangelogReader.Read;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of a restore consumer or a global consumer on one connection, from the consumer's requests and
 * responses. {@link ChangelogReader} is the immutable snapshot of this state. Updating a partition that is already
 * tracked allocates no memory. Times are milliseconds since the epoch. Thread-safe.
 */
final class TrackedChangelogReader {
    private static final int MAX_PARTITIONS = 256;
    private static final int SAMPLES = 8;
    private static final long SAMPLE_MILLIS = RestoreSpeed.WINDOW.toMillis() / (SAMPLES - 2);

    private static final class Partition {
        private final String topic;
        private final int number;

        /** Only used for a global consumer. */
        private final GlobalBacklog backlog = new GlobalBacklog();

        private long start = -1;
        private long from = -1;
        private long position = -1;
        private long delivered = -1;
        private long end = -1;
        private long since;
        private long askedAt;

        /**
         * The sequence number of the last delivery of records for this partition, among all deliveries on the
         * connection.
         */
        private long delivery;

        Partition(String topic, int number) {
            this.topic = topic;
            this.number = number;
        }

        boolean isUnfinished() {
            return Math.max(0, position) < end;
        }

        Read snapshot() {
            Instant begun = Instant.ofEpochMilli(since);
            return new Read(topic, number, start, from, position, delivered, end, begun, Instant.ofEpochMilli(askedAt));
        }
    }

    private final Owner owner;
    private final String instance;
    private final List<Partition> partitions = new ArrayList<>();

    /** The highest partition of each topic that a global consumer has fetched, also if it is no longer tracked. */
    private final Map<String, Integer> highestFetched = new HashMap<>();

    // The last sample holds the latest value. Each earlier sample is at least SAMPLE_MILLIS after its predecessor.
    private final long[] sampleTimes = new long[SAMPLES];
    private final long[] sampleGains = new long[SAMPLES];
    private int samples;

    private long gain;
    private long deliveries;
    private long caughtUpAt;
    private long fetchedAt;

    TrackedChangelogReader(Owner owner, String instance) {
        this.owner = owner;
        this.instance = instance;
    }

    synchronized int size() {
        return partitions.size() + highestFetched.size();
    }

    private @Nullable Partition find(String topic, int number) {
        for (int i = 0; i < partitions.size(); i++) {
            Partition each = partitions.get(i);
            if (each.number == number && each.topic.equals(topic)) {
                return each;
            }
        }
        return null;
    }

    private @Nullable Partition findOrAdd(String topic, int number) {
        Partition known = find(topic, number);
        if (known == null && (partitions.size() < MAX_PARTITIONS || dropFinished())) {
            known = new Partition(topic, number);
            partitions.add(known);
        }
        return known;
    }

    private boolean dropFinished() {
        return partitions.removeIf(each -> each.end >= 0 && !each.isUnfinished());
    }

    /** Records the end up to which a global consumer is about to load a partition. */
    synchronized void listed(String topic, int number, long end, long now) {
        Partition partition = findOrAdd(topic, number);
        if (partition != null && partition.position < 0) {
            begin(partition, now);
            partition.end = end;
        }
    }

    /**
     * Records one partition of a fetch request.
     *
     * @param mayHaveBegun whether earlier requests of the connection were missed
     */
    synchronized void asked(String topic, int number, long offset, boolean mayHaveBegun, long now) {
        reads(topic, number);
        Partition partition = findOrAdd(topic, number);
        if (partition == null || offset == partition.position) {
            return;
        }
        partition.askedAt = now;
        partition.backlog.asked(offset, now);
        if (partition.position < offset && offset <= partition.delivered) {
            advance(partition, offset, now);
            return;
        }
        // The consumer has just been assigned the partition, or starts over.
        partition.from = mayHaveBegun ? -1 : offset;
        partition.position = offset;
        partition.delivered = -1;
        partition.end = owner.isGlobal() ? partition.end : -1;
    }

    /** Records that the consumer fetches a partition, at any offset. */
    synchronized void reads(String topic, int number) {
        if (owner.isGlobal()
                && number > highestFetched.getOrDefault(topic, -1)
                && (highestFetched.size() < MAX_PARTITIONS || highestFetched.containsKey(topic))) {
            highestFetched.put(topic, number);
        }
    }

    /** Records a fetch request, which names no partition if no position has changed. */
    synchronized void fetched(long now) {
        fetchedAt = now;
    }

    private void advance(Partition partition, long offset, long now) {
        moveTo(partition, offset, now);
        // A consumer hands over records in the order of their arrival, and may not fetch again at the end of a
        // partition. So a partition whose last records arrived before those of this partition is finished.
        for (int i = 0; i < partitions.size(); i++) {
            Partition other = partitions.get(i);
            if (other.delivery < partition.delivery && other.isUnfinished() && other.delivered >= other.end) {
                moveTo(other, other.delivered, now);
            }
        }
        sample(now);
    }

    private void moveTo(Partition partition, long offset, long now) {
        gain += offset - partition.position;
        partition.position = offset;
        if (!partition.isUnfinished() && now - partition.since >= SAMPLE_MILLIS) {
            caughtUpAt = now;
        }
    }

    /**
     * Records one partition of a fetch response.
     *
     * @param lastStable the last stable offset, up to which any consumer can read
     * @param delivered the offset after the last batch in the response, or a negative number if there is no batch
     */
    synchronized void served(
            String topic, int number, long start, long end, long lastStable, long delivered, long now) {
        Partition partition = find(topic, number);
        if (partition == null || partition.position < 0) {
            return;
        }
        partition.start = start;
        partition.backlog.served(partition.position, Math.max(lastStable, delivered), now);
        if (delivered >= 0) {
            partition.delivered = delivered;
            partition.delivery = ++deliveries;
        }
        // A global table is only loaded up to the end that it had at first.
        if (owner.isGlobal() && partition.end >= 0) {
            return;
        }
        if (partition.isUnfinished()) {
            gain -= end - partition.end;
        } else {
            partition.from = partition.end < 0 ? partition.from : partition.position;
            begin(partition, now);
        }
        partition.end = end;
    }

    private void begin(Partition partition, long now) {
        partition.since = now;
        partition.askedAt = now;
        if (!hasUnfinished()) {
            samples = 0;
            sample(now);
        }
    }

    /**
     * Forgets a partition for which the broker has returned an error, or has referred the consumer to another replica.
     */
    synchronized void refused(String topic, int number) {
        partitions.remove(find(topic, number));
    }

    private void sample(long now) {
        boolean keepsLast = samples < 2 || sampleTimes[samples - 1] - sampleTimes[samples - 2] >= SAMPLE_MILLIS;
        if (keepsLast && samples == SAMPLES) {
            System.arraycopy(sampleTimes, 1, sampleTimes, 0, SAMPLES - 1);
            System.arraycopy(sampleGains, 1, sampleGains, 0, SAMPLES - 1);
        } else if (keepsLast) {
            samples++;
        }
        sampleTimes[samples - 1] = now;
        sampleGains[samples - 1] = gain;
    }

    synchronized boolean hasUnfinished() {
        for (int i = 0; i < partitions.size(); i++) {
            if (partitions.get(i).isUnfinished()) {
                return true;
            }
        }
        return false;
    }

    Owner owner() {
        return owner;
    }

    /** Returns when the consumer last reached the end of a changelog after being behind for a while. */
    synchronized Optional<Instant> caughtUpAt() {
        return caughtUpAt == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(caughtUpAt));
    }

    /** Returns how well a global consumer keeps up. Returns nothing for a restore consumer. */
    synchronized List<GlobalRead> globalReads() {
        Stream<Partition> untracked = highestFetched.entrySet().stream()
                .filter(highest -> !hasPosition(find(highest.getKey(), highest.getValue())))
                .map(highest -> new Partition(highest.getKey(), highest.getValue()));
        return Stream.concat(partitions.stream().filter(each -> owner.isGlobal() && hasPosition(each)), untracked)
                .map(each -> new GlobalRead(
                        owner,
                        each.topic,
                        each.number,
                        Instant.ofEpochMilli(each.askedAt),
                        Instant.ofEpochMilli(fetchedAt),
                        each.backlog.lag(),
                        each.backlog.behindSince()))
                .toList();
    }

    private static boolean hasPosition(@Nullable Partition partition) {
        return partition != null && partition.position >= 0;
    }

    synchronized ChangelogReader snapshot(Optional<Instant> closedAt) {
        List<Read> reads = partitions.stream()
                .filter(each -> each.end >= 0)
                .map(Partition::snapshot)
                .toList();
        List<Gain> gains = IntStream.range(0, samples)
                .mapToObj(index -> new Gain(Instant.ofEpochMilli(sampleTimes[index]), sampleGains[index]))
                .toList();
        return new ChangelogReader(owner, instance, reads, gains, closedAt);
    }
}
