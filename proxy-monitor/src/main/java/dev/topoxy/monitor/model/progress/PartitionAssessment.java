package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Blockage;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Commit;
import dev.topoxy.monitor.model.offset.PartitionOffsets.OpenTransaction;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.model.progress.PartitionProgress.Move;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Log;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Decides the {@link PartitionState} of a group in one partition, such as current, behind or blocked. This is the only
 * class that makes that decision. It uses three inputs: {@link ObservedPartition} holds the offsets that the proxies
 * have observed, {@link PartitionProgress} remembers how the offsets have changed, and {@link PartitionFigures}
 * computes the lag and the rates from both.
 *
 * @param backlog empty unless the offsets are current
 * @param groupRunsElsewhere whether the group runs, although no live member uses a proxy
 */
record PartitionAssessment(
        PartitionFigures figures,
        Optional<Backlog> backlog,
        GroupSituation group,
        boolean groupRunsElsewhere,
        PartitionOffsets.Timeliness timeliness) {
    private static final String UNCOMMITTED =
            "The application has not committed an offset in some partitions that have records.";
    private static final String NO_OFFSETS = "Topoxy waits for its offsets.";
    private static final String NOT_BEGUN = "Its member has not begun to read it.";
    private static final String NO_COMMIT_YET = "Records wait, and Topoxy has not seen a commit yet.";
    private static final String NOT_FETCHED = "Nothing fetches its records, and the next commit is not due yet.";
    private static final String NO_MEMBER =
            "Records are overdue, and no member that uses a proxy is known to read them.";

    private static final String MAY_BE_RETIRED =
            "No member has read this topic since Topoxy started. Its consumer has ended, or the topic is retired:"
                    + " see docs/problems.md#retire-a-topic.";

    private PartitionState state() {
        if (isUnattended()) {
            return group.isRebalancing() ? PartitionState.REBALANCING : PartitionState.UNATTENDED;
        } else if (figures.reader().isRestoring()) {
            return PartitionState.RESTORING;
        } else if (isBlocked()) {
            return PartitionState.BLOCKED;
        } else if (backlog.isEmpty()) {
            // A slow consumer may not fetch for minutes, so the known end becomes outdated. But records that are
            // overdue up to that old end still show that the consumer is behind.
            return figures.progress().holds(PartitionProgress.Condition.OVERDUE)
                    ? PartitionState.BEHIND
                    : PartitionState.UNKNOWN;
        } else if (isHeld()) {
            return PartitionState.HELD;
        } else if (backlog.get().overdue() == 0) {
            return figures.lag().mayHaveWaitedLong() || figures.overdue().hasStoppedFetching()
                    ? PartitionState.UNKNOWN
                    : PartitionState.CURRENT;
        } else if (group.isRebalancing()) {
            return PartitionState.REBALANCING;
        }
        return isRead() ? PartitionState.BEHIND : PartitionState.UNKNOWN;
    }

    private boolean isUnattended() {
        return figures.reader().memberIs(MemberState.SILENT)
                ? !figures.reader().advancesElsewhere()
                : group.hasHadMembers() && !group.hasLiveMembers() && !groupRunsElsewhere;
    }

    /**
     * Returns whether the partition is blocked. All of these conditions must have held for the time of
     * {@link CommitRhythm#blockedAfter}:
     *
     * <ol>
     *   <li>The committed offset is known, and records wait after it.
     *   <li>One running member has read the partition, and was not idle at the end of a log that has stopped growing.
     *   <li>That member has committed in none of its partitions. All partitions count, because a member may work
     *       through them one after another.
     *   <li>The first record has waited for longer than is normal.
     * </ol>
     */
    private boolean isBlocked() {
        Duration timeout = figures.rhythm().blockedAfter(figures.partition().isFetched(group));
        return group.isCurrent(figures.freshness().commitKnownAt())
                && figures.lag().hasRecordsForCertain()
                && figures.lag().unprocessedFor().compareTo(timeout) >= 0
                && figures.reader().memberWithoutProgress().compareTo(timeout) >= 0
                && figures.lag().ageMillis()
                        >= figures.normalDelay().orElse(Duration.ZERO).toMillis();
    }

    private boolean isHeld() {
        return backlog.isPresent()
                && figures.reader().hasFetchedAll()
                && figures.transactionAge().compareTo(figures.transactionAgeLimit()) >= 0;
    }

    private boolean isRead() {
        return figures.reader().hasLiveMember()
                ? figures.reader().hasBegunToRead()
                : figures.reader().isReadWithoutMember() || figures.reader().memberCommits();
    }

    private String whyUnknown() {
        if (backlog.isPresent() && figures.partition().mayBeRetired()) {
            return MAY_BE_RETIRED;
        } else if (backlog.isPresent()) {
            if (backlog.get().overdue() == 0) {
                return figures.overdue().hasStoppedFetching() ? NOT_FETCHED : NO_COMMIT_YET;
            }
            return figures.reader().hasLiveMember() ? NOT_BEGUN : NO_MEMBER;
        }
        return whyOffsetsStayUnknown().orElse(NO_OFFSETS);
    }

    /** Returns why the offsets are unknown. Returns empty if they are known, or will be known soon. */
    Optional<String> whyOffsetsStayUnknown() {
        ObservedPartition facts = figures.partition().facts();
        boolean isUncommitted = facts.commit().isPresent()
                && facts.log().isPresent()
                && !figures.freshness().isKnown();
        return group.whyUnknown()
                .or(() -> Optional.of(UNCOMMITTED).filter(any -> isUncommitted))
                .filter(any -> backlog.isEmpty());
    }

    /** Returns the state of the partition, together with the offsets and rates that support it. */
    PartitionOffsets snapshot() {
        ObservedPartition facts = figures.partition().facts();
        PartitionState state = state();
        PartitionProgress progress = figures.progress();
        PartitionRates rates = figures.rates();
        ClockReading now = group.now();
        Optional<Instant> unknownSince = backlog.isEmpty()
                        && figures.freshness().isKnown()
                ? now.toOptional(Math.min(
                        figures.freshness().endKnownAt(), figures.freshness().commitKnownAt()))
                : Optional.empty();
        // Without a member or a fetch, no processing rate is shown, because a tool may be moving the offset.
        boolean hasReader = group.hasHadMembers() || facts.fetch().isPresent();
        return new PartitionOffsets(
                facts.topic(),
                facts.partition(),
                state,
                state == PartitionState.UNKNOWN || backlog.isEmpty() ? Optional.of(whyUnknown()) : Optional.empty(),
                figures.partition().member().map(Member::id),
                now.toOptional(progress.readAt()).orElse(Instant.EPOCH),
                facts.fetch().map(ObservedPartition.Fetch::at),
                progress.isReadElsewhere(),
                facts.committed() >= 0 ? facts.commit().map(last -> commit(facts, last)) : Optional.empty(),
                facts.log(),
                backlog,
                backlog.or(figures::minimumBacklog),
                unknownSince,
                hasReader ? rates.consumedPerSecond() : OptionalDouble.empty(),
                rates.arrivingPerSecond(),
                figures.eventDelay(),
                rates.memberAdvances() ? rates.trend() : Optional.empty(),
                timeliness,
                state == PartitionState.BLOCKED
                        ? Optional.of(new Blockage(
                                progress.offset(),
                                figures.lag().records(),
                                figures.lag().stalled()))
                        : Optional.empty(),
                state == PartitionState.HELD ? facts.log().map(log -> openTransaction(facts, log)) : Optional.empty(),
                new PartitionOffsets.Doubts(
                        figures.partition().isGuessed(),
                        figures.lag().mayBeOlder(),
                        figures.partition().mayBeRetired(),
                        isLagEstimated(facts)));
    }

    private boolean isLagEstimated(ObservedPartition facts) {
        return facts.commit().isEmpty()
                || (facts.committed() < 0 && figures.lag().records() > 0)
                || group.application().followsPause()
                || group.mayHaveLateOffsets();
    }

    private Commit commit(ObservedPartition facts, ObservedPartition.Commit commit) {
        return new Commit(
                commit.offset(),
                commit.since(),
                figures.progress().lastMove() == Move.ADVANCED,
                facts.committer().map(ObservedPartition.Request::at).filter(commit.since()::isBefore));
    }

    private OpenTransaction openTransaction(ObservedPartition facts, Log log) {
        return new OpenTransaction(
                log.readableEnd(),
                figures.transactionAge(),
                facts.transaction()
                        .filter(each -> each.offset() == log.readableEnd())
                        .flatMap(ObservedPartition.Transaction::transactionalId));
    }
}
