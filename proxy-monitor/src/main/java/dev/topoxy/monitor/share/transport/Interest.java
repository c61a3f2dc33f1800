package dev.topoxy.monitor.share.transport;

import java.util.Set;

/**
 * The groups whose messages a proxy reads from the fleet topic.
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
