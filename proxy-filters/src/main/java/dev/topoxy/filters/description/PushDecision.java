package dev.topoxy.filters.description;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.AcceptedMembers;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides after a heartbeat whether the member must push its description. Also learns from the heartbeat which members
 * and which topology the group has. In the steady state the decision needs no request to the broker. Used only on the
 * connection's event loop.
 */
final class PushDecision {

    private static final Logger log = LoggerFactory.getLogger(PushDecision.class);

    /** Errors that make a member release its tasks and join again. */
    private static final Set<Errors> REMOVED =
            Set.of(Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_MEMBER_EPOCH, Errors.GROUP_ID_NOT_FOUND);

    private final TopologyDescriptionFilters cluster;
    private final NativeSupport broker;
    private final AcceptedMembers members;
    private final RestartDetector restarts;

    PushDecision(
            TopologyDescriptionFilters cluster,
            NativeSupport broker,
            AcceptedMembers members,
            RestartDetector restarts) {
        this.cluster = cluster;
        this.broker = broker;
        this.members = members;
        this.restarts = restarts;
    }

    /**
     * Decides about a push after the broker has responded to a heartbeat, and sets the flag in the response. If the
     * broker serves descriptions, the flag remains as the broker has set it.
     *
     * @param emptyAt the result of {@link RestartDetector#beforeHeartbeat}
     */
    CompletableFuture<Void> afterHeartbeat(
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response,
            OptionalLong emptyAt,
            Call call) {
        if (response.errorCode() != Errors.NONE.code() || request.memberEpoch() < 0) {
            rejectedOrLeft(request, Errors.forCode(response.errorCode()));
            return CompletableFuture.completedFuture(null);
        }
        String groupId = request.groupId();
        boolean canPush = call.version() >= 1;
        cluster.groups().heartbeat(request, response, call.context(), canPush);
        cluster.plugin().groupSeen(groupId);
        AcceptedMembers.MemberState member = members.accepted(groupId, request.memberId(), response.status());
        return countMembers(groupId, call)
                .thenCompose(counted -> learnTopology(member, request, emptyAt, call))
                .thenCompose(learned ->
                        canPush ? decide(member, groupId, response, call) : CompletableFuture.completedFuture(null));
    }

    private void rejectedOrLeft(StreamsGroupHeartbeatRequestData request, Errors error) {
        String groupId = request.groupId();
        String memberId = request.memberId();
        if (error == Errors.NONE) {
            cluster.groups().left(groupId, memberId);
        } else if (REMOVED.contains(error) && members.find(groupId, memberId).isPresent()) {
            // Any client can trigger these errors for another member, but not on that member's connection.
            cluster.groups().removed(groupId, memberId);
        }
        members.dropped(groupId, memberId);
    }

    /**
     * Asks the broker for all members after a group has changed, because some of them may use other proxies. Never
     * fails.
     */
    private CompletableFuture<Void> countMembers(String groupId, Call call) {
        if (!cluster.groups().startCounting(groupId)) {
            return CompletableFuture.completedFuture(null);
        }
        return GroupQueries.describe(call, groupId)
                .thenAccept(cluster.groups()::described)
                .exceptionally(failure -> {
                    log.debug("Cannot count the members of group {}", LogText.quoted(groupId), failure);
                    return null;
                });
    }

    /** Learns the group's topology if the member has just joined with it. */
    private CompletableFuture<Void> learnTopology(
            AcceptedMembers.MemberState member,
            StreamsGroupHeartbeatRequestData request,
            OptionalLong emptyAt,
            Call call) {
        StreamsGroupHeartbeatRequestData.Topology joined = request.topology();
        if (joined == null || member.isStale()) {
            return CompletableFuture.completedFuture(null);
        }
        Instance instance = cluster.groups().instance(request, call.context().clientId());
        instance.admit();
        return call.connection().clusterId().thenAccept(clusterId -> {
            TopologyVersion topology = TopologyDescriptionIds.of(clusterId, request.groupId(), joined);
            member.joined(topology, instance);
            cluster.groups().learn(topology);
            if (call.version() < 1) {
                cluster.groups().learnPartialTopology(request.groupId(), joined);
            }
            emptyAt.ifPresent(time -> restarts.afterRestart(request.groupId(), time));
        });
    }

    /** Sets the flag if the proxy serves descriptions. */
    private CompletableFuture<Void> decide(
            AcceptedMembers.MemberState member, String groupId, StreamsGroupHeartbeatResponseData response, Call call) {
        return broker.server(call, groupId)
                .thenCompose(server -> server == NativeSupport.Server.PROXY
                        ? topologyOf(member, groupId, call)
                                .thenAccept(topology -> response.setTopologyDescriptionRequired(
                                        topology.isPresent() && requestPush(topology.get(), member, call)))
                        : CompletableFuture.completedFuture(null));
    }

    /** Returns whether the member must push. The caller must then ask it. */
    private boolean requestPush(TopologyVersion topology, AcceptedMembers.MemberState member, Call call) {
        if (!cluster.isLoaded()) {
            return false;
        }
        // The plugin is called for every heartbeat, because that is how it learns that the group is alive.
        boolean push = cluster.groups()
                .requestPush(
                        topology,
                        () -> cluster.plugin().requiresTopologyPush(call.context(), topology, member.hasJoined()));
        if (push) {
            member.instance().ifPresent(Instance::settle);
        } else {
            push = member.instance()
                    .filter(instance -> requestFromNewInstance(topology, instance, call))
                    .isPresent();
        }
        if (push) {
            cluster.listener().pushRequested();
            if (log.isDebugEnabled()) {
                log.debug(
                        "Connection {}: requested the topology description of group {} from client {}",
                        call.connection().id(),
                        LogText.quoted(topology.groupId()),
                        LogText.quoted(call.context().clientId()));
            }
        }
        return push;
    }

    /**
     * Returns whether a new instance must push, because its version may differ from the stored one. Until a description
     * is stored, only the plugin decides which members are asked. Never waits for the plugin.
     */
    private boolean requestFromNewInstance(TopologyVersion topology, Instance instance, Call call) {
        if (!cluster.refreshesDescriptions()) {
            return false;
        }
        boolean mayBeStored = cluster.history()
                .map(history -> history.summary(topology.groupId())
                        .filter(summary -> summary.baseId().equals(topology.id()))
                        .isPresent())
                .orElseGet(() -> !cluster.groups().isPushOutstanding(topology.groupId()));
        if (mayBeStored && instance.startComparing()) {
            cluster.plugin()
                    .storedDigest(call.context(), topology)
                    .whenComplete(
                            (stored, failure) -> instance.compareWith(failure == null ? stored : Optional.empty()));
        }
        return instance.ask();
    }

    /**
     * Returns the group's topology if the member has it. Asks the broker if it is unknown, unless another connection is
     * already asking.
     */
    private CompletableFuture<Optional<TopologyVersion>> topologyOf(
            AcceptedMembers.MemberState member, String groupId, Call call) {
        if (member.isStale()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Optional<TopologyVersion> current = cluster.groups().current(groupId);
        if (current.isEmpty()) {
            current = member.joinedWith(groupId);
            current.ifPresent(cluster.groups()::learn);
        }
        return current.isPresent() || !cluster.groups().startDescribing(groupId)
                ? CompletableFuture.completedFuture(current)
                : describeTopology(groupId, call);
    }

    private CompletableFuture<Optional<TopologyVersion>> describeTopology(String groupId, Call call) {
        return GroupQueries.describe(call, groupId)
                .thenCombine(call.connection().clusterId(), PushDecision::described)
                .whenComplete((topology, failure) -> {
                    if (failure == null && topology.isPresent()) {
                        cluster.groups().learn(topology.get());
                    } else {
                        // Without this, the broker would never be asked again.
                        cluster.groups().describeFailed(groupId);
                    }
                });
    }

    private static Optional<TopologyVersion> described(DescribedGroup group, String clusterId) {
        return group.errorCode() == Errors.NONE.code() ? TopologyDescriptionIds.of(clusterId, group) : Optional.empty();
    }
}
