package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.group.ClassicLayout.Round;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.MemberEvent.Assignment;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.classic.AssignmentSummary;
import dev.topoxy.filters.group.classic.MemberAssignment;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.classic.AssignmentDrafts.Draft;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the SyncGroup requests and responses on one connection, and reports the member's assignment. If the member is
 * the group leader of a Streams application, this class also reads the assignments of all members from the request.
 */
final class SyncGroupObserver implements FieldObserver {
    private static final Field GROUP = Field.inRequest(ApiKeys.SYNC_GROUP, "group_id");
    private static final Field GENERATION = Field.inRequest(ApiKeys.SYNC_GROUP, "generation_id");
    private static final Field MEMBER = Field.inRequest(ApiKeys.SYNC_GROUP, "member_id");
    private static final Field OTHERS = Field.inRequest(ApiKeys.SYNC_GROUP, "assignments");
    private static final Field OTHER_ASSIGNMENT = Field.inRequest(ApiKeys.SYNC_GROUP, "assignments.assignment");
    private static final Field ERROR = Field.inResponse(ApiKeys.SYNC_GROUP, "error_code");
    private static final Field ASSIGNMENT = Field.inResponse(ApiKeys.SYNC_GROUP, "assignment");
    private static final FieldSelection SELECTION =
            FieldSelection.of(GROUP, GENERATION, MEMBER, OTHERS, OTHER_ASSIGNMENT, ERROR, ASSIGNMENT);

    /** Limits the work for one request. A leader can list any number of members, and each member costs microseconds. */
    private static final int MAX_ASSIGNMENTS = 10_000;

    private final MemberConnection connection;
    private final GroupRegistry groups;
    private final AssignmentDrafts drafts;

    /** Whether the current request is from the group leader of a Streams application, and has assignments to read. */
    private boolean hasLeaderAssignments;

    SyncGroupObserver(MemberConnection connection, GroupRegistry groups, AssignmentDrafts drafts) {
        this.connection = connection;
        this.groups = groups;
        this.drafts = drafts;
    }

    @Override
    public FieldSelection selection() {
        return SELECTION;
    }

    @Override
    public void arrayStarted(Field array, Exchange exchange) {
        hasLeaderAssignments = exchange.number(OTHERS) > 0
                && exchange.number(OTHERS) <= MAX_ASSIGNMENTS
                && drafts.isLeader(connection.id())
                && groups.kind(exchange.text(GROUP)).equals(Optional.of(GroupKind.STREAMS));
    }

    @Override
    public void content(Field field, ByteBuf chunk, int from, int to, Exchange exchange) {
        if (field == ASSIGNMENT || hasLeaderAssignments) {
            drafts.change(connection.id(), draft -> draft.capture.append(chunk, from, to));
        }
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        if (hasLeaderAssignments) {
            drafts.change(
                    connection.id(),
                    draft -> take(draft, exchange.number(OTHER_ASSIGNMENT), GroupKind.STREAMS)
                            .ifPresent(assignment -> draft.summary.ifPresent(summary -> summary.add(assignment))));
        }
    }

    private static Optional<MemberAssignment> take(Draft draft, long length, GroupKind kind) {
        return draft.capture.take(length).flatMap(bytes -> MemberAssignment.decode(bytes, kind));
    }

    @Override
    public void responseEnded(Exchange exchange) {
        Draft draft = drafts.remove(connection.id());
        Optional<GroupKind> kind = groups.kind(exchange.text(GROUP));
        if (kind.isEmpty() || !MemberConnection.isObserved(exchange, GROUP)) {
            return;
        }
        Origin origin = connection.origin(exchange.text(GROUP), exchange.text(MEMBER));
        Errors error = Errors.forCode((short) exchange.number(ERROR));
        if (error != Errors.NONE) {
            connection.rejected(origin, error);
            return;
        }
        int generation = (int) exchange.number(GENERATION);
        Optional<MemberAssignment> assignment = take(draft, exchange.number(ASSIGNMENT), kind.get());
        connection.assigned(assignment, exchange.number(ASSIGNMENT));
        // A static leader that returns to a stable group sends no assignments.
        Optional<AssignmentSummary> whole =
                draft.summary.filter(any -> draft.groupId.equals(origin.groupId()) && exchange.number(OTHERS) > 0);
        if (kind.get() == GroupKind.STREAMS) {
            // Update the layout (the topology as far as assignments show it) first, because the event's listeners read
            // it.
            AssignmentSummary summary = whole.orElseGet(AssignmentSummary::new);
            if (whole.isEmpty()) {
                assignment.ifPresent(summary::add);
            }
            Optional<Round> round =
                    whole.map(any -> new Round(generation, origin.memberId(), draft.ledSince, groups.now()));
            groups.updateLayout(origin.groupId(), before -> summary.layout(before, round, groups.now()));
        }
        connection.accepted(event(origin, generation, assignment));
        whole.ifPresent(
                summary -> groups.described(origin.groupId(), summary.roster(generation, kind.get(), List.of())));
    }

    private static Accepted event(Origin origin, int generation, Optional<MemberAssignment> assignment) {
        Work work = assignment.map(MemberAssignment::work).orElse(Work.UNKNOWN);
        var assigned = new Assignment(work, Optional.empty(), assignment.flatMap(MemberAssignment::nextProbe));
        var statuses = assignment.flatMap(MemberAssignment::statuses);
        return new Accepted(
                origin,
                generation,
                Optional.empty(),
                Optional.of(assigned),
                Optional.of(work).filter(Work::isKnown),
                statuses);
    }
}
