package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Timeliness;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetCurve;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The recent history of a group in one partition: how the group's position and the end of the log have moved, and since
 * when each {@link Condition} has held. {@link PartitionAssessment} derives the state of the partition from this
 * history. Times are milliseconds of the monotonic clock. Not thread-safe.
 *
 * <p>A gateway has thousands of these objects, so a regular update only changes numbers. Each reference that is written
 * into an old object makes the next garbage collection scan it.
 */
@SuppressWarnings("EnumOrdinal")
final class PartitionProgress {
    /** The longest window over which rates are averaged, unless records have waited for longer. */
    static final long WINDOW_MS = 60_000;

    /**
     * The input is steady if the log has grown in this many steps between its samples. Two are not enough, because a
     * sample may split a single burst.
     */
    static final int STEADY_STEPS = 3;

    private static final long DOES_NOT_HOLD = Long.MIN_VALUE;

    /** How the offset up to which the group has processed has changed. */
    enum Move {
        NONE,
        /** The group has processed records. */
        ADVANCED,
        /** A tool has set the offset. */
        RESET,
        /** The offset has changed for another reason, for example because it was unknown before. */
        JUMPED
    }

    /** The end of the log over time. The samples reach back to the oldest waiting record, and so show its age. */
    private final OffsetCurve ends = new OffsetCurve(16);

    private final OffsetCurve positions = new OffsetCurve(8);
    private final OffsetCurve fetches = new OffsetCurve(4);

    private String memberId = "";
    private long memberSince;
    private boolean isMemberGuessed;
    private long readAt = ClockReading.NEVER;

    private long processedTo = -1;
    private boolean knowsCommit;
    private boolean hasCommit;
    private long offset = -1;
    private long seek = -1;
    private long lastStable = -1;
    private long firstEnd = -1;
    private boolean isDated;

    /** The last time at which a reader is known to have been exactly at the position. */
    private long seenAtPosition = ClockReading.NEVER;

    /**
     * Whether the {@link #positions} begin with a commit of unknown age. The reader may have been far beyond that commit
     * when it was sampled, so it shows that no commit has followed, but not how fast the reader is.
     */
    private boolean isFirstPositionOld;

    private long baseOffset = -1;
    private long baseEnd = -1;
    private Move lastMove = Move.NONE;
    private long movedAt = ClockReading.NEVER;
    private long advancedAt = ClockReading.NEVER;
    private long memberAdvancedAt = ClockReading.NEVER;
    private long changedElsewhereAt = ClockReading.NEVER;

    /** Since when each condition has held, by its ordinal. */
    private final long[] since = new long[Condition.values().length];

    private final LateTime lateTime = new LateTime();
    private Optional<CatchUp> catchUp = Optional.empty();
    private @Nullable EndedTransaction endedTransaction;

    /** A transaction that began at an offset, and was open between two times. */
    record EndedTransaction(long offset, long from, long to) {}

    /** A condition that can be true of a partition for some time. */
    enum Condition {
        /** Records wait, and the group has not moved. */
        WAITING,
        /** One running member reads the partition, and is expected to commit. */
        READING,
        /** The partition has records, and the group has never committed. */
        BEFORE_FIRST_COMMIT,
        /** The partition is being fetched. */
        FETCHED,
        /** Records are overdue, although one member reads them. */
        OVERDUE,
        /** One transaction is open at the last stable offset. */
        TRANSACTION_OPEN,
        /** A transaction has included an offset commit, and no proxy has seen whether the transaction was committed. */
        COMMIT_UNDECIDED
    }

    PartitionProgress() {
        Arrays.fill(since, DOES_NOT_HOLD);
    }

    /** Updates the member and the position from the latest observations, and returns how the position has changed. */
    Move move(ReadPartition partition, ProcessedOffset position, GroupSituation group) {
        if (!partition.memberId().equals(memberId)) {
            memberSince = group.now().millis();
            end(Condition.READING);
            measureAnew();
            memberId = partition.memberId();
        }
        isMemberGuessed = partition.isGuessed();
        if (readAt != ClockReading.NEVER
                && DiagnosisTimeouts.BLOCKED.isOverAfter(Duration.ofMillis(partition.readAt() - readAt))) {
            // A member that has kept the partition was only busy.
            returned((memberId.isEmpty() || memberSince > readAt) && wasObservedAway(readAt, group));
        }
        readAt = partition.readAt();

        Move move = position.processedTo() == processedTo ? Move.NONE : moveTo(partition, position, group);
        seenAtPosition = position.seenAt(partition.facts(), group);
        knowsCommit = partition.facts().commit().isPresent();
        hasCommit = partition
                .facts()
                .commit()
                .filter(commit -> commit.offset() >= 0)
                .isPresent();
        skipUnreadable(partition.facts(), position, move);
        return move;
    }

    boolean hasCommit() {
        return hasCommit;
    }

    private Move moveTo(ReadPartition partition, ProcessedOffset position, GroupSituation group) {
        ObservedPartition facts = partition.facts();
        Optional<Instant> committed =
                facts.commit().map(ObservedPartition.Commit::since).filter(any -> position.isCommit());
        boolean byReader = position.isCommit() && group.isCommitOfReader(facts);
        boolean byTool = position.isCommit() && group.isCommitOfTool(facts);
        boolean isForward = position.processedTo() > processedTo;
        // A single commit without a known consumer may be a reset by a tool. From the second such commit on, a consumer
        // is assumed.
        boolean isRead = position.isCommit()
                ? byReader || (!byTool && (holds(Condition.READING) || isReadElsewhere()))
                : !group.commits();

        movedAt = committed
                .or(() -> facts.fetch().map(ObservedPartition.Fetch::at).filter(any -> isRead))
                .map(group.now()::toMillis)
                .orElse(group.observedUntil());
        // The first committed offset that the brokers return replaces a guess. It does not count as progress, because
        // it may have been committed long ago.
        boolean isFirst = processedTo < 0 || (position.isCommit() && !byReader && !knowsCommit);
        Move move;
        if (isFirst) {
            move = Move.JUMPED;
        } else if (isRead && isForward) {
            move = Move.ADVANCED;
            advancedAt = movedAt;
        } else {
            move = position.isCommit() && !group.hasLiveMembers() && !byReader && (byTool || !isForward)
                    ? Move.RESET
                    : Move.JUMPED;
        }
        if (move != lastMove) {
            lastMove = move;
        }
        if (!isFirst && position.isCommit() && !byReader && lastMove != Move.RESET) {
            changedElsewhereAt = movedAt;
        }
        if (lastMove != Move.ADVANCED) {
            measureAnew();
            catchUp = catchUp.filter(any -> isFirst || isForward);
        }
        processedTo = position.processedTo();
        return lastMove;
    }

    /**
     * Moves the position past deleted records and past offsets without records. Offsets that a consumer has skipped
     * stay skipped when later records arrive, unless the consumer fetches them again.
     */
    private void skipUnreadable(ObservedPartition facts, ProcessedOffset position, Move move) {
        long start = facts.log().map(log -> log.start().orElse(-1)).orElse(-1L);
        boolean staysSkipped = move == Move.NONE && position.emptyTo() >= offset && position.seek() == seek;
        seek = position.seek();
        long from = staysSkipped ? Math.max(offset, processedTo) : processedTo;
        if (move == Move.NONE && start > offset) {
            measureAnew();
        }
        offset = processedTo < 0 ? -1 : position.skipEmpty(Math.max(from, start));
    }

    /**
     * Forgets the measured rates of the group, which do not apply after a change of the member or a jump of the offset.
     */
    private void measureAnew() {
        positions.clear();
        fetches.clear();
        end(Condition.OVERDUE);
    }

    /**
     * Records the end of a stall. The rates are measured again from here, because the stall says nothing about how fast
     * the group catches up.
     */
    void resume(long stalledSince, GroupSituation group) {
        measureAnew();
        baseOffset = -1;
        returned(wasObservedAway(stalledSince, group));
    }

    /** Returns whether a time without progress was long even without a pause of a proxy, which holds up its clients. */
    private static boolean wasObservedAway(long since, GroupSituation group) {
        return DiagnosisTimeouts.BLOCKED.isOverAfter(group.observedSince(since));
    }

    /**
     * Gives a consumer that makes progress again time to catch up, so that the backlog does not raise an alarm at once.
     *
     * @param hadOutage whether the consumer itself was down or stuck
     */
    private void returned(boolean hadOutage) {
        lateTime.lowerAfterReturn();
        if (hadOutage) {
            catchUp = catchUp.flatMap(CatchUp::afterOutage);
        }
    }

    Optional<CatchUp> catchUp() {
        return catchUp;
    }

    void catchUp(Optional<CatchUp> next) {
        if (!next.equals(catchUp)) {
            catchUp = next;
        }
    }

    /**
     * Records when the member last made progress in any of its partitions. All its partitions are sampled at these same
     * times, so that their rates add up to the member's rate.
     */
    void memberAdvanced(long time) {
        memberAdvancedAt = time;
        if (offset >= 0 && time > positions.lastTime()) {
            positions.add(time, offset);
        }
    }

    /**
     * Updates how long the records have been late. Returns the given timeliness, or {@code LATE_FOR_LONG} if they have
     * been late for too long.
     */
    Timeliness count(Timeliness present, GroupSituation group) {
        lateTime.count(present, group);
        return present == Timeliness.LATE && lateTime.isUp() ? Timeliness.LATE_FOR_LONG : present;
    }

    /** Adds the latest bounds of the log, and the position of the group if it is exact. */
    void sample(ObservedPartition.Log log, boolean isWaiting, Move move, GroupSituation group) {
        long knownAt = group.now().toMillis(log.knownAt());
        if (offset >= 0) {
            samplePosition(isWaiting, knownAt, move, group);
        }
        firstEnd = firstEnd < 0 ? log.end() : firstEnd;
        if (baseOffset < 0) {
            baseOffset = offset;
            baseEnd = log.end();
        }
        ends.add(Math.max(knownAt, ends.lastTime()), log.readableEnd());
        long neededFrom = Math.min(knownAt - WINDOW_MS, ends.timeAbove(offset, knownAt));
        ends.forgetBefore(Math.min(neededFrom, ends.timeOfPoint(STEADY_STEPS)));

        if (log.readableEnd() != lastStable && holds(Condition.TRANSACTION_OPEN)) {
            long openedAt = since(Condition.TRANSACTION_OPEN);
            // Only remember long transactions, so that the short transactions of other producers do not displace them.
            if (DiagnosisTimeouts.COMMIT.isOverAfter(Duration.ofMillis(knownAt - openedAt))) {
                endedTransaction = new EndedTransaction(lastStable, openedAt, knownAt);
            }
            end(Condition.TRANSACTION_OPEN);
        }
        lastStable = log.readableEnd();
        note(
                Condition.TRANSACTION_OPEN,
                log.readableEnd() < log.end(),
                log.openSince().map(group.now()::toMillis).orElse(knownAt));
    }

    /**
     * Adds the position with a time at which the reader was there: at a commit, while no records wait, or when the reader
     * begins. Between two commits, the real position is unknown.
     */
    private void samplePosition(boolean isWaiting, long endKnownAt, Move move, GroupSituation group) {
        boolean isEmpty = positions.lastTime() == ClockReading.NEVER;
        // A slow reader may have committed long before the end became known.
        boolean isSeen = firstEnd < 0 ? seenAtPosition != ClockReading.NEVER : group.isCurrent(seenAtPosition);
        if (move == Move.ADVANCED) {
            addExactPosition(advancedAt);
        } else if (!isWaiting && group.isCurrent(endKnownAt)) {
            addExactPosition(endKnownAt);
        } else if (isSeen && (isEmpty || isFirstPositionOld)) {
            addExactPosition(seenAtPosition);
        } else if (isEmpty) {
            positions.add(firstEnd < 0 ? movedAt : group.observedUntil(), offset);
            isFirstPositionOld = true;
        }
    }

    private void addExactPosition(long time) {
        if (isFirstPositionOld) {
            positions.clear();
            isFirstPositionOld = false;
        }
        positions.add(Math.max(time, positions.lastTime()), offset);
        positions.forgetBefore(positions.lastTime() - WINDOW_MS);
    }

    /** Adds the offset from which the group fetches. */
    void sampleFetch(long time, long from) {
        fetches.add(time, from);
        fetches.forgetBefore(time - WINDOW_MS);
    }

    /** Returns whether the group keeps fetching the partition, and has fetched all records that are overdue. */
    boolean hasFetchedInTime(ReadPartition partition, GroupSituation group) {
        long dueBy =
                group.observedUntil() - DiagnosisTimeouts.OVERDUE.duration().toMillis();
        return partition.isFetched(group)
                && partition.facts().fetch().orElseThrow().offset() >= ends.at(dueBy);
    }

    /** Records whether a condition holds. If it did not hold before, the given time becomes its start. */
    void note(Condition condition, boolean holds, long time) {
        if (!holds) {
            end(condition);
        } else if (!holds(condition)) {
            since[condition.ordinal()] = time;
        }
    }

    private void end(Condition condition) {
        since[condition.ordinal()] = DOES_NOT_HOLD;
    }

    /** Moves the start of a condition forward to the given time, if the condition holds and began earlier. */
    void notBefore(Condition condition, long time) {
        if (holds(condition)) {
            since[condition.ordinal()] = Math.max(since[condition.ordinal()], time);
        }
    }

    /** Moves the start of a condition back to the given time, if the condition holds and began later. */
    void notAfter(Condition condition, long time) {
        if (holds(condition)) {
            since[condition.ordinal()] = Math.min(since[condition.ordinal()], time);
        }
    }

    boolean holds(Condition condition) {
        return since[condition.ordinal()] != DOES_NOT_HOLD;
    }

    /** Returns since when a condition has held, or {@link ClockReading#NEVER}. */
    long since(Condition condition) {
        return holds(condition) ? since[condition.ordinal()] : ClockReading.NEVER;
    }

    /** Returns since when both conditions have held, or {@link ClockReading#NEVER}. */
    long since(Condition one, Condition other) {
        return holds(one) && holds(other) ? Math.max(since(one), since(other)) : ClockReading.NEVER;
    }

    /** Returns the id of the member that has the partition, or empty if that member is only a guess. */
    Optional<String> provenMember() {
        return Optional.of(memberId).filter(any -> !isMemberGuessed);
    }

    /** Returns since when this proxy has seen a member have the partition, or {@code now} if it was with another one. */
    long heldSince(String member, long now) {
        return member.equals(memberId) ? memberSince : now;
    }

    long readAt() {
        return readAt;
    }

    /** Returns the first offset that the group has not processed and that may hold a record, or -1. */
    long offset() {
        return offset;
    }

    /** Returns the end of the log when it was first seen. Earlier records may be of any age. */
    long firstEnd() {
        return firstEnd;
    }

    /** Returns how long the last processed record had waited, if the log was being watched when it arrived. */
    OptionalLong waitOfLastRecord() {
        boolean isEndCurrent = !DiagnosisTimeouts.OFFSETS.isOverAfter(Duration.ofMillis(movedAt - ends.lastTime()));
        return firstEnd >= 0 && processedTo > firstEnd && (isEndCurrent || processedTo <= ends.at(movedAt))
                ? OptionalLong.of(Math.max(0, movedAt - ends.timeAbove(processedTo - 1, movedAt)))
                : OptionalLong.empty();
    }

    /** Returns the position of the group when it was first seen, or after its last stall. */
    long baseOffset() {
        return baseOffset;
    }

    /** Returns the end of the log at that time. */
    long baseEnd() {
        return baseEnd;
    }

    /** Returns whether the group has not yet passed the records that were already there when the log was first seen. */
    boolean isAmongFirstRecords() {
        return offset >= 0 && firstEnd - offset > ProcessedOffset.LIKELY_MARKERS;
    }

    /**
     * Returns whether the age of the records that were there at first is known, or has been requested from the brokers.
     */
    boolean isDated() {
        return isDated;
    }

    void markDated() {
        isDated = true;
    }

    /**
     * Returns how long the records of the current member have been late without raising an alarm yet. Returns zero if
     * there is no member, because the next member starts a new count.
     */
    Duration lateFor() {
        return Duration.ofMillis(memberId.isEmpty() || lateTime.isUp() ? 0 : lateTime.millis());
    }

    void wasLateFor(Duration earlier) {
        lateTime.resume(earlier);
    }

    Move lastMove() {
        return lastMove;
    }

    long movedAt() {
        return movedAt;
    }

    long memberAdvancedAt() {
        return memberAdvancedAt;
    }

    long advancedAt() {
        return advancedAt;
    }

    /** Returns whether an offset was committed without a proxy after the partition was last read through a proxy. */
    boolean isReadElsewhere() {
        return changedElsewhereAt > readAt;
    }

    /** Returns the readable end of the log over time. */
    OffsetCurve ends() {
        return ends;
    }

    /** Returns the position of the group over time. */
    OffsetCurve positions() {
        return positions;
    }

    /** Returns the group's fetch offset over time. */
    OffsetCurve fetches() {
        return fetches;
    }

    /**
     * Returns the last long transaction as soon as a fetch shows that it was not aborted. Each transaction is only
     * returned once.
     */
    Optional<EndedTransaction> takeCommittedTransaction(ObservedPartition.Fetch fetch) {
        EndedTransaction ended = endedTransaction;
        if (ended == null || fetch.offset() <= ended.offset) {
            return Optional.empty();
        }
        endedTransaction = null;
        return fetch.abortedTo() > ended.offset ? Optional.empty() : Optional.of(ended);
    }
}
