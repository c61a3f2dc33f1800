package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetQuestions;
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
 * recently. While the group's members fetch and commit through proxies, no query is needed.
 */
record MissingOffsets(GroupSituation group, CommitRhythm rhythm, OffsetSources sources) {
    /** A little less than the time between two rounds of queries, so that each renews the answers of the previous one. */
    private static final long FRESH_MS = Application.INTERVAL.minusSeconds(1).toMillis();

    /**
     * Returns the questions of this proxy.
     *
     * @param mayWait whether it has only just met the group, and knows of no records that waited before
     */
    OffsetQuestions questions(List<PartitionFigures> all, boolean mayWait) {
        // A starting group gets time for its first fetches. Asking earlier would cost each sidecar an admin client.
        boolean isStarting = group.hasMembers() && mayWait;
        // The answers that other proxies get are of no use while their summaries do not arrive.
        boolean isCutOff = !group.isCurrent(
                group.now().toMillis(group.application().observed().to()));
        List<PartitionFigures> own = all.stream()
                .filter(each ->
                        (isCutOff || sources.asksFor(each.partition().name())) && !(isStarting && !each.isKnown()))
                .toList();
        Map<TopicPartition, Long> transactions = new HashMap<>();
        own.forEach(each -> unnamedTransaction(each)
                .ifPresent(offset -> transactions.put(each.partition().name(), offset)));
        return new OffsetQuestions(
                all.isEmpty() && !isStarting && hasUnknownPartitions(),
                names(own, this::needsCommit),
                names(own, each -> isStale(each, each.endKnownAt())),
                names(own, each -> !each.partition().isFetched(group) && (each.records() > 0 || !each.isKnown())),
                transactions,
                !own.isEmpty() && needsMembers(),
                group.facts().readsCommitted(),
                group.isShareGroup());
    }

    private static Set<TopicPartition> names(List<PartitionFigures> partitions, Predicate<PartitionFigures> condition) {
        return partitions.stream()
                .filter(condition)
                .map(each -> each.partition().name())
                .collect(Collectors.toSet());
    }

    /** A plain consumer that has left without a trace was a tool or a job, unless it had joined before Topoxy looked. */
    private boolean hasUnknownPartitions() {
        Membership membership = group.application().membership();
        return group.hasMembers()
                ? membership.members().stream().anyMatch(MissingOffsets::mayRead)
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

    /** The brokers also confirm an offset that stands, before anything is concluded from it. */
    private boolean needsCommit(PartitionFigures figures) {
        return figures.partition().facts().commit().isEmpty()
                || isStale(figures, figures.commitKnownAt())
                || figures.stalled().compareTo(rhythm.interval().plus(Application.INTERVAL)) > 0;
    }

    /** What another proxy sees is only as new as its last summary. */
    private boolean isStale(PartitionFigures figures, long knownAt) {
        return (sources.isClosestTo(figures.partition().name()) ? group.now().millis() : group.observedUntil())
                        - knownAt
                >= FRESH_MS;
    }

    /** Returns the first offset of a transaction that is about to hold back its partition, unless its id was looked for. */
    private static Optional<Long> unnamedTransaction(PartitionFigures figures) {
        ObservedPartition facts = figures.partition().facts();
        return facts.log()
                .map(ObservedPartition.Log::readableEnd)
                .filter(any -> figures.transactionAge()
                                .plus(DiagnosisTimeouts.OFFSETS.duration())
                                .compareTo(figures.transactionAgeLimit())
                        >= 0)
                .filter(offset -> facts.transaction()
                        .filter(known -> known.offset() == offset)
                        .isEmpty());
    }

    /** The members may use a proxy that shares nothing, or none. */
    private boolean needsMembers() {
        Instant askedAt =
                group.facts().members().map(ObservedOffsets.Members::at).orElse(Instant.EPOCH);
        return group.hasHadMembers()
                && !group.hasMembers()
                && DiagnosisTimeouts.OVERDUE.hasPassed(askedAt, group.now().wall());
    }
}
