package dev.topoxy.monitor.share.transport;

import java.util.Set;

/**
 * The groups for which a proxy reads the messages of other proxies: either all groups, or a given set.
 *
 * @param groupIds empty if it reads all messages
 */
public record Interest(boolean isAll, Set<String> groupIds) {

    public static final Interest ALL = new Interest(true, Set.of());

    public static Interest in(Set<String> groupIds) {
        return new Interest(false, Set.copyOf(groupIds));
    }

    public boolean includes(String groupId) {
        return isAll || groupIds.contains(groupId);
    }
}
