package dev.topoxy.monitor.model.progress;

import static dev.topoxy.monitor.observe.offset.ObservedPartition.SAME_TIME;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PartitionTime;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Commit;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Fetch;
import dev.topoxy.monitor.observe.offset.RecentReads;
import dev.topoxy.monitor.observe.offset.RecentReads.Beginning;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the records that an application has skipped, repeated or lost in one partition. The rule is that a consumer or
 * a restore must start at the offset that the application had reached, in a topic with the same topic id. Each
 * violation is an {@link OffsetBreak}. The check starts from the application's last known {@link PartitionPosition},
 * and applies the latest commits and consumer starts in chronological order.
 *
 * <p>For example, a group has committed offset 1,000.
 * <ul>
 *   <li>A consumer fetches up to 1,200 and crashes, and the next starts at 1,000. The offsets 1,000 to 1,199 are
 *       repeated with the cause {@code INTERRUPTED}, which is normal.
 *   <li>A consumer is told that there is no committed offset, and starts at 0. The offsets 0 to 999 are repeated with
 *       the cause {@code COMMIT_LOST}.
 *   <li>Retention moves the start of the log to 1,500 before anything more is fetched. The offsets 1,000 to 1,499 are
 *       skipped with the cause {@code RECORDS_DELETED}.
 * </ul>
 *
 * <p>Each diagnosis creates a new check, and sees mostly the same observations again. So these invariants matter:
 * <ul>
 *   <li>Each start of a consumer is checked once. The position keeps the ids of the starts that have been checked.
 *   <li>A start or a reset is only checked when the observations of all proxies up to its time have arrived.
 *   <li>Times are compared with a margin, because they may come from the clocks of different proxies.
 *   <li>A gap of very few offsets does not count as a loss, because the offsets may be transaction markers.
 * </ul>
 */
final class OffsetContinuityCheck {
    private final GroupSituation group;
    private final ObservedPartition facts;
    private final RecentReads reads;
    private final Instant now;
    private final boolean isChangelog;
    private final List<Beginning> beginnings;
    private final Set<Long> judged;
    private final List<OffsetBreak> breaks = new ArrayList<>();

    // The components of the next PartitionPosition, which documents them.
    private String topicId;
    private Instant recreatedAt;
    private Point reached;
    private Point former;
    private Instant formerUntil;
    private Point fetched;
    private long emptyTo;
    private long deletedTo;
    private long end;
    private double recordShare;
    private PartitionTime time;
    private OptionalLong skippedAtStart;

    OffsetContinuityCheck(PartitionPosition last, ObservedPartition facts, RecentReads reads, GroupSituation group) {
        this.group = group;
        this.facts = facts;
        this.reads = reads;
        now = group.now().wall();
        isChangelog = InternalTopics.isChangelog(group.application().name(), last.topic())
                && facts.commit().isEmpty();
        judged = last.judged();
        beginnings = new ArrayList<>(reads.beginnings());
        beginnings.removeIf(each -> !judged.contains(each.id()) && !isObservedByAllProxies(each.at()));
        topicId = last.topicId();
        recreatedAt = notInFuture(last.recreatedAt());
        reached = notInFuture(last.reached());
        former = last.former();
        formerUntil = last.formerUntil();
        fetched = notInFuture(last.fetched());
        emptyTo = last.emptyTo();
        deletedTo = last.deletedTo();
        end = last.end();
        recordShare = last.recordShare();
        time = last.time();
        skippedAtStart = last.skippedAtStart();
    }

    /**
     * Returns whether the observations of all proxies up to a time have arrived. The request that explains a jump may
     * have passed through another proxy, whose observations are still on their way.
     */
    private boolean isObservedByAllProxies(Instant at) {
        return !at.isAfter(group.application().observed().to());
    }

    /**
     * Limits a stored time to the present. After the clock is set back, all new observations would otherwise seem older
     * than the position.
     */
    private Instant notInFuture(Instant at) {
        return at.isAfter(now) ? now : at;
    }

    private Point notInFuture(Point point) {
        return point.at().isAfter(now) ? new Point(point.offset(), now) : point;
    }

    /**
     * Applies the observations, and returns the breaks. Call it once.
     *
     * @param topic the id and the size of the topic that currently has this name
     * @param isReadHere whether the group reads the partition, and only through proxies
     */
    List<OffsetBreak> follow(Optional<TopicUse.Size> topic, boolean isReadHere) {
        topic.filter(known -> !known.id().isEmpty()).ifPresent(this::checkTopic);
        for (Beginning beginning : beginnings) {
            if (!judged.contains(beginning.id()) && !beginning.at().isBefore(recreatedAt)) {
                // Compare each start with the position at its own time, and not with later commits.
                advanceUntil(beginning.at());
                if (isChangelog) {
                    checkRestore(beginning);
                } else {
                    topic.flatMap(TopicUse.Size::lastChange)
                            .ifPresent(change -> checkAddedPartition(change, beginning));
                    checkReading(beginning);
                }
            }
        }
        checkDeletedRecords(isReadHere);
        advanceUntil(Instant.MAX);
        checkCommitExists();
        return breaks;
    }

    PartitionPosition position() {
        return new PartitionPosition(
                facts.topic(),
                facts.partition(),
                topicId,
                recreatedAt,
                reached,
                former,
                formerUntil,
                fetched,
                emptyTo,
                deletedTo,
                end,
                recordShare,
                beginnings.isEmpty()
                        ? Set.of()
                        : beginnings.stream().map(Beginning::id).collect(Collectors.toSet()),
                time,
                skippedAtStart);
    }

    /**
     * Checks whether the topic was recreated. The old offsets mean nothing in a new topic of the same name. The unread
     * records or the changelog records of the old topic are lost.
     */
    private void checkTopic(TopicUse.Size topic) {
        if (topicId.isEmpty()) {
            topicId = topic.id();
        } else if (!topicId.equals(topic.id()) && topic.seen().isAfter(recreatedAt)) {
            recreatedAt = notInFuture(topic.seen());
            long read = Math.max(Math.max(reached.offset(), emptyTo), fetched.offset());
            if (isChangelog) {
                add(Cause.RECREATED, Effect.MISSING, 0, reached.offset(), reached, recreatedAt);
            } else if (end - read > ProcessedOffset.LIKELY_MARKERS) {
                add(Cause.RECREATED, Effect.SKIPPED, read, end, reached, recreatedAt);
            } else {
                add(Cause.RECREATED, Effect.NONE, read, read, reached, recreatedAt);
            }
            topicId = topic.id();
            former = reached;
            reached = new Point(0, recreatedAt);
            fetched = Point.NONE;
            emptyTo = -1;
            deletedTo = -1;
            end = -1;
            time = PartitionTime.UNKNOWN;
            skippedAtStart = OptionalLong.empty();
        }
    }

    /**
     * Checks where a consumer began in a partition that was added to its topic. The group has no committed offset there,
     * so {@code auto.offset.reset} decides, and any offset but 0 skips records.
     */
    private void checkAddedPartition(TopicUse.Change change, Beginning reading) {
        boolean isAdded = !change.isRecreation() && facts.partition() >= change.partitionsBefore();
        boolean foundNoCommit = reads.noCommitAt()
                .filter(at -> beginnings.stream()
                        .noneMatch(
                                other -> !other.at().isBefore(at) && other.at().isBefore(reading.at())))
                .isPresent();
        if (isAdded && foundNoCommit && !reachedAt(reading.at()).isKnown()) {
            long from = Math.max(
                    skippedAtStart.orElse(0),
                    Math.max(fetched.offset(), reading.previous().offset()));
            add(Cause.COMMIT_LOST, Effect.SKIPPED, from, reading.offset(), new Point(0, change.seen()), reading.at());
            skippedAtStart = OptionalLong.of(skippedAtStart.orElse(0) + Math.max(0, reading.offset() - from));
        }
    }

    /**
     * Checks the start or the end offset of a restore. A state store is restored from the start of its changelog to the
     * end, and that range must contain everything that was written.
     */
    private void checkRestore(Beginning restore) {
        logged(restore.previous());
        // Right after a pause, a proxy passes on end offsets that the broker returned before the latest writes. Such an
        // end must not count as a truncation.
        boolean isFresh = isClearlyBefore(group.application().observed().from(), restore.at());
        if (restore.rejected() >= 0) {
            add(Cause.TRIMMED, Effect.MISSING, Math.max(0, deletedTo), restore.offset(), reached, restore.at());
            deletedTo = Math.max(deletedTo, restore.offset());
        } else if (isFresh && restore.offset() < reached.offset() && isClearlyBefore(reached.at(), restore.at())) {
            add(Cause.TRUNCATED, Effect.MISSING, restore.offset(), reached.offset(), reached, restore.at());
            reached = new Point(restore.offset(), restore.at());
        } else {
            logged(new Point(restore.offset(), restore.at()));
        }
    }

    /**
     * Checks the offset at which a consumer began. It must be the committed offset, or a later offset that the consumer
     * had already fetched.
     */
    private void checkReading(Beginning reading) {
        Point before = reachedAt(reading.at());
        Optional<Cause> cause = before.isKnown() ? causeOfJump(before, reading) : Optional.empty();
        if (hasGoneBackToCut(before, reading)) {
            add(Cause.TRUNCATED, Effect.SKIPPED, reading.offset(), end, before, reading.at());
            end = reading.offset();
            reached = reached.orLater(new Point(Math.min(before.offset(), end), reading.at()));
        } else if (cause.isPresent()) {
            // A truncated log no longer has all the records that were read, so only count up to its end.
            long end = facts.log().map(ObservedPartition.Log::end).orElse(0L);
            long expected = cause.get() == Cause.TRUNCATED ? Math.min(reading.rejected(), end) : before.offset();
            if (cause.get() == Cause.RESET
                    && facts.lookup().stream().allMatch(lookup -> lookup.at().isBefore(before.at()))) {
                // The consumer went back without asking for the committed offset. The log may have been truncated, and
                // have grown again since.
                add(Cause.TRUNCATED, Effect.NONE, reading.offset(), expected, before, reading.at());
            } else {
                addJump(cause.get(), expected, reading.offset(), before, reading.at());
            }
            former = Point.NONE;
            reached = reached.orLater(new Point(reading.offset(), reading.at()));
        } else if (reading.rejected() < 0) {
            checkRepeat(before, reading);
        }
        fetched = fetched.at().isAfter(reading.at()) ? fetched : Point.NONE;
    }

    /**
     * Returns whether the log was truncated below records that had been read. A Java consumer then goes back to the
     * point of truncation without getting an error.
     */
    private boolean hasGoneBackToCut(Point before, Beginning reading) {
        long read = Math.min(end, Math.max(before.offset(), reading.previous().offset()));
        return !topicId.isEmpty()
                && facts.log()
                        .filter(log -> log.end() < read
                                && reading.offset() <= log.end()
                                && reading.offset() > log.start().orElse(0))
                        .isPresent();
    }

    private Point reachedAt(Instant at) {
        if (!reached.at().isAfter(at)) {
            return reached;
        }
        return former.at().isAfter(at) || isClearlyBefore(formerUntil, at) ? Point.NONE : former;
    }

    /**
     * Returns the likely reason why a consumer did not begin at the committed offset. Deleted records are handled by a
     * separate check.
     */
    private Optional<Cause> causeOfJump(Point before, Beginning reading) {
        if (before.at().equals(recreatedAt)) {
            return Optional.of(Cause.RECREATED);
        } else if (reading.rejected() > reading.offset()) {
            // If the topic id is unknown, this may also be a new topic, in which no record is read twice.
            return Optional.of(Cause.TRUNCATED).filter(any -> !topicId.isEmpty());
        } else if (facts.log().filter(log -> log.end() < before.offset()).isPresent()) {
            // The topic was recreated, but no proxy has seen its new id. That happens with old clients.
            return Optional.empty();
        } else if (reading.rejected() < 0 && foundNoCommit(before, reading.at())) {
            return Optional.of(Cause.COMMIT_LOST);
        }
        // Require a clear order, because after a pause of the proxy, the start of a consumer may have the same time as
        // the commits that followed it.
        return Optional.of(Cause.RESET)
                .filter(any -> reading.offset() < before.offset() && isClearlyBefore(before.at(), reading.at()));
    }

    /**
     * Returns whether a member was told that the group has no committed offset, although the group had committed
     * before.
     */
    private boolean foundNoCommit(Point commit, Instant until) {
        return reads.noCommitAt()
                .filter(at -> isClearlyBefore(commit.at(), at) && !isClearlyBefore(until, at))
                .isPresent();
    }

    /**
     * Finds records that are read again because they were fetched but not committed. An orderly rebalance causes no
     * repeat, because a commit follows the last fetch.
     */
    private void checkRepeat(Point before, Beginning reading) {
        boolean isAtKnownCommit = reading.offset() == before.offset();
        Point last = isAtKnownCommit && fetched.at().isBefore(reading.at())
                ? fetched.orLater(reading.previous())
                : reading.previous();
        if (last.at().isAfter(before.at())
                && last.offset() - Math.max(reading.offset(), emptyTo) > ProcessedOffset.LIKELY_MARKERS) {
            add(Cause.INTERRUPTED, Effect.REPEATED, reading.offset(), last.offset(), before, reading.at());
        }
    }

    /**
     * Finds records that were deleted before the group read them. Comparing the position with the start offset of the
     * log shows the loss even before a stopped consumer tries to fetch.
     */
    private void checkDeletedRecords(boolean isReadHere) {
        facts.loss()
                .filter(loss -> loss.noticedAt().isAfter(recreatedAt))
                .ifPresent(loss -> deleted(
                        loss.from() == reached.offset() ? Math.max(emptyTo, loss.from()) : loss.from(),
                        loss.to(),
                        loss.noticedAt()));
        ProcessedOffset position = ProcessedOffset.of(facts, group.commits());
        if (position.isCommit() && isReadHere) {
            long read = Math.max(
                    position.processedTo(), facts.fetch().map(Fetch::offset).orElse(-1L));
            facts.log().ifPresent(log -> deleted(read, log.start().orElse(-1), log.knownAt()));
        }
    }

    private void deleted(long from, long to, Instant at) {
        if (to - from > ProcessedOffset.LIKELY_MARKERS && to > deletedTo) {
            add(Cause.RECORDS_DELETED, Effect.SKIPPED, Math.max(from, deletedTo), to, reached, at);
            deletedTo = to;
        }
    }

    /**
     * Records that the committed offset of a stopped group has vanished. The break has no effect, because nothing has
     * been read twice yet. A group in a deployment is skipped, because the deployment restores its offsets.
     */
    private void checkCommitExists() {
        boolean isStopped =
                !group.hasMembers() && group.application().deployment().isEmpty();
        facts.commit()
                .filter(commit -> commit.offset() < 0 && reached.offset() > 0 && isStopped)
                .map(Commit::since)
                .filter(since -> isClearlyBefore(reached.at(), since))
                .ifPresent(since ->
                        add(Cause.COMMIT_LOST, Effect.NONE, reached.offset(), reached.offset(), reached, since));
    }

    /** Advances the position to where the group was at the given time. */
    private void advanceUntil(Instant until) {
        Point last = reads.reached().at().isAfter(until) ? Point.NONE : reads.reached();
        if (isChangelog) {
            logged(last);
            return;
        }
        fetched = fetched.orLater(last);
        facts.commit()
                .filter(commit -> facts.committed() >= 0 && !commit.since().isAfter(until))
                .filter(commit -> !commit.confirmedAt().isBefore(reached.at()))
                .filter(commit -> !isOfDeletedTopic(commit))
                .ifPresent(this::committed);
        fetched = fetched.at().isAfter(reached.at()) ? fetched : Point.NONE;
    }

    /**
     * Returns whether a commit refers to the deleted topic of the same name. A running consumer keeps committing its
     * old offset until it has begun to read the new topic.
     */
    private boolean isOfDeletedTopic(Commit commit) {
        return commit.since().isBefore(recreatedAt)
                || (reached.at().equals(recreatedAt) && commit.offset() == former.offset());
    }

    private void logged(Point point) {
        if (point.offset() > reached.offset() && !point.at().isBefore(reached.at())) {
            reached = point;
        }
    }

    private void committed(Commit commit) {
        long previous = reached.offset();
        if (commit.offset() != previous) {
            if (reached.isKnown() && isReset(commit)) {
                if (!isObservedByAllProxies(commit.since())) {
                    return;
                }
                addJump(Cause.RESET, previous, commit.offset(), reached, commit.since());
            } else if (commit.offset() < previous
                    || reached.at().equals(recreatedAt)
                    || foundNoCommit(reached, commit.since())) {
                former = reached;
                formerUntil = commit.since();
            }
            // The same offset may already have been committed before a jump. In that case, use the time of its last
            // confirmation.
            Instant at = commit.since().isAfter(reached.at()) ? commit.since() : commit.confirmedAt();
            reached = new Point(commit.offset(), at);
            emptyTo = -1;
        }
        emptyTo = Math.max(emptyTo, ProcessedOffset.of(facts, true).skipEmpty(commit.offset()));
        facts.fetch().filter(fetch -> fetch.recordsTo() >= 0).ifPresent(fetch -> recordShare = fetch.recordShare());
        facts.log().ifPresent(log -> end = Math.max(end, log.end()));
        time = time.after(
                commit, previous, facts.log().map(log -> log.start().orElse(0)).orElse(0L));
    }

    /**
     * Returns whether a tool has set the offset. If the commit did not pass through a proxy, there are two signs of a
     * tool: the offset goes back, or it lacks the partition time that Kafka Streams adds.
     */
    private boolean isReset(Commit commit) {
        if (group.isCommitOfReader(facts) || group.isCommitOfTool(facts)) {
            return group.isCommitOfTool(facts);
        }
        return !foundNoCommit(reached, commit.since())
                && (commit.offset() < reached.offset()
                        || (time.isKnown() && commit.streamTime() < 0 && !group.hasLiveMembers()));
    }

    private void addJump(Cause cause, long expected, long actual, Point before, Instant at) {
        if (actual < expected) {
            add(cause, Effect.REPEATED, actual, expected, before, at);
        } else {
            long from = expected == reached.offset() ? Math.max(expected, emptyTo) : expected;
            if (actual - from > (cause == Cause.RESET ? 0 : ProcessedOffset.LIKELY_MARKERS)) {
                add(cause, Effect.SKIPPED, from, actual, before, at);
            }
        }
    }

    private void add(Cause cause, Effect effect, long from, long to, Point before, Instant at) {
        if (to > from || effect == Effect.NONE) {
            long records = Math.round((double) (to - from) * recordShare);
            breaks.add(new OffsetBreak(
                    facts.topic(), facts.partition(), cause, effect, from, to, records, before.at(), at));
        }
    }

    private static boolean isClearlyBefore(Instant one, Instant other) {
        return one.plus(SAME_TIME).isBefore(other);
    }
}
