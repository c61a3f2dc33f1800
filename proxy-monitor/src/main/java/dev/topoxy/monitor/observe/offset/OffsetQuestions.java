package dev.topoxy.monitor.observe.offset;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets and other values of one group that Topoxy must ask the brokers for, because the relayed traffic has not
 * shown them.
 *
 * @param allCommits whether to ask for all committed offsets, because the partitions are not known
 * @param starts partitions whose log start offset is wanted. The log start offset is only requested if the committed
 *     offset has not moved, because only then can unread records be deleted.
 * @param transactions the first offsets of open transactions whose producers are unknown
 * @param members whether to ask if the group has members, and if its topics have grown. No member is known.
 * @param sizes the topics that may have grown unseen, with their known number of partitions, or 0
 * @param readsCommitted whether to ask for the last stable offsets together with the end offsets
 * @param isShareGroup whether the group is a share group, whose offsets are read with different requests
 */
public record OffsetQuestions(
        boolean allCommits,
        Set<TopicPartition> commits,
        Set<TopicPartition> ends,
        Set<TopicPartition> starts,
        Map<TopicPartition, Long> transactions,
        boolean members,
        Map<String, Integer> sizes,
        boolean readsCommitted,
        boolean isShareGroup) {

    public OffsetQuestions {
        commits = Set.copyOf(commits);
        ends = Set.copyOf(ends);
        starts = Set.copyOf(starts);
        transactions = Map.copyOf(transactions);
        sizes = Map.copyOf(sizes);
    }

    /** Returns the number of partitions in the largest request, or 0 if there is nothing to ask. */
    int size() {
        return IntStream.of(
                        allCommits || members ? 1 : 0, commits.size(), ends.size(), transactions.size(), sizes.size())
                .max()
                .orElseThrow();
    }

    /** Returns these questions without those that have failed recently and must not be repeated yet. */
    OffsetQuestions allowedBy(QueryHistory history, long now) {
        boolean ofGroup = history.mayAsk(QueryHistory.GROUP, now);
        boolean all = ofGroup && allCommits && !history.isListed();
        Set<TopicPartition> some = ofGroup ? commits : Set.of();
        Set<TopicPartition> allowedEnds = ends.stream()
                .filter(each -> ofGroup && history.mayAsk(each.topic(), now))
                .collect(Collectors.toSet());
        return new OffsetQuestions(
                all,
                some,
                allowedEnds,
                starts,
                transactions,
                ofGroup && members,
                history.mayAskForSizes(now) ? sizes : Map.of(),
                readsCommitted,
                isShareGroup);
    }
}
