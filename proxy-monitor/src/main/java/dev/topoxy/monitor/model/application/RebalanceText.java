package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.observe.group.Membership;

/** Says in plain words who has started a rebalance, and why. */
final class RebalanceText {

    private RebalanceText() {}

    static String of(Rebalance rebalance, Membership group) {
        String who = HumanReadable.names(rebalance.instances());
        boolean isClassic = group.uses(Protocol.CLASSIC);
        return switch (rebalance.cause()) {
            case JOINED -> who + (rebalance.trigger() == RebalanceTrigger.RETURNED ? " came back." : " joined.");
            case LEFT -> who + left(rebalance.trigger());
            case TIMED_OUT ->
                who + " disappeared. The broker received no heartbeats."
                        + (isClassic && !group.isPlainConsumer()
                                ? " With the classic protocol, a normal stop looks the same."
                                : "");
            case ASSIGNMENT ->
                rebalance.trigger() == RebalanceTrigger.UNKNOWN
                        ? unexplained(isClassic, group.isPlainConsumer())
                        : who + asked(rebalance.trigger());
        };
    }

    private static String left(RebalanceTrigger trigger) {
        return switch (trigger) {
            case POLL_TIMEOUT -> " left. It did not poll within `max.poll.interval.ms`.";
            case UNSUBSCRIBED -> " left. It unsubscribed from its topics.";
            case CLOSED -> " left. It was closed.";
            case TEMPORARY -> " left. As a static member, it keeps its assignment until its session expires.";
            case REMOVED -> " was removed by an admin client.";
            default -> " left.";
        };
    }

    private static String asked(RebalanceTrigger trigger) {
        return switch (trigger) {
            case PROBING -> " checked whether warm-up tasks have caught up.";
            case TOPICS_CHANGED -> " noticed a change of topics or partitions.";
            case SUBSCRIPTION_CHANGED -> " subscribed to other topics.";
            case TASKS_CORRUPTED -> " has to rebuild the state of its tasks.";
            case SHUTDOWN_REQUESTED -> " asked all instances to stop.";
            default -> " asked for a rebalance.";
        };
    }

    private static String unexplained(boolean isClassic, boolean isPlainConsumer) {
        if (isClassic) {
            return "The group rebalanced. No member at this proxy gave a reason.";
        }
        return "The broker moved " + (isPlainConsumer ? "partitions" : "tasks") + " between members.";
    }
}
