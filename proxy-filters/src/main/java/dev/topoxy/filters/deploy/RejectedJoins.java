package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning with advice when the broker rejects a member's join because the group has a different topology or
 * protocol. This applies to groups for which {@code topology.changes} is {@code reject}. In those groups, the proxy
 * passes the broker's rejection on to the client.
 *
 * @param inputsOfGroup returns the topics that a group is known to read
 */
record RejectedJoins(Function<String, Set<String>> inputsOfGroup) {
    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(RejectedJoins.class), Duration.ofMinutes(1));

    void log(String groupId, List<Subtopology> joining, StreamsGroupHeartbeatResponseData response) {
        boolean otherTopology = JoinResult.hasOtherTopology(response);
        if (otherTopology || JoinResult.hasOtherType(response)) {
            log.warn(
                    LogText.quoted(groupId),
                    "The broker rejected an instance of application {}, because its group uses another {}. The instance"
                            + " stops. {}",
                    LogText.quoted(groupId),
                    otherTopology ? "topology" : "protocol",
                    advice(groupId, joining));
        }
    }

    /**
     * Returns what the operator should do. Does not recommend {@code allow-safe} for a version that drops all input
     * topics, because that setting would reject the version too.
     */
    private String advice(String groupId, List<Subtopology> joining) {
        Set<String> running = inputsOfGroup.apply(groupId);
        boolean readsOtherTopics = !running.isEmpty()
                && joining.stream()
                        .allMatch(each -> each.sourceTopicRegex().isEmpty()
                                && Collections.disjoint(running, each.sourceTopics()));
        return readsOtherTopics
                ? "It has no input in common with the group. Give it its own application.id."
                : "If it is another application, give it its own application.id. If it is a new version, set "
                        + TopologyChangeSettings.CHANGES_NAME + " to allow-safe.";
    }
}
