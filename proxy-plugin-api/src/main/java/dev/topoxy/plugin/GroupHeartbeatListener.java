package dev.topoxy.plugin;

/**
 * Receives the heartbeats of all group members. Implement this interface if your plugin expires the descriptions of
 * groups that no longer send heartbeats.
 *
 * <p>Calls of {@code requiresTopologyPush} do not reliably show that a group is running. That method is not called for
 * members with a stale topology, or while the proxy does not know the topology. {@link #onHeartbeat} is called in these
 * cases too.
 *
 * <p>Each proxy only sees its own clients, so store the time of the last heartbeat where all proxies can read it.
 */
public interface GroupHeartbeatListener {

    /**
     * Called when the broker has accepted a heartbeat of a member. Must return at once, because it shares a
     * thread with {@code requiresTopologyPush}.
     *
     * @param groupId ID of the member's group
     */
    void onHeartbeat(String groupId);
}
