package dev.topoxy.monitor.observe.offset;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The mutable offsets of one group at this proxy: the partitions that the group reads, the partitions that it writes,
 * and its changelogs.
 *
 * <p>Callers must synchronize on this object while they use it or any of its partitions. While they hold that lock,
 * they must not look up or change groups in the {@link OffsetTracker}.
 */
final class TrackedOffsets {
    /**
     * A group with up to this many partitions has its heap size measured after every change. Measuring visits every
     * partition, so a larger group is only measured once per tick, or when it has grown by an eighth.
     */
    private static final int ALWAYS_MEASURED = 100;

    /** Longer client and member ids are truncated. */
    private static final int MAX_ID_CHARS = 200;

    private final PartitionTable partitions;
    private final OutputRates outputs;
    private final TrackedChangelogs changelogs;
    private final QueryHistory queries = new QueryHistory();
    private final int maxPartitions;

    private boolean grown = true;

    /**
     * The number of read and written partitions at the last measurement, or 0 if there was none since the last tick.
     */
    private int measured;

    private boolean readsCommitted;
    private boolean hadMembers;
    private boolean hasMembers;
    private boolean isShareGroup;
    private volatile boolean hasCommittedHere;
    private boolean isOnlyListed;

    TrackedOffsets(int maxPartitions) {
        this.maxPartitions = maxPartitions;
        this.partitions = new PartitionTable(maxPartitions);
        this.outputs = new OutputRates(maxPartitions);
        this.changelogs = new TrackedChangelogs(maxPartitions);
    }

    /** Returns a partition if it is known. Allocates nothing. */
    @Nullable
    TrackedPartition find(String topic, int number) {
        return partitions.find(topic, number);
    }

    /** Returns a partition, which is added if necessary. Returns null if the group has too many. */
    @Nullable
    TrackedPartition add(String topic, int number) {
        TrackedPartition partition = find(topic, number);
        if (partition == null) {
            partition = partitions.add(topic, number);
            grown |= partition != null;
        }
        return partition;
    }

    /** Changes a partition, which is added if necessary and possible. */
    void change(TopicPartition name, Consumer<TrackedPartition> change) {
        TrackedPartition partition = add(name.topic(), name.partition());
        if (partition != null) {
            change.accept(partition);
        }
    }

    /** Returns whether members read a topic through this proxy, or are about to. */
    boolean readsHere(String topic) {
        return (hasMembers || !hadMembers) && partitions.hasTopic(topic);
    }

    Set<String> committedTopics() {
        return partitions.stream()
                .filter(each -> each.commit().offset() >= 0)
                .map(each -> each.name().topic())
                .collect(Collectors.toSet());
    }

    void remove(Set<TopicPartition> names) {
        removeIf(each -> names.contains(each.name()));
    }

    void removeIf(Predicate<TrackedPartition> condition) {
        grown |= partitions.removeIf(condition);
    }

    boolean isEmpty() {
        return partitions.isEmpty();
    }

    /**
     * Returns whether the group can be forgotten without losing offsets, and without causing a query to be repeated.
     */
    boolean isUnused(long now) {
        return isEmpty() && !queries.isListed() && !queries.isWaiting(now);
    }

    QueryHistory queries() {
        return queries;
    }

    void markGrown() {
        grown = true;
    }

    /** Returns true once after the size in memory may have changed. */
    synchronized boolean takeGrowth() {
        int count = partitions.size() + changelogs.size() + maxPartitions - outputs.room();
        if (!grown || (measured > ALWAYS_MEASURED && count < measured + measured / 8)) {
            return false;
        }
        grown = false;
        measured = count;
        return true;
    }

    /** Records that the group has written to a partition at an offset. */
    void wrote(String topic, int partition, long offset, long now) {
        grown |= outputs.wrote(topic, partition, offset, now);
    }

    /** Records that the group has written a batch to one of its changelogs at an offset. */
    void logged(String changelog, int partition, long offset, long now) {
        int before = changelogs.size();
        TrackedReads reads = changelogs.add(changelog, partition);
        if (reads != null) {
            reads.reach(offset + 1, now);
        }
        grown |= changelogs.size() > before;
    }

    /** Records the log start offset or the end offset of a changelog from which the group restores a state store. */
    void restores(String changelog, int partition, long offset, boolean isStart, long now) {
        TrackedReads reads = changelogs.add(changelog, partition);
        if (reads != null && (offset > 0 || !isStart)) {
            reads.begin(offset, isStart ? 0 : -1, now);
            grown = true;
        }
    }

    /**
     * Returns whether a consumer of the group, as opposed to a tool, has committed successfully through this proxy.
     * Needs no lock.
     */
    boolean hasCommittedHere() {
        return hasCommittedHere;
    }

    boolean hasHadMembers() {
        return hadMembers;
    }

    /** Records that the group had members before this proxy started. */
    void expectMembers() {
        hadMembers = true;
    }

    /** Records that this proxy only knows the group from a ListGroups response. */
    void markOnlyListed() {
        isOnlyListed = true;
    }

    boolean isOnlyListed() {
        return isOnlyListed && !hasCommittedHere;
    }

    void isShareGroup(boolean is) {
        isShareGroup = is;
    }

    boolean readsCommitted() {
        return readsCommitted;
    }

    void readsCommitted(boolean only) {
        readsCommitted = only;
    }

    /** Records that a client has asked for a committed offset in order to read the partition. */
    void lookedUp(TrackedPartition partition, String clientId, long time) {
        partition.lookedUp(kept(clientId), time);
        grown = true;
    }

    /** Records that a client fetches a partition from an offset. */
    void fetch(TrackedPartition partition, long offset, String clientId, FetchSession session, long now) {
        grown |= partition.requested(offset, kept(clientId), session, now);
    }

    private static String kept(String id) {
        return id.length() > MAX_ID_CHARS ? id.substring(0, MAX_ID_CHARS) : id;
    }

    /**
     * Records offsets that the broker has committed.
     *
     * @param memberId empty for consumers that assign partitions themselves, and for tools
     */
    void commit(List<CommittedOffset> offsets, String memberId, long now) {
        hadMembers |= !memberId.isEmpty();
        hasCommittedHere |= !memberId.isEmpty() || !hadMembers;
        for (CommittedOffset each : offsets) {
            TrackedPartition partition = add(each.topic(), each.partition());
            if (partition != null) {
                grown |= partition.commit().accepted(each, kept(memberId), now);
                partition.reads().committed();
            }
        }
    }

    /** Does the periodic upkeep, and records whether the group has members at any proxy. */
    void tick(boolean anyMembers, long now) {
        hasMembers = anyMembers;
        hadMembers |= anyMembers;
        isOnlyListed &= !anyMembers;
        for (TrackedPartition each : partitions) {
            each.fetch().tick();
            grown |= each.reads().tick(now);
        }
        grown |= changelogs.tick(now);
        outputs.tick(now);
        measured = 0;
    }

    /**
     * Returns a snapshot.
     *
     * @param whyNoQueries why the brokers cannot be asked at all
     */
    ObservedOffsets snapshot(long proxy, Optional<String> whyNoQueries, ClockReading now) {
        boolean incomplete = partitions.hasOverflowed();
        return new ObservedOffsets(
                proxy,
                partitions.stream().map(each -> each.snapshot(now)).toList(),
                outputs.view(now.millis()),
                Stream.concat(
                                partitions.stream().flatMap(each -> each.reads().snapshot(each.name(), now).stream()),
                                changelogs.snapshot(now).stream())
                        .toList(),
                readsCommitted,
                hadMembers,
                isShareGroup,
                queries.members(now),
                incomplete,
                incomplete ? Optional.of(ObservedOffsets.TOO_MANY) : whyNoQueries.or(queries::refusal));
    }
}
