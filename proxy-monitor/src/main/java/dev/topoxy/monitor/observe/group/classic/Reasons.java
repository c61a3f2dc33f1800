package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.filters.group.Trigger;
import java.util.List;
import java.util.Map;

/**
 * Maps the free-text {@code reason} of a JoinGroup or LeaveGroup request to the trigger of a rebalance. Java clients
 * send this text from release 3.2 on.
 */
final class Reasons {

    /** Parts of the texts. The first match counts. */
    private static final List<Map.Entry<String, Trigger>> TRIGGERS = List.of(
            Map.entry("pro-actively leaving", Trigger.RETURNED),
            Map.entry("UNKNOWN_MEMBER_ID", Trigger.RETURNED),
            Map.entry("given member-id", Trigger.STARTED),
            Map.entry("MemberIdRequiredException", Trigger.STARTED),
            Map.entry("already rebalancing", Trigger.BYSTANDER),
            Map.entry("REBALANCE_IN_PROGRESS", Trigger.BYSTANDER),
            Map.entry("RebalanceInProgressException", Trigger.BYSTANDER),
            Map.entry("need to revoke partitions", Trigger.HANDOVER),
            Map.entry("followup rebalance scheduled for 0", Trigger.HANDOVER),
            Map.entry("followup rebalance", Trigger.PROBING),
            Map.entry("probing rebalance", Trigger.PROBING),
            Map.entry("cached metadata has changed", Trigger.TOPICS_CHANGED),
            Map.entry("subscription has changed", Trigger.SUBSCRIPTION_CHANGED),
            Map.entry("does not match the current subscription", Trigger.SUBSCRIPTION_CHANGED),
            Map.entry("Active tasks corrupted", Trigger.TASKS_CORRUPTED),
            Map.entry("Shutdown requested", Trigger.SHUTDOWN_REQUESTED),
            Map.entry("enforced by user", Trigger.ENFORCED),
            Map.entry("poll timeout has expired", Trigger.POLL_TIMEOUT),
            Map.entry("unsubscribed from all topics", Trigger.UNSUBSCRIBED),
            Map.entry("is being closed", Trigger.CLOSED),
            Map.entry("removed by an admin", Trigger.REMOVED));

    private Reasons() {}

    static Trigger trigger(String reason) {
        return TRIGGERS.stream()
                .filter(each -> reason.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Trigger.UNKNOWN);
    }
}
