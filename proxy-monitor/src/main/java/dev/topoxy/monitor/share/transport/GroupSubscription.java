package dev.topoxy.monitor.share.transport;

import java.util.Set;

/**
 * The groups for which a proxy reads the messages of other proxies: either all groups, or a given set.
 *
 * @param groupIds the selected groups; empty if {@code isAll} is true
 */
public record GroupSubscription(boolean isAll, Set<String> groupIds) {

    public static final GroupSubscription ALL = new GroupSubscription(true, Set.of());

    public static GroupSubscription in(Set<String> groupIds) {
        return new GroupSubscription(false, Set.copyOf(groupIds));
    }

    public boolean includes(String groupId) {
        return isAll || groupIds.contains(groupId);
    }
}
