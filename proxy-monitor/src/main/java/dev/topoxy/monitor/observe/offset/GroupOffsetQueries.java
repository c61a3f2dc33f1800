package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Bound;
import dev.topoxy.monitor.observe.query.BrokerQueries.ShareOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks the brokers for the committed offsets of groups, and derives an equivalent for share groups. A share group
 * commits no offsets, so the partition's end offset minus the group's lag is used instead. The share group's start
 * offset is not suitable. Brokers store the start offset one acknowledgement late, so an idle group would never seem to
 * reach the end.
 */
record GroupOffsetQueries(OffsetTracker tracker, BrokerQueries brokers) {

    /** Like {@link BrokerQueries#commits}, for all kinds of groups. A deleted topic has no offsets. Blocks. */
    Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> ask(
            Map<String, Set<TopicPartition>> partitions, Predicate<String> isShareGroup) {
        Map<String, Set<TopicPartition>> committing = new HashMap<>();
        Map<String, Set<TopicPartition>> sharing = new HashMap<>();
        partitions.forEach((id, asked) -> (isShareGroup.test(id) ? sharing : committing).put(id, asked));
        var commits = tracker.deletedTopics().hideOffsets(brokers, committing, brokers.commits(committing));
        if (sharing.isEmpty()) {
            return commits;
        }
        var all = new Answers<>(
                new HashMap<>(commits.values()), new HashMap<>(commits.errors()), new HashSet<>(commits.late()));
        addShareGroups(sharing, all);
        return all;
    }

    /**
     * Adds the positions of share groups. No response has both the lag and the end offset, so this method asks for the
     * lag, then for the end offset, and then for the lag again. If the lag has not changed, it matches the end offset.
     */
    private void addShareGroups(
            Map<String, Set<TopicPartition>> partitions,
            Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> all) {
        var first = brokers.shareOffsets(partitions);
        Set<TopicPartition> begun = new HashSet<>();
        first.values()
                .values()
                .forEach(offsets -> offsets.forEach((name, offset) -> offset.ifPresent(any -> begun.add(name))));
        Map<TopicPartition, Long> ends = brokers.offsets(begun, Bound.END).values();
        var second = tracker.deletedTopics().hideOffsets(brokers, partitions, brokers.shareOffsets(partitions));

        all.errors().putAll(second.errors());
        all.late().addAll(second.late());
        second.values().forEach((id, offsets) -> {
            Map<TopicPartition, Optional<OffsetAndMetadata>> positions = new HashMap<>();
            offsets.forEach((name, after) -> {
                Optional<ShareOffset> before =
                        first.values().getOrDefault(id, Map.of()).getOrDefault(name, Optional.empty());
                Long end = ends.get(name);
                if (after.isEmpty()) {
                    positions.put(name, Optional.empty());
                } else if (before.isPresent() && end != null) {
                    long position = position(before.get(), end, after.get(), last(id, name));
                    positions.put(name, Optional.of(new OffsetAndMetadata(position)));
                }
            });
            // An empty answer would mean that the group is gone.
            if (!positions.isEmpty() || offsets.isEmpty()) {
                all.values().put(id, positions);
            }
        });
    }

    /**
     * Returns a share group's position. Keeps the last position as long as it is consistent with the answers, so that
     * newly arriving records never look like progress.
     */
    private static long position(ShareOffset before, long end, ShareOffset after, long last) {
        long most = end - before.lag();
        long least = before.equals(after) ? Math.max(after.start(), most) : after.start();
        return least <= last && last <= most ? last : least;
    }

    private long last(String groupId, TopicPartition name) {
        return tracker.read(groupId, group -> {
                    TrackedPartition partition = group.find(name.topic(), name.partition());
                    return partition == null ? -1 : partition.commit().offset();
                })
                .orElse(-1L);
    }
}
