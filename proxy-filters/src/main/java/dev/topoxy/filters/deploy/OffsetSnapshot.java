package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a group's committed offsets, which protects them during a deployment. The group is briefly empty between
 * the old and the new version. While a group is empty, the broker deletes offsets whose last commit is older than
 * {@code offsets.retention.minutes}. Offsets can be that old, because Kafka Streams does not commit idle partitions.
 *
 * <p>{@link #restore} commits the deleted offsets again. It never overwrites an existing offset, so it cannot move an
 * offset backwards. Immutable.
 */
public final class OffsetSnapshot {

    /** The last version of OffsetFetch and OffsetCommit with topic names, and the first for streams groups. */
    private static final short VERSION = 9;

    /**
     * How long the check for missing offsets may take. After a longer time, another member may have committed one of
     * the missing offsets, and restoring would overwrite that commit.
     */
    private static final long MAX_AGE_OF_GAPS_NANOS = Duration.ofSeconds(1).toNanos();

    /** Commit errors that are ignored, because the application cannot read the affected partitions either. */
    private static final Set<Errors> UNREADABLE =
            Set.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.TOPIC_AUTHORIZATION_FAILED);

    /** A commit of all offsets, serialized. */
    private final ByteBuffer commit;

    private OffsetSnapshot(OffsetCommitRequestData commit) {
        this.commit = MessageUtil.toByteBufferAccessor(commit, VERSION).buffer();
    }

    /** Reads the group's offsets of these topics. The future fails with the broker's error. */
    public static CompletableFuture<OffsetSnapshot> take(Call call, String groupId, Set<String> topics) {
        return fetch(call, groupId, null, false)
                .thenApply(fetched -> new OffsetSnapshot(new OffsetCommitRequestData()
                        .setGroupId(groupId)
                        .setTopics(fetched.stream()
                                .filter(topic -> topics.contains(topic.name()))
                                .map(OffsetSnapshot::toCommit)
                                .toList())));
    }

    private static OffsetCommitRequestTopic toCommit(OffsetFetchResponseTopics topic) {
        return new OffsetCommitRequestTopic()
                .setName(topic.name())
                .setPartitions(topic.partitions().stream()
                        .filter(partition -> partition.committedOffset() >= 0)
                        .map(partition -> new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setCommittedOffset(partition.committedOffset())
                                .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                                // Kafka Streams keeps the stream time here.
                                .setCommittedMetadata(partition.metadata()))
                        .toList());
    }

    /**
     * Commits the offsets that the group no longer has, as a member that has just joined.
     *
     * @param nanoTime a clock like {@link System#nanoTime}
     * @return the number of restored offsets; the future fails if the caller must try again
     */
    public CompletableFuture<Integer> restore(
            Call call, String memberId, @Nullable String instanceId, int memberEpoch, LongSupplier nanoTime) {
        OffsetCommitRequestData request = new OffsetCommitRequestData(
                        new ByteBufferAccessor(commit.duplicate()), VERSION)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setGenerationIdOrMemberEpoch(memberEpoch);
        long askedAt = nanoTime.getAsLong();
        return findGaps(call, request).thenCompose(gaps -> {
            if (gaps.isEmpty()) {
                return CompletableFuture.completedFuture(0);
            }
            if (nanoTime.getAsLong() - askedAt > MAX_AGE_OF_GAPS_NANOS) {
                throw Errors.REQUEST_TIMED_OUT.exception("Reading the committed offsets took too long.");
            }
            for (OffsetCommitRequestTopic topic : request.topics()) {
                topic.partitions()
                        .removeIf(partition ->
                                !gaps.contains(new TopicPartition(topic.name(), partition.partitionIndex())));
            }
            return GroupQueries.<OffsetCommitResponseData>send(call, request, VERSION)
                    .thenApply(OffsetSnapshot::countCommitted);
        });
    }

    /** Returns the partitions of a commit that have no offset, not even in an open transaction. */
    private static CompletableFuture<Set<TopicPartition>> findGaps(Call call, OffsetCommitRequestData commit) {
        List<OffsetFetchRequestTopics> topics = commit.topics().stream()
                .map(topic -> new OffsetFetchRequestTopics()
                        .setName(topic.name())
                        .setPartitionIndexes(topic.partitions().stream()
                                .map(OffsetCommitRequestPartition::partitionIndex)
                                .toList()))
                .toList();
        return fetch(call, commit.groupId(), topics, true).thenApply(fetched -> {
            Set<TopicPartition> gaps = new HashSet<>();
            for (OffsetFetchResponseTopics topic : fetched) {
                topic.partitions().stream()
                        .filter(partition ->
                                partition.errorCode() == Errors.NONE.code() && partition.committedOffset() < 0)
                        .forEach(partition -> gaps.add(new TopicPartition(topic.name(), partition.partitionIndex())));
            }
            return gaps;
        });
    }

    private static int countCommitted(OffsetCommitResponseData response) {
        List<Errors> errors = response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .filter(error -> !UNREADABLE.contains(error))
                .toList();
        errors.forEach(Errors::maybeThrow);
        return errors.size();
    }

    /**
     * Fetches committed offsets.
     *
     * @param topics null for all topics
     * @param requireStable whether partitions with an offset in an open transaction get an error
     */
    private static CompletableFuture<List<OffsetFetchResponseTopics>> fetch(
            Call call, String groupId, @Nullable List<OffsetFetchRequestTopics> topics, boolean requireStable) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setRequireStable(requireStable)
                .setGroups(List.of(
                        new OffsetFetchRequestGroup().setGroupId(groupId).setTopics(topics)));
        return GroupQueries.<OffsetFetchResponseData>send(call, request, VERSION)
                .thenApply(response -> {
                    Errors.forCode(response.groups().get(0).errorCode()).maybeThrow();
                    return response.groups().get(0).topics();
                });
    }
}
