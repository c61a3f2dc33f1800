package dev.topoxy.monitor.model.member;

import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.monitor.model.member.MemberHistory.Client;
import java.time.Duration;
import java.time.Instant;

/**
 * A member has joined or left a group, as seen by one proxy. Proxies exchange this record by its component names, so do
 * not rename them.
 *
 * @param leavesOnClose whether the client tells the coordinator when it is closed
 * @param maxPollInterval zero unless the client has stated it in a join
 */
record MemberChange(
        Type type,
        RebalanceTrigger trigger,
        Client client,
        String member,
        Instant time,
        boolean leavesOnClose,
        Duration maxPollInterval) {

    /** What has happened. */
    enum Type {
        LEFT,
        /** The member has learned that the coordinator has removed it. */
        FENCED,
        JOINED
    }
}
