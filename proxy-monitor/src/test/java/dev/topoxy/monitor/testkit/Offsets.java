package dev.topoxy.monitor.testkit;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetFeature;
import dev.topoxy.monitor.observe.query.AdminConnection;
import dev.topoxy.monitor.observe.query.AdminQueries;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** Snapshots of offsets, for tests of what uses them. */
public final class Offsets {

    private Offsets() {}

    /** Returns a group that commits every 30 s, and last did so when one of its offsets advanced. */
    public static GroupOffsets group(PartitionOffsets... partitions) {
        Optional<Instant> lastCommit = List.of(partitions).stream()
                .flatMap(each -> each.commit().stream())
                .map(PartitionOffsets.Commit::since)
                .max(Comparator.naturalOrder());
        return new GroupOffsets(
                List.of(partitions),
                List.of(),
                lastCommit,
                Optional.empty(),
                false,
                Duration.ofSeconds(30),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                true,
                false,
                Optional.empty());
    }

    /** Returns a partition whose committed offset advanced at {@code since}. Its records have waited since then. */
    public static PartitionOffsets partition(
            String topic, int partition, long committed, long end, Instant since, Instant now) {
        Duration waited = end > committed ? Duration.between(since, now) : Duration.ZERO;
        long records = end - committed;
        long overdue = waited.toSeconds() > 30 ? records : 0;
        return new PartitionBuilder(
                        new TopicPartition(topic, partition),
                        overdue > 0 ? PartitionState.BEHIND : PartitionState.CURRENT)
                .readAt(since)
                .fetchedAt(Optional.of(now))
                .commit(Optional.of(new PartitionOffsets.Commit(committed, since, true, Optional.empty())))
                .log(Optional.of(new ObservedPartition.Log(
                        OptionalLong.of(0), OptionalLong.of(end), end, now, Optional.empty())))
                .backlog(Optional.of(new PartitionOffsets.Backlog(committed, records, overdue, waited, waited, false)))
                .build();
    }

    /** Returns the offsets of a cluster whose groups read nothing. */
    public static ClusterOffsets none() {
        HeapShare share = HeapShare.unlimited();
        ModelClock clock = Clocks.wall(InstantSource.system());
        OffsetFeature feature = new OffsetFeature(
                "main",
                new TrafficTracker(share, clock::nanoTime, clock),
                new AdminQueries(new AdminConnection("main", clock::nanoTime)),
                share,
                Clocks.inline(clock));
        return new ClusterOffsets(
                feature, Fleets.of(new GroupRegistry(share, clock::nanoTime, clock)), Mode.GATEWAY, share, clock);
    }

    /** Returns the offsets of a group whose partitions cannot be learned. */
    public static GroupOffsets unknown(String why) {
        return new GroupOffsets(
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                Duration.ZERO,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                false,
                Optional.of(why));
    }
}
