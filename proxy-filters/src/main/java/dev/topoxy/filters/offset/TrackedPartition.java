package dev.topoxy.filters.offset;

import dev.topoxy.filters.offset.PartitionOffsets.Backlog;
import dev.topoxy.filters.offset.PartitionOffsets.Blockage;
import dev.topoxy.filters.offset.PartitionOffsets.Commit;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.kafka.common.TopicPartition;

/** All that this proxy knows about one group in one partition. Guarded by the monitor of its {@link TrackedOffsets}. */
final class TrackedPartition {

    /** A transaction's offsets become visible a moment after its end, so a query may still return the previous ones. */
    private static final long SETTLE_MS = 5_000;

    /** A little less than a tick, so that each round of queries renews the answers of the previous one. */
    private static final long FRESH_MS = OffsetTracker.TICK_MS - 1_000;

    private static final long UNKNOWN = -1;

    private final TopicPartition name;
    private final PartitionReader reader = new PartitionReader();
    private final Position position = new Position();
    private final PartitionLog log = new PartitionLog();
    private final Pace pace = new Pace();

    /** Last time at which the broker named or accepted the committed offset. */
    private long commitSeenAt = Uptime.NEVER;

    /** Last time at which a commit could not have been missed. */
    private long commitCurrentAt = Uptime.NEVER;

    private long committedElsewhereAt = Uptime.NEVER;
    private long eventDelayMs = UNKNOWN;
    private long releasedMs;
    private long askAfter = Uptime.NEVER;

    TrackedPartition(TopicPartition name) {
        this.name = name;
    }

    TopicPartition name() {
        return name;
    }

    PartitionReader reader() {
        return reader;
    }

    PartitionLog log() {
        return log;
    }

    Pace pace() {
        return pace;
    }

    boolean hasPosition() {
        return position.offset() >= 0 && position.fetched() >= 0;
    }

    boolean isCommitted() {
        return position.committed() >= 0;
    }

    /** Returns whether the group has moved on without this proxy. */
    boolean isReadElsewhere() {
        return committedElsewhereAt > reader.readAt();
    }

    /** Returns whether the offset has advanced more than once without this proxy, so that it was not just reset. */
    boolean hasMovedAway() {
        return isReadElsewhere() && pace.progressAt() > reader.readAt();
    }

    /** Returns the time for which the group has run without any member here having this partition. */
    long releasedMs() {
        return releasedMs;
    }

    /**
     * Records a commit that has passed this proxy.
     *
     * @param byReading false if a tool has set the offset
     * @return the time for which the committed records had waited, or -1 if there were none
     */
    long commit(long offset, long streamTime, boolean byReading, CommitRhythm rhythm, Uptime now) {
        commitSeenAt = now.millis();
        commitCurrentAt = now.millis();
        if (offset == position.committed()) {
            return UNKNOWN;
        }
        eventDelayMs = streamTime < 0 ? UNKNOWN : Math.max(0, now.wall().toEpochMilli() - streamTime);
        long waited = pace.stuckMs();
        boolean advanced = position.commit(offset, byReading, now.millis());
        skipUnreadable();
        if (!advanced) {
            pace.jump();
            return UNKNOWN;
        }
        if (pace.stalledMs() >= rhythm.patience(false)) {
            // The time of the standstill says nothing about how fast the group catches up.
            pace.restart();
        }
        pace.progress(now.millis());
        return waited;
    }

    /**
     * Records the committed offset as the broker has named it.
     *
     * @param offset negative if there is none
     * @param askedAt time of the question
     * @return whether it is the one that was known
     */
    boolean brokerHas(long offset, long streamTime, long askedAt, CommitRhythm rhythm, Uptime now) {
        boolean same = Math.max(UNKNOWN, offset) == position.committed();
        if (!same && askedAt - commitSeenAt < (reader.hasStarted() ? SETTLE_MS : 0)) {
            return false;
        }
        if (offset < 0 && !same) {
            position.uncommit(log.end());
            pace.jump();
        } else if (!same) {
            // One change can be a reset. From the second one on, somebody reads.
            boolean changed = commitSeenAt != Uptime.NEVER;
            boolean byReading = changed && (isReadElsewhere() || reader.hasStarted());
            if (changed && !reader.isMember()) {
                committedElsewhereAt = now.millis();
            }
            commit(offset, streamTime, byReading, rhythm, now);
        }
        commitSeenAt = Math.max(commitSeenAt, askedAt - SETTLE_MS);
        commitCurrentAt = now.millis();
        return same;
    }

    /**
     * Records a request for records.
     *
     * @param commits false if the group has never committed, so that only its fetches show its progress
     */
    void fetch(long offset, FetchSession session, boolean commits, long now) {
        reader.fetch(session, now);
        commitCurrentAt = now;
        if (position.fetch(offset)) {
            pace.jump();
        } else if (!commits && offset != position.offset()) {
            if (offset > position.offset()) {
                pace.progress(now);
            }
            position.moveTo(offset);
        }
    }

    /** Records that the broker has served a fetch. */
    void served(long start, long now) {
        startsAt(start, now);
        position.inRange();
    }

    /** Records that the broker has rejected a fetch. */
    void failed(FetchSession session, boolean outOfRange) {
        leave(session);
        if (outOfRange) {
            position.outOfRange();
        }
    }

    /** Records that a session has stopped to report this partition. */
    void leave(FetchSession session) {
        log.confirm(reader.confirmedAt());
        reader.leave(session);
    }

    /** Records the start of the log. */
    void startsAt(long start, long now) {
        if (start < 0) {
            return;
        }
        long before = position.offset();
        log.startsAt(start);
        if (!isReadElsewhere()) {
            position.noteLoss(start, now);
        }
        skipUnreadable();
        if (before >= 0 && start > before) {
            pace.restart();
        }
    }

    /** Records the end of the log, unless a later one is known. */
    void endsAt(long end, long lastStable, long time) {
        if (end < 0 || time < log.knownAt()) {
            return;
        }
        boolean recreated = end < log.end() && end < Math.max(position.offset(), position.committed());
        log.endsAt(end, lastStable, time);
        if (recreated) {
            position.uncommit(end);
            commitSeenAt = Uptime.NEVER;
            log.startsAt(UNKNOWN);
            pace.jump();
        }
    }

    void batch(long from, long to, boolean delivered) {
        log.batch(from, to, delivered);
        skipUnreadable();
    }

    private void skipUnreadable() {
        if (position.offset() >= 0) {
            position.moveTo(log.skipEmpty(Math.max(position.offset(), log.start())));
        }
    }

    /** Records that another member has the partition, or none. */
    void changeMember(long now) {
        pace.restart();
        if (!reader.isFetching(now)) {
            position.changeReader();
        }
    }

    /** Continues where another proxy has stopped. */
    void adopt(PartitionOffsets last, long readAt, Uptime now) {
        reader.readAt(readAt);
        last.commit().ifPresent(commit -> {
            position.commit(commit.offset(), false, now.toMillis(commit.since()));
            commitSeenAt = readAt;
        });
        last.backlog().ifPresent(backlog -> position.moveTo(backlog.offset()));
        last.log().ifPresent(known -> log.endsAt(known.end(), UNKNOWN, now.toMillis(known.knownAt())));
        commitCurrentAt = log.knownAt();
    }

    void inherit(PartitionOffsets other, Duration age, Uptime now) {
        other.commit().ifPresent(commit -> position.standsSince(commit.offset(), now.toMillis(commit.since())));
        other.backlog()
                .filter(backlog -> backlog.offset() == position.offset()
                        && !backlog.stalled().isZero())
                .ifPresent(backlog ->
                        pace.stalledAtLeast(backlog.stalled().plus(age).toMillis()));
    }

    /**
     * Lets time pass.
     *
     * @param alive whether the member that has this partition sends heartbeats
     * @param groupRuns whether members have any partition of the group
     */
    void tick(CommitRhythm rhythm, boolean alive, boolean groupRuns, long elapsed, long now) {
        log.confirm(reader.confirmedAt());
        if (reader.isMember()) {
            commitCurrentAt = now;
        }
        releasedMs = reader.isMember() || now - reader.readAt() < elapsed ? 0 : releasedMs + (groupRuns ? elapsed : 0);
        if (position.offset() < 0) {
            return;
        }
        // A consumer that started before this proxy has fetched the marker after its last record unseen.
        if (reader.isFetching(now) && log.mayBeMarker(position.offset()) && position.fetched() > position.offset()) {
            position.moveTo(position.offset() + 1);
        }
        log.tick(position.offset(), Pace.WINDOW_MS);
        // Some consumers leave their last records uncommitted until more arrive.
        boolean idle = reader.isFetching(now)
                && position.fetched() >= log.readableEnd()
                && log.growthPerSecond(PartitionLog.CURRENT_MS).orElse(0) == 0;
        pace.tick(position.offset(), log, rhythm, alive && reader.hasStarted() && !idle, elapsed, now);
    }

    /** Returns whether the brokers must be asked for the committed offset, because commits may have been missed. */
    boolean needsCommit(CommitRhythm rhythm, long now) {
        return mayAsk(now)
                && (commitSeenAt == Uptime.NEVER
                        || pace.stalledMs() > rhythm.interval() + OffsetTracker.TICK_MS
                        || (!reader.isMember() && now - commitSeenAt >= SETTLE_MS + FRESH_MS));
    }

    /** Returns whether the brokers must be asked for the end, because no fetch has reported it. */
    boolean needsEnd(long now) {
        return mayAsk(now) && now - Math.max(log.knownAt(), reader.confirmedAt()) >= FRESH_MS;
    }

    /** Returns whether records wait that retention could delete unseen. */
    boolean needsStart(long now) {
        return mayAsk(now) && !reader.isFetching(now) && isCommitted() && position.offset() < log.end();
    }

    boolean mayAsk(long now) {
        return now >= askAfter;
    }

    void askAfter(long time) {
        askAfter = time;
    }

    /**
     * Returns a snapshot.
     *
     * @param memberProgressAt last progress of this partition's member in any of its partitions
     */
    PartitionOffsets view(CommitRhythm rhythm, long memberProgressAt, Uptime time) {
        long now = time.millis();
        long offset = position.offset();
        boolean known = offset >= 0 && log.end() >= 0;
        boolean commitIsCurrent = now - commitCurrentAt <= PartitionLog.CURRENT_MS;
        Optional<Backlog> backlog = known && commitIsCurrent && log.isCurrent(now)
                ? Optional.of(pace.backlog(offset, log, rhythm, now))
                : Optional.empty();
        long patience = rhythm.patience(reader.isFetching(now));
        boolean blocked = known && pace.stuckMs() >= patience && now - memberProgressAt >= patience;
        boolean moves = backlog.isPresent() && now - memberProgressAt < rhythm.patience(false);
        boolean reached = Math.max(offset, position.fetched()) >= log.readableEnd();
        Optional<Commit> commit = position.commit(time);
        return new PartitionOffsets(
                name.topic(),
                name.partition(),
                reader.member(),
                time.toInstant(reader.readAt()),
                isReadElsewhere(),
                commit,
                log.view(time),
                backlog,
                backlog.isPresent() || !known
                        ? Optional.empty()
                        : Optional.of(time.toInstant(Math.min(log.knownAt(), commitCurrentAt))),
                commitIsCurrent ? consumedPerSecond(rhythm, now) : OptionalDouble.empty(),
                log.isCurrent(now) ? log.inRecords(log.growthPerSecond(Pace.window(rhythm))) : OptionalDouble.empty(),
                backlog.filter(any -> eventDelayMs >= 0).map(this::eventDelay),
                moves ? pace.trend(offset, log, rhythm, now) : Optional.empty(),
                blocked
                        ? Optional.of(new Blockage(
                                offset, log.records(offset, log.end()), Duration.ofMillis(pace.stalledMs())))
                        : Optional.empty(),
                backlog.isPresent() && reached ? log.longTransaction() : Optional.empty(),
                position.loss(time));
    }

    private OptionalDouble consumedPerSecond(CommitRhythm rhythm, long now) {
        // A consumer that fetches, and rarely commits, does not reveal its rate.
        boolean late = pace.stalledMs() > (rhythm.isKnown() ? Pace.latest(rhythm) : 0)
                && now - pace.progressAt() > Pace.latest(rhythm);
        if (late && reader.isFetching(now) && pace.stuckMs() > 0 && pace.stuckMs() < rhythm.patience(true)) {
            return OptionalDouble.empty();
        }
        boolean stopped =
                !reader.isMember() && now - Math.max(reader.readAt(), pace.progressAt()) > Pace.latest(rhythm);
        return stopped && !hasMovedAway()
                ? OptionalDouble.of(0)
                : log.inRecords(pace.perSecond(Pace.window(rhythm), rhythm, now));
    }

    private Duration eventDelay(Backlog backlog) {
        return backlog.records() == 0 ? Duration.ZERO : backlog.stalled().plusMillis(eventDelayMs);
    }
}
