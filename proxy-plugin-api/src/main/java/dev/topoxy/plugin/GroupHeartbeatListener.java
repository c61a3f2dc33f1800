package dev.topoxy.plugin;

/**
 * Receives the heartbeats of all group members. Implement this interface if your plugin expires the descriptions of
 * groups that no longer send heartbeats.
 *
 * <p>{@code requiresTopologyPush} is not sufficient for this: it is called only for members that can push a
 * description. {@link #onHeartbeat} is called for every member, including clients older than Kafka 4.4.
 */
public interface GroupHeartbeatListener {

    /**
     * Called when the broker has accepted a heartbeat of a member. Runs on event loops and must not block.
     *
     * @param groupId ID of the member's group
     */
    void onHeartbeat(String groupId);
}
