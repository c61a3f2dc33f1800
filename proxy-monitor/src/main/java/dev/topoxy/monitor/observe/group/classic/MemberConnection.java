package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.wire.Field;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Rejected;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.classic.ClassicGroupDescription;
import dev.topoxy.filters.group.classic.MemberAssignment;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.RosterQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client connection of a classic group member. The classes that read JoinGroup, SyncGroup and
 * Heartbeat messages share this state. It holds the member that the broker has last accepted on the connection, and
 * whether that member's last assignment has scheduled another rebalance. This class also sends DescribeGroups on the
 * connection when the proxy needs the group's full list of members.
 */
final class MemberConnection {

    /** Groups with a longer id are ignored, because the field reader truncates longer strings. */
    private static final int MAX_ID_BYTES = 500;

    /** The clocks of the leader, the member and the proxy may differ by this much. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    /**
     * A DescribeGroups response has the assignments of all members, so large groups are described after a random delay.
     * The maximum delay grows by one second for each 200 bytes of the member's own assignment.
     */
    private static final int BYTES_PER_SECOND_OF_DELAY = 200;

    private final ClientConnection connection;
    private final GroupRegistry groups;
    private final RosterQuery roster;

    /** The member that the coordinator has last accepted. */
    private @Nullable Origin member;

    /** Whether the coordinator has rejected a heartbeat of a member that it had removed, and accepted none since. */
    private boolean wasRemoved;

    private boolean needsHandover;
    private Optional<Instant> nextProbe = Optional.empty();

    MemberConnection(ClientConnection connection, GroupRegistry groups) {
        this.roster = new RosterQuery(groups, connection);
        this.connection = connection;
        this.groups = groups;
    }

    ConnectionId id() {
        return connection.id();
    }

    String softwareVersion() {
        return connection.softwareVersion();
    }

    /** Returns whether a group id is short enough to be observed. */
    static boolean isObserved(Exchange exchange, Field groupId) {
        return exchange.number(groupId) <= MAX_ID_BYTES;
    }

    Origin origin(String groupId, String memberId) {
        return acceptedAs(groupId)
                .filter(known -> known.memberId().equals(memberId))
                .orElseGet(() -> new Origin(groupId, memberId, Protocol.CLASSIC, id(), connection.client()));
    }

    /** Returns the member of a group that was last accepted on this connection. It may have left since. */
    Optional<Origin> acceptedAs(String groupId) {
        return Optional.ofNullable(member).filter(known -> known.groupId().equals(groupId));
    }

    /** Returns whether the client has been a member of the group, if only before this connection was opened. */
    boolean hasBeenMemberOf(String groupId) {
        return wasRemoved || acceptedAs(groupId).isPresent();
    }

    void accepted(Accepted event) {
        member = event.origin();
        wasRemoved = false;
        groups.record(event);
    }

    /** Reports an error, unless it is a normal step of a rebalance. */
    void rejected(Origin origin, Errors error) {
        if (error != Errors.REBALANCE_IN_PROGRESS && error != Errors.MEMBER_ID_REQUIRED) {
            groups.record(new Rejected(origin, error));
        }
    }

    void heartbeat(Origin origin, int generation, Errors error) {
        // The coordinator validates the member before it returns REBALANCE_IN_PROGRESS, so that error proves
        // membership.
        if (error == Errors.NONE || error == Errors.REBALANCE_IN_PROGRESS) {
            boolean isFirst = member == null;
            accepted(Accepted.alive(origin, generation));
            // Wait for the second heartbeat. By then the other members are known too, and one request covers them all.
            if (!isFirst && error == Errors.NONE) {
                roster.askIfDue(origin.groupId(), epoch -> describe(origin.groupId(), epoch));
            }
        } else {
            wasRemoved |= error == Errors.UNKNOWN_MEMBER_ID;
            rejected(origin, error);
        }
    }

    /** Records the member's assignment, and its size in the response. */
    void assigned(Optional<MemberAssignment> assignment, long bytes) {
        needsHandover = assignment.filter(MemberAssignment::needsHandover).isPresent();
        nextProbe = assignment.flatMap(MemberAssignment::nextProbe);
        // The sidecars of a large group must not all ask for megabytes at the same time.
        roster.postpone(Duration.ofSeconds(
                ThreadLocalRandom.current().nextLong(1 + Math.max(0, bytes) / BYTES_PER_SECOND_OF_DELAY)));
    }

    /**
     * Returns why the member joins again. Old clients give no reason, but their last assignment may show the reason.
     */
    RebalanceTrigger explain(RebalanceTrigger stated) {
        if (needsHandover && (stated == RebalanceTrigger.UNKNOWN || stated == RebalanceTrigger.PROBING)) {
            return RebalanceTrigger.HANDOVER;
        }
        boolean isProbeDue =
                nextProbe.filter(groups.now().plus(CLOCK_SKEW)::isAfter).isPresent();
        return stated == RebalanceTrigger.UNKNOWN && isProbeDue ? RebalanceTrigger.PROBING : stated;
    }

    private CompletableFuture<Void> describe(String groupId, int generation) {
        ApiMessage request = new DescribeGroupsRequestData().setGroups(List.of(groupId));
        return connection
                .<DescribeGroupsResponseData>ask(request, GroupQueries.DESCRIBE_GROUPS_VERSION)
                .thenAccept(response ->
                        described(groupId, generation, response.groups().get(0)));
    }

    private void described(String groupId, int generation, DescribedGroup group) {
        if (!group.protocolType().isEmpty() && !group.protocolType().equals(ClassicGroupDescription.CONSUMER_TYPE)) {
            groups.ignore(groupId);
        }
        ClassicGroupDescription.of(group).ifPresent(description -> {
            groups.described(groupId, description.roster(generation));
            if (description.kind() == GroupKind.STREAMS) {
                groups.updateLayout(groupId, before -> description.layout(before, groups.now()));
            }
        });
    }
}
