package dev.topoxy.filters.offset;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * The groups that used a proxy before this one started, and that no proxy follows. The tracker gets those that still have
 * offsets, but no members. One thread asks, while any may add.
 */
final class StoppedGroups {

    /** Ten minutes of rounds. */
    private static final int MAX_ATTEMPTS = 120;

    /** When each group was last seen. */
    private final Map<String, Instant> pending = new ConcurrentHashMap<>();

    private int attempts;

    void add(Map<String, Instant> lastSeen) {
        pending.putAll(lastSeen);
    }

    /** Returns whether there is something to ask. Does not block. */
    boolean isDue() {
        return !pending.isEmpty();
    }

    /** Asks the brokers, if that is due. Blocks. */
    void ask(BrokerQueries brokers, OffsetTracker tracker) {
        if (!isDue()) {
            return;
        }
        Map<String, Instant> asked = Map.copyOf(pending);
        Map<String, Set<TopicPartition>> everything = new HashMap<>();
        asked.keySet().forEach(id -> everything.put(id, Set.of()));
        var commits = brokers.commits(everything);
        commits.errors().forEach((id, error) -> {
            if (!(error instanceof RetriableException)) {
                pending.remove(id);
            }
        });
        Set<String> committed = new HashSet<>();
        commits.values().forEach((id, offsets) -> {
            if (offsets.isEmpty()) {
                pending.remove(id);
            } else {
                committed.add(id);
            }
        });
        brokers.haveMembers(committed).forEach((id, runs) -> {
            Instant lastSeen = pending.remove(id);
            if (lastSeen != null && !runs && tracker.get(id) == null) {
                follow(tracker, id, lastSeen, commits.values().getOrDefault(id, Map.of()));
            }
        });
        if (++attempts >= MAX_ATTEMPTS) {
            pending.clear();
        }
    }

    private static void follow(
            OffsetTracker tracker,
            String id,
            Instant lastSeen,
            Map<TopicPartition, Optional<OffsetAndMetadata>> offsets) {
        Uptime now = tracker.now();
        tracker.change(id, group -> {
            offsets.forEach((name, offset) -> offset.ifPresent(any -> group.change(name, partition -> {
                partition.lookedUp("", now.toMillis(lastSeen));
                partition.commit().named(CommittedOffset.of(name, offset), now.millis());
            })));
            group.expectMembers();
        });
    }
}
