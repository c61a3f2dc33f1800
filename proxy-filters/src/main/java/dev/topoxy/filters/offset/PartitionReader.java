package dev.topoxy.filters.offset;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Tasks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Who reads a partition for a group through this proxy, and when it last did. Fetches only name a client, and not every
 * protocol names the partitions of a member, so this class matches the two. Not thread-safe.
 */
final class PartitionReader {

    /** A consumer with nothing to read fetches twice per second by default. */
    private static final long FETCHING_MS = 10_000;

    private static final long RECENT_MS = 30_000;
    private static final int MAX_CHARS = 200;

    private @Nullable String clientId;
    private @Nullable String memberId;
    private transient @Nullable FetchSession session;
    private long readAt = Uptime.NEVER;
    private long fetchedAt = Uptime.NEVER;

    /** False while the member has the partition but has not fetched it, as during a restore. */
    private boolean started;

    Optional<String> member() {
        return Optional.ofNullable(memberId);
    }

    Optional<String> client() {
        return Optional.ofNullable(clientId);
    }

    boolean isMember() {
        return memberId != null;
    }

    boolean isMember(String member) {
        return member.equals(memberId);
    }

    boolean hasStarted() {
        return memberId != null && started;
    }

    boolean isFetching(long now) {
        return now - Math.max(fetchedAt, confirmedAt()) < FETCHING_MS;
    }

    /** Returns the last time at which the group fetched, committed or asked for its offset. */
    long readAt() {
        return Math.max(readAt, confirmedAt());
    }

    /** Returns the last time at which a response would have reported a change of the partition. */
    long confirmedAt() {
        return session == null ? Uptime.NEVER : session.answeredAt();
    }

    /** Records a read by an unknown client. */
    void readAt(long time) {
        readAt = time;
    }

    /** Records a client that fetches, or has asked for the committed offset. Returns whether it is another one. */
    boolean read(String client, long now) {
        readAt = now;
        if (client.length() > MAX_CHARS || client.equals(clientId)) {
            return false;
        }
        clientId = client;
        return true;
    }

    void fetch(FetchSession in, long now) {
        session = in;
        fetchedAt = now;
        started = true;
    }

    /** Records that a session no longer includes the partition. */
    void leave(FetchSession left) {
        if (session == left) {
            readAt = readAt();
            fetchedAt = Math.max(fetchedAt, left.answeredAt());
            session = null;
        }
    }

    /** Records the member that has committed. Returns whether it is another one. */
    boolean committedBy(String member) {
        started = true;
        if (member.isEmpty() || member.length() > MAX_CHARS || member.equals(memberId)) {
            return false;
        }
        memberId = member;
        return true;
    }

    /** Forgets the member and its client. */
    void release() {
        readAt = readAt();
        clientId = null;
        memberId = null;
        session = null;
        fetchedAt = Uptime.NEVER;
        started = false;
    }

    /** Finds the member that has the partition now. Returns whether it is another one, or none any longer. */
    boolean match(TopicPartition partition, List<Member> candidates, long now) {
        Member best = null;
        for (Member member : candidates) {
            if (owns(member, partition.topic(), partition.partition(), now)
                    && (best == null || isLikelier(member, best))) {
                best = member;
            }
        }
        String found = best == null ? null : best.id();
        if (found == null ? memberId == null : found.equals(memberId)) {
            return false;
        }
        memberId = found;
        started = found != null && isFetching(now);
        return true;
    }

    private boolean isLikelier(Member one, Member other) {
        return Comparator.comparing(this::hasClient)
                        .thenComparing(member -> isMember(member.id()))
                        .thenComparing(Member::lastSeen)
                        .compare(one, other)
                > 0;
    }

    private boolean owns(Member member, String topic, int partition, long now) {
        if (member.partitions().isPresent()) {
            return member.partitions().get().contains(topic, partition);
        }
        String number = String.valueOf(partition);
        return (member.id().equals(memberId) || (hasClient(member) && now - readAt() < RECENT_MS))
                && (member.tasks().isEmpty()
                        || member.active().stream().map(Tasks::partition).anyMatch(number::equals));
    }

    private boolean hasClient(Member member) {
        return member.clientId().equals(clientId);
    }
}
