package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;
import java.util.Optional;

/**
 * The figures of a group in one partition for one diagnosis. Each part answers one question:
 *
 * <ul>
 *   <li>{@link PartitionReader}: who reads the partition?
 *   <li>{@link PartitionFreshness}: are the offsets current?
 *   <li>{@link PartitionLag}: how many records wait, and since when?
 *   <li>{@link OverdueRecords}: how many have waited too long?
 *   <li>{@link PartitionRates}: how fast does that change?
 * </ul>
 */
final class PartitionFigures {

    private final ReadPartition partition;
    private final ObservedPartition facts;
    private final PartitionProgress progress;
    private final GroupSituation group;
    private final CommitRhythm rhythm;
    private final LearnedBaselines baselines;
    private final PartitionReader reader;
    private final PartitionFreshness freshness;
    private final PartitionLag lag;
    private final OverdueRecords overdue;

    PartitionFigures(
            ReadPartition partition,
            ProcessedOffset position,
            PartitionProgress progress,
            GroupSituation group,
            CommitRhythm rhythm,
            LearnedBaselines baselines) {
        this.partition = partition;
        this.facts = partition.facts();
        this.progress = progress;
        this.group = group;
        this.rhythm = rhythm;
        this.baselines = baselines;
        reader = new PartitionReader(partition, progress, group, rhythm);
        freshness = new PartitionFreshness(partition, position, progress, group, reader);
        lag = new PartitionLag(partition, position, progress, group, freshness);
        overdue = new OverdueRecords(partition, position, progress, group, rhythm, lag);
    }

    ReadPartition partition() {
        return partition;
    }

    CommitRhythm rhythm() {
        return rhythm;
    }

    PartitionProgress progress() {
        return progress;
    }

    PartitionReader reader() {
        return reader;
    }

    PartitionFreshness freshness() {
        return freshness;
    }

    PartitionLag lag() {
        return lag;
    }

    OverdueRecords overdue() {
        return overdue;
    }

    PartitionRates rates() {
        return new PartitionRates(this, group, rhythm);
    }

    /** Returns for how long the transaction at the last stable offset has been open. */
    Duration transactionAge() {
        long since = progress.since(Condition.TRANSACTION_OPEN);
        return Duration.ofMillis(since == ClockReading.NEVER ? 0 : Math.max(0, freshness.endKnownAt() - since));
    }

    /** Returns the age from which an open transaction counts as holding back the partition. */
    Duration transactionAgeLimit() {
        return baselines.transactionAgeLimit(facts.topic());
    }

    Optional<Duration> normalDelay() {
        return baselines.normalDelay(facts.topic(), group.application().declaredLimits());
    }

    Optional<Backlog> backlog() {
        return minimumBacklog().filter(any -> freshness.isCurrent());
    }

    /**
     * Returns the backlog up to the last known end of the log. That end may be outdated, for example if a member keeps
     * crashing before it fetches.
     */
    Optional<Backlog> minimumBacklog() {
        boolean mayBeMarkers = lag.mayBeMarkers();
        if (!freshness.isKnown() || !group.isCurrent(freshness.commitKnownAt())) {
            return Optional.empty();
        }
        long overdueRecords = mayBeMarkers ? 0 : Math.max(overdue.count(Duration.ZERO), overdue.behind(Duration.ZERO));
        Duration age =
                Duration.ofMillis(Math.max(lag.ageMillis(), transactionAge().toMillis()));
        return Optional.of(
                new Backlog(progress.offset(), lag.records(), overdueRecords, age, lag.stalled(), mayBeMarkers));
    }

    /** Returns how far Kafka Streams is behind according to the record timestamps. */
    Optional<Duration> eventDelay() {
        return facts.commit()
                .filter(commit -> commit.streamTime() >= 0 && freshness.isCurrent())
                .map(commit -> lag.records() == 0
                        ? Duration.ZERO
                        : lag.stalled().plusMillis(Math.max(0, commit.since().toEpochMilli() - commit.streamTime())));
    }
}
