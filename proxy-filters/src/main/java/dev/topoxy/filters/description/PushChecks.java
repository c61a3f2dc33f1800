package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks a push before the plugin gets it, in the same order and with the same messages as a broker. If a check fails,
 * its future fails with the {@link ApiException} to return to the client. Used only on the connection's event loop.
 */
final class PushChecks {

    private final TopologyDescriptionFilters cluster;

    PushChecks(TopologyDescriptionFilters cluster) {
        this.cluster = cluster;
    }

    /**
     * Runs all checks except those of the description's content.
     *
     * @return the topology that the push describes
     */
    CompletableFuture<TopologyVersion> check(PushHeader push, Call call) {
        return checkRequest(push, call)
                .thenCompose(allowed -> GroupQueries.describe(call, push.groupId())
                        .thenCombine(
                                call.connection().clusterId(),
                                (group, clusterId) -> topologyOf(push, group, clusterId, call)));
    }

    /** Runs the checks that do not depend on the group's members. They are sufficient for a waiting member. */
    CompletableFuture<Void> checkRequest(PushHeader push, Call call) {
        return GroupQueries.checkReadAccess(call, push.groupId()).thenAccept(error -> {
            if (error != Errors.NONE && !isAboutThisGroup(error)) {
                throw error.exception();
            }
            if (error == Errors.NONE) {
                requireNotTooLarge(push, call);
            }
            requireIds(push);
            if (error != Errors.NONE) {
                throw error.exception();
            }
        });
    }

    /**
     * Returns whether a broker checks the ids before it reports this error. It reports all other errors before it
     * checks the ids.
     */
    private static boolean isAboutThisGroup(Errors error) {
        return error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_LOAD_IN_PROGRESS;
    }

    private void requireNotTooLarge(PushHeader push, Call call) {
        int maxBytes = cluster.settings().maxBytes();
        int bytes = push.descriptionBytes().getAsInt();
        if (maxBytes <= 0 || bytes <= maxBytes) {
            return;
        }
        // Other clients must not prevent the members from being asked.
        if (member(push, call).isPresent()) {
            cluster.groups()
                    .streams()
                    .current(push.groupId())
                    .filter(current -> current.epoch() == push.epoch())
                    .ifPresent(cluster.pushRequests()::markTooLarge);
        }
        throw Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.exception(
                "The topology description of " + bytes + " bytes is larger than the " + maxBytes + " bytes that "
                        + TopologyDescriptionSettings.MAX_BYTES_NAME + " allows.");
    }

    /** Returns the member that a push names, if the broker has accepted it on the same connection. */
    Optional<AcceptedMembers.Standing> member(PushHeader push, Call call) {
        return cluster.groups().accepted().find(call.connection().id(), push.groupId(), push.memberId());
    }

    private static void requireIds(PushHeader push) {
        if (push.memberId().trim().isEmpty()) {
            throw new InvalidRequestException("MemberId can't be empty.");
        }
        if (push.groupId().trim().isEmpty()) {
            throw new InvalidRequestException("GroupId can't be empty.");
        }
    }

    private TopologyVersion topologyOf(PushHeader push, DescribedGroup group, String clusterId, Call call) {
        Errors error = Errors.forCode(group.errorCode());
        return switch (error) {
            case NONE -> described(push, group, clusterId);
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED -> fromHeartbeats(push, call);
            default -> throw error.exception(group.errorMessage());
        };
    }

    private TopologyVersion described(PushHeader push, DescribedGroup group, String clusterId) {
        if (group.members().stream().noneMatch(member -> member.memberId().equals(push.memberId()))) {
            throw unknownMember(push);
        }
        if (group.topology() != null) {
            requireEpoch(push, group.topology().epoch());
        }
        Optional<TopologyVersion> topology = TopologyDescriptionIds.of(clusterId, group);
        topology.ifPresent(cluster.groups().streams()::learn);
        return topology.or(() -> cluster.groups().streams().current(push.groupId()))
                .orElseThrow(PushChecks::unknownTopology);
    }

    /**
     * Returns the topology that is known from the member's heartbeats. Used if the client has READ on the group, but
     * the broker does not let it describe the group.
     */
    private TopologyVersion fromHeartbeats(PushHeader push, Call call) {
        AcceptedMembers.Standing member = member(push, call).orElseThrow(() -> unknownMember(push));
        TopologyVersion topology = cluster.groups()
                .streams()
                .current(push.groupId())
                .or(() -> member.joinedWith(push.groupId()))
                .orElseThrow(PushChecks::unknownTopology);
        requireEpoch(push, topology.epoch());
        return topology;
    }

    private static void requireEpoch(PushHeader push, int current) {
        if (push.epoch() != current) {
            throw new InvalidRequestException("Topology epoch " + push.epoch()
                    + " does not match the group's current topology epoch " + current + ".");
        }
    }

    private static UnknownMemberIdException unknownMember(PushHeader push) {
        return new UnknownMemberIdException(
                "Member " + push.memberId() + " is not a member of group " + push.groupId() + ".");
    }

    private static ApiException unknownTopology() {
        return Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.exception(
                "The topology of the group is unknown. Grant the client DESCRIBE on the group and its topics, or"
                        + " restart the member.");
    }
}
