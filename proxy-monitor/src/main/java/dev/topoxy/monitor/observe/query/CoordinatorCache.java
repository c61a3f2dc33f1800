package dev.topoxy.monitor.observe.query;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/**
 * Remembers the coordinators of groups, as a consumer does. The admin client would look them up again for each query,
 * which doubles the query's time. Brokers before 3.0 do not name the group in their response, so nothing is remembered
 * for them. Not thread-safe.
 */
final class CoordinatorCache {

    private static final int MAX_GROUPS = 2_000;
    private static final int MAX_GROUP_ID_CHARS = 320;

    /** A broker that is cut off from the controller does not know that it has lost its groups, so it reports no error. */
    private static final long MAX_AGE_MS = 60_000;

    private final Map<String, Integer> nodeIds = new HashMap<>();
    private long expiresAt;

    /**
     * Returns the response to a request for coordinators, if all are known. The admin client only reads their node ids.
     *
     * @param isInUse whether a broker is still connected, and in the metadata. If it is not, its groups may have moved.
     */
    Optional<FindCoordinatorResponse> respondTo(AbstractRequest.Builder<?> request, IntPredicate isInUse, long nowMs) {
        if (nowMs >= expiresAt) {
            nodeIds.clear();
            expiresAt = nowMs + MAX_AGE_MS;
        }
        if (!(request instanceof FindCoordinatorRequest.Builder lookup)
                || lookup.data().coordinatorKeys().isEmpty()) {
            return Optional.empty();
        }
        var response = new FindCoordinatorResponseData();
        for (String group : lookup.data().coordinatorKeys()) {
            Integer nodeId = nodeIds.get(group);
            if (nodeId == null || !isInUse.test(nodeId)) {
                return Optional.empty();
            }
            response.coordinators().add(new Coordinator().setKey(group).setNodeId(nodeId));
        }
        return Optional.of(new FindCoordinatorResponse(response));
    }

    /** Learns coordinators from a broker's response, or forgets them all if one has moved. */
    void learnFrom(AbstractResponse response) {
        Map<Errors, Integer> errors = response.errorCounts();
        if (errors.containsKey(Errors.NOT_COORDINATOR) || errors.containsKey(Errors.COORDINATOR_NOT_AVAILABLE)) {
            nodeIds.clear();
        }
        if (response instanceof FindCoordinatorResponse found) {
            found.data().coordinators().forEach(this::remember);
        }
    }

    private void remember(Coordinator found) {
        if (found.errorCode() == Errors.NONE.code() && found.key().length() <= MAX_GROUP_ID_CHARS) {
            if (nodeIds.size() == MAX_GROUPS) {
                nodeIds.clear();
            }
            nodeIds.put(found.key(), found.nodeId());
        }
    }
}
