package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetQuestions;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which offsets of a group this proxy must query from the brokers, because the traffic has not shown them
 * recently. While the group's members fetch and commit through proxies, no query for offsets is needed.
 */
record OffsetsToQuery(GroupSituation group, CommitRhythm rhythm, OffsetSources sources) {
    /**
     * The age from which an offset is queried again. It is a little less than the time between two rounds of queries,
     * so that each round renews the answers of the previous round.
     */
    private static final long FRESH_MS = Application.INTERVAL.minusSeconds(1).toMillis();

    /**
     * Returns the offsets that this proxy must query.
     *
     * @param mayWait whether the queries can wait, because this proxy has only just seen the group for the first time,
     *     and knows of no records that waited earlier
     * @param lacksTopics whether the group may have offsets in topics that nobody was seen to read
     */
    OffsetQuestions questions(List<PartitionFigures> all, boolean mayWait, boolean lacksTopics) {
        // Give a starting group time for its first fetches. Querying earlier would make each sidecar create an admin
        // client.
        boolean isStarting = group.hasMembers() && mayWait;
        // While the observations of other proxies do not arrive, this proxy cannot rely on their queries, and must
        // query all partitions itself.
        boolean isCutOff = !group.isCurrent(
                group.now().toMillis(group.application().observed().to()));
        List<PartitionFigures> own = all.stream()
                .filter(each -> (isCutOff || sources.asksFor(each.partition().name()))
                        && !(isStarting && !each.freshness().isKnown()))
                .toList();
        Map<TopicPartition, Long> transactions = new HashMap<>();
        own.forEach(each -> unnamedTransaction(each)
                .ifPresent(offset -> transactions.put(each.partition().name(), offset)));
        return new OffsetQuestions(
                lacksTopics || (all.isEmpty() && !isStarting && hasUnknownPartitions()),
                names(own, this::needsCommit),
                names(own, each -> isStale(each, each.freshness().endKnownAt())),
                names(
                        own,
                        each -> !each.partition().isFetched(group)
                                && (each.lag().records() > 0
                                        || !each.freshness().isKnown())),
                transactions,
                !own.isEmpty() && needsMembers(),
                asksForWholeGroup(all) ? sizesInDoubt() : Map.of(),
                group.facts().readsCommitted(),
                group.isShareGroup());
    }

    /** One proxy is enough for a question that concerns no partition: the proxy that queries the first partition. */
    private boolean asksForWholeGroup(List<PartitionFigures> all) {
        return all.stream()
                .map(each -> each.partition().facts())
                .min(PartitionScoped.BY_NAME)
                .filter(first -> sources.asksFor(first.name()))
                .isPresent();
    }

    /**
     * Returns the topics whose growth harms the group, but does not show in its traffic, with their known numbers of
     * partitions. Once the group has no members, {@link #needsMembers} covers its inputs.
     */
    private Map<String, Integer> sizesInDoubt() {
        if (!group.hasMembers()) {
            return Map.of();
        }
        TopicUse use = group.application().topicUse();
        Set<String> topics = use.topics(TopicUse.Kind.READ_GLOBALLY);
        if (group.application().errors().failures().stream().anyMatch(Failure::mayHideStatus)) {
            topics.addAll(use.inputs());
        }
        return topics.stream()
                .collect(Collectors.toMap(
                        topic -> topic,
                        topic -> use.size(topic).map(TopicUse.Size::partitions).orElse(0)));
    }

    private static Set<TopicPartition> names(List<PartitionFigures> partitions, Predicate<PartitionFigures> condition) {
        return partitions.stream()
                .filter(condition)
                .map(each -> each.partition().name())
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether the group probably reads partitions that Topoxy does not know. A plain consumer that has left
     * without known offsets is taken for a tool or a job, unless it had joined before Topoxy began to observe it.
     */
    private boolean hasUnknownPartitions() {
        Membership membership = group.application().membership();
        return group.hasMembers()
                ? membership.members().stream().anyMatch(OffsetsToQuery::mayRead)
                : group.isStreams()
                        || group.application().memberHistory().runs().stream()
                                .anyMatch(run -> run.start().equals(Instant.EPOCH));
    }

    /** Returns false for a member that is known to have nothing to read. */
    private static boolean mayRead(Member member) {
        return !member.active().isEmpty()
                || member.partitions()
                        .map(owned -> !owned.byTopic().isEmpty())
                        .orElse(member.tasks().isEmpty());
    }

    /**
     * Returns whether to query the committed offset. An offset that has stopped moving is also queried, so that the
     * brokers confirm it before a problem is reported.
     */
    private boolean needsCommit(PartitionFigures figures) {
        return figures.partition().facts().commit().isEmpty()
                || isStale(figures, figures.freshness().commitKnownAt())
                || figures.lag().stalled().compareTo(rhythm.interval().plus(Application.INTERVAL)) > 0;
    }

    /**
     * Returns whether an offset is old enough to be queried again. If another proxy relays the partition, the age is
     * measured up to the last observations that have arrived from the other proxies.
     */
    private boolean isStale(PartitionFigures figures, long knownAt) {
        return (sources.isClosestTo(figures.partition().name()) ? group.now().millis() : group.observedUntil())
                        - knownAt
                >= FRESH_MS;
    }

    /**
     * Returns the first offset of an open transaction that will soon count as holding back its partition. Returns empty
     * if Topoxy has already looked up the transactional id.
     */
    private static Optional<Long> unnamedTransaction(PartitionFigures figures) {
        ObservedPartition facts = figures.partition().facts();
        Duration ageSoon = figures.transactionAge().plus(DiagnosisTimeouts.OFFSETS.duration());
        Optional<Long> end = facts.log().map(ObservedPartition.Log::readableEnd);
        boolean isNamed = end.equals(facts.transaction().map(ObservedPartition.Transaction::offset));
        return isNamed || ageSoon.compareTo(figures.transactionAgeLimit()) < 0 ? Optional.empty() : end;
    }

    /**
     * Returns whether to ask the brokers if the group has members. A group without known members may connect directly,
     * or through a proxy that does not share its observations.
     */
    private boolean needsMembers() {
        Instant askedAt =
                group.facts().members().map(ObservedOffsets.Members::at).orElse(Instant.EPOCH);
        return group.hasHadMembers()
                && !group.hasMembers()
                && DiagnosisTimeouts.OVERDUE.hasPassed(askedAt, group.now().wall());
    }
}
