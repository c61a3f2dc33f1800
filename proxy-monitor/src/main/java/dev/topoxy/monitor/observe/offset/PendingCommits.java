package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds the offsets that producers have sent with TxnOffsetCommit until their transaction ends, because they only count
 * as committed if the transaction commits. Thread-safe.
 */
final class PendingCommits {

    /** The default of {@code transaction.max.timeout.ms}. */
    private static final Duration EXPIRY = Duration.ofMinutes(15);

    /** One incarnation of a transactional producer. A timeout or a successor changes the epoch. */
    record Producer(String transactionalId, long id, short epoch) {}

    record Committer(String groupId, String memberId) {}

    private record Pending(Producer producer, Map<Committer, List<CommittedOffset>> offsets) {
        List<String> groupIds() {
            return offsets.keySet().stream().map(Committer::groupId).toList();
        }
    }

    private final BoundedMap<String, Pending> transactions;

    PendingCommits(HeapShare share, LongSupplier nanoTime) {
        transactions = BoundedMap.firstCome(share, EXPIRY, nanoTime, (id, pending) -> pending.groupIds());
    }

    /** Adds offsets that the broker has accepted. */
    void add(Producer producer, Committer committer, List<CommittedOffset> offsets) {
        transactions.compute(producer.transactionalId, known -> {
            Pending pending = known != null && known.producer.equals(producer)
                    ? known
                    : new Pending(producer, new LinkedHashMap<>());
            pending.offsets.merge(committer, offsets, PendingCommits::latest);
            return pending;
        });
    }

    /** Keeps one offset per partition, because a transaction may send offsets after each record. */
    private static List<CommittedOffset> latest(List<CommittedOffset> earlier, List<CommittedOffset> later) {
        Map<TopicPartition, CommittedOffset> latest = new LinkedHashMap<>();
        Stream.concat(earlier.stream(), later.stream()).forEach(each -> latest.put(each.name(), each));
        return List.copyOf(latest.values());
    }

    /** Ends the transaction of a producer, and returns its offsets. */
    Map<Committer, List<CommittedOffset>> end(Producer producer) {
        Pending pending = transactions.take(producer.transactionalId).orElse(null);
        return pending != null && pending.producer.equals(producer) ? pending.offsets : Map.of();
    }
}
