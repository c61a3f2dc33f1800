package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.classic.AssignmentSummary;
import dev.topoxy.filters.group.classic.ChunkedFieldBuffer;
import dev.topoxy.filters.group.classic.MemberSubscription;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds the subscriptions and assignments that have been read so far from the JoinGroup and SyncGroup messages of a
 * rebalance in progress. The partial data of one connection is called a draft. Drafts are kept here rather than with
 * the connections, so that their total memory is bounded. If a draft is evicted, a later DescribeGroups request
 * provides the missing data. Thread-safe.
 */
final class AssignmentDrafts {

    /** Twice the default of {@code max.poll.interval.ms}, for which a join can wait. */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /** The draft of one connection. Only the code that reads that connection's messages uses the draft. */
    static final class Draft {
        final ChunkedFieldBuffer capture = new ChunkedFieldBuffer();

        /** The group of the last join. Some libraries use one connection for several groups. */
        String groupId = "";

        Optional<MemberSubscription> subscription = Optional.empty();

        /** Whether the member is a stream thread or a plain consumer, according to the last assignor that it offers. */
        GroupKind kind = GroupKind.CONSUMER;

        /** The subscriptions and assignments of the whole group, if the member is the group's leader. */
        Optional<AssignmentSummary> summary = Optional.empty();

        /** The time of the response to the leader's join. */
        Instant ledSince = Instant.EPOCH;
    }

    private final BoundedMap<ConnectionId, Draft> drafts;

    AssignmentDrafts(HeapShare share, LongSupplier nanoTime) {
        drafts = new BoundedMap<>(share.part(MonitorHeapParts.ASSIGNMENT_DRAFTS), EXPIRY, nanoTime);
    }

    /** Changes the draft of a connection, which is added first if necessary, and updates its size. */
    void change(ConnectionId connection, Consumer<Draft> change) {
        Draft draft = get(connection);
        change.accept(draft);
        drafts.put(connection, draft);
    }

    /** Returns the draft of a connection, or a blank draft if there is none. The caller must not change the draft. */
    Draft get(ConnectionId connection) {
        return drafts.find(connection).orElseGet(Draft::new);
    }

    boolean isLeader(ConnectionId connection) {
        Draft draft = drafts.get(connection);
        return draft != null && draft.summary.isPresent();
    }

    /** Removes the draft of a connection, and returns it. Returns a blank draft if there was none. */
    Draft remove(ConnectionId connection) {
        return drafts.take(connection).orElseGet(Draft::new);
    }
}
