package dev.topoxy.filters.offset;

import dev.topoxy.filters.group.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that one group reads through this proxy, or read last. Callers hold its monitor, also while they use
 * its partitions, and must not use the map of groups meanwhile.
 */
final class TrackedOffsets {

    /** Time after which a running group has given up a partition for good, or moved it to another proxy. */
    private static final long RELEASED_MS = 60_000;

    /** Kafka deletes an empty group without offsets within this time. */
    private static final long UNCOMMITTED_MS = 600_000;

    /** Time after which a member that neither fetches nor commits must have been stuck before this proxy saw it. */
    private static final long SILENT_MS = 30_000;

    private static final long MEMBERS_CURRENT_MS = 30_000;

    /** Time that a starting group gets for its first fetches. Asking earlier would cost each sidecar an admin client. */
    private static final long STARTING_MS = 20_000;

    /** Measuring visits every partition, so a larger group waits for the next tick unless it has grown by an eighth. */
    private static final int ALWAYS_MEASURED = 100;

    private final PartitionTable partitions;
    private final CommitRhythm rhythm = new CommitRhythm();
    private final Outputs outputs;
    private final int maxPartitions;
    private final long createdAt;

    private boolean grown = true;

    /** The number of read and written partitions at the last measurement, or 0 if there was none since the last tick. */
    private int measured;

    /** Whether the group is known to commit its offsets. */
    private boolean commits;

    private boolean readsCommitted;
    private boolean hadMembers;
    private boolean hasMembers;
    private boolean assignmentsKnown;
    private boolean listed;
    private long lastCommit = Uptime.NEVER;
    private long runsElsewhereAt = Uptime.NEVER;
    private long membersElsewhereAt = Uptime.NEVER;
    private long membersAskedAt = Uptime.NEVER;
    private long askedAt = Uptime.NEVER;
    private @Nullable String refusal;

    TrackedOffsets(int maxPartitions, long now) {
        this.maxPartitions = maxPartitions;
        this.createdAt = now;
        this.partitions = new PartitionTable(maxPartitions);
        this.outputs = new Outputs(maxPartitions);
    }

    /** Returns a partition if it is known. Allocates nothing. */
    @Nullable
    TrackedPartition find(String topic, int number) {
        return partitions.find(topic, number);
    }

    /** Returns a partition, which is added if necessary. Returns null if the group has too many. */
    @Nullable
    TrackedPartition add(String topic, int number) {
        TrackedPartition partition = find(topic, number);
        if (partition == null) {
            partition = partitions.add(topic, number);
            grown |= partition != null;
        }
        return partition;
    }

    /**
     * Returns a partition that a consumer fetches. If assignments name the partitions, it must be among the known ones,
     * because other consumers of the process may have the same client id.
     */
    @Nullable
    TrackedPartition addFetched(String topic, int number) {
        return assignmentsKnown ? find(topic, number) : add(topic, number);
    }

    /** Returns whether members read a topic through this proxy, or are about to. */
    boolean readsHere(String topic) {
        return (hasMembers || !hadMembers) && partitions.hasTopic(topic);
    }

    Stream<TrackedPartition> partitions() {
        return partitions.stream();
    }

    void removeIf(Predicate<TrackedPartition> condition) {
        grown |= partitions.removeIf(condition);
    }

    boolean isEmpty() {
        return partitions.isEmpty();
    }

    void markGrown() {
        grown = true;
    }

    /** Returns true once after the size in memory may have changed. */
    boolean takeGrowth() {
        int count = partitions.size() + maxPartitions - outputs.room();
        if (!grown || (measured > ALWAYS_MEASURED && count < measured + measured / 8)) {
            return false;
        }
        grown = false;
        measured = count;
        return true;
    }

    /** Records that the group has written to a partition at an offset. */
    void wrote(String topic, int partition, long offset, long now) {
        grown |= outputs.wrote(topic, partition, offset, now);
    }

    /** Returns whether the group has no members here, and no committed offsets. */
    boolean isAbandoned() {
        return !hasMembers && partitions().noneMatch(TrackedPartition::isCommitted);
    }

    /** Returns whether the brokers have accepted a commit of the group's reader through this proxy. */
    boolean hasCommittedHere() {
        return lastCommit != Uptime.NEVER;
    }

    CommitRhythm rhythm() {
        return rhythm;
    }

    /** Records that the group had members at another proxy. */
    void expectMembers() {
        hadMembers = true;
        commits = true;
    }

    boolean readsCommitted() {
        return readsCommitted;
    }

    void readsCommitted(boolean only) {
        readsCommitted = only;
    }

    /** Records that a client reads a partition. */
    void read(TrackedPartition partition, String clientId, long now) {
        grown |= partition.reader().read(clientId, now);
    }

    /** Records that a client fetches a partition from an offset. */
    void fetch(TrackedPartition partition, long offset, String clientId, FetchSession session, long now) {
        read(partition, clientId, now);
        partition.fetch(offset, session, commits, now);
    }

    /**
     * Records offsets that the broker has committed.
     *
     * @param memberId empty for consumers that assign partitions themselves, and for tools
     */
    void commit(List<CommittedOffset> offsets, String memberId, Uptime now) {
        hadMembers |= !memberId.isEmpty();
        boolean byReading = !memberId.isEmpty() || !hadMembers;
        long waited = -1;
        for (CommittedOffset each : offsets) {
            TrackedPartition partition =
                    byReading ? add(each.topic(), each.partition()) : find(each.topic(), each.partition());
            if (partition == null) {
                continue;
            }
            if (byReading) {
                partition.reader().readAt(now.millis());
            }
            if (partition.reader().committedBy(memberId)) {
                grown = true;
                partition.changeMember(now.millis());
            }
            waited = Math.max(waited, partition.commit(each.offset(), each.streamTime(), byReading, rhythm, now));
        }
        commits = true;
        lastCommit = byReading ? now.millis() : lastCommit;
        if (waited >= 0) {
            rhythm.add(waited);
        }
    }

    /** Records what the broker has named as a committed offset. Returns whether it is the one that was known. */
    boolean brokerHas(TrackedPartition partition, CommittedOffset offset, long askedAt, Uptime now) {
        commits |= offset.offset() >= 0;
        return partition.brokerHas(offset.offset(), offset.streamTime(), askedAt, rhythm, now);
    }

    void left(String memberId, long now) {
        for (TrackedPartition each : partitions) {
            if (each.reader().isMember(memberId)) {
                each.log().confirm(each.reader().confirmedAt());
                each.reader().release();
                each.changeMember(now);
            }
        }
    }

    /** Takes over for how long partitions have stood still, from a proxy that saw them at the same offsets earlier. */
    void inherit(GroupOffsets other, Duration age, Uptime now) {
        for (PartitionOffsets each : other.partitions()) {
            TrackedPartition partition = find(each.topic(), each.partition());
            if (partition != null) {
                partition.inherit(each, age, now);
            }
        }
    }

    /** Drops the partitions that another proxy has seen more recently, so that only one of them asks the brokers. */
    void yieldTo(GroupOffsets others, Uptime now) {
        Map<TopicPartition, Instant> read = new HashMap<>();
        for (PartitionOffsets each : others.partitions()) {
            read.put(each.name(), each.readAt());
            runsElsewhereAt = each.member().isPresent() ? now.millis() : runsElsewhereAt;
        }
        removeIf(each -> !each.reader().isMember()
                && read.getOrDefault(each.name(), Instant.MIN)
                        .isAfter(now.toInstant(each.reader().readAt())));
    }

    /** Lets time pass, with the members that use this proxy. */
    void tick(List<Member> members, long elapsed, Uptime time) {
        long now = time.millis();
        hasMembers = !members.isEmpty();
        hadMembers |= hasMembers;
        assignmentsKnown = !isEmpty()
                && hasMembers
                && members.stream().allMatch(member -> member.partitions().isPresent());
        commits |= members.stream().anyMatch(member -> member.tasks().isPresent());
        MemberIndex index = new MemberIndex(members, partitions, time.wall());
        boolean runs = now - runsElsewhereAt < MEMBERS_CURRENT_MS;
        for (TrackedPartition each : partitions) {
            if (each.reader().match(each.name(), index.candidates(each), now)) {
                grown = true;
                each.changeMember(now);
            }
            runs |= each.reader().hasStarted() && index.isAlive(each);
        }
        for (TrackedPartition each : partitions) {
            each.tick(rhythm, index.isAlive(each), runs, elapsed, now);
        }
        dropReleased(now);
        outputs.tick(now);
        measured = 0;
        listed |= !isEmpty() || (hasMembers && members.stream().allMatch(TrackedOffsets::isSpare));
    }

    private void dropReleased(long now) {
        boolean anyCommitted = partitions().anyMatch(TrackedPartition::isCommitted);
        long keepUncommitted = commits ? UNCOMMITTED_MS : PartitionLog.CURRENT_MS;
        removeIf(each -> !each.reader().isMember()
                && (each.releasedMs() >= RELEASED_MS
                        || (hasMembers && each.hasMovedAway())
                        || (!anyCommitted && now - each.reader().readAt() > keepUncommitted)));
    }

    /** Returns whether a member is known to have nothing to read. */
    static boolean isSpare(Member member) {
        return member.partitions()
                        .map(owned -> owned.byTopic().isEmpty())
                        .orElse(member.tasks().isPresent())
                && member.active().isEmpty();
    }

    /** Returns whether only the brokers can tell which partitions the group reads. */
    boolean needsListing(long now) {
        return !listed && isEmpty() && now - createdAt >= SILENT_MS;
    }

    void markListed() {
        listed = true;
    }

    /** Returns the number of partitions about which the brokers must be asked. */
    long questions(long now) {
        if (hasMembers
                && now - createdAt < STARTING_MS
                && partitions().anyMatch(each -> each.log().end() < 0)) {
            return 0;
        }
        return needsListing(now)
                ? 1
                : partitions()
                        .filter(each -> each.needsCommit(rhythm, now)
                                || each.needsEnd(now)
                                || each.log().needsTransactionalId())
                        .count();
    }

    /** Returns true now and then while members may use another proxy, or none. */
    boolean startAskingForMembers(long now) {
        boolean ask = hadMembers && !hasMembers && now - membersAskedAt >= MEMBERS_CURRENT_MS / 2;
        membersAskedAt = ask ? now : membersAskedAt;
        return ask;
    }

    void brokerHasMembers(boolean any, long now) {
        membersElsewhereAt = any ? now : Uptime.NEVER;
    }

    long askedAt() {
        return askedAt;
    }

    void asked(long now) {
        askedAt = now;
    }

    /** Records why the brokers have not answered a query. */
    void refused(String reason) {
        refusal = reason;
        grown = true;
    }

    /**
     * Returns a snapshot.
     *
     * @param whyNoQueries why the brokers cannot be asked at all
     */
    GroupOffsets view(Optional<String> whyNoQueries, Uptime now) {
        Map<Optional<String>, Long> progress = new HashMap<>();
        long elsewhereAt = membersElsewhereAt;
        for (TrackedPartition each : partitions) {
            long progressAt = each.pace().progressAt();
            progress.merge(each.reader().member(), progressAt, Math::max);
            elsewhereAt = each.hasMovedAway() ? Math.max(elsewhereAt, progressAt) : elsewhereAt;
        }
        List<PartitionOffsets> views = new ArrayList<>(partitions.size());
        boolean known = true;
        for (TrackedPartition each : partitions) {
            PartitionOffsets view =
                    each.view(rhythm, progress.getOrDefault(each.reader().member(), Uptime.NEVER), now);
            views.add(view);
            known &= view.backlog().isPresent();
        }
        // Values stay current for a while after a refusal, and the question is not repeated before they expire.
        if (known && refusal != null && partitions().allMatch(each -> each.mayAsk(now.millis()))) {
            refusal = null;
        }
        boolean incomplete = partitions.hasOverflowed();
        return new GroupOffsets(
                views,
                outputs.view(now.millis()),
                lastCommit == Uptime.NEVER ? Optional.empty() : Optional.of(now.toInstant(lastCommit)),
                Duration.ofMillis(rhythm.interval()),
                !hasMembers && now.millis() - elsewhereAt < MEMBERS_CURRENT_MS + rhythm.usualWait(),
                incomplete,
                incomplete
                        ? Optional.of("The group reads more partitions than fit into Topoxy's heap. Raise -Xmx.")
                        : known ? Optional.empty() : whyNoQueries.or(() -> Optional.ofNullable(refusal)));
    }
}
