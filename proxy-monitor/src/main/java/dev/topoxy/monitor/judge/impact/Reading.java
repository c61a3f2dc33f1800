package dev.topoxy.monitor.judge.impact;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.topic.BrokerTopic;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far one group has got in a topic. Whatever Topoxy does not know is empty.
 *
 * @param backlog the records that wait; 0 if the group keeps up
 * @param lag the records that the group has not committed
 * @param getsRecords whether records have arrived in the last seconds
 * @param readsAllPartitions whether the group reads the topic's newest partitions too
 * @param formerPartitions the number of partitions before the topic grew, if a proxy has seen it grow
 * @param skipped the records that the group has skipped in the newest partitions
 */
public record Reading(
        OptionalLong backlog,
        OptionalLong lag,
        boolean getsRecords,
        Optional<Boolean> readsAllPartitions,
        OptionalInt formerPartitions,
        OptionalLong skipped) {

    public static final Reading UNKNOWN = new Reading(
            OptionalLong.empty(),
            OptionalLong.empty(),
            false,
            Optional.empty(),
            OptionalInt.empty(),
            OptionalLong.empty());

    /** Returns what the brokers show of a group that the monitor does not watch. One lag cannot show a backlog. */
    public static Reading ofCommits(BrokerTopic.Commits commits, List<Long> ends) {
        boolean hasRecordsInLast = !ends.isEmpty() && ends.get(ends.size() - 1) > 0;
        return new Reading(
                commits.lag().stream().filter(lag -> lag == 0).findAny(),
                commits.lag(),
                false,
                Optional.of(commits.includeLastPartition()).filter(reads -> reads || hasRecordsInLast),
                OptionalInt.empty(),
                OptionalLong.empty());
    }

    /**
     * Returns what the monitor has seen of a group, unless it has seen nothing in the topic.
     *
     * @param ends the end offset of each partition, which is newer than the snapshot
     */
    public static Optional<Reading> of(Application application, String topic, List<Long> ends) {
        GroupOffsets offsets = application.offsets().only(each -> each.topic().equals(topic));
        if (offsets.partitions().isEmpty() || ends.isEmpty()) {
            return Optional.empty();
        }
        long arrived = offsets.partitions().stream()
                .filter(each -> each.partition() < ends.size())
                .flatMap(each -> each.end().map(end -> Math.max(0, ends.get(each.partition()) - end)).stream())
                .reduce(0L, Long::sum);
        Optional<TopicUse.Size> size = application.topicUse().size(topic);
        OptionalInt former = size
                .filter(seen -> seen.partitions() == ends.size())
                .flatMap(TopicUse.Size::lastChange)
                .filter(change -> !change.isRecreation())
                .stream()
                .mapToInt(TopicUse.Change::partitionsBefore)
                .findAny();
        return Optional.of(new Reading(
                backlog(offsets),
                offsets.lag().stream().map(lag -> lag + arrived).findAny(),
                arrived > 0,
                readsAll(offsets, ends, size.flatMap(TopicUse.Size::lastChange)),
                former,
                skipped(application, topic, former, ends.size())));
    }

    /**
     * Processed records count as lag until the next commit, so a lag is only a backlog if records are overdue, or if a
     * burst has brought more than the group processes until they would be.
     */
    static OptionalLong backlog(GroupOffsets offsets) {
        if (offsets.lag().isEmpty() || offsets.isLagEstimated()) {
            return OptionalLong.empty();
        }
        double usual = offsets.consumedPerSecond().orElse(0)
                * 2
                * offsets.commitInterval().toSeconds();
        boolean keepsUp =
                offsets.overdue().equals(OptionalLong.of(0)) && offsets.lag().getAsLong() <= usual;
        return keepsUp ? OptionalLong.of(0) : offsets.lag();
    }

    /**
     * A group gets all new partitions in one rebalance, so the last one stands for all of them. A fetch from before the
     * topic's last change was for a topic that has been deleted since.
     */
    static Optional<Boolean> readsAll(GroupOffsets offsets, List<Long> ends, Optional<TopicUse.Change> change) {
        Instant changed = change.map(TopicUse.Change::seen).orElse(Instant.MIN);
        int last = ends.size() - 1;
        boolean readsLast = offsets.partitions().stream()
                .filter(each -> each.partition() == last)
                .anyMatch(each -> each.fetchedAt()
                        .map(fetched -> !fetched.isBefore(changed))
                        .orElse(each.commit().isPresent()));
        boolean wouldShow = !offsets.incomplete() && (ends.get(last) > 0 || !offsets.runsElsewhere());
        return Optional.of(readsLast).filter(reads -> reads || wouldShow);
    }

    /** That nothing was skipped is only known if a proxy has seen where the group began in each added partition. */
    private static OptionalLong skipped(Application application, String topic, OptionalInt former, int partitions) {
        SortedMap<Integer, Long> skipped = new TreeMap<>();
        application.positionHistory().bookmarks().stream()
                .filter(each -> each.topic().equals(topic) && each.partition() >= former.orElse(0))
                .forEach(each -> each.skippedAtStart().ifPresent(records -> skipped.put(each.partition(), records)));
        long sum = skipped.values().stream().mapToLong(Long::longValue).sum();
        boolean hasSeenAll = !skipped.isEmpty() && skipped.size() == partitions - former.orElse(skipped.firstKey());
        return sum > 0 || hasSeenAll ? OptionalLong.of(sum) : OptionalLong.empty();
    }
}
