package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Log;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Loss;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * The lag, the rates and the state of a group in one partition, with the offsets that they rest on. Proxies of older
 * releases read this record by its component names, so do not rename them.
 *
 * @param whyUnknown why the state or the backlog is unknown
 * @param member id of the member that has the partition, if that member uses a proxy
 * @param readAt last time at which the group read this partition through a proxy, or a member had it
 * @param fetchedAt last time at which a proxy saw the group fetch it
 * @param readElsewhere whether its offset has been committed without a proxy since then
 * @param commit empty if the group has never committed this partition, or if that is not known yet
 * @param log the last known bounds of the partition, which may be old
 * @param backlog empty unless the position of the group and the end of the partition are both current
 * @param minimumBacklog the backlog up to the last known end; empty unless the position of the group is current
 * @param unknownSince last time at which the backlog was known, if it no longer is
 * @param consumedPerSecond average progress of the group
 * @param arrivingPerSecond average growth of the partition
 * @param eventDelay how far Kafka Streams is behind by the timestamps of its records; zero if none wait
 * @param trend present while records are overdue, although the member commits
 * @param timeliness whether the records wait for longer than is normal for their topic
 * @param blockage present if the partition is blocked
 * @param openTransaction present if it is held
 * @param loss only for older proxies; see {@link PositionHistory}
 */
public record PartitionOffsets(
        String topic,
        int partition,
        PartitionState state,
        Optional<String> whyUnknown,
        Optional<String> member,
        Instant readAt,
        Optional<Instant> fetchedAt,
        boolean readElsewhere,
        Optional<Commit> commit,
        Optional<Log> log,
        Optional<Backlog> backlog,
        Optional<Backlog> minimumBacklog,
        Optional<Instant> unknownSince,
        OptionalDouble consumedPerSecond,
        OptionalDouble arrivingPerSecond,
        Optional<Duration> eventDelay,
        Optional<Trend> trend,
        Timeliness timeliness,
        Optional<Blockage> blockage,
        Optional<OpenTransaction> openTransaction,
        Optional<Loss> loss)
        implements PartitionScoped {

    public PartitionOffsets {
        PartitionScoped.check(topic, partition);
    }

    /**
     * A committed offset.
     *
     * @param since time when it last changed, or when the proxy first saw it
     * @param advanced whether the proxy saw the group reach this offset from a lower one
     * @param repeatedAt when the group last committed the same offset again
     */
    public record Commit(long offset, Instant since, boolean advanced, Optional<Instant> repeatedAt) {}

    /**
     * The records that wait.
     *
     * @param offset offset of the first one
     * @param records their number, without markers and aborted records at the end of the partition
     * @param overdue those that the group should have committed by now; unlike their number, it is no sawtooth
     * @param age time for which the first one has waited at least
     * @param stalled time for which records have waited without any progress of the group
     * @param mayBeMarkers whether they are so few that they may be the markers of transactions, and nobody has fetched them
     */
    public record Backlog(
            long offset, long records, long overdue, Duration age, Duration stalled, boolean mayBeMarkers) {

        /** Returns whether at least one record is certain to wait. */
        public boolean holdsRecords() {
            return records > 0 && !mayBeMarkers;
        }
    }

    /**
     * The recent rates in a partition whose records are overdue.
     *
     * @param behind time for which records have been overdue
     */
    public record Trend(Duration behind, double arrivingPerSecond, double consumedPerSecond) {
        /** Factor by which one rate must exceed the other, so that it is no noise. */
        private static final double FASTER = 1.05;

        /** Returns the trend of several partitions together, if any has one. */
        public static Optional<Trend> sum(List<PartitionOffsets> partitions) {
            return partitions.stream().flatMap(each -> each.trend.stream()).reduce(Trend::plus);
        }

        public Trend plus(Trend other) {
            return new Trend(
                    Collections.max(List.of(behind, other.behind)),
                    arrivingPerSecond + other.arrivingPerSecond,
                    consumedPerSecond + other.consumedPerSecond);
        }

        /** Returns whether more records arrive than are processed. */
        public boolean grows() {
            return arrivingPerSecond > consumedPerSecond * FASTER;
        }

        /** Returns whether more records are processed than arrive. */
        public boolean shrinks() {
            return consumedPerSecond > arrivingPerSecond * FASTER;
        }
    }

    /** How the wait of records compares with the delay that was declared or learned for their topic. */
    public enum Timeliness {
        ON_TIME,
        /** They wait for longer, but no limit was declared, and their member gains on its input over the whole wait. */
        CATCHING_UP,
        /** They wait for longer, and nothing shows that they are being caught up. */
        LATE,
        /** They have been late for {@link DiagnosisTimeouts#WAITING}, which is always a problem. */
        LATE_FOR_LONG,
        /** Their offsets or their age are unknown, or the rhythm of their group. */
        UNKNOWN
    }

    /**
     * Records that their member does not process.
     *
     * @param records their number as far as the end of the partition is known; there may be more
     */
    public record Blockage(long offset, long records, Duration age) {}

    /**
     * A transaction that keeps the group from reading further.
     *
     * @param offset its first offset, which is the last stable offset
     */
    public record OpenTransaction(long offset, Duration age, Optional<String> transactionalId) {}

    /** Returns the number of waiting records, if it is known. */
    public OptionalLong lag() {
        return backlog.stream().mapToLong(Backlog::records).findFirst();
    }

    /** Returns the number of records that wait at least, also if the end of the partition is not current. */
    public long leastLag() {
        return lag().orElseGet(() -> commit.flatMap(known -> log.map(last -> Math.max(0, last.end() - known.offset)))
                .orElse(0L));
    }

    /** Returns the last known end. A commit beyond it that came later shows that the partition has grown at least that far. */
    public Optional<Long> end() {
        return log.map(last -> commit.filter(known -> !known.since.isBefore(last.knownAt()))
                .map(later -> Math.max(last.end(), later.offset))
                .orElse(last.end()));
    }

    /** Returns whether fresh offsets prove that the partition is current, catches up, or has its normal delay. A rebalance does no
     * harm while no record is overdue. */
    public boolean isKeepingUp() {
        return state == PartitionState.CURRENT
                || (backlog.isPresent()
                        && (state == PartitionState.BEHIND || state == PartitionState.REBALANCING)
                        && (timeliness == Timeliness.ON_TIME
                                || (timeliness == Timeliness.CATCHING_UP && state == PartitionState.BEHIND)));
    }
}
