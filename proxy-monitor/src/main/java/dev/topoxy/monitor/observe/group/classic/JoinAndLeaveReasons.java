package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.filters.group.RebalanceTrigger;
import java.util.List;
import java.util.Map;

/**
 * Maps the free-text {@code reason} of a JoinGroup or LeaveGroup request to the trigger of a rebalance. Java clients
 * send this text from release 3.2 on.
 */
final class JoinAndLeaveReasons {

    /** Substrings of the reasons, each with its trigger. The first match counts. */
    private static final List<Map.Entry<String, RebalanceTrigger>> TRIGGERS = List.of(
            Map.entry("pro-actively leaving", RebalanceTrigger.RETURNED),
            Map.entry("UNKNOWN_MEMBER_ID", RebalanceTrigger.RETURNED),
            Map.entry("given member-id", RebalanceTrigger.STARTED),
            Map.entry("MemberIdRequiredException", RebalanceTrigger.STARTED),
            Map.entry("already rebalancing", RebalanceTrigger.BYSTANDER),
            Map.entry("REBALANCE_IN_PROGRESS", RebalanceTrigger.BYSTANDER),
            Map.entry("RebalanceInProgressException", RebalanceTrigger.BYSTANDER),
            Map.entry("need to revoke partitions", RebalanceTrigger.HANDOVER),
            Map.entry("followup rebalance scheduled for 0", RebalanceTrigger.HANDOVER),
            Map.entry("followup rebalance", RebalanceTrigger.PROBING),
            Map.entry("probing rebalance", RebalanceTrigger.PROBING),
            Map.entry("cached metadata has changed", RebalanceTrigger.TOPICS_CHANGED),
            Map.entry("subscription has changed", RebalanceTrigger.SUBSCRIPTION_CHANGED),
            Map.entry("does not match the current subscription", RebalanceTrigger.SUBSCRIPTION_CHANGED),
            Map.entry("Active tasks corrupted", RebalanceTrigger.TASKS_CORRUPTED),
            Map.entry("Shutdown requested", RebalanceTrigger.SHUTDOWN_REQUESTED),
            Map.entry("enforced by user", RebalanceTrigger.ENFORCED),
            Map.entry("poll timeout has expired", RebalanceTrigger.POLL_TIMEOUT),
            Map.entry("unsubscribed from all topics", RebalanceTrigger.UNSUBSCRIBED),
            Map.entry("is being closed", RebalanceTrigger.CLOSED),
            Map.entry("removed by an admin", RebalanceTrigger.REMOVED));

    private JoinAndLeaveReasons() {}

    static RebalanceTrigger trigger(String reason) {
        return TRIGGERS.stream()
                .filter(each -> reason.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(RebalanceTrigger.UNKNOWN);
    }
}
