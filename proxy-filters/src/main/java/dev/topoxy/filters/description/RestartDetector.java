package dev.topoxy.filters.description;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.GroupQueries.GroupState;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects, before a member joins, that its group was deleted or that all members had left. The application may have
 * changed in both cases. The broker reports neither, because the topics and the epoch may be the same as before. The
 * detector therefore describes the group before it forwards the join. Used only on the connection's event loop.
 */
final class RestartDetector {

    private static final Logger log = LoggerFactory.getLogger(RestartDetector.class);

    private final TopologyDescriptionFilters cluster;
    private final NativeSupport broker;

    RestartDetector(TopologyDescriptionFilters cluster, NativeSupport broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    /**
     * Deletes the state of an earlier group if this heartbeat is the first join of a new group with the same id.
     *
     * @return the time at which the group had no members, on the clock of the proxy, if the application has restarted;
     *     otherwise empty
     */
    CompletableFuture<OptionalLong> beforeHeartbeat(
            StreamsGroupHeartbeatRequestData request, Call call, BrokerApis apis) {
        boolean join = request.memberEpoch() == 0 && request.topology() != null;
        String groupId = request.groupId();
        if (!join || broker.isExcluded(apis) || !cluster.remembers(groupId)) {
            return CompletableFuture.completedFuture(OptionalLong.empty());
        }
        long now = cluster.nanoTime();
        return GroupQueries.state(call, groupId)
                .thenApply(state -> {
                    // When several members join at once, the first of them may have created the group after the broker
                    // was asked.
                    if (state == GroupState.NOT_FOUND && !cluster.groups().isNewSince(groupId, now)) {
                        cluster.forget(groupId, call);
                    }
                    return state == GroupState.EMPTY ? OptionalLong.of(now) : OptionalLong.empty();
                })
                .exceptionally(failure -> {
                    log.debug("Cannot determine whether group {} is empty", LogText.quoted(groupId), failure);
                    return OptionalLong.empty();
                });
    }

    /**
     * Requests another push after the first member has joined, if the settings and the plugin allow that. This includes
     * groups without a stored description, because the plugin may have rejected the previous one permanently.
     */
    void afterRestart(String groupId, long emptyAt) {
        if (cluster.refreshesDescriptions()) {
            cluster.groups().repeatPush(groupId, emptyAt);
        }
    }
}
